/** Runs any program while this node leads: {@code ./primacy exec}. */
@NullMarked
package io.primacy.election.node.exec;

import org.jspecify.annotations.NullMarked;
