package io.primacy.fence.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * Removes the connections to a demoted primary from their pool. MySQL and MariaDB keep them open
 * when {@code read_only} is set, so a pool considers them healthy, and never reaches the new
 * primary.
 */
final class MysqlDemotion {

  /*
   * Bounds the loop in borrowPreferringWritable() if one address leads to several read-only
   * servers, whose connection ids cannot be compared.
   */
  private static final int MAX_DISCARDED = 100;

  private MysqlDemotion() {}

  /**
   * Borrows a connection, and skips those that a pool has kept to a read-only server. Otherwise
   * each such connection would make one new leader fail to store its token. If even a new
   * connection reaches a read-only server, this returns it.
   */
  static Connection borrowPreferringWritable(DataSource source) throws SQLException {
    Connection connection = source.getConnection();
    // Connection ids rise, so an id above this one belongs to a newly opened connection.
    long lastOldId = Long.MAX_VALUE;
    for (int discarded = 0; discarded < MAX_DISCARDED; discarded++) {
      try {
        if (!isDemoted(connection)
            || Long.parseLong(Jdbc.queryString(connection, "select connection_id()")) > lastOldId) {
          return connection;
        }
        lastOldId = Math.min(lastOldId, lastConnectionId(connection));
      } catch (SQLException | RuntimeException e) {
        Jdbc.discard(connection);
        throw e;
      }
      evict(connection);
      connection = replacement(source);
    }
    return connection;
  }

  private static Connection replacement(DataSource source) throws SQLException {
    try {
      return source.getConnection();
    } catch (SQLException e) {
      throw new SQLException(
          "The fence has closed a connection to a server with read_only = ON, and got no other one. "
              + MysqlSettings.READ_ONLY_ADVICE,
          e.getSQLState(),
          e);
    }
  }

  /**
   * Evicts the connection if its server is read-only. Call this after a failed transaction. It asks
   * the server, because the application may have hidden the error, and because the read-only error
   * (1290) has other causes too. It never throws.
   */
  static void discardIfDemoted(Connection connection) {
    try {
      if (!connection.isClosed() && isDemoted(connection)) {
        evict(connection);
      }
    } catch (SQLException e) {
      // The caller reports the transaction's own failure, and the next failure asks again.
    }
  }

  private static boolean isDemoted(Connection connection) throws SQLException {
    return FenceTables.of(connection) instanceof MysqlTable table && table.isReadOnly(connection);
  }

  private static long lastConnectionId(Connection connection) throws SQLException {
    try (PreparedStatement statement =
            connection.prepareStatement("show global status like 'Connections'");
        ResultSet rows = statement.executeQuery()) {
      return rows.next() ? rows.getLong(2) : 0;
    }
  }

  private static void evict(Connection connection) {
    try (connection) {
      connection.abort(Runnable::run);
      Jdbc.queryString(connection, "select 1");
    } catch (SQLException expected) {
      // The query is meant to fail: HikariCP reuses an aborted connection until it sees an error.
    }
  }
}
