/** The standalone node and the operator commands. */
@NullMarked
package io.primacy.election.node;

import org.jspecify.annotations.NullMarked;
