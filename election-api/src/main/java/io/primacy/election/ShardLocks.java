package io.primacy.election;

import static java.util.Objects.requireNonNull;

import java.util.Collection;
import java.util.Map;

/**
 * Locks within a shard, for example so that two payments do not use the same account at the same
 * time. They are kept in the memory of the shard's owner, so they cause no writes to the store.
 *
 * <p>A lock is held by a <em>flow</em>: a piece of work of the application, such as one payment. A
 * flow is identified by a string rather than by a thread, so the next owner of the shard can
 * continue it.
 *
 * <p>The locks end with the ownership. The next owner restores those of the unfinished flows: it
 * calls {@link #restore} for each of them in {@link ShardWorker#granted}, and then {@link #ready}.
 * {@link #tryHold} waits until then.
 *
 * <p>A lock does not replace a fencing token: the process can stop after {@link #tryHold}, and
 * continue when another node owns the shard.
 */
public interface ShardLocks {

  /**
   * Identifies a piece of data that can be locked.
   *
   * @param id whose data it is, for example a customer; it decides the shard, see {@link
   *     Shards#shardOf}
   * @param name identifies the data of that id, for example an account
   */
  record Key(String id, String name) {
    public Key {
      requireNonNull(id, "id");
      requireNonNull(name, "name");
    }
  }

  /**
   * Locks all keys for a flow, or none. A flow can lock the same key again; this has no effect. If
   * the shard is not {@linkplain #ready ready}, this waits, at most for one lease.
   *
   * @param flow identifies the work that holds the locks, not a thread
   * @return false if another flow holds one of the keys
   * @throws NotLeadingException if this node does not own the shard any more
   * @throws IllegalArgumentException if a key belongs to another shard
   * @throws ElectionException if the shard is not ready within one lease
   */
  boolean tryHold(String flow, Collection<Key> keys);

  /** Releases all locks of a flow. */
  void release(String flow);

  /** Releases some locks of a flow. Has no effect on keys that it does not hold. */
  void release(String flow, Collection<Key> keys);

  /**
   * Locks the keys of an unfinished flow that began before this node owned the shard.
   *
   * @throws IllegalStateException if the shard is ready, or if another flow holds one of the keys
   * @throws IllegalArgumentException if a key belongs to another shard
   */
  void restore(String flow, Collection<Key> keys);

  /** Reports that all locks of unfinished flows are restored, so that new flows can begin. */
  void ready();

  /** Returns all locks, each with the flow that holds it. */
  Map<Key, String> held();
}
