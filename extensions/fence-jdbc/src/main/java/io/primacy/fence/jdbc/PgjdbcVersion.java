package io.primacy.fence.jdbc;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.regex.Pattern;

/**
 * Refuses pgJDBC before 42.7.6, whose {@code abort} always throws: it checks a permission, which
 * Java no longer supports. A pool could then lend a connection with its transaction still open.
 */
final class PgjdbcVersion {

  private static final String NAME = "PostgreSQL JDBC Driver";

  /* Only pgJDBC's own releases match. A fork can keep the name, but its version says nothing. */
  private static final Pattern TOO_OLD =
      Pattern.compile("42\\.([0-6]\\.\\d+|7\\.[0-5])(\\.jre\\d)?");

  private PgjdbcVersion() {}

  /** Sends nothing. Asks the driver itself if possible, because a wrapper has its own version. */
  static void requireSupported(Connection connection) throws SQLException {
    DatabaseMetaData driver = TransactionStatus.driverOf(connection).getMetaData();
    if (NAME.equals(driver.getDriverName())
        && TOO_OLD.matcher(driver.getDriverVersion()).matches()) {
      throw new SQLFeatureNotSupportedException(
          "The fence's data source uses pgJDBC %s, which cannot abort a connection on this version of Java. Set org.postgresql:postgresql to 42.7.6 or later in your build."
              .formatted(driver.getDriverVersion()),
          "0A000");
    }
  }
}
