package io.primacy.election.mysql;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Finds the names of a server: the name of its cluster, if it is an active member, and then its
 * own. A cluster's members have all commits, but only while they belong to it. Membership is
 * therefore checked explicitly, because a former primary that was started standalone has the same
 * settings.
 *
 * <p>The names in a replication group depend on the account. One that may not list the members uses
 * the group's name only after another process has introduced it. Preview 14 does the same, and
 * nodes with the same account must agree on the name.
 */
final class ServerNames {

  static final String GALERA_PREFIX = "cluster ";
  static final String GROUP_PREFIX = "group ";
  private static final String SERVER_PREFIX = "server ";

  private ServerNames() {}

  /**
   * Returns the names under which this server may own the tables.
   *
   * @param introduced a name that another process has stored, or an empty text
   */
  static List<String> of(MysqlConnection database, Map<String, String> variables, String introduced)
      throws SQLException {
    List<String> names = new ArrayList<>();
    if (MysqlConnection.isOn(variables, "wsrep_on")) {
      Map<String, String> cluster =
          database.queryPairs(
              "SHOW GLOBAL STATUS WHERE Variable_name IN"
                  + " ('wsrep_cluster_state_uuid', 'wsrep_cluster_status')");
      if (cluster.getOrDefault("wsrep_cluster_status", "").equalsIgnoreCase("Primary")) {
        names.add(GALERA_PREFIX + cluster.getOrDefault("wsrep_cluster_state_uuid", ""));
      }
    }
    String group = Membership.groupName(variables);
    if (!group.isEmpty()
        && Membership.isOnline(database, introduced.equals(GROUP_PREFIX + group))) {
      names.add(GROUP_PREFIX + group);
    }
    names.add(ownName(variables));
    return names;
  }

  /**
   * Returns the names that identify this server in a recovery, during which the tables name no
   * owner. A command follows the nodes, whatever its own account may see. Otherwise, each side
   * would take the other's recovery for that of another server, and start it again.
   */
  static List<String> inRecovery(
      MysqlConnection database, Map<String, String> variables, boolean isCommand)
      throws SQLException {
    boolean followsNodes = isCommand && !Membership.groupName(variables).isEmpty();
    String noted = followsNodes ? NotedServer.read(database).name() : "";
    return noted.startsWith(SERVER_PREFIX)
        ? List.of(ownName(variables))
        : of(database, variables, noted);
  }

  private static String ownName(Map<String, String> variables) {
    return SERVER_PREFIX + variables.getOrDefault("server_uuid", variables.get("server_id"));
  }
}
