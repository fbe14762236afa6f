/** Supervises the process of a node: closes its session when it dies, and restarts it. */
@NullMarked
package io.primacy.election.node.supervise;

import org.jspecify.annotations.NullMarked;
