package io.primacy.fence.jdbc;

import static java.util.Objects.requireNonNullElse;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;

/**
 * Refuses a driver from which the fence cannot read the {@link TransactionStatus}. A transaction
 * that a COPY, a script or a procedure begins would stay unguarded there.
 */
final class UnreadableDrivers {

  private UnreadableDrivers() {}

  /** Sends nothing, and leaves it to the next statement to report a lost connection. */
  static void refuse(Connection connection) throws SQLException {
    Connection driver = innermost(connection);
    if (driver.isClosed()) {
      return;
    }
    DatabaseMetaData metaData = driver.getMetaData();
    throw new SQLFeatureNotSupportedException(
        ("The fence cannot read the transaction state of the driver %s %s, through %s. Use a driver"
                + " from docs/reference/versions.md, and a pool that can unwrap to it.")
            .formatted(
                metaData.getDriverName(),
                metaData.getDriverVersion(),
                connection.getClass().getName()),
        "0A000");
  }

  private static Connection innermost(Connection connection) {
    try {
      // Another fence would take unwrapping for the application's use of the driver.
      if (connection.isWrapperFor(FencedConnection.class)) {
        return innermost(connection.unwrap(FencedConnection.class).unfenced());
      }
      return requireNonNullElse(connection.unwrap(Connection.class), connection);
    } catch (SQLException | RuntimeException | AbstractMethodError _) {
      return connection; // It does not support unwrapping.
    }
  }
}
