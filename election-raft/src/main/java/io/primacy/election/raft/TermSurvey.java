package io.primacy.election.raft;

import java.util.HashSet;
import java.util.Set;

/**
 * Decides when a voter that is not {@linkplain Admission admitted} may follow a Raft leader.
 * Thread-safe.
 *
 * <p>Such a voter may have lost its log, and with it the terms in which it took part, so it could
 * give a deposed leader a majority again. It therefore first asks the other voters for their terms,
 * until so many have responded that every earlier majority includes one of them.
 *
 * <p>A <em>founder</em> has voted in the term of a leader that has not committed anything yet. It
 * may follow at once, because every voter has taken part in that election.
 */
final class TermSurvey {

  private final Set<String> answered = new HashSet<>(); // Guarded by this.
  private long lastVotedTerm; // Guarded by this.
  private boolean isFounder; // Guarded by this.

  /**
   * Records that another voter has reported its term, and that this voter's term is at least as
   * high.
   */
  synchronized void recordResponse(String voter) {
    answered.add(voter);
  }

  synchronized boolean awaitsResponseFrom(String voter) {
    return !answered.contains(voter);
  }

  synchronized void recordVote(long term) {
    lastVotedTerm = term;
  }

  /** Notes a leader's message, with the index up to which that leader has committed. */
  synchronized void recordLeaderMessage(long term, long committed) {
    isFounder |= term == lastVotedTerm && committed == 0;
  }

  /** Returns whether this voter may follow a leader, in a cluster of this size. */
  synchronized boolean isComplete(int voterCount) {
    int outsideMajority = (voterCount - 1) / 2;
    return isFounder || answered.size() > outsideMajority;
  }
}
