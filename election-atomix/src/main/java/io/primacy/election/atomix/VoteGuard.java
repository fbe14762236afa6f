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
  synchronized void forbidTermsUpTo(long upTo) {
    floor = Math.max(floor, upTo);
  }

  /**
   * Reserves the vote in a term for a candidate. Returns false if another candidate already has it,
   * or may have it.
   */
  synchronized boolean tryReserve(long voteTerm, MemberId member) {
    if (voteTerm <= floor || voteTerm < term) {
      return false;
    }
    if (voteTerm > term || candidate == null) {
      term = voteTerm;
      candidate = member;
    }
    return member.equals(candidate);
  }

  /** Assigns a term's vote to that term's leader, unless the vote is already reserved. */
  synchronized void recordLeader(long voteTerm, MemberId member) {
    if (voteTerm > term || (voteTerm == term && candidate == null)) {
      term = voteTerm;
      candidate = member;
    }
  }

  /** Releases the vote because the candidate did not get it. */
  synchronized void release(long voteTerm, MemberId member) {
    if (voteTerm == term && member.equals(candidate)) {
      candidate = null;
    }
  }
}
