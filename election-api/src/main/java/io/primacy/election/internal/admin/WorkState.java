package io.primacy.election.internal.admin;

/** What a leader has published about its work. */
public enum WorkState {
  /** Its contender has not returned from {@code granted}. */
  STARTING,
  ACTIVE,
  /** The leadership is ending, and its contender has not returned from {@code revoked}. */
  STOPPING
}
