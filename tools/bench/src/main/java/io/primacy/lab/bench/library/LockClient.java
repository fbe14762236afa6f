package io.primacy.lab.bench.library;

import com.zaxxer.hikari.HikariDataSource;
import io.primacy.election.Elections;
import io.primacy.election.HeldLock;
import io.primacy.election.Locks;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import java.time.Duration;
import java.util.List;
import java.util.Set;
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

  private final Recipe recipe;
  private final Runnable closing;

  private LockClient(Recipe recipe, Runnable closing) {
    this.recipe = recipe;
    this.closing = closing;
  }

  /** Locks the keys, runs the action, and returns when the store has confirmed the release. */
  public void whileLocked(List<String> keys, Runnable action) throws Exception {
    recipe.run(keys, action);
  }

  @Override
  public void close() {
    closing.run();
  }

  public static LockClient primacy(Backend backend, String service, String node, Duration lease) {
    Elections elections = Elections.open(PrimacyLibrary.config(backend, service, node, lease));
    Locks locks = elections.locks("coins");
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
        elections::close);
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
        curator::close);
  }

  /** Requires the {@linkplain LockTableLibrary#createTables tables}. */
  public static LockClient jdbcLockRegistry(String url, int connections, Duration timeToLive) {
    HikariDataSource pool = LockTableLibrary.pool(url, connections);
    JdbcLockRegistry registry = LockTableLibrary.registry(pool, timeToLive);
    return new LockClient(
        (keys, action) -> lockInOrder(registry, keys.stream().sorted().toList(), action),
        pool::close);
  }

  private static void lockInOrder(JdbcLockRegistry registry, List<String> keys, Runnable action)
      throws InterruptedException {
    if (keys.isEmpty()) {
      action.run();
      return;
    }
    Lock lock = registry.obtain(keys.get(0));
    if (!lock.tryLock(WAIT.toSeconds(), TimeUnit.SECONDS)) {
      throw late(keys);
    }
    try {
      lockInOrder(registry, keys.subList(1, keys.size()), action);
    } finally {
      lock.unlock();
    }
  }

  private static IllegalStateException late(List<String> keys) {
    return new IllegalStateException(keys + " could not be locked within " + WAIT + ".");
  }
}
