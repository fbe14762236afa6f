package io.primacy.election.mysql;

import io.primacy.election.internal.stores.Loopback;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.jdbc.JdbcLogin;
import io.primacy.election.spi.jdbc.MysqlDurability;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/** Finds settings with which the server can lose commits, or be impersonated. */
final class MysqlServerChecks {

  private static final Pattern SSL_MODE = Pattern.compile("(?i)[?&(,]sslMode=([\\w-]*)");
  private static final Pattern OLD_VERIFICATION =
      Pattern.compile("(?i)[?&(,]verifyServerCertificate=(true|yes)");

  private MysqlServerChecks() {}

  /**
   * Refuses a group with several primaries. A node that reads from a lagging primary would miss the
   * renewals of the leader's session, and lead as well.
   */
  static void requireOnePrimary(Map<String, String> variables) {
    if (variables.getOrDefault("group_replication_single_primary_mode", "ON").equals("OFF")) {
      throw BackendException.refused(
          "MySQL runs with group_replication_single_primary_mode = OFF: a primary that lags"
              + " behind can show an old leader, and two nodes could lead. Ask an administrator"
              + " to run SELECT group_replication_switch_to_single_primary_mode();");
    }
  }

  /**
   * Refuses a server that confirms commits before they are on its disk. After a power failure it
   * could grant a token twice, and the loss would go unnoticed because it is still the same server.
   */
  static void requireFlushedCommits(Map<String, String> variables, MysqlDurability durability) {
    requireChoiceOnAurora(variables, durability);
    Optional<String> unsynced = durability.unsyncedVariable(variables);
    if (unsynced.isPresent()) {
      throw unsyncedRefusal(unsynced.get(), String.valueOf(variables.get(unsynced.get())));
    }
  }

  private static BackendException unsyncedRefusal(String setting, String value) {
    return BackendException.refused(
        ("MySQL runs with %1$s = %2$s: after a power failure it lacks confirmed commits, and"
                + " two nodes could lead. Ask an administrator to run SET GLOBAL %1$s = 1; and add"
                + " the setting to the server's configuration. If the underlying storage keeps all"
                + " commits, set primacy.election.mysql.durability = managed.")
            .formatted(setting, value));
  }

  /** Refuses to guess whether Aurora's storage keeps all commits, which depends on its regions. */
  private static void requireChoiceOnAurora(
      Map<String, String> variables, MysqlDurability durability) {
    if (durability == MysqlDurability.AUTO && variables.containsKey("aurora_version")) {
      throw BackendException.refused(
          "The database is Amazon Aurora, which keeps all commits only in a failover within one"
              + " region. Set primacy.election.mysql.durability = managed if the cluster has one"
              + " region, or replication for Aurora Global Database, where two nodes could"
              + " otherwise lead.");
    }
  }

  /**
   * Returns warnings if a failover can lose commits, or if the connection does not verify the
   * server.
   */
  static List<String> warnings(
      MysqlConnection database, MysqlDurability durability, String failoverAdvice)
      throws SQLException {
    List<String> found = new ArrayList<>();
    // failoverAdvice ends with "replicate synchronously", to which the last sentence refers.
    if (!durability.trustsStorage() && hasReplicas(database)) {
      found.add(
          "MySQL has replicas, and a failover can lose the last commits, even with"
              + " semi-synchronous replication, which silently becomes asynchronous after a"
              + " timeout. "
              + failoverAdvice
              + " Group Replication does that.");
    }
    boolean isEncrypted =
        database.queryPairs("SHOW SESSION STATUS LIKE 'Ssl_cipher'").values().stream()
            .anyMatch(cipher -> !cipher.isEmpty());
    JdbcLogin login = database.login();
    DatabaseMetaData driver = database.driver();
    boolean isVerified =
        isEncrypted
            && isVerified(driver.getDriverName(), String.valueOf(driver.getURL()), login.options());
    if (!isVerified && !Loopback.isUrl(login.url())) {
      found.add(
          "The connection to MySQL does not verify the server's certificate: an attacker on"
              + " the network can impersonate the database. Add sslMode=verify-full (MariaDB"
              + " Connector/J) or sslMode=VERIFY_IDENTITY (MySQL Connector/J) to its URL, and"
              + " remove trustServerCertificate, which overrides that.");
    }
    return found;
  }

  /**
   * Returns whether an encrypted connection has verified the server.
   *
   * @param driver the name that the driver reports
   * @param reportedUrl the URL that the driver reports
   * @param options the options that were passed along with the URL
   */
  static boolean isVerified(String driver, String reportedUrl, Properties options) {
    // MariaDB Connector/J reports the mode in effect, after older options such as
    // trustServerCertificate have overridden it. It omits its default: version 4 then verifies, and
    // version 3 does not encrypt at all.
    boolean isMariadb = driver.contains("MariaDB");
    StringBuilder all = new StringBuilder(reportedUrl);
    if (!isMariadb) {
      options.forEach((name, value) -> all.append('&').append(name).append('=').append(value));
    }
    List<String> modes =
        SSL_MODE
            .matcher(all)
            .results()
            .map(mode -> mode.group(1).toLowerCase(Locale.ROOT))
            .toList();
    return modes.isEmpty()
        ? isMariadb || OLD_VERIFICATION.matcher(all).find()
        : modes.stream().allMatch(mode -> mode.startsWith("verify"));
  }

  /*
   * Returns whether replicas are connected. Without the PROCESS privilege, MySQL reveals only
   * semi-synchronous replicas, whereas MariaDB reveals all.
   */
  private static boolean hasReplicas(MysqlConnection database) throws SQLException {
    List<Integer> counts = new ArrayList<>();
    database.query(
        "SHOW GLOBAL STATUS WHERE Variable_name IN ('Slaves_connected',"
            + " 'Rpl_semi_sync_source_clients', 'Rpl_semi_sync_master_clients')",
        row -> counts.add(row.getInt(2)));
    List<String> commands = new ArrayList<>();
    database.query(
        "SHOW PROCESSLIST", row -> commands.add(String.valueOf(row.getString("Command"))));
    return counts.stream().anyMatch(count -> count > 0)
        || commands.stream().anyMatch(command -> command.startsWith("Binlog Dump"));
  }
}
