package io.primacy.election.postgres;

import io.primacy.election.jdbc.internal.Dialect;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;

/**
 * The primary key of the {@code server} table, whose only row names the server on which Primacy's
 * tables were last used. With one row, any column can be the key. PostgreSQL rejects updates to a
 * table without a key once a publication includes it, as any {@code FOR ALL TABLES} publication
 * does. Preview 1 created the table without a key, so this class adds it.
 */
final class ServerKey {

  private static final Logger LOG = System.getLogger(ServerKey.class.getName());

  /** The statement that adds the key. Error messages also show it to administrators. */
  static final String STATEMENT = "ALTER TABLE %1$s.server ADD PRIMARY KEY (format);";

  /*
   * The key does not count as missing if an administrator has chosen another replica identity.
   */
  private static final String MISSING =
      "SELECT count(*) FROM pg_class c WHERE c.oid = to_regclass('%1$s.server')"
          + " AND relreplident = 'd'"
          + " AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary)";

  /*
   * This is checked before each attempt, because each failed attempt logs an error on the server,
   * and a backup can lock the table for hours.
   */
  private static final String CAN_BE_ADDED =
      MISSING
          + " AND pg_has_role(c.relowner, 'USAGE') AND NOT EXISTS ("
          + "SELECT FROM pg_locks WHERE relation = c.oid AND pid IS DISTINCT FROM pg_backend_pid()"
          + " AND database = (SELECT oid FROM pg_database WHERE datname = current_database()))";

  /*
   * Sent as one message, and therefore one transaction. It must not wait for a lock or a standby,
   * because it would block all readers of the table meanwhile. If a failover loses the key, it is
   * added again.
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
        // Another node is adding the key, or another transaction has just locked the table.
        LOG.log(Level.DEBUG, "Could not add the primary key to the server table", e);
      }
    }
    return !isMissing(database);
  }

  /**
   * Returns a message that says what an administrator must do if the key is missing and cannot be
   * added.
   */
  static String problem(String schema) {
    return ("The table %1$s.server has no primary key. If a publication contains it, for example"
            + " one FOR ALL TABLES, PostgreSQL rejects its updates, and no node leads after a"
            + " failover. Ask the table's owner to run: "
            + STATEMENT
            + Dialect.END_OF_SQL)
        .formatted(schema);
  }
}
