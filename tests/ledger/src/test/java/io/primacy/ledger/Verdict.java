package io.primacy.ledger;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Collects all broken rules, so that one does not hide the others. */
final class Verdict {

  private final List<String> broken = new ArrayList<>();

  void forbid(String what, Collection<String> found) {
    if (!found.isEmpty()) {
      broken.add(
          "%s: %d, such as %s".formatted(what, found.size(), found.stream().limit(3).toList()));
    }
  }

  void assertClean(String run) {
    if (!broken.isEmpty()) {
      throw new AssertionError(run + " went wrong:\n  " + String.join("\n  ", broken));
    }
  }
}
