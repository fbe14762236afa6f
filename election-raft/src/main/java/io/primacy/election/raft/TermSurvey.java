package io.primacy.election.raft;

import java.util.HashSet;
import java.util.Set;

/**
 * Decides when a voter that is not {@linkplain Admission admitted} may follow a leader. It has
 * forgotten the terms in which it took part, so it could give a deposed leader a majority again.
 * Therefore it first adopts the terms of so many others that each earlier majority includes one of
 * them. Thread-safe.
 *
 * <p>A bare majority that founds a cluster has too few voters for that. A founder knows its leader
 * by having voted in that leader's term, before anything was committed.
 */
final class TermSurvey {

  private final Set<String> answered = new HashSet<>(); // Guarded by this.
  private long votedIn; // Guarded by this.
  private boolean isFounder; // Guarded by this.

  /** Notes that this voter's term is now at least that of another one. */
  synchronized void answeredBy(String voter) {
    answered.add(voter);
  }

  synchronized boolean awaits(String voter) {
    return !answered.contains(voter);
  }

  synchronized void votedIn(long term) {
    votedIn = term;
  }

  /** Notes a leader's message, with the index up to which that leader has committed. */
  synchronized void heardLeader(long term, long committed) {
    isFounder |= term == votedIn && committed == 0;
  }

  /** Whether this voter may follow a leader, in a cluster of this size. */
  synchronized boolean isComplete(int voters) {
    int outsideMajority = (voters - 1) / 2;
    return isFounder || answered.size() > outsideMajority;
  }
}
