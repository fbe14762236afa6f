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
  private final Duration longestWait;
  private final Map<Key, String> flows = new HashMap<>(); // Both maps are guarded by flowsByKey.
  private final Map<String, Set<Key>> keysByFlow = new HashMap<>();
  private final CompletableFuture<Void> ready = new CompletableFuture<>();

  /**
   * Creates an empty table that is not ready yet.
   *
   * @param shardOf maps the id of a key to the name of its shard
   * @param readyTimeout how long {@link #tryHold} waits for the worker to call {@link #ready()}
   */
  LockTable(
      String shard, Function<String, String> shardOf, Leadership leadership, Duration longestWait) {
    this.shard = shard;
    this.shardOf = shardOf;
    this.leadership = leadership;
    this.longestWait = longestWait;
  }

  @Override
  public boolean tryHold(String flow, Collection<Key> keys) {
    List<Key> wanted = requireOwn(keys);
    awaitReady();
    synchronized (flows) {
      if (!leadership.isHeld()) {
        throw NotLeadingException.before(leadership.election(), leadership.token());
      }
      return hold(flow, wanted);
    }
  }

  @Override
  public void restore(String flow, Collection<Key> keys) {
    List<Key> wanted = requireOwn(keys);
    synchronized (flows) {
      if (ready.isDone()) {
        throw new IllegalStateException(
            "Shard '" + shard + "' is ready: restore locks before you call ready().");
      }
      if (!hold(flow, wanted)) {
        throw new IllegalStateException(
            "Flow '"
                + flow
                + "' cannot restore its locks, because another flow holds one of them.");
      }
    }
  }

  /** Gives the flow all the keys, or returns false and gives it none if another flow holds any. */
  private boolean hold(String flow, List<Key> keys) {
    if (!keys.stream().allMatch(key -> flows.getOrDefault(key, flow).equals(flow))) {
      return false;
    }
    keys.forEach(key -> flows.put(key, flow));
    keysByFlow.computeIfAbsent(flow, newFlow -> new HashSet<>()).addAll(keys);
    return true;
  }

  private List<Key> requireOwn(Collection<Key> keys) {
    for (Key key : keys) {
      String other = shardOf.apply(key.id());
      if (!other.equals(shard)) {
        throw new IllegalArgumentException(
            key + " belongs to shard '" + other + "', not to '" + shard + "'.");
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
          .get(longestWait.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ElectionException("Interrupted while shard '" + shard + "' restores its locks.", e);
    } catch (TimeoutException e) {
      throw new ElectionException(
          "Shard '"
              + shard
              + "' is not ready after "
              + longestWait.toMillis()
              + " ms. Call locks().ready() when the locks of unfinished flows are restored.",
          e);
    } catch (ExecutionException e) {
      throw new IllegalStateException("Neither stage fails", e);
    }
  }

  @Override
  public void release(String flow) {
    synchronized (flows) {
      flows.keySet().removeAll(keysByFlow.getOrDefault(flow, Set.of()));
      keysByFlow.remove(flow);
    }
  }

  @Override
  public void release(String flow, Collection<Key> keys) {
    synchronized (flows) {
      Set<Key> present = keysByFlow.getOrDefault(flow, Set.of());
      for (Key key : keys) {
        if (present.contains(key)) {
          present.remove(key);
          flows.remove(key);
        }
      }
      if (present.isEmpty()) {
        keysByFlow.remove(flow);
      }
    }
  }

  @Override
  public void ready() {
    synchronized (flows) {
      ready.complete(null);
    }
  }

  @Override
  public Map<Key, String> held() {
    synchronized (flows) {
      return Map.copyOf(flows);
    }
  }
}
