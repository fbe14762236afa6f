/** Checks Raft's invariants on real voters, under faults that a seed chooses. */
@NullMarked
package io.primacy.voters.seeded;

import org.jspecify.annotations.NullMarked;
