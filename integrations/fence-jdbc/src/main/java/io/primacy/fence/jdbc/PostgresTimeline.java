package io.primacy.fence.jdbc;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** A PostgreSQL cluster, and the number that each promotion in it raises. */
record PostgresTimeline(String cluster, long number) {

  private static final Logger LOG = System.getLogger(PostgresTimeline.class.getName());

  private static final String QUERY =
      "select system_identifier || ' ' || left(pg_walfile_name(pg_current_wal_lsn()), 8) from pg_control_system()";

  /**
   * Empty if the server does not tell, as some managed ones do not. That aborts an open
   * transaction.
   */
  static Optional<PostgresTimeline> of(Connection connection) {
    try {
      String[] found = Jdbc.text(connection, QUERY).split(" ", 2);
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
