package io.primacy.election.core.shards;

import io.primacy.election.ShardGroup;
import io.primacy.election.ShardWorker;
import java.util.Optional;
import java.util.function.Function;

/**
 * What all shards of one group share on this node.
 *
 * @param workers creates the application's worker for a shard
 */
record LocalGroup(
    ShardGroup config,
    Function<String, ShardWorker> workers,
    GroupContext context,
    ShardRules rules,
    CurrentPlan plan,
    Membership membership,
    OwnedShards owned,
    CallLimit storeCalls,
    DrainQueue drains) {

  static LocalGroup create(
      ShardGroup config,
      Function<String, ShardWorker> workers,
      GroupContext context,
      ShardRules rules) {
    Membership membership = new Membership(config, context);
    return new LocalGroup(
        config,
        workers,
        context,
        rules,
        new CurrentPlan(config, context),
        membership,
        new OwnedShards(config.name(), context.listeners()),
        new CallLimit(context.serial()),
        new DrainQueue(config.drainsAtOnce(), context, membership));
  }

  /** See {@link io.primacy.election.Shards#shardOf}. Any thread may call this. */
  String shardOf(String id) {
    if (config.numbered()) {
      return String.valueOf(
          Long.remainderUnsigned(Assignment.hash(id, ""), config.weights().size()));
    }
    if (!config.weights().containsKey(id)) {
      throw new IllegalArgumentException(
          "Shard group '" + config.name() + "' has no shard '" + id + "'.");
    }
    return id;
  }

  /** Whether this node is the planned owner or standby of a shard, and is not leaving. */
  boolean isAssignedHere(String shard) {
    String self = context.node();
    return membership.isActive()
        && config.weights().containsKey(shard)
        && plan.place(shard)
            .filter(
                place -> place.owner().equals(self) || place.standby().equals(Optional.of(self)))
            .isPresent();
  }
}
