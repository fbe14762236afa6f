package io.primacy.voters.seeded;

/** What a message between voters, or its answer, is about. */
public enum Topic {
  PRE_VOTE,
  VOTE,
  /** Who leads, and in which term. */
  LEADER,
  ENTRIES,
  SNAPSHOT,
  /** Membership, forwarded writes and everything else. */
  OTHER
}
