package io.primacy.election.core.node;

import java.util.HashMap;
import java.util.Map;

/**
 * A fenced resource that outlives the store. It accepts a token only if it is higher than all
 * earlier ones.
 */
final class SimulatedLedger {

  private final Map<String, Long> highest = new HashMap<>();

  /** Returns whether the token is accepted, so that the leader may start its work. */
  boolean enter(String election, long token) {
    if (token <= floor(election)) {
      return false;
    }
    highest.put(election, token);
    return true;
  }

  /** The highest accepted token; 0 before the first. */
  long floor(String election) {
    return highest.getOrDefault(election, 0L);
  }
}
