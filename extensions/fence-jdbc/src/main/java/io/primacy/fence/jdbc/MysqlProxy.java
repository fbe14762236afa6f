package io.primacy.fence.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Detects a proxy that gives its clients different connection ids than the server does. A new
 * leader sends {@code KILL} with the server's ids to disconnect a former leader. Such a proxy would
 * interpret each id as one of its own, and disconnect the wrong client.
 */
final class MysqlProxy {

  /* Each driver's getter for the connection id from the handshake, which JDBC does not expose. */
  private static final Map<String, String> GETTERS =
      Map.of(
          "com.mysql.cj.jdbc.JdbcConnection", "getId",
          "org.mariadb.jdbc.Connection", "getThreadId");

  private MysqlProxy() {}

  static boolean renumbersConnections(BorrowedConnection borrowed) throws SQLException {
    if (isProxySql(borrowed.connection())) {
      return true;
    }
    OptionalLong clientSideId = handshakeId(borrowed.connection());
    // Use an expression, so that a proxy does not answer by itself. The id in the handshake has
    // only 32 bits.
    long serverSideId = borrowed.queryLongs("select 0 + connection_id()").getFirst();
    return clientSideId.isPresent() && (int) clientSideId.getAsLong() != (int) serverSideId;
  }

  /*
   * ProxySQL answers exactly this query itself. Comparing ids is not enough, because they can match
   * by chance.
   */
  private static boolean isProxySql(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("select @@version_comment limit 1")) {
      return rows.next() && String.valueOf(rows.getString(1)).contains("ProxySQL");
    }
  }

  /* Returns empty for an unknown driver, and for a pool that hides the driver. */
  private static OptionalLong handshakeId(Connection connection) throws SQLException {
    // The driver may be in another class loader than this library.
    ClassLoader[] loaders = {
      connection.unwrap(Connection.class).getClass().getClassLoader(),
      Thread.currentThread().getContextClassLoader(),
      MysqlProxy.class.getClassLoader()
    };
    for (ClassLoader loader : loaders) {
      for (Map.Entry<String, String> getter : GETTERS.entrySet()) {
        try {
          Class<?> type = Class.forName(getter.getKey(), /* initialize= */ false, loader);
          if (connection.isWrapperFor(type)) {
            Object id = type.getMethod(getter.getValue()).invoke(connection.unwrap(type));
            return OptionalLong.of(((Number) id).longValue());
          }
        } catch (ReflectiveOperationException _) {
          // The application does not have this driver.
        }
      }
    }
    return OptionalLong.empty();
  }
}
