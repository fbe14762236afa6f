package io.primacy.fence.jdbc;

import io.primacy.election.spi.jdbc.MysqlDurability;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Checks the settings of a MySQL or MariaDB server and its driver on which the safety of the fence
 * depends.
 */
final class MysqlSettings {

  // These SQL states tell a replica, which can be promoted, from a setup that stays unsafe.
  private static final String READ_ONLY = "25006";
  private static final String UNSUPPORTED = "0A000";

  private static final String SETTINGS =
      "show variables where variable_name in ('version', 'read_only', 'wsrep_on',"
          + " 'group_replication_single_primary_mode', 'innodb_flush_log_at_trx_commit', 'log_bin',"
          + " 'sync_binlog', 'innodb_lock_wait_timeout', 'lock_wait_timeout', 'max_statement_time',"
          + " 'max_execution_time', 'autocommit')";

  /*
   * Matches a URL with which MariaDB Connector/J replays transactions. The driver reports all its
   * options in the URL. It reconnects only if the URL has a high-availability mode.
   */
  private static final Pattern REPLAYING_URL =
      Pattern.compile("(?is)jdbc:mariadb:[a-z_-]+://.*[?&]transactionReplay(=true)?(&.*)?");

  private MysqlSettings() {}

  /** Reads the settings of a connection, by their names in lower case. */
  static Map<String, String> of(Connection connection) throws SQLException {
    Map<String, String> settings = new HashMap<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(SETTINGS)) {
      while (rows.next()) {
        settings.put(rows.getString(1).toLowerCase(Locale.ROOT), rows.getString(2));
      }
    }
    return settings;
  }

  /** Refuses a server on which a former leader could commit after another one has entered. */
  static void requireSafe(Map<String, String> settings, MysqlDurability durability)
      throws SQLException {
    String version = settings.getOrDefault("version", "");
    if (version.contains("TiDB") || version.contains("Vitess")) {
      throw refusal(
          UNSUPPORTED, version + " is neither MySQL nor MariaDB, and locks rows in another way.");
    }
    if (isOn(settings, "wsrep_on")) {
      throw refusal(
          UNSUPPORTED,
          "in a Galera cluster, other servers can commit writes of a former leader"
              + " (wsrep_on = ON). Use a database with one writable server, or remove the fence.");
    }
    if (settings.getOrDefault("group_replication_single_primary_mode", "ON").equals("OFF")) {
      throw refusal(
          UNSUPPORTED,
          "in a group with several primaries, other servers can commit writes of a former leader."
              + " Set group_replication_single_primary_mode = ON, or remove the fence.");
    }
    if (isOn(settings, "read_only")) {
      throw refusal(
          READ_ONLY,
          "this server is a replica (read_only = ON). Connect to the primary. The drivers for"
              + " MySQL and MariaDB do not look for the primary in a list of servers, so use one address"
              + " that follows it. During maintenance, wait until the server accepts writes again.");
    }
    Optional<String> unsynced = durability.unsyncedVariable(settings);
    if (unsynced.isPresent()) {
      throw refusal(UNSUPPORTED, notSynced(unsynced.get()));
    }
  }

  private static SQLException refusal(String sqlState, String reason) {
    return new SQLFeatureNotSupportedException(
        "The fence cannot protect this database: " + reason, sqlState);
  }

  /** Rejects a driver that would replay the transaction of a killed connection. */
  static void requireNoReplay(Connection connection) throws SQLException {
    if (REPLAYING_URL.matcher(String.valueOf(connection.getMetaData().getURL())).matches()) {
      throw new SQLFeatureNotSupportedException(
          "The fence cannot protect this data source: after a new leader has ended a connection,"
              + " MariaDB Connector/J would repeat the transaction of the former one, and ignore the"
              + " result of its guard. Remove transactionReplay from the URL or the properties of"
              + " the driver.");
    }
  }

  private static String notSynced(String setting) {
    return "its server confirms commits before they are on the disk, so that a former leader could"
        + " write again after a power failure. Set "
        + setting
        + " = 1. If the storage below the database keeps all commits, set"
        + " primacy.election.mysql.durability = managed with Spring Boot, or pass"
        + " MysqlDurability.MANAGED to JdbcFence.migrate and withDurability.";
  }

  private static boolean isOn(Map<String, String> settings, String name) {
    String value = settings.getOrDefault(name, "OFF");
    return !value.equals("OFF") && !value.equals("0");
  }
}
