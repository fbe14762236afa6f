package io.primacy.election.core.shards;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingDouble;
import static java.util.Comparator.comparingLong;
import static java.util.Objects.requireNonNull;

import io.primacy.election.internal.admin.ShardHash;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides which node owns each shard, and which one is its standby. A pure function: its result
 * depends only on its input, and not on the order of that input.
 *
 * <ul>
 *   <li><em>Owners</em>: first, each shard without an owner goes to the node that is then least
 *       loaded, the heaviest shard first. Then single shards move from the most to the least loaded
 *       node while this lowers the highest load. No other shard moves.
 *   <li><em>Standbys</em>: the standby is the node that would receive the shard if its owner
 *       failed. An existing standby is kept as long as this overloads no node.
 * </ul>
 *
 * <p>The load of a node is the sum of the weights of its shards, divided by its capacity. The
 * result is stable: applied to its own result, the rule changes nothing.
 */
final class Assignment {

  /** The owner and the standby of a shard. There is no standby if the group has one member. */
  record Place(String owner, Optional<String> standby) {}

  /**
   * A node that can own shards.
   *
   * @param capacity a node with twice the capacity of another one receives twice the load
   * @param zone the standby of a shard is in a different zone from its owner, if there is one
   */
  record Member(int capacity, String zone) {
    Member {
      if (capacity < 1) {
        throw new IllegalArgumentException("Capacity " + capacity + ": write at least 1.");
      }
    }
  }

  /** After an owner fails, its standby may carry up to this multiple of the mean load. */
  private static final double STANDBY_SLACK = 1.25;

  /** Smaller differences in load are rounding errors. */
  private static final double EPSILON = 1e-9;

  private final Map<String, Member> members;
  private final Map<String, Integer> weights;

  /**
   * @param members the nodes that can own shards, by name
   * @param weights the relative cost of each shard, by name
   */
  Assignment(Map<String, Member> members, Map<String, Integer> weights) {
    this.members = new TreeMap<>(members);
    this.weights = weights;
  }

  /**
   * Assigns all shards.
   *
   * @param members the nodes that can own shards, by name; if there is none, nothing is assigned
   * @param weights the shards by name, with their relative cost
   * @param before the current assignment
   * @param failed the nodes that have failed. Their shards go to the standbys, which take over
   *     without waiting for a plan. The shards of other nodes that are no longer members are
   *     distributed
   * @param rebalance whether to move shards whose owner can keep them. Set this only after a quiet
   *     period, or a rolling restart would move each shard twice
   */
  static Map<String, Place> assign(
      Map<String, Member> members,
      Map<String, Integer> weights,
      Map<String, Place> before,
      Set<String> failed,
      boolean rebalance) {
    Map<String, String> owners = new HashMap<>();
    Map<String, String> standbys = new HashMap<>();
    before.forEach((shard, place) -> {
      boolean takenOver = failed.contains(place.owner()) && place.standby().isPresent();
      owners.put(shard, takenOver ? place.standby().get() : place.owner());
      place.standby().ifPresent(standby -> standbys.put(shard, standby));
    });
    Assignment rule = new Assignment(members, weights);
    Map<String, String> newOwners = rule.assignOwners(owners, rebalance);
    before.forEach((shard, place) -> {
      if (place.standby().equals(Optional.ofNullable(newOwners.get(shard)))) {
        // Owner and standby swap roles, so no third node is involved.
        standbys.put(shard, place.owner());
      }
    });
    Map<String, String> newStandbys = rule.assignStandbys(newOwners, standbys);
    Map<String, Place> places = new TreeMap<>();
    newOwners.forEach((shard, owner) ->
        places.put(shard, new Place(owner, Optional.ofNullable(newStandbys.get(shard)))));
    return places;
  }

  /**
   * Prepares a rebalance by making the future owner of each shard its standby, so that this node is
   * already a candidate when the shard moves. No shard moves yet.
   */
  static Map<String, Place> prepareRebalance(
      Map<String, Member> members,
      Map<String, Integer> weights,
      Map<String, Place> before,
      Set<String> failed) {
    Assignment rule = new Assignment(members, weights);
    Map<String, Place> prepared = new TreeMap<>(before);
    assign(members, weights, before, failed, /* rebalance= */ true)
        .forEach((shard, next) ->
            prepared.computeIfPresent(
                shard,
                (same, place) ->
                    rule.canStandBy(next.owner(), place.owner())
                        ? new Place(place.owner(), Optional.of(next.owner()))
                        : place));
    return prepared;
  }

  /**
   * Spreads the shards without a standby over the members whose health checks fail. Such a standby
   * is better than none if the owner crashes, or its work does not start.
   */
  static Map<String, Place> withUnhealthyStandbys(Map<String, Place> places, Set<String> avoided) {
    Map<String, Place> result = new TreeMap<>(places);
    result.replaceAll((shard, place) ->
        place.standby().isPresent()
            ? place
            : new Place(
                place.owner(),
                avoided.stream().min((one, other) -> compareHashes(shard, one, shard, other))));
    return result;
  }

  // ---- Owners

  Map<String, String> assignOwners(Map<String, String> before, boolean rebalance) {
    Map<String, String> owners = new HashMap<>();
    if (members.isEmpty()) {
      return owners;
    }
    before.forEach((shard, node) -> {
      if (members.containsKey(node) && weights.containsKey(shard)) {
        owners.put(shard, node);
      }
    });
    Map<String, Long> loads = loads(owners);
    List<String> unowned = weights.keySet().stream().filter(s -> !owners.containsKey(s)).toList();
    assignToLeastLoaded(unowned, loads, owners);
    if (rebalance && members.size() > 1) {
      balance(owners, loads);
    }
    return owners;
  }

  private void balance(Map<String, String> owners, Map<String, Long> loads) {
    Map<String, List<String>> owned = shardsByOwner(owners);
    Comparator<String> byLoad =
        comparingDouble((String node) -> load(loads, node, 0)).thenComparing(node -> node);
    while (true) {
      String fullest = members.keySet().stream().max(byLoad).orElseThrow();
      String emptiest = members.keySet().stream().min(byLoad).orElseThrow();
      List<String> candidates = owned.getOrDefault(fullest, List.of());
      Optional<String> best =
          candidates.stream()
              .min(
                  comparingDouble((String shard) -> loadAfter(shard, fullest, emptiest, loads))
                      .thenComparing(byHash(emptiest)));
      if (best.isEmpty()
          || loadAfter(best.get(), fullest, emptiest, loads) > load(loads, fullest, 0) - EPSILON) {
        return;
      }
      String shard = best.get();
      owners.put(shard, emptiest);
      candidates.remove(shard);
      owned.computeIfAbsent(emptiest, node -> new ArrayList<>()).add(shard);
      loads.merge(fullest, -(long) weight(shard), Long::sum);
      loads.merge(emptiest, (long) weight(shard), Long::sum);
    }
  }

  /** Returns the higher load of two nodes after a shard has moved from one to the other. */
  private double loadAfter(String shard, String from, String to, Map<String, Long> loads) {
    return Math.max(load(loads, from, -weight(shard)), load(loads, to, weight(shard)));
  }

  // ---- Standbys

  Map<String, String> assignStandbys(Map<String, String> owners, Map<String, String> before) {
    Map<String, String> standbys = new HashMap<>();
    Map<String, Long> loads = loads(owners);
    double capacity = members.values().stream().mapToLong(Member::capacity).sum();
    double mean = weights.values().stream().mapToLong(weight -> weight).sum() / capacity;
    shardsByOwner(owners)
        .forEach(
            (owner, shards) -> standbys.putAll(assignStandbys(owner, shards, before, loads, mean)));
    return standbys;
  }

  /** Chooses the standbys for the shards of one owner, by simulating that owner's failure. */
  private Map<String, String> assignStandbys(
      String owner,
      List<String> shards,
      Map<String, String> before,
      Map<String, Long> loads,
      double mean) {
    Map<String, Long> currentLoads = new TreeMap<>();
    members.keySet().stream()
        .filter(node -> canStandBy(node, owner))
        .forEach(node -> currentLoads.put(node, loads.get(node)));
    if (currentLoads.isEmpty()) {
      return Map.of();
    }
    Map<String, Long> loadsAfterFailure = new TreeMap<>(currentLoads);
    Map<String, String> fromScratch = new HashMap<>();
    assignToLeastLoaded(shards, loadsAfterFailure, fromScratch);
    double limit = Math.max(highestLoad(loadsAfterFailure), STANDBY_SLACK * mean);
    // Keep all existing standbys if possible, else those that fit below the limit, else none.
    for (double maxLoad : new double[] {Double.POSITIVE_INFINITY, limit}) {
      loadsAfterFailure = new TreeMap<>(currentLoads);
      Map<String, String> kept = new HashMap<>();
      for (String shard : heaviestFirst(shards)) {
        String node = before.get(shard);
        if (node != null
            && loadsAfterFailure.containsKey(node)
            && load(loadsAfterFailure, node, weight(shard)) <= maxLoad) {
          loadsAfterFailure.merge(node, (long) weight(shard), Long::sum);
          kept.put(shard, node);
        }
      }
      assignToLeastLoaded(
          shards.stream().filter(shard -> !kept.containsKey(shard)).toList(),
          loadsAfterFailure,
          kept);
      if (highestLoad(loadsAfterFailure) <= limit) {
        return Collections.unmodifiableMap(kept);
      }
    }
    return Collections.unmodifiableMap(fromScratch);
  }

  /** A standby must be in a different zone from the owner, unless all members share one zone. */
  private boolean canStandBy(String node, String owner) {
    if (node.equals(owner) || !members.containsKey(owner)) {
      return false;
    }
    String zone = member(owner).zone();
    return !member(node).zone().equals(zone)
        || members.values().stream().allMatch(each -> each.zone().equals(zone));
  }

  // ---- Helpers

  /** Assigns shards, the heaviest first, each to the node that is then least loaded. */
  private void assignToLeastLoaded(
      Collection<String> shards, Map<String, Long> loads, Map<String, String> result) {
    for (String shard : heaviestFirst(shards)) {
      String node =
          loads.keySet().stream()
              .min(
                  comparingDouble((String each) -> load(loads, each, weight(shard)))
                      .thenComparing((one, other) -> compareHashes(shard, one, shard, other)))
              .orElseThrow();
      loads.merge(node, (long) weight(shard), Long::sum);
      result.put(shard, node);
    }
  }

  private List<String> heaviestFirst(Collection<String> shards) {
    return shards.stream()
        .sorted(comparingLong((String shard) -> -weight(shard)).thenComparing(byHash("")))
        .toList();
  }

  private Map<String, List<String>> shardsByOwner(Map<String, String> owners) {
    Map<String, List<String>> shards = new TreeMap<>();
    owners.forEach(
        (shard, owner) -> shards.computeIfAbsent(owner, node -> new ArrayList<>()).add(shard));
    return shards;
  }

  private Map<String, Long> loads(Map<String, String> owners) {
    Map<String, Long> loads = new TreeMap<>();
    members.keySet().forEach(node -> loads.put(node, 0L));
    owners.forEach((shard, owner) -> loads.merge(owner, (long) weight(shard), Long::sum));
    return loads;
  }

  private double highestLoad(Map<String, Long> loads) {
    return loads.keySet().stream().mapToDouble(node -> load(loads, node, 0)).max().orElse(0);
  }

  private double load(Map<String, Long> loads, String node, int extraWeight) {
    return (double) (requireNonNull(loads.get(node)) + extraWeight) / member(node).capacity();
  }

  private int weight(String shard) {
    return requireNonNull(weights.get(shard));
  }

  private Member member(String node) {
    return requireNonNull(members.get(node));
  }

  // ---- Ties are broken by a hash, so that the result does not follow alphabetical order

  private static Comparator<String> byHash(String node) {
    return (one, other) -> compareHashes(one, node, other, node);
  }

  private static int compareHashes(String shard, String node, String otherShard, String otherNode) {
    int result =
        Long.compareUnsigned(ShardHash.of(shard, node), ShardHash.of(otherShard, otherNode));
    return result != 0
        ? result
        : comparing((String[] pair) -> pair[0])
            .thenComparing(pair -> pair[1])
            .compare(new String[] {shard, node}, new String[] {otherShard, otherNode});
  }
}
