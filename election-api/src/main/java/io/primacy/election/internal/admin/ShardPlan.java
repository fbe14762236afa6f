package io.primacy.election.internal.admin;

import io.primacy.election.ElectionView;
import io.primacy.election.NodeView;
import io.primacy.election.ShardGroupView;
import io.primacy.election.ShardGroupView.Kind;
import io.primacy.election.ShardGroupView.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The planned assignment of a group's shards to nodes.
 *
 * @param owners the planned owner of each shard
 * @param nodes all planned owners and standbys
 */
public record ShardPlan(String group, Map<String, String> owners, Set<String> nodes) {

  /**
   * Returns whether an election is one of a group's shards. Its name alone does not tell: {@code
   * orders.cleanup} can be an ordinary election beside the group {@code orders}.
   *
   * @param shards the names of the group's shards, such as {@code 7} for {@code orders.7}
   */
  public static boolean isShard(String election, String group, Set<String> shards) {
    return isNamedLikeShard(election, group)
        && shards.contains(election.substring(group.length() + 1));
  }

  /** Returns whether an election's name has the form GROUP.SHARD, so that it may be a shard. */
  public static boolean isNamedLikeShard(String election, String group) {
    return election.startsWith(group + ".");
  }

  /**
   * Returns the groups of which an election {@linkplain #isNamedLikeShard may be a shard}: {@code
   * a} and {@code a.b} for {@code a.b.c}. Looking these up is faster than asking each of many
   * groups.
   */
  public static Stream<String> possibleGroups(String election) {
    return IntStream.range(0, election.length())
        .filter(index -> election.charAt(index) == '.')
        .mapToObj(dot -> election.substring(0, dot));
  }

  /** Returns those of the plans, given by group, that have an election as a shard. */
  public static Stream<ShardPlan> containing(String election, Map<String, ShardPlan> plans) {
    return possibleGroups(election)
        .flatMap(group -> Stream.ofNullable(plans.get(group)))
        .filter(plan -> plan.contains(election));
  }

  /** Returns whether an election is one of the planned shards. */
  public boolean contains(String election) {
    return isShard(election, group, owners.keySet());
  }

  /** Returns the names of the shards' elections. */
  public List<String> elections() {
    return owners.keySet().stream().map(this::election).toList();
  }

  private String election(String shard) {
    return group + "." + shard;
  }

  /**
   * Compares the plan with the actual owners, and reports the shards that lack a live owner or
   * standby, or are on the wrong node.
   *
   * @param elections the shards' elections, by name; a shard without an election has no owner
   */
  public ShardGroupView compare(
      Map<String, ElectionView> elections, Map<String, NodeView> sessions, long wallMillis) {
    BiPredicate<String, Long> alive =
        (node, incarnation) ->
            Liveness.of(sessions.get(node), incarnation, wallMillis) == Liveness.ALIVE;
    Map<String, Integer> owned = new TreeMap<>();
    nodes.forEach(node -> owned.put(node, 0));
    List<Problem> problems = new ArrayList<>();
    for (String shard : new TreeSet<>(owners.keySet())) {
      Optional<ElectionView> election = Optional.ofNullable(elections.get(election(shard)));
      Optional<String> owner =
          election
              .flatMap(ElectionView::leader)
              .filter(leader -> alive.test(leader.node(), leader.incarnation()))
              .map(ElectionView.Holder::node);
      owner.ifPresent(node -> owned.merge(node, 1, Integer::sum));
      if (owner.isEmpty()) {
        problems.add(new Problem(shard, Kind.NO_OWNER, owner));
      } else if (!hasStandby(election.orElseThrow(), owner.get(), alive)) {
        problems.add(new Problem(shard, Kind.NO_STANDBY, owner));
      } else if (!owner.get().equals(owners.get(shard))) {
        problems.add(new Problem(shard, Kind.NOT_AS_PLANNED, owner));
      }
    }
    return new ShardGroupView(group, owners.size(), owned, problems);
  }

  private static boolean hasStandby(
      ElectionView election, String owner, BiPredicate<String, Long> alive) {
    return election.candidates().stream()
        .filter(other -> !other.node().equals(owner) && election.mayLead(other))
        .anyMatch(other -> alive.test(other.node(), other.incarnation()));
  }
}
