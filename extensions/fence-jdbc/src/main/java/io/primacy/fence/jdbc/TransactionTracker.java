package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.StatementKind.BEGIN;
import static io.primacy.fence.jdbc.StatementKind.MODE;
import static io.primacy.fence.jdbc.StatementKind.OTHER;
import static io.primacy.fence.jdbc.TransactionStatus.FAILED;
import static io.primacy.fence.jdbc.TransactionStatus.IDLE;
import static io.primacy.fence.jdbc.TransactionStatus.OPEN;
import static io.primacy.fence.jdbc.TransactionStatus.UNKNOWN;

import io.primacy.fence.jdbc.FencedConnection.Caller;
import io.primacy.fence.jdbc.Forwarding.Call;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Follows where the transactions of one connection begin and end, so that its {@link
 * ConnectionGuard} can guard each of them. Holds the {@link GuardedTransaction} of the current one.
 *
 * <p>Watching {@code setAutoCommit}, {@code commit} and {@code rollback} is not enough, because SQL
 * can begin and end transactions too. The SQL text shows most of those boundaries. It does not show
 * those within a procedure, in a script that fails halfway, or in calls to the driver's own
 * objects. These boundaries are <em>unseen</em>, and {@link #askServer} finds them. For example, in
 * MySQL with autocommit on:
 *
 * <pre>
 * The application sends  This class
 * CALL begin_batch()     does not see that the procedure runs START TRANSACTION
 * UPDATE account ...     first learns that the server's state is OPEN, so the guard runs
 * COMMIT                 afterwards removes the guard's marks, and forgets the transaction
 * </pre>
 *
 * <p>The server reports its <em>state</em> with each response, and the driver remembers it (see
 * {@link TransactionStatus}). So asking usually costs no round trip.
 */
final class TransactionTracker {

  private static final String HAS_WRITTEN = "select txid_current_if_assigned() is not null";

  interface Task {
    void run() throws SQLException;
  }

  // The entries whose MySQL marks have outlasted an autocommit write; see AutocommitWrites.
  private final Set<FenceEntry> keptMarks = ConcurrentHashMap.newKeySet();

  private Connection connection; // Changes only within runUnnoticedByPool().
  private GuardedTransaction current = new GuardedTransaction();
  // Whether SQL has opened a transaction while the driver is in autocommit mode.
  private boolean isBegunInSql;
  // Whether the application has obtained the driver's objects, through which it can run statements
  // that this class does not see.
  private boolean isDriverExposed;
  // Whether a failure or an implicit commit may have ended the current transaction in MySQL.
  private boolean mayHaveEndedInMysql;
  // Whether a MySQL driver may remember a wrong state, after a failed script or procedure, or after
  // a ping.
  private boolean isDriverStateStale;

  private boolean isDatabaseKnown; // Whether table() has looked up the kind of database.
  private @Nullable FenceTable table; // Null if the database cannot have a fence.

  TransactionTracker(Connection connection) {
    this.connection = connection;
  }

  Connection connection() {
    return connection;
  }

  GuardedTransaction current() {
    return current;
  }

  boolean isInTransaction() throws SQLException {
    return isBegunInSql || !connection.getAutoCommit();
  }

  /** Returns whether a transaction is open that {@code setAutoCommit(true)} would not end. */
  boolean isOpenInAutoCommitMode() throws SQLException {
    return isBegunInSql && connection.getAutoCommit();
  }

  void recordDriverExposed() {
    isDriverExposed = true;
  }

  boolean isDriverExposed() {
    return isDriverExposed;
  }

  /** Returns whether another transaction may have replaced the guarded one, without any sign. */
  boolean mayHaveEndedUnseen() {
    return isDriverExposed || mayHaveEndedInMysql;
  }

  /**
   * Returns whether a pool might commit something on {@code close} that no guard protects. This
   * sends nothing and waits for nothing, because the connection may be lost, or busy on another
   * thread. A failed transaction counts, because it may be {@linkplain #discardIfRevived revived}.
   */
  boolean mayPoolCommitUnguarded() throws SQLException {
    return (!current.isChecked() || mayHaveEndedUnseen())
        && (isDriverStateStale || List.of(OPEN, FAILED).contains(stateFromDriver()))
        && !TransactionStatus.driverOf(connection).equals(connection) // A pool wraps the driver.
        && !connection.isClosed();
  }

  /** Returns the state that the driver remembers, without a round trip. */
  private TransactionStatus stateFromDriver() {
    // Asking would make a lazy connection choose its database, although it has never been used.
    if (!isDatabaseKnown && !isDriverExposed) {
      return UNKNOWN;
    }
    return TransactionStatus.of(connection);
  }

  /** Returns the server's state, and corrects what the calls and the SQL text have suggested. */
  TransactionStatus askServer() throws SQLException {
    TransactionStatus state = stateFromDriver();
    if (state == UNKNOWN) {
      return state;
    }
    if (!canLoseGuard()) {
      // Not MySQL, so the driver's state needs no confirmation.
      if (state == IDLE) {
        isBegunInSql = false;
        current.forgetGuards();
      }
    } else if (state == IDLE && current.hasUnseenBeginning()) {
      state = refreshMysqlState();
      if (state == IDLE) {
        end(); // The transaction has also ended unseen, for example in a procedure.
      }
    } else if (isDriverStateStale || (state == OPEN && !isInTransaction())) {
      state = refreshMysqlState();
    }
    // The server has a transaction that no JDBC call and no SQL text has shown.
    if ((state == OPEN || state == FAILED) && !isInTransaction()) {
      isBegunInSql = true;
      current.recordUnseenBeginning();
    }
    return state;
  }

  /** Runs {@code isValid}, which makes MySQL Connector/J forget that a transaction is open. */
  @Nullable Object ping(Call isValid) throws Throwable {
    boolean wasOpen = stateFromDriver() == OPEN;
    Object result = isValid.run();
    isDriverStateStale |= wasOpen && stateFromDriver() == IDLE;
    return result;
  }

  /*
   * Sends a statement without effect, so that the response tells the driver the true state. MySQL's
   * errors carry no state, so the driver may only have been guessing.
   */
  private TransactionStatus refreshMysqlState() {
    isDriverStateStale = false;
    try {
      Jdbc.execute(connection, "do 0");
      return TransactionStatus.of(connection);
    } catch (SQLException _) {
      return UNKNOWN; // The application's next call reports the lost connection.
    }
  }

  /** Returns whether the server's open transaction may have writes that passed no guard. */
  boolean hasUnseenWork(TransactionStatus state) throws SQLException {
    if (state != OPEN) {
      return false;
    }
    // In PostgreSQL, even a SET opens a transaction, and a former leader may still send one. So an
    // open transaction counts there only if it has written something.
    return canLoseGuard() ? !current.isChecked() : hasWrittenInPostgres();
  }

  boolean hasWrittenInPostgres() throws SQLException {
    return !canLoseGuard() && Postgres.isTrue(connection, HAS_WRITTEN);
  }

  /** Takes over the marks of an autocommit write, until its connection is used in another way. */
  void keepMarks(GuardedTransaction write) {
    keptMarks.addAll(write.attemptedEntries());
  }

  boolean hasMarksOf(List<FenceEntry> entries) {
    return keptMarks.containsAll(entries);
  }

  /** Keeps the next leader from killing the connection in the middle of other code's work. */
  void beforeUnfencedWork() {
    if (!keptMarks.isEmpty() && stateFromDriver() != OPEN) {
      removeKeptMarks();
    }
  }

  /** Asks the server, because the driver only guesses after an error. */
  void removeKeptMarksIfIdle() {
    if (!keptMarks.isEmpty() && refreshMysqlState() != OPEN) {
      removeKeptMarks();
    }
  }

  private void removeKeptMarks() {
    if (table != null) {
      for (FenceEntry entry : keptMarks) {
        entry.release(table, connection);
      }
    }
    keptMarks.clear();
  }

  /**
   * Updates the state after a JDBC call has executed these statements. With autocommit off, a
   * COMMIT or ROLLBACK releases the guards only if it is the last statement. An earlier one may
   * belong to the body of a routine, or may not have been reached, so it only causes the guards to
   * run again.
   */
  void afterExecution(
      Caller caller, List<StatementKind> kinds, boolean wasInTransaction, boolean hasFailed) {
    boolean driverIsInAutoCommit = !wasInTransaction || isBegunInSql;
    for (StatementKind kind : kinds) {
      if (kind == BEGIN) {
        // With autocommit off, the driver already knows that a transaction is open.
        isBegunInSql = driverIsInAutoCommit;
        current.addCaller(caller);
        current.recordModeSetInSql();
      } else if (kind.endsTransaction()) {
        isBegunInSql = false;
        current.forgetGuards();
      } else if (kind == MODE) {
        current.recordModeSetInSql();
      } else if (kind == StatementKind.ROLLBACK_TO_SAVEPOINT) {
        current.recordRollbackToSavepoint();
      } else if (kind.isWork()) {
        current.recordWork();
      }
    }
    mayHaveEndedInMysql |= isMysql() && (hasFailed || StatementKind.canCommitInMysql(kinds));
    boolean seemsEnded = !kinds.isEmpty() && kinds.getLast().endsTransaction();
    if (seemsEnded || (driverIsInAutoCommit && !isBegunInSql)) {
      endUnlessStillOpen(driverIsInAutoCommit, hasFailed);
    }
    // A script or a procedure may have begun or ended a transaction before it failed.
    isDriverStateStale = isMysql() && hasFailed && (kinds.size() > 1 || kinds.contains(OTHER));
  }

  /** Updates the state after {@code setAutoCommit(true)}. */
  void afterEnablingAutoCommit() {
    endUnlessStillOpen(/* driverIsInAutoCommit= */ true, /* hasFailed= */ false);
  }

  /*
   * Ends a transaction that seems to be over, unless MySQL says that it is still open. A script may
   * have failed before its COMMIT. And setAutoCommit(true) commits nothing if the server was in
   * autocommit mode already. An open transaction must keep its marks, because it still locks the
   * next leader out, who finds the connection by them.
   */
  private void endUnlessStillOpen(boolean driverIsInAutoCommit, boolean hasFailed) {
    boolean mayStillBeOpen =
        isMysql() && current.wasGuardAttempted() && (hasFailed || stateFromDriver() == OPEN);
    if (mayStillBeOpen && refreshMysqlState() == OPEN) {
      isBegunInSql = driverIsInAutoCommit;
    } else {
      end();
    }
  }

  /** Notes that the transaction has ended, and removes the marks of its guards. */
  void end() {
    if (table != null) {
      current.release(table, connection);
    }
    if (current.wasGuardAttempted()) {
      keptMarks.removeAll(current.attemptedEntries()); // They were the same named locks.
    }
    current = new GuardedTransaction();
    isBegunInSql = false;
    mayHaveEndedInMysql = false;
    isDriverStateStale = false;
  }

  /** Rolls the transaction back, or else closes the connection. */
  void discard() {
    try {
      Jdbc.rollbackInAnyMode(connection);
    } catch (SQLException _) {
      Jdbc.discard(connection);
    }
    end();
    removeKeptMarks();
  }

  /**
   * Rolls back a failed transaction unless it stays aborted. If the error occurred on another
   * thread, the autosave of PostgreSQL's driver may be about to undo it. A query waits for that.
   */
  void discardIfRevived() {
    try {
      Jdbc.execute(connection, "select 1");
    } catch (SQLException _) {
      // Expected in an aborted transaction.
    }
    if (stateFromDriver() != FAILED) {
      discard();
    }
  }

  /** Leaves a transaction that may be open, with the mark by which a new leader can find it. */
  void abandon() {
    if (table != null) {
      abandonKeptMarks(table);
      current.abandon(table, connection);
      current = new GuardedTransaction();
    }
  }

  /* Bypasses the pool, for the same reason as runUnnoticedByPool(). */
  private void abandonKeptMarks(FenceTable mysql) {
    if (keptMarks.isEmpty()) {
      return;
    }
    boolean mayLockRow = current.wasGuardAttempted() || stateFromDriver() != IDLE;
    Connection driver = TransactionStatus.driverOf(connection);
    for (FenceEntry entry : keptMarks) {
      if (mayLockRow) {
        entry.abandon(mysql, driver);
      } else {
        entry.release(mysql, driver);
      }
    }
    keptMarks.clear();
  }

  /**
   * Runs a task without changing what the pool does on {@code close}. HikariCP commits an open
   * transaction then, unless it has seen a statement, so the task may have to bypass the pool.
   */
  void runUnnoticedByPool(Task task) throws SQLException {
    Connection pooled = connection;
    // After a guard, the pool has seen a statement anyway. The task then uses the pool's
    // connection, so that the pool notices if that connection is lost.
    if (!current.wasGuardAttempted()) {
      connection = TransactionStatus.driverOf(pooled);
    }
    try {
      task.run();
    } finally {
      connection = pooled;
    }
  }

  /** Returns whether a statement has shown the database to be MySQL or MariaDB. */
  boolean isMysql() {
    return table instanceof MysqlTable;
  }

  /** Like {@link #isMysql}, but looks up the kind of database if that is not known yet. */
  boolean canLoseGuard() throws SQLException {
    FenceTable found = table();
    return found != null && found.canLoseGuard();
  }

  @Nullable FenceTable table() throws SQLException {
    if (!isDatabaseKnown) {
      try {
        table = FenceTables.of(connection);
      } catch (SQLFeatureNotSupportedException _) {
        table = null;
      }
      isDatabaseKnown = true;
    }
    return table;
  }
}
