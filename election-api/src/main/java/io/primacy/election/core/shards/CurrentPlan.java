package io.primacy.election.core.shards;

import static java.util.Objects.requireNonNull;

import io.primacy.election.ShardGroup;
import io.primacy.election.core.shards.Assignment.Place;
import io.primacy.election.core.shards.GroupContext.PlanListener;
import io.primacy.election.core.shards.GroupContext.PlanRecord;
import io.primacy.election.internal.text.Plural;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * This node's copy of a shard group's {@link Plan}, which names the owner and standby of each
 * shard, and the record that stores the plan. If the record is deleted, damaged or written for
 * another group, the last valid plan stays in force. Confined to the group's serial executor,
 * except {@link #get} and {@link #places}.
 */
final class CurrentPlan {

  private static final Logger LOG = System.getLogger(GroupContext.LOGGER_NAME);

  /** The maximum number of shards that a message lists. */
  private static final int MAX_NAMED = 10;

  private final ShardGroup group;
  private final GroupContext context;
  private volatile Optional<Plan> plan = Optional.empty();
  private @Nullable PlanRecord record;
  private long version = -1; // -1 until the first read; 0 if there is no record.
  private long changedAt;
  private boolean unreadable;

  CurrentPlan(ShardGroup group, GroupContext context) {
    this.group = group;
    this.context = context;
  }

  /** Starts to follow the record. The listener must pass each answer to {@link #update}. */
  void follow(PlanListener listener) {
    record = context.followPlan(group.name(), listener);
  }

  void close() {
    if (record != null) {
      record.close();
    }
  }

  Optional<Plan> get() {
    return plan;
  }

  /** Returns the planned owner and standby of each shard. Empty until there is a plan. */
  Map<String, Place> places() {
    return plan.map(Plan::places).orElse(Map.of());
  }

  Optional<Place> place(String shard) {
    return plan.map(current -> current.places().get(shard));
  }

  /** Returns when this node first saw the current version, on the monotonic clock. */
  long changedAt() {
    return changedAt;
  }

  boolean hasBeenRead() {
    return version >= 0;
  }

  boolean existsInStore() {
    return version > 0;
  }

  /** Returns whether a new plan may be written. An unreadable record is never overwritten. */
  boolean isWritable() {
    return record != null && hasBeenRead() && !unreadable;
  }

  /** Replaces the version that was read last. Call this only if {@link #isWritable}. */
  void write(Plan next) {
    requireNonNull(record).write(version, next.encode());
  }

  void update(long foundVersion, Optional<byte[]> content) {
    if (foundVersion != version) {
      version = foundVersion;
      changedAt = context.time().nanoTime();
      unreadable = false;
      content.ifPresent(this::decode);
    }
  }

  private void decode(byte[] content) {
    try {
      Plan found = Plan.decode(content);
      // A different shard count is the record's fault only if the previous plan matched this node's
      // configuration. Otherwise this node is misconfigured, and LocalShards refuses to join.
      if (plan.filter(last -> last.matchesShardCount(group)).isPresent()
          && !found.matchesShardCount(group)) {
        reject("it distributes " + Plural.of(found.count(), "shard"));
      } else {
        warnOfDroppedShards(found);
        plan = Optional.of(found);
      }
    } catch (Plan.UnreadablePlanException e) {
      reject(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Warns if the new plan drops shards that this node is configured with. The plan applies anyway,
   * because a planner with an outdated shard list cannot be told from a deliberate removal.
   */
  private void warnOfDroppedShards(Plan next) {
    if (group.numbered()) {
      return;
    }
    List<String> dropped =
        places().keySet().stream()
            .filter(
                shard -> group.weights().containsKey(shard) && !next.places().containsKey(shard))
            .sorted()
            .toList();
    if (!dropped.isEmpty()) {
      LOG.log(
          Level.WARNING,
          ("The plan of %s drops shards that %s lists, so they stop: %s%s. The planner's list lacks"
                  + " them. Unless you are removing them, give all nodes the same list.")
              .formatted(
                  group.name(),
                  context.node(),
                  String.join(", ", dropped.stream().limit(MAX_NAMED).toList()),
                  dropped.size() > MAX_NAMED
                      ? " and " + (dropped.size() - MAX_NAMED) + " more"
                      : ""));
    }
  }

  private void reject(String reason) {
    unreadable = true;
    LOG.log(
        Level.ERROR,
        "The record plans/"
            + group.name()
            + " is not a plan of this group: "
            + reason
            + ". All shards stay where they are. Upgrade this node if a newer release wrote the"
            + " record; otherwise delete it, and the planner writes it again.");
  }
}
