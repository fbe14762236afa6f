package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Sql.oneLine;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Detects that a PostgreSQL dump is still being restored, during which no leader may work. A
 * restore creates primary keys only after it has loaded all data, so while {@code primacy_fence}
 * has no key, the application's tables may be empty.
 *
 * <p>The dump can contain the token of a leader that is still running, whose transactions must not
 * pass either. So the queries for the token require {@code pg_indexes_size(tableoid) > 0}, which is
 * false until the key is created. Comparing the table's OID would not detect a restore, because a
 * dump gives the table the same OID on each new server.
 */
final class PostgresRestore {

  /**
   * An SQL condition that is true if the table has its key. Any unique index counts, because an
   * administrator may have made the table.
   */
  static final String HAS_KEY =
      oneLine(
          """
          exists (
            select from pg_index i, pg_attribute a
            where i.indrelid = to_regclass('primacy_fence') and i.indisunique
              and a.attrelid = i.indrelid and a.attname = 'election'
              and (a.attnum = any (i.indkey) or i.indexprs is not null))
          """);

  private static final String NOT_READY = "55000";

  private PostgresRestore() {}

  /**
   * Fails if a restore is under way. Call this after reading the table, whose lock then keeps a
   * restore from dropping the key.
   */
  static void requireFinished(Connection connection) throws SQLException {
    if (!Postgres.isTrue(connection, "select " + HAS_KEY)) {
      throw new SQLException(
          "A restore seems to be under way: the table primacy_fence has no primary key, so other tables"
              + " may still lack their data. Stop all nodes until the restore has finished. If none is running,"
              + " check your data, keep only the row with the highest token of each election, and let the table's owner run:"
              + " ALTER TABLE primacy_fence ADD PRIMARY KEY (election);",
          NOT_READY);
    }
  }
}
