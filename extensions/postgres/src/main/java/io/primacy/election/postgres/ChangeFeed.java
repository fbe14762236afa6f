package io.primacy.election.postgres;

import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.jdbc.internal.Backoff;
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

  private static final long JOIN_TIMEOUT_MILLIS = 30_000;
  private static final long IDLE_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /*
   * Up to this many watched records are polled as often as sessions are. That needs no extra
   * statement, and it quickly finds changes that are not announced on this release's channel.
   */
  private static final int MAX_FAST_POLLED_RECORDS = 100;

  private final ConnectionSource source;
  private final RequestMonitor requests;
  private final Watchers watchers;
  private final Duration callTimeout;
  private final String sessionPathPrefix;
  private final Duration lease;
  private volatile long leaseEnd = System.nanoTime(); // The node has no valid lease after that.
  private final Duration fullPollInterval;
  private final Duration sessionPollInterval;
  private final boolean isClientOnly;
  private final Thread thread;
  private final Backoff backoff = new Backoff(PostgresProblems::isWrongLogin);

  /** The last version seen of each watched record, by path. Confined to the feed's thread. */
  private final Map<String, Long> knownVersions = new HashMap<>();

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
    this.sessionPathPrefix = context.namespace() + "/" + RecordKinds.SESSIONS + "/";
    this.watchers = watchers;
    this.callTimeout = context.callTimeout();
    this.lease = context.lease();
    this.fullPollInterval = lease.dividedBy(2);
    // Seeing the last renewal of a dead leader late delays the failover by the same time, and
    // Timing.worstCaseFailover allows one call for it.
    this.sessionPollInterval =
        Collections.min(List.of(lease.dividedBy(16), callTimeout.dividedBy(2)));
    this.isClientOnly = context.clientOnly();
    this.thread = threads.newThread(this::runLoop);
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

  /** Queues a run of {@link PostgresWarnings#find} on this feed's connection. */
  CompletableFuture<List<String>> checkDurability() {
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

  void awaitTermination() {
    try {
      thread.join(JOIN_TIMEOUT_MILLIS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void runLoop() {
    while (!closed) {
      if (!needsConnection()) {
        LockSupport.parkNanos(IDLE_CHECK_NANOS);
        continue;
      }
      try (PostgresConnection connection = source.open("changes")) {
        database = connection;
        listenAndPoll(connection);
      } catch (SQLException | RuntimeException e) {
        if (!closed) {
          LOG.log(Level.DEBUG, "The PostgreSQL connection for notifications failed", e);
          backoff.await(e, leaseEnd - System.nanoTime() > 0, () -> closed);
        }
      }
    }
  }

  /*
   * Client-only processes connect on demand, so that a supervisor adds just one connection to its
   * node's two.
   */
  private boolean needsConnection() {
    return !isClientOnly
        || !watchers.paths().isEmpty()
        || !durabilityChecks.isEmpty()
        || requests.isStuck();
  }

  /** Waits for notifications and polls, until the connection is unneeded or must be replaced. */
  private void listenAndPoll(PostgresConnection connection) throws SQLException {
    long start = System.nanoTime();
    long nextFullPoll = start;
    long nextSessionPoll = start;
    // While a request is waiting for a standby, reconnect periodically: another server may have
    // become the primary, in which case abortIfLost abandons the request.
    while (!closed
        && needsConnection()
        && !(requests.isStuck() && System.nanoTime() - start > fullPollInterval.toNanos())) {
      long now = System.nanoTime();
      long nanosUntilPoll = Math.min(nextFullPoll - now, nextSessionPoll - now);
      if (nanosUntilPoll <= 0) {
        boolean fullPoll = nextFullPoll - now <= 0;
        pollVersions(connection, fullPoll);
        nextSessionPoll = System.nanoTime() + sessionPollInterval.toNanos();
        nextFullPoll = fullPoll ? System.nanoTime() + fullPollInterval.toNanos() : nextFullPoll;
      } else {
        Duration wait = Duration.ofNanos(Math.min(nanosUntilPoll, callTimeout.toNanos() / 4));
        connection.awaitNotifications(wait).forEach(this::onNotification);
      }
      requests.abortIfLost(connection);
      CompletableFuture<List<String>> check = durabilityChecks.poll();
      if (check != null) {
        check.complete(PostgresWarnings.find(connection, source));
      }
    }
  }

  private void pollVersions(PostgresConnection connection, boolean fullPoll) throws SQLException {
    if (fullPoll || !connection.isListening()) {
      connection
          .listen(); // Listening starts before the poll, so that no change is missed in between.
    }
    List<String> watched = watchers.paths();
    if (fullPoll) {
      knownVersions.keySet().retainAll(new HashSet<>(watched));
    } else if (watched.size() > MAX_FAST_POLLED_RECORDS) {
      watched = watched.stream().filter(path -> path.startsWith(sessionPathPrefix)).toList();
    }
    if (watched.isEmpty()) {
      return;
    }
    Map<String, Long> versions = connection.versions(watched);
    for (String path : watched) {
      long version = versions.getOrDefault(path, 0L);
      Long last = knownVersions.put(path, version);
      // Versions only rise on one server, so a lower version reveals a different server.
      if (last != null && version != 0 && version < last) {
        knownVersions.clear();
        throw new SQLException("The server is not the primary that Primacy used before");
      }
      if (last == null || last != version) {
        watchers.hint(path, version == 0 ? Hint.UNKNOWN : version);
      }
    }
  }

  private void onNotification(String path, long version) {
    if (watchers.has(path)) {
      knownVersions.merge(path, version, Math::max);
      watchers.hint(path, version);
    }
  }
}
