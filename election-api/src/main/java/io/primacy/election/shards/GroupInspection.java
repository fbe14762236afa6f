package io.primacy.election.shards;

import io.primacy.election.ElectionException;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.NodeView;
import io.primacy.election.Operations;
import io.primacy.election.ShardGroupView;
import io.primacy.election.ShardGroupView.Kind;
import io.primacy.election.ShardGroupView.Problem;
import io.primacy.election.shards.Assignment.Place;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** Compares the plan of a group with the elections of its shards, for operators. */
public final class GroupInspection {

  private GroupInspection() {}

  /**
   * Reads the elections of all shards, and the sessions of their candidates.
   *
   * @param content of the record of the plan
   */
  public static CompletionStage<ShardGroupView> inspect(
      Operations operations, String group, Optional<byte[]> content) {
    if (content.isEmpty()) {
      return CompletableFuture.completedFuture(new ShardGroupView(group, 0, Map.of(), List.of()));
    }
    Map<String, Place> places;
    try {
      places = Plan.decode(content.get()).places();
    } catch (Plan.UnreadablePlanException e) {
      return CompletableFuture.failedFuture(
          new ElectionException("The record plans/" + group + " is not a plan: " + e.getMessage()));
    }
    return all(places.keySet(), shard -> operations.election(group + "." + shard))
        .thenCompose(
            elections ->
                all(nodes(elections.values()), operations::node)
                    .thenApply(sessions -> view(group, places, elections, sessions)));
  }

  /** The shards that the record of a plan names, in order; none if it cannot be read. */
  public static Set<String> shardsIn(byte[] plan) {
    try {
      return new TreeSet<>(Plan.decode(plan).places().keySet());
    } catch (Plan.UnreadablePlanException e) {
      return Set.of();
    }
  }

  private static <T> CompletionStage<Map<String, T>> all(
      Collection<String> names, Function<String, CompletionStage<T>> read) {
    Map<String, CompletableFuture<T>> reads = new TreeMap<>();
    names.forEach(name -> reads.put(name, read.apply(name).toCompletableFuture()));
    return CompletableFuture.allOf(reads.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(
            done -> {
              Map<String, T> results = new TreeMap<>();
              reads.forEach((name, result) -> results.put(name, result.join()));
              return results;
            });
  }

  private static Set<String> nodes(Collection<ElectionView> elections) {
    Set<String> nodes = new TreeSet<>();
    for (ElectionView election : elections) {
      election.leader().map(Holder::node).ifPresent(nodes::add);
      election.candidates().stream().map(Candidate::node).forEach(nodes::add);
    }
    return nodes;
  }

  private static ShardGroupView view(
      String group,
      Map<String, Place> places,
      Map<String, ElectionView> elections,
      Map<String, NodeView> sessions) {
    Map<String, Integer> owned = new TreeMap<>();
    places.values().stream()
        .flatMap(place -> Stream.concat(Stream.of(place.owner()), place.standby().stream()))
        .forEach(node -> owned.put(node, 0));
    List<Problem> problems = new ArrayList<>();
    elections.forEach(
        (shard, election) -> {
          Optional<String> owner =
              election
                  .leader()
                  .filter(leader -> isAlive(sessions, leader.node(), leader.incarnation()))
                  .map(Holder::node);
          owner.ifPresent(node -> owned.merge(node, 1, Integer::sum));
          boolean hasStandby =
              election.candidates().stream()
                  .filter(other -> !owner.equals(Optional.of(other.node())))
                  .anyMatch(
                      other ->
                          election.mayLead(other)
                              && isAlive(sessions, other.node(), other.incarnation()));
          Place place = places.get(shard);
          Optional<Kind> problem =
              owner.isEmpty()
                  ? Optional.of(Kind.NO_OWNER)
                  : !hasStandby
                      ? Optional.of(Kind.NO_STANDBY)
                      : place != null && !owner.get().equals(place.owner())
                          ? Optional.of(Kind.NOT_AS_PLANNED)
                          : Optional.empty();
          problem.ifPresent(kind -> problems.add(new Problem(shard, kind, owner)));
        });
    return new ShardGroupView(group, places.size(), owned, problems);
  }

  /** An expired session counts as alive here until another node closes it. */
  private static boolean isAlive(Map<String, NodeView> sessions, String node, long incarnation) {
    NodeView session = sessions.get(node);
    return session != null && session.open() && session.incarnation() == incarnation;
  }
}
