package io.primacy.election.mysql;

import io.primacy.election.jdbc.internal.RaiseSql;
import io.primacy.election.jdbc.internal.RecoverySql;
import java.sql.SQLException;
import java.util.List;

/**
 * Keeps fencing tokens from repeating when the tables turn up on another installation with the same
 * server id, which may be a restored copy that lacks commits. It does so by a <em>raise</em>: all
 * record versions move above a <em>floor</em>, a version chosen to exceed any that was lost. An
 * internal row, the {@linkplain #NOTE note}, describes the last raise.
 *
 * @param rows gives access to the internal rows
 * @param owner the server that {@code primacy_server} must still name for any record to change
 */
record MysqlRaiseSql(MysqlRecoverySql rows, String owner) implements RaiseSql {

  /*
   * Replaces the note (n), and sets each record (r) at or below the floor to floor + 1. Only
   * records have a slash in their path. This is one statement, so that a frozen client holds no
   * lock. Assigning s.history to itself locks the server row (s), so that no recovery can begin
   * meanwhile.
   */
  private static final String RAISE_EXISTING_RECORDS =
      "UPDATE primacy_server s JOIN primacy_record n LEFT JOIN primacy_record r"
          + (" ON INSTR(r.path, '/') > 0 AND r.origin * "
              + Origins.VERSIONS_PER_ORIGIN
              + " + r.writes <= ?")
          + " SET s.history = s.history, n.value = ?, n.writes = ?, r.origin = ?, r.writes = ?"
          + " WHERE s.id = 1 AND s.history = ? AND n.path = ? AND n.writes = ?";

  /* MariaDB's server_id is 1 by default, and a cloned MySQL server keeps its server_uuid. */
  @Override
  public boolean hasAmbiguousNames() {
    return true;
  }

  @Override
  public boolean raise(long noteVersion, byte[] note, long floor) throws SQLException {
    // Before the first raise, create an empty note for the statements below to update.
    if (noteVersion == 0) {
      rows.insertIfAbsent(NOTE, Origins.VERSIONS_PER_ORIGIN, new byte[0]);
    }
    long newOrigin = (floor + 1) / Origins.VERSIONS_PER_ORIGIN;
    long newWrites = (floor + 1) % Origins.VERSIONS_PER_ORIGIN;
    List<Object> parameters =
        List.of(floor, note, noteVersion + 1, newOrigin, newWrites, owner, NOTE, noteVersion);
    // Raise future records first, and then the existing ones. Both steps check the note's version,
    // so that only one of several racing nodes succeeds.
    long progressVersion = rows.row(RecoverySql.PROGRESS).version();
    return rows.raiseFutureVersions(NOTE, noteVersion, floor, progressVersion)
        && rows.update(RAISE_EXISTING_RECORDS, parameters) > 0;
  }
}
