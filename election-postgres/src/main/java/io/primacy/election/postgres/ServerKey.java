package io.primacy.election.postgres;

import io.primacy.election.jdbc.Dialect;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;

/**
 * The primary key of the table {@code server}. PostgreSQL rejects updates of a table without one as
 * soon as a publication contains it, and a publication {@code FOR ALL TABLES} does. Tables that
 * earlier versions created have no key; it is added to them.
 */
final class ServerKey {

  private static final Logger LOG = System.getLogger(ServerKey.class.getName());

  /** For an administrator. */
  static final String STATEMENT = "ALTER TABLE %1$s.server ADD PRIMARY KEY (format);";

  /* An administrator can choose another replica identity instead. */
  private static final String MISSING =
      "SELECT count(*) FROM pg_class c WHERE c.oid = to_regclass('%1$s.server')"
          + " AND relreplident = 'd'"
          + " AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary)";

  /*
   * Each failed attempt is an error in the log of the server, and a backup can lock the table for
   * hours.
   */
  private static final String CAN_BE_ADDED =
      MISSING
          + " AND pg_has_role(c.relowner, 'USAGE') AND NOT EXISTS ("
          + "SELECT FROM pg_locks WHERE relation = c.oid AND pid IS DISTINCT FROM pg_backend_pid()"
          + " AND database = (SELECT oid FROM pg_database WHERE datname = current_database()))";

  /*
   * One message, so one transaction. While it waited for a lock or for a standby, all readers of the
   * table would wait, too. If a failover loses the key, it is added again.
   */
  private static final String ADD =
      "SET LOCAL lock_timeout = '10ms'; SET LOCAL synchronous_commit = off; " + STATEMENT;

  private ServerKey() {}

  static boolean isMissing(PostgresConnection database) throws SQLException {
    return database.number(MISSING) > 0;
  }

  /**
   * Adds the missing key if the role owns the table and nobody uses it at this moment.
   *
   * @return whether the key exists now
   */
  static boolean add(PostgresConnection database) throws SQLException {
    if (database.number(CAN_BE_ADDED) > 0) {
      try {
        database.execute(ADD.formatted(database.schema()));
      } catch (SQLException e) {
        // Another node adds it, or another transaction has just locked the table.
        LOG.log(Level.DEBUG, "The primary key of the table server was not added", e);
      }
    }
    return !isMissing(database);
  }

  /** What an administrator must do if the key is missing and cannot be added. */
  static String problem(String schema) {
    return ("The table %1$s.server has no primary key. If a publication contains it, for example"
            + " one FOR ALL TABLES, PostgreSQL rejects its updates, and no node leads after a"
            + " failover. Let the owner of the table execute: "
            + STATEMENT
            + Dialect.END_OF_SQL)
        .formatted(schema);
  }
}
