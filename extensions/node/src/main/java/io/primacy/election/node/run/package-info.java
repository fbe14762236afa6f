/** Runs the process of a node or a witness. */
@NullMarked
package io.primacy.election.node.run;

import org.jspecify.annotations.NullMarked;
