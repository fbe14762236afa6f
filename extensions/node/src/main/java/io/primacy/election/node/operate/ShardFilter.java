package io.primacy.election.node.operate;

import io.primacy.election.ElectionView;
import io.primacy.election.NodeView;
import io.primacy.election.internal.admin.Administration;
import io.primacy.election.internal.admin.Liveness;
import io.primacy.election.internal.admin.ShardPlan;
import io.primacy.election.service.internal.SnapshotReader;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Removes the shards from the elections in a store's listing. No method blocks.
 *
 * <p>An election is a shard if {@linkplain ShardPlan#isShard its group's plan contains it}. A shard
 * that was removed from its group leaves a record too, which must not be reported as an election
 * without a leader. So an election that is only named like a shard counts if a node has registered
 * it, or still takes part in it. The registration alone is not enough: an operator can delete it.
 */
record ShardFilter(Administration store, SnapshotReader.Calls calls) {

  /** Returns the elections of a namespace that are no shards, in alphabetical order. */
  CompletionStage<List<String>> elections(StoreContents contents, String namespace) {
    Set<String> obvious = Set.copyOf(contents.obviousElections(namespace));
    List<String> all = contents.electionsAndShards(namespace);
    List<String> groups = contents.shardGroups(namespace);
    return readAll("read the shards of ", groups, store::plan)
        .thenCompose(plans -> {
          List<String> unplanned =
              all.stream()
                  .filter(name -> !obvious.contains(name))
                  .filter(name -> ShardPlan.containing(name, plans).findAny().isEmpty())
                  .toList();
          Set<String> damaged = new HashSet<>(groups);
          damaged.removeAll(plans.keySet());
          return ordinaryAmong(unplanned, damaged);
        })
        .thenApply(ordinary ->
            all.stream()
                .filter(name -> obvious.contains(name) || ordinary.contains(name))
                .toList());
  }

  /**
   * Returns those of the names that are ordinary elections.
   *
   * @param damagedGroups the groups whose plan cannot be read. Their shards are in use too, so only
   *     the registration tells an ordinary election from them
   */
  private CompletionStage<Set<String>> ordinaryAmong(
      List<String> unplanned, Set<String> damagedGroups) {
    if (unplanned.isEmpty()) {
      return CompletableFuture.completedFuture(Set.of());
    }
    List<String> decidable =
        unplanned.stream()
            .filter(name -> ShardPlan.possibleGroups(name).noneMatch(damagedGroups::contains))
            .toList();
    return calls
        .call("list the elections", store::elections)
        .thenCombine(
            inUse(decidable),
            (registered, used) -> {
              Set<String> ordinary = new HashSet<>(registered);
              ordinary.addAll(used);
              ordinary.retainAll(new HashSet<>(unplanned));
              return ordinary;
            });
  }

  /**
   * Returns the elections that a node may take part in. A damaged record does not rule that out.
   */
  private CompletionStage<List<String>> inUse(List<String> names) {
    return readAll("read ", names, store::election)
        .thenCompose(views ->
            readAll("read the session of ", SnapshotReader.nodesOf(views.values()), store::node)
                .thenApply(sessions ->
                    names.stream()
                        .filter(name -> !isAbandoned(views.get(name), sessions))
                        .toList()));
  }

  private static boolean isAbandoned(@Nullable ElectionView view, Map<String, NodeView> sessions) {
    return view != null
        && view.candidates().stream()
            .allMatch(each -> isGone(sessions.get(each.node()), each.incarnation()))
        && view.leader().stream()
            .allMatch(each -> isGone(sessions.get(each.node()), each.incarnation()));
  }

  /**
   * Returns whether a session has ended, or was deleted, as operators do with those of former
   * nodes.
   *
   * @param session null if its record is damaged
   */
  static boolean isGone(@Nullable NodeView session, long incarnation) {
    return (session != null && !session.exists()) || Liveness.hasEnded(session, incarnation);
  }

  /** Reads records by name, and leaves out the damaged ones. */
  private <T> CompletionStage<Map<String, T>> readAll(
      String action, Collection<String> names, Function<String, CompletionStage<T>> read) {
    Map<String, T> found = new ConcurrentHashMap<>();
    return SnapshotReader.readInBatches(
            calls, Snapshots.MAX_CONCURRENT_READS, action, names, read, found::put, damaged -> {})
        .thenApply(_ -> found);
  }
}
