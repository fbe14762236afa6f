package io.primacy.election.postgres;

import io.primacy.election.jdbc.internal.RaiseSql;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Raises all record versions after a promotion has started a new PostgreSQL timeline, so that
 * fencing tokens cannot repeat. The versions move above a <em>floor</em>, which is chosen to exceed
 * any version that was lost. Changes no record unless the table {@code server} still has the
 * expected system and timeline.
 *
 * @param system the expected system identifier
 * @param timeline the expected timeline
 */
record PostgresRaiseSql(PostgresConnection database, long system, long timeline)
    implements RaiseSql {

  /*
   * Runs four steps. "owned" locks the server row if it is as expected. "noted" then replaces the
   * note, an internal row that describes the last raise, if its version matches. Only if both
   * succeed does "raised" move the records (the rows with a slash in their path) above the floor,
   * and the final SELECT advance the sequence. The lock keeps out all nodes and recoveries until
   * the commit, because they update the server row before their first write on a timeline.
   */
  private static final String RAISE =
      """
      WITH owned AS MATERIALIZED (
        SELECT ?::int8 AS floor FROM %1$s.server WHERE system = ? AND timeline = ? FOR UPDATE),
      noted AS (
        UPDATE %1$s.record SET value = ?, version = version + 1 FROM owned
          WHERE path = ? AND version = ? RETURNING floor),
      raised AS (
        UPDATE %1$s.record SET version = floor + 1 FROM noted
          WHERE strpos(path, '/') > 0 AND version BETWEEN 1 AND floor)
      SELECT CASE WHEN last_value <= floor THEN setval('%1$s.version', floor + 1) END
        FROM noted, %1$s.version
      """;

  @Override
  public boolean hasAmbiguousNames() {
    // Unrelated servers differ in their system identifier, which is part of a server's name.
    return false;
  }

  @Override
  public Optional<String> missingGrant() throws SQLException {
    return PostgresRecoverySql.missingGrant(database);
  }

  @Override
  public boolean raise(long noteVersion, byte[] note, long floor) throws SQLException {
    if (noteVersion == 0) {
      PostgresRecoverySql.createRow(database, NOTE);
    }
    return database.query(RAISE, row -> {}, floor, system, timeline, note, NOTE, noteVersion) > 0;
  }
}
