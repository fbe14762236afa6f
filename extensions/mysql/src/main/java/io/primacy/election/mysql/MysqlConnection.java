package io.primacy.election.mysql;

import io.primacy.election.jdbc.internal.SqlConnection;
import io.primacy.election.spi.jdbc.ConnectionName;
import io.primacy.election.spi.jdbc.JdbcLogin;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One connection to the primary. Each statement is one transaction, so a client that stops at any
 * moment leaves no lock behind. Confined to one thread, except {@link #close}.
 */
final class MysqlConnection implements SqlConnection {

  /** The global variables that this store reads. No single server needs to have them all. */
  private static final List<String> VARIABLES =
      List.of(
          "aurora_version",
          "binlog_format",
          "group_replication_consistency",
          "group_replication_group_name",
          "group_replication_single_primary_mode",
          "innodb_flush_log_at_trx_commit",
          "innodb_read_only",
          "log_bin",
          "max_statement_time",
          "read_only",
          "server_id",
          "server_uuid",
          "sync_binlog",
          "version",
          "wsrep_cluster_address",
          "wsrep_on",
          "wsrep_sync_wait");

  private static final List<String> OFF = List.of("0", "OFF", "");

  private final Connection connection;
  private final JdbcLogin login;
  private final String nodePrefix;
  // An SQL comment before each statement, which identifies this process in SHOW PROCESSLIST.
  private final String processPrefix;
  private String sameServerCondition = "";
  private boolean sawTables;

  MysqlConnection(Connection connection, JdbcLogin login, ConnectionName name) {
    this.login = login;
    this.connection = connection;
    this.nodePrefix = "/* " + name.node() + " ";
    this.processPrefix = this.nodePrefix + name.run() + " */ ";
  }

  /** Describes the driver that has connected, which need not be the one that the URL names. */
  DatabaseMetaData driver() throws SQLException {
    return connection.getMetaData();
  }

  JdbcLogin login() {
    return login;
  }

  /**
   * Returns whether the tables of this store certainly do not exist. Simply querying them would
   * also tell, but MariaDB Connector/J logs each error as a warning.
   */
  boolean lacksTables() throws SQLException {
    sawTables = sawTables || query("SHOW TABLES LIKE 'primacy_server'", row -> {}) > 0;
    if (sawTables) {
      return false;
    }
    try {
      // SHOW TABLES omits tables that the user may not read. CHECKSUM TABLE fails for such a table,
      // but succeeds for a missing one.
      query("CHECKSUM TABLE primacy_server QUICK", row -> {});
      return true;
    } catch (SQLException e) {
      if (MysqlErrors.isMissingPrivilege(e)) {
        return false;
      }
      throw e;
    }
  }

  /**
   * Returns the result of a statement whose rows have a name and a value, such as {@code SHOW
   * STATUS}.
   */
  Map<String, String> queryPairs(String sql, Object... parameters) throws SQLException {
    Map<String, String> found = new TreeMap<>();
    query(sql, row -> found.put(row.getString(1), String.valueOf(row.getString(2))), parameters);
    return found;
  }

  /**
   * Returns the server's global variables, by lower-case name. Variables that it does not have are
   * omitted.
   */
  Map<String, String> variables() throws SQLException {
    return queryPairs(
        "SHOW GLOBAL VARIABLES WHERE Variable_name IN (" + placeholders(VARIABLES.size()) + ")",
        VARIABLES.toArray());
  }

  static boolean isReadOnly(Map<String, String> variables) {
    return isOn(variables, "read_only") || isOn(variables, "innodb_read_only");
  }

  static boolean isOn(Map<String, String> variables, String name) {
    return !OFF.contains(variables.getOrDefault(name, ""));
  }

  /*
   * Overrides the defaults of the server and the user. A timeout, for example, would close the
   * connection or cancel a commit that waits for a replica.
   */
  void prepareSession() throws SQLException {
    connection.setAutoCommit(true);
    Map<String, String> server = variables();
    if (isReadOnly(server)) {
      throw new SQLException("The server is read-only", JdbcLogin.NO_PRIMARY);
    }
    StringBuilder settings =
        new StringBuilder(
            "SET SESSION autocommit = 1, sql_mode = 'STRICT_ALL_TABLES', sql_safe_updates = 0,"
                + " innodb_lock_wait_timeout = 1, lock_wait_timeout = 1, wait_timeout = 86400");
    // Where supported, turn off the statement timeout, and prevent stale reads in a cluster.
    Map.of(
            "max_statement_time", "0",
            "group_replication_consistency", "'BEFORE_ON_PRIMARY_FAILOVER'",
            "wsrep_sync_wait", "1")
        .forEach((name, value) -> {
          if (server.containsKey(name)) {
            settings.append(", ").append(name).append(" = ").append(value);
          }
        });
    execute(settings.toString());
    execute("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED");
    // Compare read_only as text: newer servers may return text instead of a number, and a numeric
    // comparison with 0 would then be wrong.
    sameServerCondition =
        "("
            + (server.containsKey("server_uuid")
                ? "@@server_uuid = '" + server.get("server_uuid") + "'"
                : "@@server_id = " + server.get("server_id"))
            + (isOn(server, "wsrep_on") ? " AND CONCAT(@@GLOBAL.wsrep_on) IN ('1', 'ON')" : "")
            + " AND CONCAT(@@GLOBAL.read_only) IN ('0', 'OFF')"
            + " AND CONCAT(@@GLOBAL.innodb_read_only) IN ('0', 'OFF'))";
  }

  /**
   * Returns an SQL condition that holds only on the server that this connection was opened to, and
   * only while it accepts writes and has not turned Galera off. It is needed because a proxy can
   * route each statement to a different server, and an administrator account can write even to a
   * replica.
   */
  String sameServerCondition() {
    return sameServerCondition;
  }

  /**
   * Returns whether the server is still executing a statement from an earlier connection: any
   * statement of this process, or a long-running one of this node. A commit that waits for a
   * replica keeps running after its client has disconnected.
   */
  boolean hasEarlierStatements() throws SQLException {
    List<Long> earlier = new ArrayList<>();
    long connectionId = number("SELECT CONNECTION_ID()");
    query(
        "SHOW PROCESSLIST",
        row -> {
          String statement = String.valueOf(row.getString("Info"));
          if (statement.startsWith(processPrefix.strip())
              || (statement.startsWith(nodePrefix) && row.getLong("Time") > 1)) {
            earlier.add(row.getLong("Id"));
          }
        });
    return earlier.stream().anyMatch(id -> id != connectionId);
  }

  @Override
  public void close() {
    try {
      connection.abort(Runnable::run); // A graceful close could block on the network.
    } catch (SQLException _) {
      // The connection is unusable, which is all that matters.
    }
  }

  /* ---- JDBC ---- */

  /** Returns the given number of comma-separated placeholders. */
  static String placeholders(int count) {
    return String.join(", ", java.util.Collections.nCopies(count, "?"));
  }

  @Override
  public int query(String sql, RowReader reader, Object... parameters) throws SQLException {
    int count = 0;
    try (PreparedStatement statement = prepare(sql, Arrays.asList(parameters));
        ResultSet rows = statement.executeQuery()) {
      for (; rows.next(); count++) {
        reader.read(rows);
      }
    }
    return count;
  }

  @Override
  public void execute(String sql) throws SQLException {
    update(sql, List.of());
  }

  /** Executes a statement that changes rows, and returns the row count. */
  int update(String sql, List<Object> parameters) throws SQLException {
    try (PreparedStatement statement = prepare(sql, parameters)) {
      return statement.executeUpdate();
    }
  }

  @SuppressWarnings("StatementSwitchToExpressionSwitch")
  private PreparedStatement prepare(String sql, List<Object> parameters) throws SQLException {
    PreparedStatement statement = connection.prepareStatement(processPrefix + sql);
    for (int i = 0; i < parameters.size(); i++) {
      if (parameters.get(i) instanceof byte[] bytes) {
        statement.setBytes(i + 1, bytes);
      } else {
        statement.setObject(i + 1, parameters.get(i));
      }
    }
    return statement;
  }
}
