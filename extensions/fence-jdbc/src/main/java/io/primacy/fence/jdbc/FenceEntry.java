package io.primacy.fence.jdbc;

import static java.util.Objects.requireNonNull;

import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A leader's permission to write to a database, valid until a later leader <em>enters</em> the
 * fence, that is, stores its higher token in that database. Returned by {@link JdbcFence#enter}.
 * Thread-safe; transactions under the same entry do not wait for each other.
 *
 * <p>Checking {@link Leadership#isHeld} before a write is not enough, because the process can be
 * suspended between that check and the commit. So the database has to decide. A <em>guard</em> is a
 * query within the transaction. It checks the stored token, and takes a lock that keeps a later
 * leader from entering until the transaction ends. For example, node A has entered with token 7:
 *
 * <ol>
 *   <li>A guards a transaction, which finds token 7. A updates an account, and is then suspended.
 *   <li>A's lease expires, and node B becomes the leader with token 8. To enter, B waits for A's
 *       transaction during the {@linkplain JdbcFence#withPatience grace period}. Then B terminates
 *       A's connection, which rolls the update back, and stores token 8.
 *   <li>A wakes up, and its commit fails. If A tries another transaction, the guard finds token 8
 *       and throws {@link StaleTokenException}.
 * </ol>
 *
 * <p>Choose a method by who controls the transaction:
 *
 * <ul>
 *   <li>{@link #transact} runs a whole transaction, and is the simplest choice.
 *   <li>In PostgreSQL, {@link #guard} checks the token at the start of your own transaction, or
 *       {@link #commit} checks it at the end.
 *   <li>In MySQL and MariaDB, use {@link #guardUntilReleased}, {@link #commit} and {@link
 *       #release}.
 * </ul>
 */
public final class FenceEntry {

  /** The work of a transaction. */
  @SuppressWarnings("exports") // Callers compile without the annotation's module.
  public interface Work<T extends @Nullable Object> {
    /**
     * Reads and writes the database.
     *
     * @param connection a connection with an open transaction; do not commit it or roll it back
     */
    T in(Connection connection) throws Exception;
  }

  /** Like {@link Work}, for work that also needs the id of its transaction. */
  interface GuardedWork<T extends @Nullable Object> {
    T in(Connection connection, FenceTable.Transaction guarded) throws Exception;
  }

  private final DataSource source;
  private final String election;
  private final FenceTable.Row row;
  private final Rejections rejections;
  // Null if the fence was entered with a token alone, so that there is no lease to check.
  private volatile @Nullable Leadership leadership;
  private volatile boolean hasIdleTimeout; // True once a commit has verified that setting.
  // True if the last commit saw no new leader waiting to enter. While this is false, commits queue
  // behind any such leader, because a stream of commits could otherwise keep that leader out.
  private volatile boolean canCommitWithoutQueueing;

  FenceEntry(
      DataSource source, String election, FenceTable.Row row, Optional<PostgresTimeline> timeline) {
    this.source = source;
    this.election = election;
    this.row = row;
    this.rejections = new Rejections(election, row, timeline);
  }

  void setRejectionListener(Rejections.Listener listener) {
    rejections.setListener(listener);
  }

  /** Returns whether a transaction has found that the database no longer has this entry. */
  boolean isLost() {
    return rejections.isEntryLost();
  }

  FenceTable.Row row() {
    return row;
  }

  void setLeadership(Leadership granted) {
    leadership = granted;
  }

  boolean knowsLeadership() {
    return leadership != null;
  }

  /** Throws {@link NotLeadingException} if the lease is known to have ended. */
  void requireLease() {
    Leadership known = leadership;
    if (known != null && !known.isHeld()) {
      throw NotLeadingException.during(known.election(), known.token());
    }
  }

  /** Checks that no later leader has entered so far. Unlike a guard, this locks nothing. */
  void requireLatestEntry(Connection connection) throws SQLException, StaleTokenException {
    Optional<FenceTable.Row> last =
        FenceTables.of(connection).row(connection, election, row.location());
    row.requireSameEntry(election, last.orElseThrow(() -> row.missingRowException(election)));
  }

  String election() {
    return election;
  }

  /** Returns whether the connection has the URL of this entry's database, apart from options. */
  boolean hasAddressOf(Connection connection) throws SQLException {
    return row.location().hasAddressOf(connection);
  }

  boolean isElsewhere(FenceTable table, Connection connection) throws SQLException {
    return table.isElsewhere(connection, row);
  }

  FenceTable.Access access(FenceTable table, Connection connection) throws SQLException {
    return table.access(connection, election, row);
  }

  /** Like {@link #release(Connection)}, for a transaction that may still be open. */
  void abandon(FenceTable table, Connection connection) {
    table.abandon(connection, row);
  }

  /** Returns the fencing token of this entry. */
  public FencingToken token() {
    return new FencingToken(row.token());
  }

  /**
   * Guards the open transaction of a PostgreSQL connection. After that, either the transaction ends
   * before a later leader enters, or its commit fails. Call this first in each transaction, outside
   * of savepoints. Statements before the guard are protected, too, but their row locks can delay
   * the next leader.
   *
   * <p>Costs one round trip, whereas {@link #commit} adds none in PostgreSQL. If the transaction
   * does not finish when a later leader enters, the database terminates its connection, and the
   * commit fails with an arbitrary {@link SQLException}. {@link #transact} reports this as {@link
   * StaleTokenException}.
   *
   * @param connection a connection without autocommit
   * @throws IllegalStateException in MySQL and MariaDB, where a deadlock or DDL would end the guard
   *     unnoticed; use {@link #guardUntilReleased} there
   * @throws StaleTokenException if a later leader has entered; roll back
   * @throws SQLException also with state 40001 at REPEATABLE READ and above, if a leader enters at
   *     the same time: roll back and retry, as after any serialization failure
   */
  public void guard(Connection connection) throws SQLException, StaleTokenException {
    requireTransaction(connection);
    FenceTable table = FenceTables.of(connection);
    if (table.canLoseGuard()) {
      throw new IllegalStateException(
          "FenceEntry.guard cannot protect a transaction in MySQL or MariaDB, where a deadlock or DDL"
              + " ends the guard unnoticed. Use transact, or guardUntilReleased, commit and release.");
    }
    guardUntilReleased(table, connection);
  }

  /**
   * Like {@link #guard}, for code that calls {@link #release} after each transaction, even after
   * this method has failed. In MySQL and MariaDB, a later leader terminates the connection unless
   * it is released within the {@linkplain JdbcFence#withPatience grace period}, so that not even a
   * stored procedure can commit late. There, end the transaction with {@link #commit}, or call this
   * again directly before a framework commits. A rejection rolls back the transaction there.
   */
  public void guardUntilReleased(Connection connection) throws SQLException, StaleTokenException {
    requireTransaction(connection);
    guardUntilReleased(FenceTables.of(connection), connection);
  }

  /** Skips the check for autocommit mode, in which SQL may have begun a transaction. */
  void guardUntilReleased(FenceTable table, Connection connection)
      throws SQLException, StaleTokenException {
    rejections.runVoidCheck(connection, () -> table.guardUntilReleased(connection, election, row));
  }

  /**
   * Declares that the guarded work on a connection has ended, so that a later leader neither waits
   * for the connection nor terminates it. Call this after the commit or the rollback, and before
   * the connection returns to its pool. {@link #transact} does it itself.
   *
   * <p>Costs one round trip in MySQL and MariaDB, and closes the connection if that fails. Has no
   * effect in PostgreSQL, or if the connection is closed.
   */
  public void release(Connection connection) {
    try {
      if (!connection.isClosed()) {
        FenceTables.of(connection).release(connection, row);
      }
    } catch (SQLException _) {
      Jdbc.discard(connection);
    }
  }

  void release(FenceTable table, Connection connection) {
    table.release(connection, row);
  }

  private static void requireTransaction(Connection connection) throws SQLException {
    if (connection.getAutoCommit()) {
      throw new IllegalStateException(
          "The connection is in autocommit mode, so the guard would end with its own statement. Call"
              + " setAutoCommit(false), then guard again.");
    }
  }

  /** Returns whether a transaction has certainly ended, after a rollback on this connection. */
  boolean isOver(Connection connection, FenceTable.Transaction transaction) throws SQLException {
    return FenceTables.of(connection).isOver(connection, transaction, row);
  }

  /** Guards the transaction, and returns its id, with which its outcome can be queried later. */
  FenceTable.Transaction guardAndIdentify(FenceTable table, Connection connection)
      throws SQLException, StaleTokenException {
    requireTransaction(connection);
    return rejections.runCheck(connection, () -> table.guard(connection, election, row));
  }

  /**
   * Commits the open transaction of a connection if no later leader has entered. The check is sent
   * together with the commit, so it needs neither {@link #guard} nor an additional round trip.
   *
   * <p>Before its commit, the transaction neither delays a later leader nor is terminated by one.
   * If its process is suspended, its rows stay locked until the database ends the transaction.
   * Therefore, {@code idle_in_transaction_session_timeout} must be set. MySQL and MariaDB have no
   * such setting: there, call {@link #guardUntilReleased} first. This method then costs one more
   * round trip.
   *
   * @param connection a connection without autocommit
   * @throws IllegalStateException if the connection is in autocommit mode, or if {@code
   *     idle_in_transaction_session_timeout} is not set; the call has no effect then
   * @throws StaleTokenException if a later leader has entered; the transaction is rolled back
   * @throws SQLException as thrown by the database; the transaction is rolled back. If the
   *     connection was lost, it is closed, and the outcome of the commit is unknown, as without a
   *     fence. If that matters, use {@link #transact}
   */
  public void commit(Connection connection) throws SQLException, StaleTokenException {
    if (connection.getAutoCommit()) {
      throw new IllegalStateException(
          "The connection is in autocommit mode: its writes are already committed without a fence."
              + " Call setAutoCommit(false) before the first statement.");
    }
    FenceTable table = FenceTables.of(connection);
    try {
      if (!hasIdleTimeout) {
        table.requireIdleTimeout(connection);
        hasIdleTimeout = true;
      }
      canCommitWithoutQueueing =
          table.commit(
              connection, election, row, /* queueBehindNewLeader= */ !canCommitWithoutQueueing);
    } catch (StaleTokenException e) {
      Jdbc.rollback(connection);
      rejections.reportStaleToken(connection, e);
      throw e;
    } catch (SQLException e) {
      Jdbc.rollback(connection);
      if (!table.isOutcomeUnknown(e)) {
        throwIfEntryIsInvalid(connection, e);
      }
      throw e;
    }
  }

  /**
   * Executes work in a guarded transaction on a new connection, and commits it.
   *
   * <p>If the connection is lost during the commit, this method asks the database for the outcome
   * on another one. It trusts a confirmation only if the server has neither restarted nor recovered
   * from a crash since the transaction began: after that, the id of a lost transaction can belong
   * to another one. If the database has a synchronous standby, that standby must confirm the commit
   * too, within 5 s.
   *
   * <p>If the work catches an SQL error that has aborted the transaction, this method rolls back
   * and throws. In PostgreSQL, that is any error without a rollback to a savepoint, and the SQL
   * state is 25P02. In MySQL and MariaDB, it is an error such as a deadlock, and the state is
   * 40001.
   *
   * @return the result of the work, after its commit is confirmed
   * @throws StaleTokenException if a later leader has entered; the transaction is rolled back
   * @throws SQLException as thrown by the database. The outcome of the commit is unknown only if
   *     the connection was lost, and the database cannot be asked or has recovered since, or if the
   *     commit stopped waiting for a synchronous standby that does not answer
   * @throws Exception as thrown by the work; the transaction is rolled back
   */
  @SuppressWarnings("exports") // Callers compile without the annotation's module.
  public <T extends @Nullable Object> T transact(Work<T> work) throws Exception {
    requireNonNull(work, "work");
    return transact(
        (connection, guarded) -> AbortedWork.run(work, connection), /* mayCommitLater= */ () -> {});
  }

  /**
   * Like {@link #transact(Work)}, but for a caller that must know whether the transaction has
   * ended.
   *
   * @param mayCommitLater called after a failure if the server may still be executing the
   *     transaction
   */
  <T extends @Nullable Object> T transact(GuardedWork<T> work, Runnable mayCommitLater)
      throws Exception {
    try (Connection connection = source.getConnection()) {
      boolean autoCommit = connection.getAutoCommit();
      connection.setAutoCommit(false);
      try {
        return executeAndCommit(connection, work, mayCommitLater);
      } catch (Exception | Error e) {
        // After a lost connection, a rollback proves nothing: the driver may have reconnected while
        // the old transaction is still running.
        if (Jdbc.reportsLostConnection(e) || !Jdbc.tryRollback(connection)) {
          mayCommitLater.run();
        }
        throw e;
      } finally {
        Jdbc.restore(connection, autoCommit);
        release(connection);
      }
    }
  }

  private <T extends @Nullable Object> T executeAndCommit(
      Connection connection, GuardedWork<T> work, Runnable mayCommitLater) throws Exception {
    FenceTable table = FenceTables.of(connection);
    T result;
    FenceTable.Transaction transaction;
    try {
      transaction = guardAndIdentify(table, connection);
      result = work.in(connection, transaction);
      // In MySQL, a deadlock or DDL in the work may have ended the guarded transaction.
      if (table.canLoseGuard()) {
        guardAndIdentify(table, connection);
      }
    } catch (Exception e) {
      // If a new leader has terminated the connection, the work sees an arbitrary SQLException.
      if (hasSqlCause(e)) {
        Jdbc.rollback(connection);
        throwIfEntryIsInvalid(connection, e);
      }
      throw e;
    }
    try {
      table.commitGuarded(connection);
    } catch (SQLException e) {
      Jdbc.rollback(connection);
      // Perhaps only the response was lost. If the database confirms the commit, it counts.
      FenceTable.Outcome outcome = queryOutcome(table, transaction, connection, e);
      if (outcome == FenceTable.Outcome.ABORTED) {
        throwIfEntryIsInvalid(connection, e);
      }
      if (outcome == FenceTable.Outcome.UNKNOWN) {
        mayCommitLater.run();
      }
      if (outcome != FenceTable.Outcome.COMMITTED) {
        throw e;
      }
    }
    return result;
  }

  /* If the connection was lost, only the database knows whether the commit arrived. */
  private FenceTable.Outcome queryOutcome(
      FenceTable table,
      FenceTable.Transaction transaction,
      Connection failedConnection,
      SQLException failure) {
    try {
      return queryAfterFailure(
          failedConnection,
          connection -> table.outcomeOf(connection, election, row, transaction, failure));
    } catch (SQLException e) {
      failure.addSuppressed(e);
      return FenceTable.Outcome.UNKNOWN;
    }
  }

  /**
   * Looks in {@code primacy_fence} for the reason why a transaction was rolled back. If the row has
   * another entry or is missing, throws an exception that says so, with the failure as its cause.
   * Otherwise returns, and the caller throws the original failure.
   */
  private void throwIfEntryIsInvalid(Connection failedConnection, Exception failure)
      throws SQLException, StaleTokenException {
    try {
      queryAfterFailure(
          failedConnection,
          connection -> {
            rejections.runVoidCheck(connection, () -> requireLatestEntry(connection));
            return true; // The result is not used.
          });
    } catch (StaleTokenException | FenceTable.MissingRowException invalidEntry) {
      invalidEntry.initCause(failure);
      throw invalidEntry;
    } catch (SQLException e) {
      failure.addSuppressed(e);
    }
  }

  private interface Query<T, X extends Exception> {
    T run(Connection connection) throws SQLException, X;
  }

  /*
   * Runs a query on the connection that has failed, or on a new one if that connection is closed.
   * Always borrowing a second connection would block if the pool is exhausted.
   *
   * A new leader terminates connections before it stores its token. So on a new connection, the
   * query first waits for such a leader, or it could still find the old token.
   */
  private <T, X extends Exception> T queryAfterFailure(
      Connection failedConnection, Query<T, X> query) throws SQLException, X {
    if (failedConnection.isClosed()) {
      try (Connection newConnection = source.getConnection()) {
        FenceTables.of(newConnection)
            .awaitForcedEntry(newConnection, election, row, JdbcFence.FORCED_ENTRY_TIMEOUT);
        return query.run(newConnection);
      }
    }
    try {
      return query.run(failedConnection);
    } finally {
      failedConnection.rollback(); // The query began a transaction.
    }
  }

  private static boolean hasSqlCause(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SQLException) {
        return true;
      }
    }
    return false;
  }
}
