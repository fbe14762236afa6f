package io.primacy.election.core.shards;

import io.primacy.election.core.shards.Assignment.Place;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/** Wrong decisions about shards. The simulation must detect each of them. */
public final class ShardMutants {

  private ShardMutants() {}

  /** The planner does not wait until members stop arriving. */
  public static final class PlansAtOnce extends ShardRules {
    @Override
    Duration firstPlanAfter(Duration rebalanceAfter) {
      return Duration.ZERO;
    }
  }

  /** A standby can win the first election of a shard. */
  public static final class StandbyCampaignsAtOnce extends ShardRules {
    @Override
    long standbyCampaignsAt(Situation shard) {
      return shard.now();
    }
  }

  /** An owner gives its shard away before the next owner is a candidate. */
  public static final class LeavesAtOnce extends ShardRules {
    @Override
    boolean mayLeave(Situation shard) {
      return true;
    }
  }

  /** Shards without an owner wait until the group is quiet. */
  public static final class NothingIsUrgent extends ShardRules {
    @Override
    Duration replacementDelay(
        Map<String, Place> places,
        Set<String> shards,
        Set<String> members,
        Set<String> failed,
        Duration lease) {
      return Duration.ofDays(1);
    }
  }
}
