package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.MysqlMark.EVER_GUARDED;
import static io.primacy.fence.jdbc.MysqlMark.ROW;
import static io.primacy.fence.jdbc.MysqlMark.UNTIL_RELEASE;
import static io.primacy.fence.jdbc.Sql.oneLine;

import io.primacy.fence.jdbc.FenceTable.Row;
import io.primacy.fence.jdbc.FenceTable.Transaction;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.Optional;
import java.util.UUID;

/**
 * The statements that keep a former leader's transaction from committing in MySQL and MariaDB.
 *
 * <p>A <em>guard</em> share-locks the election's row in {@code primacy_fence}, and checks that the
 * row still holds this leader's token and process id ({@code ownRow}). That alone is not enough.
 * DDL or a stored procedure can commit in the middle of the work, which releases the row, and can
 * then go on writing. So the same query also sets <em>marks</em>: {@linkplain MysqlMark named
 * locks} that contain the connection's id, and survive a commit. For example:
 *
 * <ol>
 *   <li>The leader with token 7 guards a transaction on connection 17. The guard locks the row,
 *       finds token 7, and sets the mark {@code UNTIL_RELEASE}.
 *   <li>The leader calls a procedure, which commits and continues. The row is no longer locked.
 *   <li>A new leader writes token 8 to the row. It must not begin its own work yet, because it
 *       finds the mark of connection 17.
 *   <li>The new leader waits until {@link #release} removes the mark. If that takes longer than the
 *       grace period, 1 s by default, the new leader kills connection 17.
 * </ol>
 *
 * <p>The <em>work mark</em>, {@code UNTIL_RELEASE}, says that work is in progress. A guard sets it
 * only while the row is locked and holds this leader's token. So no work mark of token 7 can appear
 * after token 8 is written, and the search in step 3 misses none.
 */
final class MysqlGuard {

  private static final int ERROR_CHANGED_SINCE_SNAPSHOT = 1020;

  /* The value of the column work_mark if another connection holds the named lock. */
  private static final int MARK_NOT_SET = 0;

  /*
   * In these queries, {ROW} and the like stand for the name of that mark on this connection. The
   * parameters are this leader's token, its process id, and the election. The expression
   * "is_used_lock(name) <=> connection_id()" is true if this connection has the mark.
   */

  private static final String GUARD_UNTIL_RELEASE =
      query(
          """
          select token, node, process,
            -- A named lock that is taken twice must be released twice, so look before taking it.
            if(is_used_lock({ROW}) <=> connection_id(), 2, get_lock({ROW}, 0)),
            if(token = ? and process = ?,
              -- Wait up to a second, because a new leader that waited for the mark holds it briefly.
              if(is_used_lock({UNTIL_RELEASE}) <=> connection_id(), 2, get_lock({UNTIL_RELEASE}, 1)),
              null) as work_mark,
            if(is_used_lock({EVER_GUARDED}) <=> connection_id(), 2, get_lock({EVER_GUARDED}, 0))
              as ever_guarded,
            connection_id() as connection_id, @@server_id as server_id
          from primacy_fence where election = ?
          lock in share mode
          """);

  /* Locks the row like a guard, but sets neither a work mark nor EVER_GUARDED. */
  private static final String LOCK_ROW =
      query(
          """
          select token, node, process,
            if(is_used_lock({ROW}) <=> connection_id(), 2, get_lock({ROW}, 0)),
            -- Always null. It gives this query the same parameters and columns as the guards.
            if(token = ? and process = ?, null, null) as work_mark,
            is_used_lock({EVER_GUARDED}) <=> connection_id() as ever_guarded,
            connection_id() as connection_id, @@server_id as server_id
          from primacy_fence where election = ?
          lock in share mode
          """);

  /* These run after the transaction, without reading the table. Each ? is the prefix of a mark. */

  private static final String RELEASE_ONE = "do release_lock(concat(?, connection_id()))";

  private static final String RELEASE_ALL =
      oneLine(
          """
          do release_lock(concat(?, connection_id())), -- UNTIL_RELEASE
            release_lock(concat(?, connection_id())) -- ROW
          """);

  /**
   * What one of the queries that lock the row has found.
   *
   * @param stored the row, which may belong to another leader
   * @param everGuarded whether this process has guarded any transaction on the connection
   */
  private record Result(Row stored, int workMark, boolean everGuarded, Transaction transaction) {}

  private MysqlGuard() {}

  private static String query(String text) {
    return MysqlMark.fillInNames(oneLine(text));
  }

  /** Guards the open transaction, and marks the connection until {@link #release}. */
  static Transaction guardUntilRelease(Connection connection, String election, Row ownRow)
      throws SQLException, StaleTokenException {
    Result result = lockAndCheck(connection, GUARD_UNTIL_RELEASE, election, ownRow);
    requireWorkMark(result, election);
    return result.transaction;
  }

  /** Locks the row and checks the token again, because a deadlock or DDL may have released it. */
  static void checkBeforeCommit(Connection connection, String election, Row ownRow)
      throws SQLException, StaleTokenException {
    Result result = lockAndCheck(connection, LOCK_ROW, election, ownRow);
    if (!result.everGuarded) {
      throw new IllegalStateException(
          "This transaction was not guarded at its beginning. MySQL and MariaDB would keep its rows"
              + " locked if its leader were suspended: call guardUntilReleased first.");
    }
  }

  /** Reads the row with a lock, because a plain read would fix the transaction's snapshot. */
  static Optional<Row> readRowWithLock(Connection connection, String election, Row ownRow)
      throws SQLException {
    return lockRow(connection, LOCK_ROW, election, ownRow).map(Result::stored);
  }

  /**
   * Returns whether the connection is still the guarded session. Checks the mark, because after a
   * reconnect another server can assign the same connection id.
   */
  static boolean isSameSession(Connection connection, long id, Row ownRow) throws SQLException {
    String mark = EVER_GUARDED.prefix(ownRow.process()) + id;
    return isTrue(connection, "select is_used_lock(?) <=> connection_id()", mark);
  }

  /** Returns whether the connection has the work mark. */
  static boolean isMarked(Connection connection, Row ownRow) throws SQLException {
    return isTrue(
        connection,
        "select is_used_lock(concat(?, connection_id())) <=> connection_id()",
        UNTIL_RELEASE.prefix(ownRow.process()));
  }

  private static boolean isTrue(Connection connection, String query, String argument)
      throws SQLException {
    try (PreparedStatement statement = BorrowedConnection.prepare(connection, query, argument);
        ResultSet rows = statement.executeQuery()) {
      return rows.next() && rows.getBoolean(1);
    }
  }

  /** Runs a query that locks the row. Rolls back and throws if the row has another entry. */
  private static Result lockAndCheck(
      Connection connection, String query, String election, Row ownRow)
      throws SQLException, StaleTokenException {
    Result result;
    try {
      result =
          lockRow(connection, query, election, ownRow)
              .orElseThrow(() -> ownRow.missingRowException(election));
    } catch (SQLException e) {
      throw e.getErrorCode() == ERROR_CHANGED_SINCE_SNAPSHOT
          ? new SQLTransactionRollbackException(
              "A leader has entered since this transaction began: " + e.getMessage(), "40001", e)
          : e;
    }
    if (!result.stored.isSameEntry(ownRow)) {
      StaleTokenException stale = ownRow.staleTokenException(election, result.stored);
      rollBackRefused(connection, result.stored, stale);
      throw stale;
    }
    return result;
  }

  private static Optional<Result> lockRow(
      Connection connection, String query, String election, Row ownRow) throws SQLException {
    String sql = ownRow.location().qualify(query);
    String process = ownRow.process().toString();
    try (PreparedStatement statement =
            BorrowedConnection.prepare(connection, sql, ownRow.token(), process, election);
        ResultSet rows = statement.executeQuery()) {
      if (!rows.next()) {
        return Optional.empty();
      }
      return Optional.of(
          new Result(
              readRow(rows),
              rows.getInt("work_mark"),
              rows.getBoolean("ever_guarded"),
              new Transaction(rows.getLong("connection_id"), rows.getString("server_id"))));
    }
  }

  static Row readRow(ResultSet rows) throws SQLException {
    return new Row(
        rows.getLong("token"), rows.getString("node"), UUID.fromString(rows.getString("process")));
  }

  private static void requireWorkMark(Result result, String election) throws SQLException {
    if (result.workMark == MARK_NOT_SET) {
      throw new SQLException(
          ("Cannot guard a transaction of election %s: another connection holds the named lock by"
                  + " which the next leader would find this one. Find out who else reads"
                  + " primacy_fence and calls GET_LOCK, and end that connection.")
              .formatted(election));
    }
  }

  /*
   * Rolls back a transaction whose guard has found another leader's entry. That guard has locked
   * the row too, so the open transaction would delay every later leader.
   */
  private static void rollBackRefused(
      Connection connection, Row stored, StaleTokenException refusal) {
    try {
      Jdbc.rollbackInAnyMode(connection);
    } catch (SQLException e) {
      refusal.addSuppressed(e);
      return; // Keep the marks, so that a later leader can kill the connection.
    }
    // The query has named the ROW mark after the stored process, not after this one.
    unmark(connection, RELEASE_ONE, ROW.prefix(stored.process()));
  }

  /** Removes every mark that a new leader looks for, after the transaction has ended. */
  static void release(Connection connection, Row ownRow) {
    unmark(
        connection,
        RELEASE_ALL,
        UNTIL_RELEASE.prefix(ownRow.process()),
        ROW.prefix(ownRow.process()));
  }

  /**
   * Ends the guarded work of a transaction that may still be open. The {@code ROW} mark stays, so
   * that a new leader can find the connection if it still blocks the row.
   */
  static void abandon(Connection connection, Row ownRow) {
    unmark(connection, RELEASE_ONE, UNTIL_RELEASE.prefix(ownRow.process()));
  }

  /* Never throws, because the transaction's outcome is already known. */
  private static void unmark(Connection connection, String sql, Object... prefixes) {
    try (PreparedStatement statement = BorrowedConnection.prepare(connection, sql, prefixes)) {
      statement.execute();
    } catch (SQLException _) {
      Jdbc.discard(connection); // Closing the connection removes its marks, too.
    }
  }
}
