package io.primacy.fence.jdbc;

import static java.util.Objects.requireNonNullElse;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Warns that the fence is weaker, because it cannot read the {@link TransactionStatus} from a
 * driver. It warns once for each data source, and tells these apart by their URLs.
 */
final class UnreadableDrivers {

  private static final Logger LOG = System.getLogger(FencedDataSource.class.getName());

  private final Set<String> reportedUrls = ConcurrentHashMap.newKeySet();

  /** Warns unless the state is unknown only for now, as during a COPY. Sends nothing. */
  void check(Connection connection) {
    if (TransactionStatus.isReadable(connection)) {
      return;
    }
    try {
      // HikariCP takes a request for metadata for a statement, and would then roll back on close.
      Connection driver = innermost(connection);
      FenceTables.of(driver);
      DatabaseMetaData metaData = driver.getMetaData();
      if (!driver.isClosed() && reportedUrls.add(String.valueOf(metaData.getURL()))) {
        LOG.log(
            Level.WARNING,
            ("The fence cannot read the transaction state of the driver %s %s, through %s. A"
                    + " transaction that a COPY, a script, a procedure or the driver's own objects begin"
                    + " can therefore stay unguarded, so a former leader can still commit it, for"
                    + " example when the pool commits on close. Use a driver from"
                    + " docs/reference/versions.md and a pool that can unwrap to it, or turn autocommit"
                    + " off for such work and end it with commit().")
                .formatted(
                    metaData.getDriverName(),
                    metaData.getDriverVersion(),
                    connection.getClass().getName()),
            new Exception("The connection was used here"));
      }
    } catch (SQLException e) {
      // The connection is closed, or its database cannot have a fence, which is reported
      // separately.
    }
  }

  private static Connection innermost(Connection connection) {
    try {
      // Another fence would take unwrapping for the application's use of the driver.
      if (connection.isWrapperFor(FencedConnection.class)) {
        return innermost(connection.unwrap(FencedConnection.class).unfenced());
      }
      return requireNonNullElse(connection.unwrap(Connection.class), connection);
    } catch (SQLException | RuntimeException | AbstractMethodError e) {
      return connection; // It does not support unwrapping.
    }
  }
}
