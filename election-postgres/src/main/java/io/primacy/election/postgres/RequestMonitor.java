package io.primacy.election.postgres;

import io.primacy.election.jdbc.StoreStatus;
import io.primacy.election.spi.BackendException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the connection for reads and writes is given up. Thread-safe.
 *
 * <p>A request without an answer in time fails for its caller, but its statement is never
 * cancelled: a commit that waits for a standby becomes visible to others once it is cancelled, and
 * can still be lost. The connection is kept and later requests wait for it, however long that
 * takes, so the number of connections stays constant. {@link #abortIfLost} ends the wait if no
 * server executes the statement.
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
   * Takes over a new connection, once no statement of an earlier one is left.
   *
   * @throws BackendException if one is still left after the call timeout
   */
  void adopt(PostgresConnection fresh) throws SQLException {
    // If the last connection broke while its commit waited for a standby, the commit still waits.
    // Until it ends, this server has only one more connection. After the call timeout, the next
    // one may lead to another primary.
    long end = System.nanoTime() + callTimeout.toNanos();
    while (fresh.hasEarlierStatements(callTimeout.dividedBy(2))) {
      status.report(PostgresProblems.WAITS_FOR_STANDBY);
      if (System.nanoTime() - end > 0 || closesBeforeRetry()) {
        throw new BackendException(PostgresProblems.WAITS_FOR_STANDBY);
      }
    }
    // From now on, a statement is given up only if abortIfLost finds that it is lost.
    fresh.limitAnswers(Duration.ZERO);
    database = fresh;
    if (closed.getCount() == 0) {
      fresh.abort();
    }
  }

  private boolean closesBeforeRetry() {
    try {
      return closed.await(RETRY_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /**
   * Closes the connection if its statement is lost: without an answer within the call timeout, and
   * not executed by the server, because the connection is broken or another server is the primary
   * now.
   *
   * @param other a connection to the primary
   */
  void abortIfLost(PostgresConnection other) throws SQLException {
    PostgresConnection mine = database;
    if (mine == null || !mine.isWaitingFor(callTimeout.dividedBy(2))) {
      return;
    }
    Optional<String> waitEvent = other.waitEventOf(mine);
    if (waitEvent.isPresent()) {
      status.report(PostgresProblems.unfinished(waitEvent.get()));
    } else if (mine.isWaitingFor(callTimeout)) {
      mine.abort();
    }
  }

  /** Whether the statement under way got no answer within the call timeout. */
  boolean isStuck() {
    PostgresConnection mine = database;
    return mine != null && mine.isWaitingFor(callTimeout);
  }

  /** Ends the connection, and every later one. */
  void close() {
    closed.countDown();
    PostgresConnection open = database;
    if (open != null) {
      open.abort();
    }
  }
}
