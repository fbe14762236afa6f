package io.primacy.election.postgres;

import io.primacy.election.internal.RecordKinds;
import io.primacy.election.jdbc.Backoff;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.Watchers;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Tells watchers about changes, using a dedicated connection and thread that never wait for a
 * commit. Notifications deliver most changes immediately. Polling the versions finds the rest:
 * session renewals, which send no notification, and changes whose notification was lost with a
 * connection.
 */
final class ChangeFeed {

  private static final Logger LOG = System.getLogger(ChangeFeed.class.getName());

  private static final long MAX_END_MILLIS = 30_000;
  private static final long RECONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /*
   * Up to this many watched records are polled as often as sessions are. That needs no extra
   * statement, and it quickly finds changes that are not announced on this release's channel.
   */
  private static final int FEW = 100;

  private final ConnectionSource source;
  private final RequestMonitor requests;
  private final Watchers watchers;
  private final Duration callTimeout;
  private final String sessions;
  private final Duration lease;
  private volatile long leaseEnd = System.nanoTime(); // The node has no valid lease after that.
  private final Duration compareEvery;
  private final Duration compareSessionsEvery;
  private final boolean isClientOnly;
  private final Thread thread;
  private final Backoff pause = new Backoff(PostgresProblems::isWrongLogin);

  /** The last version seen of each watched record, by path. Confined to the feed's thread. */
  private final Map<String, Long> known = new HashMap<>();

  private final Queue<CompletableFuture<List<String>>> durabilityChecks =
      new ArrayBlockingQueue<>(10);

  private volatile boolean closed;
  private volatile @Nullable PostgresConnection database;

  ChangeFeed(
      BackendContext context,
      ConnectionSource source,
      RequestMonitor requests,
      Watchers watchers,
      ThreadFactory threads) {
    this.source = source;
    this.requests = requests;
    this.sessions = context.namespace() + "/" + RecordKinds.SESSIONS + "/";
    this.watchers = watchers;
    this.callTimeout = context.callTimeout();
    this.lease = context.lease();
    this.compareEvery = lease.dividedBy(2);
    // Seeing the last renewal of a dead leader late delays the failover by the same time, and
    // Timing.worstCaseFailover allows one call for it.
    this.compareSessionsEvery =
        Collections.min(List.of(lease.dividedBy(16), callTimeout.dividedBy(2)));
    this.isClientOnly = context.clientOnly();
    this.thread = threads.newThread(this::work);
    thread.start();
  }

  /**
   * Records a committed write. The node may hold a lease from now on, so the feed must reconnect
   * without long delays.
   */
  void writeCommitted() {
    leaseEnd = System.nanoTime() + lease.toNanos();
  }

  /** Wakes the thread, so that it connects at once if there is new work. */
  void wake() {
    LockSupport.unpark(thread);
  }

  /** Queues a run of {@link PostgresProblems#durability} on this feed's connection. */
  CompletableFuture<List<String>> durability() {
    CompletableFuture<List<String>> check = new CompletableFuture<>();
    if (!durabilityChecks.offer(check)) {
      check.completeExceptionally(
          new BackendException("PostgreSQL has not answered the earlier requests"));
    }
    wake();
    return check;
  }

  /** Closes the connection. The thread exits shortly afterwards. */
  void close() {
    closed = true;
    PostgresConnection open = database;
    if (open != null) {
      open.abort();
    }
    wake();
  }

  void awaitEnd() {
    try {
      thread.join(MAX_END_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void work() {
    while (!closed) {
      if (!isNeeded()) {
        LockSupport.parkNanos(RECONNECT_NANOS);
        continue;
      }
      try (PostgresConnection fresh = source.open("changes")) {
        database = fresh;
        follow(fresh);
      } catch (SQLException | RuntimeException e) {
        if (!closed) {
          LOG.log(Level.DEBUG, "The PostgreSQL connection for notifications failed", e);
          pause.await(e, leaseEnd - System.nanoTime() > 0, () -> closed);
        }
      }
    }
  }

  /*
   * Client-only processes connect on demand, so that a supervisor adds just one connection to its
   * node's two.
   */
  private boolean isNeeded() {
    return !isClientOnly
        || !watchers.paths().isEmpty()
        || !durabilityChecks.isEmpty()
        || requests.isStuck();
  }

  /** Waits for notifications and polls, until the connection is unneeded or must be replaced. */
  private void follow(PostgresConnection fresh) throws SQLException {
    long start = System.nanoTime();
    long nextComparison = start;
    long nextOfSessions = start;
    // While a request is waiting for a standby, reconnect periodically: another server may have
    // become the primary, in which case abortIfLost abandons the request.
    while (!closed
        && isNeeded()
        && !(requests.isStuck() && System.nanoTime() - start > compareEvery.toNanos())) {
      long now = System.nanoTime();
      long left = Math.min(nextComparison - now, nextOfSessions - now);
      if (left <= 0) {
        boolean all = nextComparison - now <= 0;
        compareVersions(fresh, all);
        nextOfSessions = System.nanoTime() + compareSessionsEvery.toNanos();
        nextComparison = all ? System.nanoTime() + compareEvery.toNanos() : nextComparison;
      } else {
        Duration wait = Duration.ofNanos(Math.min(left, callTimeout.toNanos() / 4));
        fresh.notified(wait).forEach(this::changed);
      }
      requests.abortIfLost(fresh);
      CompletableFuture<List<String>> check = durabilityChecks.poll();
      if (check != null) {
        check.complete(PostgresProblems.durability(fresh, source));
      }
    }
  }

  private void compareVersions(PostgresConnection fresh, boolean all) throws SQLException {
    if (all || !fresh.isListening()) {
      fresh.listen(); // Listening starts before the poll, so that no change is missed in between.
    }
    List<String> watched = watchers.paths();
    if (all) {
      known.keySet().retainAll(new HashSet<>(watched));
    } else if (watched.size() > FEW) {
      watched = watched.stream().filter(path -> path.startsWith(sessions)).toList();
    }
    if (watched.isEmpty()) {
      return;
    }
    Map<String, Long> versions = fresh.versions(watched);
    for (String path : watched) {
      long version = versions.getOrDefault(path, 0L);
      Long last = known.put(path, version);
      // Versions only rise on one server, so a lower version reveals a different server.
      if (last != null && version != 0 && version < last) {
        known.clear();
        throw new SQLException("The server is not the primary that Primacy used before");
      }
      if (last == null || last != version) {
        watchers.hint(path, version == 0 ? Hint.UNKNOWN : version);
      }
    }
  }

  private void changed(String path, long version) {
    if (watchers.has(path)) {
      known.merge(path, version, Math::max);
      watchers.hint(path, version);
    }
  }
}
