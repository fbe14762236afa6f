package io.primacy.election.node.operate;

import io.primacy.election.Names;
import io.primacy.election.internal.admin.ShardPlan;
import io.primacy.election.internal.stores.RecordKinds;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The namespaces of a store, with their elections, nodes and sets of locks. */
final class StoreContents {

  /** The names of the records by namespace and kind. */
  private final Map<String, Map<String, Set<String>>> records = new TreeMap<>();

  /**
   * Indexes a store's listing. Paths that lack the form {@code NAMESPACE/KIND/NAME} are ignored.
   */
  StoreContents(Collection<String> paths) {
    for (String path : paths) {
      String[] parts = path.split("/", -1);
      if (parts.length == 3 && Arrays.stream(parts).allMatch(Names::isValid)) {
        records
            .computeIfAbsent(parts[0], namespace -> new TreeMap<>())
            .computeIfAbsent(parts[1], kind -> new TreeSet<>())
            .add(parts[2]);
      }
    }
  }

  /** Returns the namespaces with an election, in alphabetical order. */
  List<String> namespacesWithElections() {
    return namespacesWith(RecordKinds.ELECTIONS);
  }

  /**
   * Returns the namespaces in which a node has run. Elections alone do not show that, because a
   * command can create one.
   */
  List<String> namespacesWithNodes() {
    return namespacesWith(RecordKinds.SESSIONS);
  }

  /**
   * Returns all elections of a namespace, including those of single shards, in alphabetical order.
   */
  List<String> electionsAndShards(String namespace) {
    return List.copyOf(names(namespace, RecordKinds.ELECTIONS));
  }

  /**
   * Returns the elections whose names show that they are no shards, in alphabetical order. This is
   * enough to suggest a name. {@link ShardFilter} decides about the others.
   */
  List<String> obviousElections(String namespace) {
    Set<String> groups = names(namespace, RecordKinds.PLANS);
    return names(namespace, RecordKinds.ELECTIONS).stream()
        .filter(name ->
            groups.contains(name) || ShardPlan.possibleGroups(name).noneMatch(groups::contains))
        .toList();
  }

  List<String> shardGroups(String namespace) {
    return List.copyOf(names(namespace, RecordKinds.PLANS));
  }

  /** Returns the nodes that have ever had a session in a namespace. */
  List<String> nodes(String namespace) {
    return List.copyOf(names(namespace, RecordKinds.SESSIONS));
  }

  /** Returns the number of {@link #nodes} in each namespace. */
  Map<String, Integer> nodeCounts() {
    Map<String, Integer> counts = new TreeMap<>();
    records.keySet().forEach(name -> counts.put(name, names(name, RecordKinds.SESSIONS).size()));
    return counts;
  }

  /** Returns whether a command could mean more than one namespace. */
  boolean hasSeveralNamespaces() {
    int used = namespacesWithNodes().size();
    return (used > 0 ? used : records.size()) > 1;
  }

  boolean tookPartInMove(String namespace) {
    return !names(namespace, RecordKinds.MOVES).isEmpty();
  }

  /**
   * Returns whether the store has taken part in a move between stores, and all its elections belong
   * to namespaces of that move.
   */
  boolean containsOnlyMove() {
    return !namespacesWith(RecordKinds.MOVES).isEmpty()
        && namespacesWithElections().stream().allMatch(this::tookPartInMove);
  }

  /** Returns the namespaces in which a lock was ever requested, in alphabetical order. */
  List<String> namespacesWithLocks() {
    return namespacesWith(RecordKinds.LOCKS);
  }

  /** Returns the namespaces with an election or with locks, in alphabetical order. */
  List<String> namespacesWithWork() {
    return Stream.concat(namespacesWithElections().stream(), namespacesWithLocks().stream())
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns the sets of locks of a namespace, in alphabetical order. */
  List<String> lockSets(String namespace) {
    return names(namespace, RecordKinds.LOCKS).stream()
        .flatMap(record -> LockSets.setNameOf(record).stream())
        .distinct()
        .sorted()
        .toList();
  }

  private List<String> namespacesWith(String kind) {
    return records.keySet().stream()
        .filter(namespace -> !names(namespace, kind).isEmpty())
        .toList();
  }

  private Set<String> names(String namespace, String kind) {
    return records.getOrDefault(namespace, Map.of()).getOrDefault(kind, Set.of());
  }
}
