package io.primacy.fence.jdbc;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * A PostgreSQL cluster's system identifier and timeline number. Each promotion of a standby raises
 * the number, so a server with a lower number is a former primary.
 */
record PostgresTimeline(String cluster, long number) {

  private static final Logger LOG = System.getLogger(PostgresTimeline.class.getName());

  /* The first eight hex digits of a WAL file's name are the timeline number. */
  private static final String QUERY =
      "select system_identifier || ' ' || left(pg_walfile_name(pg_current_wal_lsn()), 8) from pg_control_system()";

  /**
   * Reads the server's timeline. Returns empty if the query fails, as it does on some managed
   * services. Such a failure aborts an open transaction.
   */
  static Optional<PostgresTimeline> of(Connection connection) {
    try {
      String[] found = Jdbc.queryString(connection, QUERY).split(" ", 2);
      return found.length < 2
          ? Optional.empty()
          : Optional.of(new PostgresTimeline(found[0], Long.parseLong(found[1], 16)));
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, "Cannot read the server's timeline", e);
      return Optional.empty();
    }
  }

  boolean precedes(PostgresTimeline other) {
    return cluster.equals(other.cluster) && number < other.number;
  }
}
