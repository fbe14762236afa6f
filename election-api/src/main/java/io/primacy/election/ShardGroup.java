package io.primacy.election;

import static java.util.Objects.requireNonNull;

import io.primacy.election.internal.admin.ShardHash;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A group of shards, and how this node takes part in it. See {@link Elections#shards}.
 *
 * @param name the name of the group, and of the election of its planner: the member that assigns
 *     the shards to the nodes. The shard {@code 17} of the group {@code flows} is the election
 *     {@code flows.17}
 * @param weights the relative cost of each shard, 1 to {@value #MAX_WEIGHT}, by the name of the
 *     shard
 * @param numbered whether the shards are numbered from 0. Their count can never change, because it
 *     decides which shard an id belongs to
 * @param capacity how much this node can do, 1 to {@value #MAX_CAPACITY}: a node with twice the
 *     capacity of another one receives twice the load
 * @param zone where this node runs; the standby of a shard is in a different zone from its owner,
 *     if there is one. Empty if there are no zones
 * @param rebalanceAfter how long the membership must be stable before shards move to balance the
 *     load. Choose more time than one node needs in a rolling restart
 * @param drainsAtOnce how many shards this node hands over at the same time
 */
public record ShardGroup(
    String name,
    Map<String, Integer> weights,
    boolean numbered,
    int capacity,
    String zone,
    Duration rebalanceAfter,
    int drainsAtOnce) {

  /** The largest number of shards. */
  public static final int MOST_SHARDS = 10_000;

  static final int MAX_WEIGHT = 1_000_000;
  static final int MAX_CAPACITY = 1_000_000;
  private static final Duration MAX_REBALANCE_AFTER = Duration.ofDays(1);

  public ShardGroup {
    Names.requireValid("shard group", requireNonNull(name, "name"));
    requireNonNull(weights, "weights");
    requireNonNull(zone, "zone");
    requireNonNull(rebalanceAfter, "rebalanceAfter");
    requirePositiveUpTo("The number of shards", weights.size(), MOST_SHARDS);
    requirePositiveUpTo("The capacity", capacity, MAX_CAPACITY);
    requirePositiveUpTo("The number of drains at once", drainsAtOnce, MOST_SHARDS);
    if (rebalanceAfter.isNegative() || rebalanceAfter.compareTo(MAX_REBALANCE_AFTER) > 0) {
      throw new IllegalArgumentException(
          "rebalanceAfter is " + rebalanceAfter + ": write at most " + MAX_REBALANCE_AFTER + ".");
    }
    weights.forEach((shard, weight) -> {
      Names.requireValid("shard", shard);
      Names.requireValid("election", name + "." + shard);
      requirePositiveUpTo("The weight of shard '" + shard + "'", weight, MAX_WEIGHT);
    });
    weights = Collections.unmodifiableMap(new TreeMap<>(weights));
  }

  /**
   * Creates a group of shards that are numbered from 0. {@link #shardOf} distributes ids over them.
   * Choose ten times the largest number of nodes that you expect.
   */
  public static ShardGroup numbered(String name, int count) {
    requirePositiveUpTo("The number of shards", count, MOST_SHARDS);
    Map<String, Integer> weights =
        IntStream.range(0, count).boxed().collect(Collectors.toMap(String::valueOf, shard -> 1));
    return new ShardGroup(name, weights, /* numbered= */ true, 1, "", Duration.ofMinutes(1), 8);
  }

  /**
   * Creates a group of named shards, for example one for each customer. Shards can be added and
   * removed with a restart of the nodes.
   *
   * @param weights the relative cost of each shard
   */
  public static ShardGroup named(String name, Map<String, Integer> weights) {
    return new ShardGroup(name, weights, /* numbered= */ false, 1, "", Duration.ofMinutes(1), 8);
  }

  /**
   * Returns the shard that an id belongs to. This needs no store, so a sender can choose a shard's
   * queue without joining the group.
   *
   * <p>In a numbered group, the result depends only on the id and the number of shards, and is the
   * same in every release. In a group with names, the id is the name of the shard.
   *
   * @throws IllegalArgumentException if the group has no shard with this name
   */
  public String shardOf(String id) {
    if (numbered) {
      return String.valueOf(Long.remainderUnsigned(ShardHash.of(id, ""), weights.size()));
    }
    if (!weights.containsKey(id)) {
      throw new IllegalArgumentException("Shard group '" + name + "' has no shard '" + id + "'.");
    }
    return id;
  }

  public ShardGroup withCapacity(int newCapacity) {
    return new ShardGroup(name, weights, numbered, newCapacity, zone, rebalanceAfter, drainsAtOnce);
  }

  public ShardGroup withZone(String newZone) {
    return new ShardGroup(name, weights, numbered, capacity, newZone, rebalanceAfter, drainsAtOnce);
  }

  public ShardGroup withRebalanceAfter(Duration quiet) {
    return new ShardGroup(name, weights, numbered, capacity, zone, quiet, drainsAtOnce);
  }

  public ShardGroup withDrainsAtOnce(int most) {
    return new ShardGroup(name, weights, numbered, capacity, zone, rebalanceAfter, most);
  }

  private static void requirePositiveUpTo(String description, int value, int max) {
    if (value < 1 || value > max) {
      throw new IllegalArgumentException(
          description + " is " + value + ": write a number from 1 to " + max + ".");
    }
  }
}
