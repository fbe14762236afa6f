package io.primacy.election.node.operate;

import io.primacy.election.node.config.CommandConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the namespace for a command when an application shares its store with cron jobs. A job
 * that runs under {@code exec --url} adds the default namespace to the store. Without this class,
 * that second namespace would break every script that omits {@code --namespace}.
 */
final class CronNamespace {

  private static final String DEFAULT = "default";

  private CronNamespace() {}

  /**
   * Returns the default namespace if only it contains any of the names, and the application's
   * namespace if the default one contains none. Returns empty if both match, or unless the store
   * holds exactly one application plus {@code exec} nodes in the default namespace.
   *
   * @param names the elections and nodes on the command line
   */
  static Optional<String> choose(StoreContents store, List<String> names) {
    List<String> otherNamespaces = new ArrayList<>(store.namespacesWithNodes());
    if (!otherNamespaces.remove(DEFAULT)
        || otherNamespaces.size() != 1
        || !store.nodes(DEFAULT).stream()
            .allMatch(node -> node.startsWith(CommandConfig.EXEC_PREFIX))) {
      return Optional.empty();
    }
    if (!containsAny(store, DEFAULT, names)) {
      return Optional.of(otherNamespaces.get(0));
    }
    return containsAny(store, otherNamespaces.get(0), names)
        ? Optional.empty()
        : Optional.of(DEFAULT);
  }

  private static boolean containsAny(StoreContents store, String namespace, List<String> names) {
    return Stream.concat(
            store.electionsAndShards(namespace).stream(), store.nodes(namespace).stream())
        .anyMatch(names::contains);
  }
}
