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
  static void decideAll(Collection<? extends Decider> all) {
    RuntimeException thrown = null;
    for (Decider one : List.copyOf(all)) {
      try {
        one.decide();
      } catch (RuntimeException e) {
        thrown = thrown == null ? e : thrown;
      }
    }
    if (thrown != null) {
      throw thrown;
    }
  }
}
