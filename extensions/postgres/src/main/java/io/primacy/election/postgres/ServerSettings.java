package io.primacy.election.postgres;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * What decides whether a server keeps its commits. Most of it can change during a connection.
 *
 * @param skipsSync whether {@code fsync} is off
 */
record ServerSettings(Replication replication, boolean skipsSync, boolean isAurora) {

  /** The columns for {@link #read(ResultSet)}. */
  static final String COLUMNS =
      Replication.COLUMNS
          + ", current_setting('fsync') = 'off' AS skips_sync,"
          + " to_regproc('pg_catalog.aurora_version') IS NOT NULL AS is_aurora";

  /** Needs none of Primacy's tables. */
  static ServerSettings read(PostgresConnection database) throws SQLException {
    List<ServerSettings> found = new ArrayList<>();
    database.query("SELECT " + COLUMNS, row -> found.add(read(row)));
    return found.getFirst().withClients(database);
  }

  ServerSettings withClients(PostgresConnection database) throws SQLException {
    return new ServerSettings(replication.withClients(database), skipsSync, isAurora);
  }

  /** Reads the {@link #COLUMNS}, with which the row must begin. Call {@link #withClients} next. */
  static ServerSettings read(ResultSet row) throws SQLException {
    return new ServerSettings(
        Replication.read(row), row.getBoolean("skips_sync"), row.getBoolean("is_aurora"));
  }
}
