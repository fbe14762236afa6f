package io.primacy.fence.jdbc;

import io.primacy.fence.jdbc.internal.Pools;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Helpers for the application's connections, which may be broken or pooled. */
final class Jdbc {

  static final String ABORTED_TRANSACTION = "25P02";

  private static final int VALIDATION_TIMEOUT_SECONDS = 5;

  private Jdbc() {}

  /**
   * Rolls back the transaction if it is still open, and restores autocommit. If the rollback fails,
   * this closes the connection, because turning autocommit on would commit the transaction, and so
   * would some pools. It never throws, because the transaction's outcome is already known.
   */
  static void restore(Connection connection, boolean autoCommit) {
    try {
      connection.rollback();
      connection.setAutoCommit(autoCommit);
    } catch (Throwable _) {
      discard(connection);
    }
  }

  /** Runs a query for one value. */
  static String queryString(Connection connection, String query) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(query);
        ResultSet rows = statement.executeQuery()) {
      rows.next();
      return String.valueOf(rows.getString(1));
    }
  }

  static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** Rolls back, even a transaction that SQL has begun while the driver is in autocommit mode. */
  static void rollbackInAnyMode(Connection connection) throws SQLException {
    if (connection.getAutoCommit()) {
      execute(connection, "rollback");
    } else {
      connection.rollback();
    }
  }

  /** Closes a connection without a commit, and has its pool replace it. */
  static void discard(Connection connection) {
    try (connection) {
      Pools.abort(connection);
    } catch (SQLException | RuntimeException _) {
      // The connection was already closed. DBCP then throws a NullPointerException.
    }
  }

  /** Rolls back after a failure. Closes the connection if it does not work any more. */
  static void rollback(Connection connection) {
    try {
      if (Pools.isValid(connection, VALIDATION_TIMEOUT_SECONDS)) {
        connection.rollback();
        return;
      }
    } catch (SQLException _) {
      // The connection was lost in the meantime.
    }
    discard(connection);
  }

  /** Rolls back, and returns whether the server has confirmed that. */
  static boolean tryRollback(Connection connection) {
    try {
      if (connection.getAutoCommit()) {
        // Hibernate has ended the transaction already.
        return Pools.isValid(connection, VALIDATION_TIMEOUT_SECONDS);
      }
      rollback(connection);
      return !connection.isClosed();
    } catch (SQLException _) {
      return false;
    }
  }

  static boolean isLost(Connection connection, SQLException failure) {
    try {
      return reportsLostConnection(failure) || connection.isClosed();
    } catch (SQLException _) {
      return true;
    }
  }

  /* The SQL states for an undefined table in PostgreSQL and MySQL, respectively. */
  static boolean reportsMissingTable(SQLException failure) {
    return "42P01".equals(failure.getSQLState()) || "42S02".equals(failure.getSQLState());
  }

  /** Returns whether PostgreSQL has refused a statement because an earlier one had failed. */
  static boolean reportsAbortedTransaction(SQLException failure) {
    return ABORTED_TRANSACTION.equals(failure.getSQLState());
  }

  /** Returns whether any cause has an SQL state of class 08, a connection exception. */
  static boolean reportsLostConnection(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SQLException e && String.valueOf(e.getSQLState()).startsWith("08")) {
        return true;
      }
    }
    return false;
  }
}
