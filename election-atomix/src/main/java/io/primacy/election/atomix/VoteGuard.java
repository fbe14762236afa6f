package io.primacy.election.atomix;

import io.atomix.cluster.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * Makes sure that this voter votes for at most one candidate per Raft term. Atomix forgets its vote
 * as soon as it learns of a leader, and can then vote again in the same term. Thread-safe.
 */
final class VoteGuard {

  private long floor; // Guarded by this.
  private long term; // Guarded by this.
  private @Nullable MemberId candidate; // Guarded by this.

  /**
   * @param floor this voter never votes in this term or earlier ones, because an earlier run, whose
   *     log may be lost, may already have voted in them
   */
  VoteGuard(long floor) {
    this.floor = floor;
  }

  /** Forbids voting in all terms up to this one. */
  synchronized void exclude(long upTo) {
    floor = Math.max(floor, upTo);
  }

  /**
   * Reserves the vote in a term for a candidate. Returns false if another candidate already has it,
   * or may have it.
   */
  synchronized boolean take(long wanted, MemberId who) {
    if (wanted <= floor || wanted < term) {
      return false;
    }
    if (wanted > term || candidate == null) {
      term = wanted;
      candidate = who;
    }
    return who.equals(candidate);
  }

  /** Assigns a term's vote to that term's leader, unless the vote is already reserved. */
  synchronized void leads(long of, MemberId who) {
    if (of > term || (of == term && candidate == null)) {
      term = of;
      candidate = who;
    }
  }

  /** Releases the vote because the candidate did not get it. */
  synchronized void release(long of, MemberId who) {
    if (of == term && who.equals(candidate)) {
      candidate = null;
    }
  }
}
