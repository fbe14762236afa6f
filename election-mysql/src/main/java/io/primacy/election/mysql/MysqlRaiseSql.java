package io.primacy.election.mysql;

import io.primacy.election.jdbc.RaiseSql;
import io.primacy.election.jdbc.RecoverySql;
import java.sql.SQLException;
import java.util.List;

/**
 * Raises the versions on a server that has the name of the previous one.
 *
 * @param owner the name that {@code primacy_server} must still contain
 */
record MysqlRaiseSql(MysqlRecoverySql rows, String owner) implements RaiseSql {

  /*
   * The raise is a single statement, so that a client that freezes holds no lock. Assigning
   * s.history to itself locks the server row, so that no recovery can mark the tables meanwhile.
   * The alias n is the note's row, and r stands for the records, whose paths contain a slash.
   */
  private static final String RAISE =
      "UPDATE primacy_server s JOIN primacy_record n LEFT JOIN primacy_record r"
          + (" ON INSTR(r.path, '/') > 0 AND r.origin * " + Origins.PER_ORIGIN + " + r.writes <= ?")
          + " SET s.history = s.history, n.value = ?, n.writes = ?, r.origin = ?, r.writes = ?"
          + " WHERE s.id = 1 AND s.history = ? AND n.path = ? AND n.writes = ?";

  /* MariaDB's server_id is 1 by default, and a cloned MySQL server keeps its server_uuid. */
  @Override
  public boolean hasAmbiguousNames() {
    return true;
  }

  @Override
  public boolean raise(long expectedVersion, byte[] note, long floor) throws SQLException {
    if (expectedVersion == 0) {
      rows.insert(NOTE, Origins.PER_ORIGIN, new byte[0]);
    }
    long origin = (floor + 1) / Origins.PER_ORIGIN;
    long writes = (floor + 1) % Origins.PER_ORIGIN;
    List<Object> parameters =
        List.of(floor, note, expectedVersion + 1, origin, writes, owner, NOTE, expectedVersion);
    long recoveries = rows.row(RecoverySql.PROGRESS).version();
    return rows.raiseNewVersions(NOTE, expectedVersion, floor, recoveries)
        && rows.update(RAISE, parameters) > 0;
  }
}
