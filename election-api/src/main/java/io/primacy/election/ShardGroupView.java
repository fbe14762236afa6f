package io.primacy.election;

import static java.util.Objects.requireNonNull;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The state of a shard group, as read from the store. See {@link Operations#shards}.
 *
 * @param group the name of the group
 * @param shards the number of planned shards; 0 if there is no plan
 * @param owned how many shards each node owns, for all nodes that the plan or an election names
 * @param problems the shards that need attention, and no others
 */
public record ShardGroupView(
    String group, int shards, Map<String, Integer> owned, List<Problem> problems) {

  public ShardGroupView {
    requireNonNull(group, "group");
    owned = Collections.unmodifiableMap(new TreeMap<>(owned));
    problems = List.copyOf(problems);
  }

  /** What can be wrong with a shard. */
  public enum Kind {
    /** No live node owns it. */
    NO_OWNER,
    /** No other live node could take over from its owner. */
    NO_STANDBY,
    /** Its owner is not the planned one. This is normal while shards move. */
    NOT_AS_PLANNED
  }

  /**
   * A shard that needs attention.
   *
   * @param owner the live node that owns it
   */
  public record Problem(String shard, Kind kind, Optional<String> owner) {
    public Problem {
      requireNonNull(shard, "shard");
      requireNonNull(kind, "kind");
      requireNonNull(owner, "owner");
    }
  }
}
