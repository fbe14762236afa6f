package io.primacy.election.internal;

import io.primacy.election.ElectionView.Candidate;
import java.util.Optional;

/** What the members of a shard group publish as candidates of the group's own election. */
public final class ShardMembers {

  /** The attribute with the number of shards that a member lists. */
  public static final String SHARDS = "shards";

  /** The attribute with the failed health checks, as in every other election. */
  public static final String HEALTH = "health";

  private ShardMembers() {}

  public static Optional<String> shardCount(Candidate member) {
    return Optional.ofNullable(member.attributes().get(SHARDS));
  }

  /** Also empty for a member of an earlier release. */
  public static Optional<String> failedChecks(Candidate member) {
    return Optional.ofNullable(member.attributes().get(HEALTH));
  }
}
