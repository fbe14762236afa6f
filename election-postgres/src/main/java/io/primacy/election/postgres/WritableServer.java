package io.primacy.election.postgres;

import io.primacy.election.spi.jdbc.ServerChoice;
import java.sql.SQLException;
import java.util.Optional;

/**
 * One of several servers in a URL that accepts writes, with what tells it from the others.
 *
 * @param lineage missing if the server cannot be asked for it
 */
record WritableServer(
    Database database,
    String address,
    String identity,
    boolean ownsTables,
    Optional<Lineage> lineage)
    implements ServerChoice.Candidate<WritableServer> {

  static final String REMEDY =
      "List only the primary and its physical standbys in the URL, and stop a former primary.";

  /**
   * @param system the same for a primary and its standbys
   * @param timeline increases when a standby is promoted
   * @param isStranded whether commits wait for a standby, and none is connected
   */
  record Lineage(long system, long timeline, boolean isStranded) {}

  private static final String UNDEFINED_TABLE = "42P01";

  /* To the microsecond. A server and its copies have the same system identifier. */
  private static final String IDENTITY =
      "SELECT extract(epoch FROM pg_postmaster_start_time()) || ' ' || current_setting('port')";

  private static final String LINEAGE =
      "SELECT system, timeline, current_setting('synchronous_standby_names') <> ''"
          + " AND NOT EXISTS (SELECT FROM pg_stat_replication) FROM ("
          + ServerHistory.SYSTEM_AND_TIMELINE
          + ") AS a(system, timeline)";

  /**
   * Asks the server, and changes nothing.
   *
   * @param isManaged whether the storage keeps every commit; the tables name no server then
   */
  static WritableServer inspect(Database database, String address, boolean isManaged)
      throws SQLException {
    String identity = database.text(IDENTITY);
    Optional<Lineage> lineage = Optional.empty();
    boolean ownsTables;
    try {
      lineage = isManaged ? lineage : Optional.of(lineage(database));
      ownsTables = ownsTables(database, lineage);
    } catch (SQLException e) {
      if (String.valueOf(e.getSQLState()).startsWith("08")) {
        throw e;
      }
      // Other nodes may be able to read the tables. Using the server reports the problem.
      ownsTables = !UNDEFINED_TABLE.equals(e.getSQLState());
    }
    return new WritableServer(database, address, identity, ownsTables, lineage);
  }

  private static Lineage lineage(Database database) throws SQLException {
    Lineage[] found = new Lineage[1];
    database.query(
        LINEAGE, row -> found[0] = new Lineage(row.getLong(1), row.getLong(2), row.getBoolean(3)));
    return found[0];
  }

  private static boolean ownsTables(Database database, Optional<Lineage> lineage)
      throws SQLException {
    String condition =
        lineage
            .map(own -> "system = 0 OR system = " + own.system + " AND timeline = " + own.timeline)
            .orElse("true");
    return database.number("SELECT count(*) FROM %s.server WHERE " + condition) > 0;
  }

  @Override
  public boolean isReplacedBy(WritableServer other) {
    if (lineage.isEmpty() || other.lineage.isEmpty()) {
      return false;
    }
    Lineage own = lineage.get();
    Lineage later = other.lineage.get();
    return own.isStranded && own.system == later.system && own.timeline < later.timeline;
  }

  @Override
  public void close() {
    database.close();
  }
}
