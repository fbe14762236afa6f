package io.primacy.election;

/**
 * The application's code that runs on the owner of a shard. The same rules apply as for a {@link
 * Contender}: one call at a time for each shard, on a thread for user code.
 */
public interface ShardWorker {

  /**
   * Called when this node has become the owner of the shard. Start its work, then return. If that
   * work dies later, call {@link OwnedShard#fail}.
   *
   * <p>A node can lose a shard and get it again while earlier work still runs. So associate state,
   * such as a fence entry, with {@code owned}, never with the name of the shard.
   *
   * @param owned check {@link OwnedShard#isHeld} before each action, and send its {@linkplain
   *     OwnedShard#token token} to each resource that can check it
   * @throws Exception to end the ownership: {@link #revoked} follows, and the standby can own the
   *     shard
   */
  void granted(OwnedShard owned) throws Exception;

  /**
   * Called when the ownership ends. Stop the work of this shard, then return. See {@link
   * Contender#revoked}.
   *
   * @throws Exception if stopping fails; the exception is logged, and the ownership ends in any
   *     case
   */
  void revoked(OwnedShard owned, EndReason reason) throws Exception;
}
