package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.StatementKind.BEGIN;
import static io.primacy.fence.jdbc.StatementKind.MODE;
import static io.primacy.fence.jdbc.StatementKind.OTHER;
import static io.primacy.fence.jdbc.TransactionStatus.IDLE;
import static io.primacy.fence.jdbc.TransactionStatus.OPEN;
import static io.primacy.fence.jdbc.TransactionStatus.UNKNOWN;

import io.primacy.fence.jdbc.FencedConnection.Caller;
import io.primacy.fence.jdbc.Forwarding.Call;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Follows where the transactions of one connection begin and end, for its {@link ConnectionGuard}.
 *
 * <p>The JDBC calls and the SQL text show most boundaries, but not those of a procedure, of a
 * script that fails halfway, or of the driver's own objects. {@link #askServer} adds these. If the
 * pool hides the driver, only the calls and the text remain.
 */
final class TransactionTracker {

  private static final String HAS_WRITTEN = "select txid_current_if_assigned() is not null";

  interface Task {
    void run() throws SQLException;
  }

  private final UnreadableDrivers unreadableDrivers;

  private Connection connection; // Changes only within runUnnoticedByPool().
  private GuardedTransaction current = new GuardedTransaction();
  // Whether SQL has opened a transaction while the driver is in autocommit mode.
  private boolean isBegunInSql;
  // Whether the application has obtained the driver's objects, through which it can run statements
  // that this class does not see.
  private boolean isDriverExposed;
  // Whether a failure or an implicit commit may have ended the current transaction in MySQL.
  private boolean mayHaveEndedSilently;
  // Whether the driver lacks the state in MySQL, after a failed script or procedure, or a ping.
  private boolean isStateStale;

  private boolean isDriverChecked;
  private boolean isDatabaseKnown;
  private @Nullable FenceTable table; // Null if the database cannot have a fence.

  TransactionTracker(Connection connection, UnreadableDrivers unreadableDrivers) {
    this.connection = connection;
    this.unreadableDrivers = unreadableDrivers;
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
    return isDriverExposed || mayHaveEndedSilently;
  }

  /**
   * Returns whether a pool might commit something on {@code close} that no guard protects. This
   * sends nothing and waits for nothing, because the connection may be lost, or busy on another
   * thread.
   */
  boolean mayPoolCommitUnguarded() throws SQLException {
    return (!current.isChecked() || mayHaveEndedUnseen())
        && (isStateStale || peekAtServer() == OPEN)
        && !TransactionStatus.driverOf(connection).equals(connection)
        && !connection.isClosed();
  }

  private TransactionStatus peekAtServer() {
    // Asking would make a lazy connection choose its database, although it has never been used.
    if (!isDatabaseKnown && !isDriverExposed) {
      return UNKNOWN;
    }
    TransactionStatus state = TransactionStatus.of(connection);
    if (state == UNKNOWN && !isDriverChecked) {
      isDriverChecked = true;
      unreadableDrivers.check(connection);
    }
    return state;
  }

  /** Returns the server's state, and corrects what the calls and the SQL text have suggested. */
  TransactionStatus askServer() throws SQLException {
    TransactionStatus state = peekAtServer();
    if (state == UNKNOWN) {
      return state;
    }
    if (!canLoseGuard()) {
      if (state == IDLE) {
        isBegunInSql = false;
        current.forgetGuards();
      }
    } else if (state == IDLE && current.hasUnseenBeginning()) {
      state = refreshMysqlState();
      if (state == IDLE) {
        end(); // It has ended as it began, for example in a procedure.
      }
    } else if (isStateStale || (state == OPEN && !isInTransaction())) {
      state = refreshMysqlState();
    }
    if (state == OPEN && !isInTransaction()) {
      isBegunInSql = true;
      current.recordUnseenBeginning();
    }
    return state;
  }

  /** Runs {@code isValid}, which makes MySQL Connector/J forget that a transaction is open. */
  @Nullable Object ping(Call isValid) throws Throwable {
    boolean wasOpen = peekAtServer() == OPEN;
    Object result = isValid.run();
    isStateStale |= wasOpen && peekAtServer() == IDLE;
    return result;
  }

  /* Costs a round trip, and is needed because a driver may only be guessing. */
  private TransactionStatus refreshMysqlState() {
    isStateStale = false;
    try {
      Jdbc.execute(connection, "do 0");
      return TransactionStatus.of(connection);
    } catch (SQLException e) {
      return UNKNOWN; // The application's next call reports the lost connection.
    }
  }

  /** Returns whether the server's open transaction may have writes that passed no guard. */
  boolean hasUnseenWork(TransactionStatus state) throws SQLException {
    if (state != OPEN) {
      return false;
    }
    // PostgreSQL begins a transaction even for housekeeping, which a former leader may still do.
    return canLoseGuard() ? !current.isChecked() : Postgres.isTrue(connection, HAS_WRITTEN);
  }

  /**
   * Updates the state after an execution. Only a final COMMIT or ROLLBACK releases the guards. Such
   * a statement in the middle of the SQL may belong to the body of a routine, or may not have been
   * reached.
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
    mayHaveEndedSilently |= isMysql() && (hasFailed || StatementKind.canCommitInMysql(kinds));
    boolean seemsEnded = !kinds.isEmpty() && kinds.get(kinds.size() - 1).endsTransaction();
    if (seemsEnded || (driverIsInAutoCommit && !isBegunInSql)) {
      endUnlessStillOpen(driverIsInAutoCommit, hasFailed);
    }
    isStateStale = isMysql() && hasFailed && (kinds.size() > 1 || kinds.contains(OTHER));
  }

  /** Updates the state after {@code setAutoCommit(true)}. */
  void afterEnablingAutoCommit() {
    endUnlessStillOpen(/* driverIsInAutoCommit= */ true, /* hasFailed= */ false);
  }

  /*
   * A script may have failed before its COMMIT, and turning autocommit on commits nothing if the
   * server had it on already. Without its marks, the next MySQL leader could not find a transaction
   * that still locks it out.
   */
  private void endUnlessStillOpen(boolean driverIsInAutoCommit, boolean hasFailed) {
    boolean isDoubtful =
        isMysql() && current.wasGuardAttempted() && (hasFailed || peekAtServer() == OPEN);
    if (isDoubtful && refreshMysqlState() == OPEN) {
      isBegunInSql = driverIsInAutoCommit;
    } else {
      end();
    }
  }

  /** Notes that the transaction has ended. */
  void end() {
    if (table != null) {
      current.release(table, connection);
    }
    current = new GuardedTransaction();
    isBegunInSql = false;
    mayHaveEndedSilently = false;
    isStateStale = false;
  }

  /** Rolls the transaction back, or else closes the connection. */
  void discard() {
    try {
      Jdbc.rollbackInAnyMode(connection);
    } catch (SQLException e) {
      Jdbc.discard(connection);
    }
    end();
  }

  /** Leaves a transaction that may be open, with the mark by which a new leader can find it. */
  void abandon() {
    if (table != null) {
      current.abandon(table, connection);
      current = new GuardedTransaction();
    }
  }

  /**
   * Runs a task without changing what the pool does on {@code close}. HikariCP commits an open
   * transaction then, unless it has seen a statement, so the task may have to bypass the pool.
   */
  void runUnnoticedByPool(Task task) throws SQLException {
    Connection pooled = connection;
    // Otherwise, the pool has seen statements already, and should notice a lost connection.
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

  boolean canLoseGuard() throws SQLException {
    FenceTable found = table();
    return found != null && found.canLoseGuard();
  }

  @Nullable FenceTable table() throws SQLException {
    if (!isDatabaseKnown) {
      try {
        table = FenceTables.of(connection);
      } catch (SQLFeatureNotSupportedException e) {
        table = null;
      }
      isDatabaseKnown = true;
    }
    return table;
  }
}
