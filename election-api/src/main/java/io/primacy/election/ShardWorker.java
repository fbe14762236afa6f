package io.primacy.election;

/**
 * The application's code that runs on the owner of a shard. The same rules apply as for a {@link
 * Contender}: one call at a time for each shard, on a thread for user code.
 */
public interface ShardWorker {

  /**
   * This node owns the shard. Start its work, then return. If that work dies later, call {@link
   * OwnedShard#fail}.
   *
   * <p>A node can lose a shard and get it again while earlier work still runs. So keep state such
   * as a fence entry with {@code owned}, never under the name of the shard.
   *
   * @param owned check {@link OwnedShard#isHeld} before each action, and send its {@linkplain
   *     OwnedShard#token token} to each resource that can check it
   * @throws Exception ends the ownership: {@link #revoked} follows, and the standby can own the
   *     shard
   */
  void granted(OwnedShard owned) throws Exception;

  /**
   * Stop the work of this shard, then return. See {@link Contender#revoked}.
   *
   * @throws Exception is logged; the ownership ends in any case
   */
  void revoked(OwnedShard owned, EndReason reason) throws Exception;
}
