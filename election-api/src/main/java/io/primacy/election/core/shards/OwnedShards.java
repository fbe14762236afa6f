package io.primacy.election.core.shards;

import io.primacy.election.Leadership;
import io.primacy.election.spi.Registration;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The shards whose workers have started on this node, and the application's listeners for them. Any
 * thread may use this class.
 */
final class OwnedShards {

  private static final Logger LOG = System.getLogger(GroupContext.LOGGER_NAME);

  private final String group;
  private final Executor listenerExecutor;
  private final ConcurrentMap<String, HeldShard> byName = new ConcurrentHashMap<>();
  private final List<Consumer<Set<String>>> listeners = new CopyOnWriteArrayList<>();
  private final AtomicBoolean notificationQueued = new AtomicBoolean();

  OwnedShards(String group, Executor listenerExecutor) {
    this.group = group;
    this.listenerExecutor = listenerExecutor;
  }

  void add(HeldShard shard) {
    byName.put(shard.shard(), shard);
    notifyListeners();
  }

  void remove(String shard) {
    byName.remove(shard);
    notifyListeners();
  }

  /**
   * Returns whether the shard was granted and not revoked yet, even if the lease has just expired.
   */
  boolean contains(String shard) {
    return byName.containsKey(shard);
  }

  /** Returns the shard, if this node holds it at this moment. */
  Optional<HeldShard> held(String shard) {
    return Optional.ofNullable(byName.get(shard)).filter(Leadership::isHeld);
  }

  /** Returns the names of the shards that this node holds at this moment. */
  Set<String> heldNames() {
    Set<String> names = new TreeSet<>();
    byName.forEach((shard, held) -> {
      if (held.isHeld()) {
        names.add(shard);
      }
    });
    return names;
  }

  Registration observe(Consumer<Set<String>> listener) {
    listeners.add(listener);
    listenerExecutor.execute(() -> notifyListener(listener));
    return () -> listeners.remove(listener);
  }

  /** Queues a call of all listeners. Changes in quick succession share one notification. */
  private void notifyListeners() {
    if (!notificationQueued.getAndSet(true)) {
      listenerExecutor.execute(() -> {
        notificationQueued.set(false);
        listeners.forEach(this::notifyListener);
      });
    }
  }

  private void notifyListener(Consumer<Set<String>> listener) {
    try {
      listener.accept(heldNames());
    } catch (RuntimeException e) {
      LOG.log(Level.WARNING, "A listener of shard group " + group + " failed", e);
    }
  }
}
