package io.primacy.election.node.operate;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;

/** Notices when nodes keep taking new names. Each name leaves a session record behind for good. */
final class PiledUpNames {

  /**
   * The warning threshold for one namespace. It is several times the number of nodes that run in a
   * namespace, and far below the number of records that a recovery can handle.
   */
  static final int NAMESPACE_THRESHOLD = 2_000;

  private static final int STORE_THRESHOLD = 10_000;

  private PiledUpNames() {}

  /**
   * Returns a finding if there are too many names. Checks the whole store, because a slow recovery
   * delays all its namespaces.
   *
   * @param counts the number of node names in each namespace
   */
  static Optional<Finding> check(Map<String, Integer> counts) {
    int total = counts.values().stream().mapToInt(Integer::intValue).sum();
    if (total < STORE_THRESHOLD
        && counts.values().stream().allMatch(count -> count < NAMESPACE_THRESHOLD)) {
      return Optional.empty();
    }
    Map.Entry<String, Integer> largest =
        Collections.max(counts.entrySet(), Map.Entry.comparingByValue());
    return Optional.of(
        Finding.note(
            "node names",
            ("the store keeps the sessions of %s names, %s of them in namespace %s. They slow down"
                    + " commands and recoveries, which handle at most 200,000 records. If each start"
                    + " brings a new name, as with pods, set primacy.election.application instead of"
                    + " primacy.election.node. See docs/operate/runbooks.md#node-names-pile-up")
                .formatted(total, largest.getValue(), largest.getKey())));
  }
}
