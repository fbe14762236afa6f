package io.primacy.election.node.operate;

import io.primacy.election.node.config.CommandConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps commands unambiguous when {@code exec --url} has added the default namespace to the store
 * of an application. Otherwise one new cron job would break every script without --namespace.
 */
final class CronNamespace {

  private static final String DEFAULT = "default";

  private CronNamespace() {}

  /**
   * The namespace that a command means; empty for any other store, or if both match.
   *
   * @param names the elections and nodes on the command line
   */
  static Optional<String> choose(StoreContents store, List<String> names) {
    List<String> others = new ArrayList<>(store.namespacesWithNodes());
    if (!others.remove(DEFAULT)
        || others.size() != 1
        || !store.nodes(DEFAULT).stream()
            .allMatch(node -> node.startsWith(CommandConfig.EXEC_PREFIX))) {
      return Optional.empty();
    }
    if (!contains(store, DEFAULT, names)) {
      return Optional.of(others.get(0));
    }
    return contains(store, others.get(0), names) ? Optional.empty() : Optional.of(DEFAULT);
  }

  private static boolean contains(StoreContents store, String namespace, List<String> names) {
    return Stream.concat(store.elections(namespace).stream(), store.nodes(namespace).stream())
        .anyMatch(names::contains);
  }
}
