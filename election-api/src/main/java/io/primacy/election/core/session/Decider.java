package io.primacy.election.core.session;

import java.util.Collection;
import java.util.List;

/**
 * A state machine, such as an election, that must re-evaluate its next step when a session that it
 * depends on changes.
 */
public interface Decider {

  void decide();

  /**
   * Calls every decider even if one throws, because the remaining ones may have a leadership to
   * end. Then rethrows the first exception.
   */
  static void decideAll(Collection<? extends Decider> deciders) {
    RuntimeException firstFailure = null;
    for (Decider decider : List.copyOf(deciders)) {
      try {
        decider.decide();
      } catch (RuntimeException e) {
        firstFailure = firstFailure == null ? e : firstFailure;
      }
    }
    if (firstFailure != null) {
      throw firstFailure;
    }
  }
}
