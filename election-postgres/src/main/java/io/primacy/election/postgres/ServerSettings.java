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
          + " EXISTS (SELECT FROM pg_proc WHERE proname = 'aurora_version') AS is_aurora";

  /** Needs none of Primacy's tables. */
  static ServerSettings read(PostgresConnection database) throws SQLException {
    List<ServerSettings> found = new ArrayList<>();
    database.query("SELECT " + COLUMNS, row -> found.add(read(row)));
    return found.getFirst();
  }

  /** Reads the {@link #COLUMNS}, with which the row must begin. */
  static ServerSettings read(ResultSet row) throws SQLException {
    return new ServerSettings(
        Replication.read(row), row.getBoolean("skips_sync"), row.getBoolean("is_aurora"));
  }
}
