package io.primacy.election.mysql;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.jdbc.JdbcLogin;
import io.primacy.election.spi.jdbc.MysqlDurability;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds settings with which the server can lose commits, or be impersonated. */
final class MysqlServerChecks {

  private static final Pattern LOOPBACK =
      Pattern.compile("jdbc:\\w+://(localhost|127\\.[0-9.]+|\\[::1])[:/].*");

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

  /**
   * Returns a warning if the durability checks were turned off by auto-detection rather than by an
   * explicit setting.
   */
  static Optional<String> assumedStorageWarning(
      Map<String, String> variables, MysqlDurability durability) {
    return durability == MysqlDurability.AUTO && durability.trustsStorage(variables)
        ? Optional.of(
            "The database is Amazon Aurora, so Primacy trusts its storage to keep all commits."
                + " Aurora Global Database replicates asynchronously, and a failover to another"
                + " region could grant a token twice. Set primacy.election.mysql.durability = replication"
                + " to turn the checks on, or managed if the cluster has one region.")
        : Optional.empty();
  }

  /**
   * Returns warnings if a failover can lose commits, or if the connection does not verify the
   * server.
   */
  static List<String> warnings(
      MysqlConnection database, JdbcLogin login, MysqlDurability durability, String failoverAdvice)
      throws SQLException {
    List<String> found = new ArrayList<>();
    Map<String, String> variables = database.variables();
    assumedStorageWarning(variables, durability).ifPresent(found::add);
    // failoverAdvice ends with "replicate synchronously", to which the last sentence refers.
    if (!durability.trustsStorage(variables) && hasReplicas(database)) {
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
    if (!(isEncrypted && isVerified(login)) && !isLoopback(login)) {
      found.add(
          "The connection to MySQL does not verify the server's certificate: an attacker on"
              + " the network can impersonate the database. Add sslMode=verify-full (MariaDB"
              + " Connector/J) or sslMode=VERIFY_IDENTITY (MySQL Connector/J) to its URL.");
    }
    return found;
  }

  static boolean isLoopback(JdbcLogin login) {
    return LOOPBACK.matcher(login.url()).matches();
  }

  /*
   * Returns whether an encrypted connection has verified the server. Without an sslMode, MariaDB
   * Connector/J 4 verifies, and its earlier versions do not encrypt at all.
   */
  private static boolean isVerified(JdbcLogin login) {
    String mode = login.options().getProperty("sslMode", "");
    String urlAndOptions = login.url() + (mode.isEmpty() ? "" : "&sslMode=" + mode);
    urlAndOptions = urlAndOptions.toLowerCase(Locale.ROOT);
    return urlAndOptions.contains("sslmode=verify")
        || (urlAndOptions.startsWith("jdbc:mariadb:") && !urlAndOptions.contains("sslmode="));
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
