package io.primacy.election.core.session;

import java.util.Collection;
import java.util.List;

/** Decides again when something that it depends on has changed. */
public interface Decider {

  void decide();

  /** Advances all elections even if one throws, because others may have a leadership to end. */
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
