package io.primacy.election.postgres;

import io.primacy.election.jdbc.internal.StoreStatus;
import io.primacy.election.spi.BackendException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to abandon the connection for reads and writes. Thread-safe.
 *
 * <p>A request that times out fails for its caller, but its statement is never cancelled:
 * cancelling a commit that waits for a standby makes it visible to others although it can still be
 * lost. The connection is kept, and later requests wait for it however long that takes, so the
 * number of connections stays constant. {@link #abortIfLost} ends the wait if no server is
 * executing the statement.
 */
final class RequestMonitor {

  private static final long RETRY_MILLIS = 200;

  private final StoreStatus status;
  private final Duration callTimeout;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile @Nullable PostgresConnection database;

  RequestMonitor(StoreStatus status, Duration callTimeout) {
    this.status = status;
    this.callTimeout = callTimeout;
  }

  /**
   * Starts monitoring a new connection, once no statement of an earlier connection is running.
   *
   * @throws BackendException if such a statement is still running after the call timeout
   */
  void startMonitoring(PostgresConnection connection) throws SQLException {
    // If the last connection broke while its commit was waiting for a standby, that commit is still
    // waiting. Wait for it here, so that the server has at most one extra connection. Give up after
    // the call timeout, because the next connection may reach a new primary.
    long deadline = System.nanoTime() + callTimeout.toNanos();
    while (connection.hasEarlierStatements(callTimeout.dividedBy(2))) {
      status.report(PostgresProblems.WAITS_FOR_STANDBY);
      if (System.nanoTime() - deadline > 0 || awaitCloseOrRetryDelay()) {
        throw new BackendException(PostgresProblems.WAITS_FOR_STANDBY);
      }
    }
    // From now on, a statement is given up only if abortIfLost finds that it is lost.
    connection.setNetworkTimeout(Duration.ZERO);
    database = connection;
    if (closed.getCount() == 0) {
      connection.abort();
    }
  }

  private boolean awaitCloseOrRetryDelay() {
    try {
      return closed.await(RETRY_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /**
   * Closes the connection if its statement is lost, which means that it has timed out and the
   * server is not executing it. That happens if the connection is broken or another server has
   * become the primary.
   *
   * @param other a connection to the primary
   */
  void abortIfLost(PostgresConnection other) throws SQLException {
    PostgresConnection monitored = database;
    if (monitored == null || !monitored.hasWaitedLongerThan(callTimeout.dividedBy(2))) {
      return;
    }
    Optional<String> waitEvent = other.waitEventOf(monitored);
    if (waitEvent.isPresent()) {
      status.report(PostgresProblems.explainUnfinished(waitEvent.get()));
    } else if (monitored.hasWaitedLongerThan(callTimeout)) {
      monitored.abort();
    }
  }

  /** Returns whether the running statement has exceeded the call timeout. */
  boolean isStuck() {
    PostgresConnection monitored = database;
    return monitored != null && monitored.hasWaitedLongerThan(callTimeout);
  }

  /** Closes the current connection and any that is passed to this monitor later. */
  void close() {
    closed.countDown();
    PostgresConnection open = database;
    if (open != null) {
      open.abort();
    }
  }
}
