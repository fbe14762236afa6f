package io.primacy.fence.jdbc;

import io.primacy.fence.jdbc.FencedConnection.Caller;
import io.primacy.fence.jdbc.Forwarding.Call;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Fences {@code INSERT}, {@code UPDATE} and the like in autocommit mode, where the application has
 * no transaction that could hold a guard.
 *
 * <p>In PostgreSQL, the call runs in a guarded transaction of its own.
 *
 * <p>In MySQL, a transaction would change what a failed batch keeps, and would release table locks.
 * So the guard runs as a separate statement, and its {@link MysqlMark} makes the next leader wait
 * for the connection or kill it. The mark stays after the write, because the statement that removes
 * it would reset {@code ROW_COUNT()} and the warnings. {@link TransactionTracker} removes it later.
 */
final class AutocommitWrites {

  private final TransactionTracker tracker;
  private boolean mayHaveLockedTables;

  AutocommitWrites(TransactionTracker tracker) {
    this.tracker = tracker;
  }

  /**
   * Runs a call in a guarded PostgreSQL transaction, and commits it.
   *
   * @param statement null if the call changes a row of a result
   * @param commit commits the connection
   */
  @Nullable Object runInPostgres(
      Caller caller, Script script, @Nullable Statement statement, Call call, Call commit)
      throws Throwable {
    Connection connection = tracker.connection();
    GuardedTransaction transaction = tracker.current();
    try {
      // A script's modes must be set before the guard. And for a read-only connection, the driver
      // would begin a read-only transaction, although it lets autocommit statements write.
      Optional<String> begin = script.leadingBegin();
      if (begin.isPresent() || connection.isReadOnly()) {
        Jdbc.execute(connection, begin.orElse("begin"));
        transaction.recordModeSetInSql();
      }
      connection.setAutoCommit(false);
      transaction.addCaller(caller);
      transaction.guard(connection, tracker.table(), /* isConnectionReadOnly= */ false);
      transaction.requireMayWrite();
      Object result = statement == null ? call.run() : fetchingAllRows(statement, call);
      commit.run();
      return result;
    } finally {
      Jdbc.restore(connection, /* autoCommit= */ true);
      tracker.end();
    }
  }

  /* With a fetch size, the rows of RETURNING would come from a cursor, which the commit closes. */
  private static @Nullable Object fetchingAllRows(Statement statement, Call call) throws Throwable {
    int fetchSize = statement.getFetchSize();
    if (fetchSize == 0) {
      return call.run();
    }
    statement.setFetchSize(0);
    try {
      return call.run();
    } finally {
      if (!statement.isClosed()) {
        statement.setFetchSize(fetchSize);
      }
    }
  }

  /** Checks the tokens and marks the connection, before a call in MySQL. */
  void markInMysql(Caller caller, Script script) throws SQLException {
    // The guard would reset the count that the statement reads, and the last mark is still there.
    if (tracker.hasMarksOf(caller.entries()) && script.hasWord("row_count")) {
      return;
    }
    mayHaveLockedTables |= script.locksMysqlTables();
    GuardedTransaction write = new GuardedTransaction();
    write.addCaller(caller);
    try {
      write.guard(tracker.connection(), tracker.table(), /* isConnectionReadOnly= */ false);
      if (script.hasChange()) {
        write.requireMayWrite();
      }
      tracker.keepMarks(write);
    } catch (SQLException | RuntimeException e) {
      tracker.keepMarks(write);
      tracker.removeKeptMarksIfIdle();
      throw e;
    }
  }

  /** A failed call has no row count to keep. But under LOCK TABLES, no guard could mark again. */
  void afterFailure() {
    if (!mayHaveLockedTables) {
      tracker.removeKeptMarksIfIdle();
    }
  }
}
