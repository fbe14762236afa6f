package io.primacy.lab.bench.library;

import com.zaxxer.hikari.HikariDataSource;
import io.primacy.election.Elections;
import io.primacy.election.HeldLock;
import io.primacy.election.Locks;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMultiLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;

/** One node of a library for locks, with its own connections. Thread-safe. */
public final class LockClient implements AutoCloseable {

  private static final Duration WAIT = Duration.ofMinutes(1);

  private interface Recipe {
    void run(List<String> keys, Runnable action) throws Exception;
  }

  private interface Holding {
    void hold(List<String> keys) throws Exception;
  }

  private final Recipe recipe;
  private final Holding holding;
  private final Runnable closing;

  private LockClient(Recipe recipe, Holding holding, Runnable closing) {
    this.holding = holding;
    this.recipe = recipe;
    this.closing = closing;
  }

  /** Locks the keys, runs the action, and returns when the store has confirmed the release. */
  public void whileLocked(List<String> keys, Runnable action) throws Exception {
    recipe.run(keys, action);
  }

  /** Takes a separate lock on each key, and keeps it as long as this client is open. */
  public void hold(List<String> keys) throws Exception {
    holding.hold(keys);
  }

  @Override
  public void close() {
    closing.run();
  }

  public static LockClient primacy(Backend backend, String service, String node, Duration lease) {
    Elections elections = Elections.open(PrimacyLibrary.config(backend, service, node, lease));
    Locks locks = elections.locks("coins");
    Queue<HeldLock> held = new ConcurrentLinkedQueue<>();
    return new LockClient(
        (keys, action) -> {
          HeldLock lock =
              locks.tryLock(Set.copyOf(keys), "flow", WAIT).orElseThrow(() -> late(keys));
          try {
            action.run();
          } finally {
            lock.release().toCompletableFuture().get();
          }
        },
        keys -> {
          var requests =
              keys.stream().map(key -> locks.tryLockAsync(Set.of(key), "flow", WAIT)).toList();
          for (var request : requests) {
            held.add(request.toCompletableFuture().get().orElseThrow());
          }
        },
        () -> {
          held.forEach(HeldLock::close);
          elections.close();
        });
  }

  public static LockClient curator(String service, Duration session) throws InterruptedException {
    CuratorFramework curator = CuratorLibrary.open(service, session);
    return new LockClient(
        (keys, action) -> {
          List<String> paths = keys.stream().sorted().map(key -> "/mutex/" + key).toList();
          InterProcessLock lock =
              paths.size() == 1
                  ? new InterProcessMutex(curator, paths.get(0))
                  : new InterProcessMultiLock(curator, paths);
          if (!lock.acquire(WAIT.toSeconds(), TimeUnit.SECONDS)) {
            throw late(keys);
          }
          try {
            action.run();
          } finally {
            lock.release();
          }
        },
        keys -> {
          for (String key : keys) {
            if (!new InterProcessMutex(curator, "/mutex/" + key)
                .acquire(WAIT.toSeconds(), TimeUnit.SECONDS)) {
              throw late(List.of(key));
            }
          }
        },
        curator::close);
  }

  /** Requires the {@linkplain LockTableLibrary#createTables tables}. */
  public static LockClient jdbcLockRegistry(String url, int connections, Duration timeToLive) {
    HikariDataSource pool = LockTableLibrary.pool(url, connections);
    JdbcLockRegistry registry = LockTableLibrary.registry(pool, timeToLive);
    return new LockClient(
        (keys, action) -> lockInOrder(registry, keys.stream().sorted().toList(), action),
        keys -> {
          for (String key : keys) {
            acquire(registry, key);
          }
        },
        pool::close);
  }

  private static void lockInOrder(JdbcLockRegistry registry, List<String> keys, Runnable action)
      throws InterruptedException {
    if (keys.isEmpty()) {
      action.run();
      return;
    }
    Lock lock = acquire(registry, keys.get(0));
    try {
      lockInOrder(registry, keys.subList(1, keys.size()), action);
    } finally {
      lock.unlock();
    }
  }

  private static Lock acquire(JdbcLockRegistry registry, String key) throws InterruptedException {
    Lock lock = registry.obtain(key);
    if (!lock.tryLock(WAIT.toSeconds(), TimeUnit.SECONDS)) {
      throw late(List.of(key));
    }
    return lock;
  }

  private static IllegalStateException late(List<String> keys) {
    return new IllegalStateException(keys + " could not be locked within " + WAIT + ".");
  }
}
