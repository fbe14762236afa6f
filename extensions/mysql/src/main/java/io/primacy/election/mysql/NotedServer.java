package io.primacy.election.mysql;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.sql.SQLException;
import java.util.List;

/**
 * The first two lines of the note that nodes keep on their server. Unlike the tables' owner, it
 * stays in place during a recovery. Both values are empty if no node has written the note.
 *
 * @param owner the server or cluster that owned the tables
 * @param name what the nodes called the server
 */
record NotedServer(String owner, String name) {

  private static final NotedServer NONE = new NotedServer("", "");

  static NotedServer read(MysqlConnection database) throws SQLException {
    if (database.lacksTables()) {
      return NONE;
    }
    try {
      byte[] note = new MysqlRecoverySql(database, () -> "").row("server").value();
      List<String> lines = new String(note, UTF_8).lines().toList();
      return lines.size() < 2 ? NONE : new NotedServer(lines.get(0), lines.get(1));
    } catch (SQLException e) {
      if (MysqlErrors.isMissingPrivilege(e) || e.getErrorCode() == MysqlErrors.NO_TABLE) {
        return NONE; // The first use of the records reports this, with the remedy.
      }
      throw e;
    }
  }
}
