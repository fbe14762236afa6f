package io.primacy.election.core.shards;

import io.primacy.election.ElectionException;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.ShardLocks;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * The in-memory {@link ShardLocks} of a shard. A node gets a new, empty table each time it gains
 * the shard. A <em>flow</em> is the unit of the application's work that holds keys. Thread-safe.
 */
final class LockTable implements ShardLocks {

  private final String shard;
  private final Function<String, String> shardOf;
  private final Leadership leadership;
  private final Duration readyTimeout;
  private final Map<Key, String> flowsByKey =
      new HashMap<>(); // Both maps are guarded by flowsByKey.
  private final Map<String, Set<Key>> keysByFlow = new HashMap<>();
  private final CompletableFuture<Void> ready = new CompletableFuture<>();

  /**
   * Creates an empty table that is not ready yet.
   *
   * @param shardOf maps the id of a key to the name of its shard
   * @param readyTimeout how long {@link #tryHold} waits for the worker to call {@link #ready()}
   */
  LockTable(
      String shard,
      Function<String, String> shardOf,
      Leadership leadership,
      Duration readyTimeout) {
    this.shard = shard;
    this.shardOf = shardOf;
    this.leadership = leadership;
    this.readyTimeout = readyTimeout;
  }

  @Override
  public boolean tryHold(String flow, Collection<Key> keys) {
    List<Key> wanted = requireInThisShard(keys);
    awaitReady();
    synchronized (flowsByKey) {
      if (!leadership.isHeld()) {
        throw NotLeadingException.before(leadership.election(), leadership.token());
      }
      return acquireAll(flow, wanted);
    }
  }

  @Override
  public void restore(String flow, Collection<Key> keys) {
    List<Key> wanted = requireInThisShard(keys);
    synchronized (flowsByKey) {
      if (ready.isDone()) {
        throw new IllegalStateException(
            "Shard '" + shard + "' is ready: restore locks before you call ready().");
      }
      if (!acquireAll(flow, wanted)) {
        throw new IllegalStateException(
            "Flow '"
                + flow
                + "' cannot restore its locks, because another flow holds one of them.");
      }
    }
  }

  /** Gives the flow all the keys, or returns false and gives it none if another flow holds any. */
  private boolean acquireAll(String flow, List<Key> keys) {
    if (!keys.stream().allMatch(key -> flowsByKey.getOrDefault(key, flow).equals(flow))) {
      return false;
    }
    keys.forEach(key -> flowsByKey.put(key, flow));
    keysByFlow.computeIfAbsent(flow, newFlow -> new HashSet<>()).addAll(keys);
    return true;
  }

  private List<Key> requireInThisShard(Collection<Key> keys) {
    for (Key key : keys) {
      String keyShard = shardOf.apply(key.id());
      if (!keyShard.equals(shard)) {
        throw new IllegalArgumentException(
            key + " belongs to shard '" + keyShard + "', not to '" + shard + "'.");
      }
    }
    return List.copyOf(keys);
  }

  private void awaitReady() {
    if (ready.isDone()) {
      return;
    }
    try {
      CompletableFuture.anyOf(ready, leadership.ended().toCompletableFuture())
          .get(readyTimeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ElectionException("Interrupted while shard '" + shard + "' restores its locks.", e);
    } catch (TimeoutException e) {
      throw new ElectionException(
          "Shard '"
              + shard
              + "' is not ready after "
              + readyTimeout.toMillis()
              + " ms. Call locks().ready() when the locks of unfinished flows are restored.",
          e);
    } catch (ExecutionException e) {
      throw new IllegalStateException("Neither stage fails", e);
    }
  }

  @Override
  public void release(String flow) {
    synchronized (flowsByKey) {
      flowsByKey.keySet().removeAll(keysByFlow.getOrDefault(flow, Set.of()));
      keysByFlow.remove(flow);
    }
  }

  @Override
  public void release(String flow, Collection<Key> keys) {
    synchronized (flowsByKey) {
      Set<Key> heldKeys = keysByFlow.getOrDefault(flow, Set.of());
      for (Key key : keys) {
        if (heldKeys.contains(key)) {
          heldKeys.remove(key);
          flowsByKey.remove(key);
        }
      }
      if (heldKeys.isEmpty()) {
        keysByFlow.remove(flow);
      }
    }
  }

  @Override
  public void ready() {
    synchronized (flowsByKey) {
      ready.complete(null);
    }
  }

  @Override
  public Map<Key, String> held() {
    synchronized (flowsByKey) {
      return Map.copyOf(flowsByKey);
    }
  }
}
