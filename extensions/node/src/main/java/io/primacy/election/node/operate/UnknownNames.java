package io.primacy.election.node.operate;

import io.primacy.election.ElectionView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Detects names of nodes, elections and namespaces that have never been used. Such a name is either
 * a typo or will be used later. Without this check, in a mistyped namespace every command would
 * report that nobody leads, which could falsely reassure an operator.
 *
 * @param views the elections that the command concerns
 * @param contents supplies the store's listing, or empty if it has none; only called to explain a
 *     finding
 */
record UnknownNames(
    String namespace, List<ElectionView> views, Supplier<Optional<StoreContents>> contents) {

  /** Returns whether a node is a candidate or the recorded leader in one of these elections. */
  boolean containsNode(String node) {
    return nodes().contains(node);
  }

  /** Describes a node that has no session and appears in none of these elections. */
  String describeUnknownNode(String node) {
    Optional<StoreContents> store = contents.get();
    Set<String> knownNames = nodes();
    store.ifPresent(found -> knownNames.addAll(found.nodes(namespace)));
    return namespace(store)
        .orElse(
            "Node '"
                + node
                + "' is unknown in this namespace: it has never been seen."
                + Texts.suggestion(node, knownNames)
                + store.map(found -> otherNamespaceHint(node, found)).orElse(""));
  }

  /**
   * Suggests another namespace that contains the node. Commands prefer a namespace with elections,
   * so they can miss a node that uses only locks.
   */
  private static String otherNamespaceHint(String node, StoreContents store) {
    return store.namespacesWithNodes().stream()
        .filter(other -> store.nodes(other).contains(node))
        .findFirst()
        .map(other -> " For the one in namespace '" + other + "', add --namespace " + other + ".")
        .orElse("");
  }

  /** Explains the first of these elections that has never had a candidate, if there is one. */
  Optional<String> describeUnusedElection() {
    return views.stream()
        .filter(view -> !wasUsed(view))
        .findFirst()
        .map(view -> describeUnusedElection(view.election(), contents.get()));
  }

  private String describeUnusedElection(String name, Optional<StoreContents> store) {
    List<String> knownNames =
        store.stream()
            .flatMap(found -> found.obviousElections(namespace).stream())
            .filter(other -> !other.equals(name))
            .toList();
    return namespace(store)
        .orElse(
            "Election '"
                + name
                + "' has never had a candidate in namespace '"
                + namespace
                + "'."
                + Texts.suggestion(name, knownNames));
  }

  private Optional<String> namespace(Optional<StoreContents> store) {
    List<String> used = store.map(StoreContents::namespacesWithNodes).orElse(List.of());
    if (used.contains(namespace) || views.stream().anyMatch(UnknownNames::wasUsed)) {
      return Optional.empty();
    }
    return Optional.of(
        "Namespace '"
            + namespace
            + "' has never been seen"
            + (store.isPresent() ? ": no node has run in it." : " with a node in these elections.")
            + Texts.suggestion(namespace, used));
  }

  private static boolean wasUsed(ElectionView view) {
    return !view.candidates().isEmpty() || view.token().isPresent();
  }

  private Set<String> nodes() {
    Set<String> nodes = new TreeSet<>();
    for (ElectionView view : views) {
      view.candidates().forEach(candidate -> nodes.add(candidate.node()));
      view.leader().ifPresent(leader -> nodes.add(leader.node()));
    }
    return nodes;
  }
}
