package io.primacy.fence.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Helpers for running the fence's own transactions in PostgreSQL, and classifying errors. */
final class Postgres {

  interface Task<X extends Exception> {
    void run() throws SQLException, X;
  }

  interface Query<T, X extends Exception> {
    T run() throws SQLException, X;
  }

  static final String LOCK_NOT_AVAILABLE = "55P03";

  /*
   * The two case expressions disable transaction_timeout if the server has one, and raise a weaker
   * synchronous_commit to 'on'. All these settings end with the transaction.
   * Connection.setTransactionIsolation would change the session instead, and behind PgBouncer,
   * restoring the level could hit another client's session.
   */
  private static final String SETTINGS =
      "set transaction isolation level read committed; set local lock_timeout = %s;"
          + " set local statement_timeout = 0; set local client_min_messages = warning;"
          + " select case when current_setting('transaction_timeout', true) <> '0'"
          + " then set_config('transaction_timeout', '0', true) end,"
          + " case when current_setting('synchronous_commit') not in ('on', 'remote_apply')"
          + " then set_config('synchronous_commit', 'on', true) end";

  private Postgres() {}

  /**
   * Runs a task in a transaction at READ COMMITTED, and commits it durably. Only the wait for locks
   * is limited; the timeouts and the durability that the application has chosen for its own
   * transactions do not apply. Any open transaction is rolled back first.
   */
  static <X extends Exception> void inTransaction(
      Connection connection, Duration lockWait, Task<X> task) throws SQLException, X {
    Postgres.<Boolean, X>queryInTransaction(
        connection,
        lockWait,
        () -> {
          task.run();
          return true;
        });
  }

  /** Like {@link #inTransaction}, but returns the task's result once it has been committed. */
  static <T, X extends Exception> T queryInTransaction(
      Connection connection, Duration lockWait, Query<T, X> task) throws SQLException, X {
    boolean autoCommit = connection.getAutoCommit();
    if (!autoCommit) {
      connection.rollback(); // The isolation level must be set before the first query.
    }
    connection.setAutoCommit(false);
    try {
      try (Statement statement = connection.createStatement()) {
        statement.execute(SETTINGS.formatted(lockWait.toMillis()));
      }
      T result = task.run();
      connection.clearWarnings();
      connection.commit();
      requireConfirmed(connection.getWarnings());
      return result;
    } finally {
      Jdbc.restore(connection, autoCommit);
    }
  }

  /* Disables the driver's or pool's query timeout, because lock waits have their own limit. */
  static void run(Connection connection, String sql, Object... arguments) throws SQLException {
    try (PreparedStatement statement = prepare(connection, sql, arguments)) {
      statement.setQueryTimeout(0);
      statement.execute();
    }
  }

  static PreparedStatement prepare(Connection connection, String sql, Object... arguments)
      throws SQLException {
    PreparedStatement statement = connection.prepareStatement(sql);
    for (int i = 0; i < arguments.length; i++) {
      statement.setObject(i + 1, arguments[i]);
    }
    return statement;
  }

  /** Returns whether a query yields a row whose first column is true. */
  static boolean isTrue(Connection connection, String sql, Object... arguments)
      throws SQLException {
    try (PreparedStatement statement = prepare(connection, sql, arguments);
        ResultSet rows = statement.executeQuery()) {
      return rows.next() && rows.getBoolean(1);
    }
  }

  /* If the wait for a synchronous standby is cancelled, PostgreSQL commits and only warns. */
  private static void requireConfirmed(@Nullable SQLWarning warning) throws SQLException {
    if (warning != null) {
      throw new SQLException(
          "The change of primacy_fence is stored, but the database did not confirm that a failover"
              + " keeps it: "
              + warning.getMessage(),
          warning.getSQLState(),
          warning);
    }
  }

  /**
   * Returns whether the outcome of a commit is unknown after this exception: the connection was
   * lost, the server failed, or the exception has no SQL state. After any other exception, the
   * transaction is aborted.
   */
  static boolean isOutcomeUnknown(SQLException e) {
    // 08: connection exception. 57P: shutdown or termination. 58, XX: system or internal error.
    String state = e.getSQLState();
    return state == null
        || state.isEmpty()
        || Stream.of("08", "57P", "58", "XX").anyMatch(state::startsWith);
  }
}
