package io.primacy.election.mysql;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * Recognizes a member that runs outside its replication group or Galera cluster, as after a crash
 * and a restart. It accepts writes, but a single one would keep it from rejoining.
 *
 * @param names what {@link MysqlHistorySql#names} has returned
 */
record Membership(MysqlConnection database, Map<String, String> variables, List<String> names) {

  /**
   * An internal row that names the group if the nodes may not list its members. The tables then
   * name the primary itself, so nothing else tells a restarted primary from a server that an
   * operator has accepted. A recovery empties it.
   */
  static final String PATH = "group";

  private static final int FUNCTION_REFUSED = 1123;

  /**
   * @param owner as stored in the tables; empty if they are new or missing
   */
  boolean isOutside(String owner) throws SQLException {
    if (names.size() > 1) {
      return false;
    }
    if (!group().isEmpty()) {
      return (names.contains(owner) ? isNoted() : owner.startsWith("group ") || hasCommitsOfGroup())
          && !isInGroup();
    }
    String peers = variables.getOrDefault("wsrep_cluster_address", "");
    return !peers.isEmpty()
        && !names.contains(owner)
        && (owner.startsWith("cluster ") || peers.matches("gcomm://[^?].*"));
  }

  /** Writes the row {@link #PATH} if it is needed. */
  void note() throws SQLException {
    if (names.size() == 1 && !group().isEmpty() && !isNoted() && isInGroup()) {
      rows().put(PATH, group().getBytes(US_ASCII));
    }
  }

  private boolean isNoted() throws SQLException {
    return rows().row(PATH).value().length > 0;
  }

  /* The setting alone is not enough, because a server can have it without ever having joined. */
  private boolean hasCommitsOfGroup() throws SQLException {
    return database.query(
            "SELECT 1 FROM DUAL WHERE INSTR(@@GLOBAL.gtid_executed, LOWER(?)) > 0",
            row -> {},
            group())
        > 0;
  }

  /* The table comes first, because MariaDB Connector/J logs each failure of the function as a warning. */
  private boolean isInGroup() throws SQLException {
    try {
      return database.number(MysqlHistorySql.IS_ONLINE) > 0;
    } catch (SQLException e) {
      if (MysqlErrors.isMissingPrivilege(e)) {
        return answersAsMember();
      }
      throw e;
    }
  }

  /* This function needs no privilege, and fails unless the member is online in a majority. */
  private boolean answersAsMember() throws SQLException {
    try {
      database.text("SELECT group_replication_get_communication_protocol()");
      return true;
    } catch (SQLException e) {
      if (e.getErrorCode() == FUNCTION_REFUSED) {
        return false;
      }
      throw e;
    }
  }

  private String group() {
    return variables.getOrDefault("group_replication_group_name", "");
  }

  private MysqlRecoverySql rows() {
    return new MysqlRecoverySql(database, () -> names.get(0));
  }
}
