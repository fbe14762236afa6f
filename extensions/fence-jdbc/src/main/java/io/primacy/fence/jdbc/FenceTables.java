package io.primacy.fence.jdbc;

import io.primacy.election.spi.jdbc.MysqlDurability;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;

/** Chooses the {@link FenceTable} for a connection's database. */
final class FenceTables {

  private FenceTables() {}

  /** Returns the table for the connection's database. */
  static FenceTable of(Connection connection) throws SQLException {
    return of(connection, MysqlDurability.AUTO);
  }

  /**
   * Like {@link #of(Connection)}, but for migrating and entering, which check the server's
   * durability.
   */
  static FenceTable of(Connection connection, MysqlDurability durability) throws SQLException {
    String productName = connection.getMetaData().getDatabaseProductName();
    return switch (String.valueOf(productName)) {
      case "PostgreSQL" -> PostgresTable.INSTANCE;
      case "MySQL", "MariaDB" -> new MysqlTable(durability);
      default ->
          throw new SQLFeatureNotSupportedException(
              "JdbcFence requires PostgreSQL, MySQL or MariaDB, but its DataSource connects to "
                  + productName
                  + ".");
    };
  }
}
