package io.primacy.election.mysql;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * Recognizes a database server that runs outside its replication group or Galera cluster, as after
 * a crash and a restart. It accepts writes, but a single write would keep it from rejoining.
 *
 * @param names the name of the server's cluster, if the server is known to be an active member,
 *     followed by its own name
 */
record Membership(MysqlConnection database, Map<String, String> variables, List<String> names) {

  /**
   * The path of an internal row which records that the tables were used in a replication group.
   *
   * <p>Normally, the server table shows this by naming the group. Nodes that lack the privilege to
   * list the group's members store the primary's own name there instead, which still matches after
   * that server has restarted outside the group. Such nodes therefore write this row. A recovery
   * empties it, so that an operator can let the server continue alone.
   */
  static final String GROUP_ROW_PATH = "group";

  private static final String IS_ONLINE =
      "SELECT COUNT(*) FROM performance_schema.replication_group_members"
          + " WHERE MEMBER_ID = @@server_uuid AND MEMBER_STATE = 'ONLINE'";

  private static final int FUNCTION_REFUSED = 1123;

  /**
   * Returns whether this server belongs to a cluster but is running outside it.
   *
   * @param owner the server or cluster on which the tables were last used; empty if they are new or
   *     missing
   */
  boolean isOutside(String owner) throws SQLException {
    // Only an active member has its cluster's name in addition to its own.
    if (names.size() > 1) {
      return false;
    }
    // Settings alone prove nothing, because plain servers keep them, or share them with a cluster.
    if (!groupName().isEmpty()) {
      return wasInGroup(lastOwner(owner)) && !isInGroup();
    }
    return !variables.getOrDefault("wsrep_cluster_address", "").isEmpty()
        && lastOwner(owner).startsWith(ServerNames.GALERA_PREFIX);
  }

  /* A recovery replaces the owner with its mark, and an administrator can clear it. */
  private String lastOwner(String owner) throws SQLException {
    return owner.isEmpty() || owner.equals(MysqlRecoverySql.RECOVERY_MARK)
        ? NotedServer.read(database).owner()
        : owner;
  }

  /*
   * The group's commits count only if the tables were never used, because a server keeps them after
   * an operator has let it continue alone.
   */
  private boolean wasInGroup(String lastOwner) throws SQLException {
    return lastOwner.isEmpty()
        ? hasCommitsOfGroup()
        : lastOwner.startsWith(ServerNames.GROUP_PREFIX) || isGroupRecorded();
  }

  /** Writes the group row if the server is in a group, but {@code names} lacks the group's name. */
  void recordGroupIfNeeded() throws SQLException {
    if (names.size() == 1 && !groupName().isEmpty() && !isGroupRecorded() && isInGroup()) {
      recoverySql().put(GROUP_ROW_PATH, groupName().getBytes(US_ASCII));
    }
  }

  private boolean isGroupRecorded() throws SQLException {
    return recoverySql().row(GROUP_ROW_PATH).value().length > 0;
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

  private boolean isInGroup() throws SQLException {
    return isOnline(database, /* mayProbe= */ true);
  }

  /**
   * Returns whether the server is online in its group. Tries the table of members first, because
   * MariaDB Connector/J logs a warning whenever the query in probeMembership fails.
   *
   * @param mayProbe false to treat the server as standalone if that table may not be read
   */
  static boolean isOnline(MysqlConnection database, boolean mayProbe) throws SQLException {
    try {
      return database.number(IS_ONLINE) > 0;
    } catch (SQLException e) {
      if (MysqlErrors.isMissingPrivilege(e)) {
        return mayProbe && probeMembership(database);
      }
      throw e;
    }
  }

  /*
   * Tests the membership with an SQL function that needs no privilege, and fails unless the member
   * is online in a majority.
   */
  private static boolean probeMembership(MysqlConnection database) throws SQLException {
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
    return groupName(variables);
  }

  static String groupName(Map<String, String> variables) {
    return variables.getOrDefault("group_replication_group_name", "");
  }

  private MysqlRecoverySql recoverySql() {
    return new MysqlRecoverySql(database, () -> names.getFirst());
  }
}
