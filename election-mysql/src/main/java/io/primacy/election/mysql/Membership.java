package io.primacy.election.mysql;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * Recognizes a database server that runs outside its replication group or Galera cluster, as after
 * a crash and a restart. It accepts writes, but a single write would keep it from rejoining.
 *
 * @param names the server's {@linkplain MysqlHistorySql#names names}; there are several only if it
 *     is known to be an active member of a cluster
 */
record Membership(MysqlConnection database, Map<String, String> variables, List<String> names) {

  /**
   * The path of an internal row which records that the tables were used in a replication group. It
   * is needed if the nodes lack the privilege to list the group's members. The tables then name the
   * primary as their owner instead of the group, so only this row distinguishes a primary that
   * restarted outside its group from a server that an operator has accepted. A recovery empties the
   * row.
   */
  static final String PATH = "group";

  private static final int FUNCTION_REFUSED = 1123;

  /**
   * Returns whether this server belongs to a cluster but is running outside it.
   *
   * @param owner the server or cluster that the tables name; empty if they are new or missing
   */
  boolean isOutside(String owner) throws SQLException {
    if (names.size() > 1) {
      return false;
    }
    // With Group Replication, the server is outside if it was in the group before but is not now.
    if (!groupName().isEmpty()) {
      return (names.contains(owner)
              ? isGroupRecorded()
              : owner.startsWith("group ") || hasCommitsOfGroup())
          && !isInGroup();
    }
    // With Galera, it is outside if a cluster owns the tables or its settings list other members.
    String peers = variables.getOrDefault("wsrep_cluster_address", "");
    return !peers.isEmpty()
        && !names.contains(owner)
        && (owner.startsWith("cluster ") || peers.matches("gcomm://[^?].*"));
  }

  /** Writes the row {@link #PATH} if it is needed. */
  void recordGroupIfNeeded() throws SQLException {
    if (names.size() == 1 && !groupName().isEmpty() && !isGroupRecorded() && isInGroup()) {
      rows().put(PATH, groupName().getBytes(US_ASCII));
    }
  }

  private boolean isGroupRecorded() throws SQLException {
    return rows().row(PATH).value().length > 0;
  }

  /*
   * Returns whether the server has executed transactions of the group. The group's name in its
   * settings is not enough, because a server can have that without ever having joined.
   */
  private boolean hasCommitsOfGroup() throws SQLException {
    return database.query(
            "SELECT 1 FROM DUAL WHERE INSTR(@@GLOBAL.gtid_executed, LOWER(?)) > 0",
            row -> {},
            groupName())
        > 0;
  }

  /*
   * Returns whether the server is online in its group. Tries the table of members first, because
   * MariaDB Connector/J logs a warning whenever the fallback fails.
   */
  private boolean isInGroup() throws SQLException {
    try {
      return database.number(MysqlHistorySql.IS_ONLINE) > 0;
    } catch (SQLException e) {
      if (MysqlErrors.isMissingPrivilege(e)) {
        return probeMembership();
      }
      throw e;
    }
  }

  /*
   * Tests the membership with an SQL function that needs no privilege, and fails unless the member
   * is online in a majority.
   */
  private boolean probeMembership() throws SQLException {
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

  private String groupName() {
    return variables.getOrDefault("group_replication_group_name", "");
  }

  private MysqlRecoverySql rows() {
    return new MysqlRecoverySql(database, () -> names.get(0));
  }
}
