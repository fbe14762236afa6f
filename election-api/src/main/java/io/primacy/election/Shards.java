package io.primacy.election;

import io.primacy.election.spi.Registration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The shards of a group, as this node sees them. See {@link Elections#shards}.
 *
 * <pre>{@code
 * Shards flows = elections.shards("flows", 64, shard -> new FlowWorker(shard));
 * Optional<String> node = flows.owner("payment-17"); // Can be this node: see owner.
 * }</pre>
 *
 * <p>Each shard is an election of its own, so at most one node owns it, and its fencing tokens
 * rise. A plan distributes the shards over the nodes. The plan is only advice: if it is late or
 * wrong, a shard is on another node than planned, but never on two.
 *
 * <p>All methods can be called from all threads. Only {@link #close} waits.
 */
public interface Shards extends AutoCloseable {

  /** An action that only the owner of a shard runs. */
  @FunctionalInterface
  interface OwnedAction<T> {
    T run(OwnedShard owned) throws Exception;
  }

  ShardGroup group();

  /**
   * Completes when this node takes part in the group. Fails with {@link ElectionException} if the
   * group has a different number of shards, or if the elections are closed first.
   */
  CompletionStage<Void> joined();

  /**
   * Returns the shard that an id belongs to, as {@link ShardGroup#shardOf} computes it.
   *
   * @throws IllegalArgumentException if the group has no shard with this name
   */
  String shardOf(String id);

  /**
   * Returns, from memory, the node to which to send a request for an id. If this node is the owner
   * or the standby of the shard, the result is the actual owner. Otherwise it is the planned owner,
   * or the standby if the planned owner is no longer a member.
   *
   * <p>The result can be out of date, so the receiver checks with {@link #ifOwned}. If the result
   * is empty, or names this node although {@code ifOwned} does nothing, the shard is moving: try
   * again later.
   */
  Optional<String> owner(String id);

  /**
   * Runs an action if this node owns the shard of an id.
   *
   * <p>A handover does not wait for the action. Work that must not overlap with the next owner
   * sends the {@linkplain OwnedShard#token fencing token} to its resource.
   *
   * @param action must return a value, because an empty result means that it did not run
   * @return the result of the action; empty if this node does not own the shard
   * @throws Exception if the action throws it
   */
  <T> Optional<T> ifOwned(String id, OwnedAction<T> action) throws Exception;

  /** Returns the shards that this node owns now. */
  Set<String> owned();

  /**
   * Returns the shards that the plan assigns to this node. This differs from {@link #owned} while
   * shards move, or if a worker cannot start.
   */
  Set<String> planned();

  /** Returns how many times this node has lost a shard because the shard's work failed. */
  long failures();

  /**
   * Calls a listener with the shards that this node owns, now and after each change; intermediate
   * states can be skipped. Called on a thread for user code, one call at a time.
   */
  Registration observe(Consumer<Set<String>> listener);

  /**
   * Leaves the group: asks for new owners, and hands over each shard when its new owner is ready.
   * Idempotent. {@link Elections#close} does this too.
   *
   * @return completes when this node owns no shard of the group; never fails. If no new owner is
   *     ready in time, the standby of the shard takes over. A worker that outlasts the drain limit
   *     is not waited for, but its shard stays without an owner until the worker has stopped
   */
  CompletionStage<Void> closeAsync();

  /**
   * Leaves the group and waits until that has finished. Inside a callback it returns immediately.
   */
  @Override
  void close();
}
