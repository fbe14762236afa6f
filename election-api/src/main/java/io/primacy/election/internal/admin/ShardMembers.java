package io.primacy.election.internal.admin;

import io.primacy.election.ElectionView.Candidate;
import java.util.Optional;

/**
 * The attributes that the members of a shard group publish as candidates of the group's own
 * election.
 */
public final class ShardMembers {

  /** The attribute with the number of shards that a member is configured with. */
  public static final String SHARDS = "shards";

  /** The attribute with the failed health checks, as in every other election. */
  public static final String HEALTH = "health";

  private ShardMembers() {}

  public static Optional<String> shardCount(Candidate member) {
    return Optional.ofNullable(member.attributes().get(SHARDS));
  }

  /** Returns the member's failed health checks. The result is empty if all pass. */
  public static Optional<String> failedChecks(Candidate member) {
    return Optional.ofNullable(member.attributes().get(HEALTH));
  }
}
