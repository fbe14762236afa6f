package io.primacy.election.postgres;

import io.primacy.election.jdbc.internal.SqlConnection;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.jdbc.JdbcLogin;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;
import org.postgresql.util.PSQLWarning;

/**
 * One connection to the primary. Confined to one thread, except {@link #abort} and {@link
 * #hasWaitedLongerThan}.
 *
 * <p>Each statement is one message and one transaction. A client that freezes or loses its network
 * therefore never leaves a lock behind that blocks other nodes' writes. For the same reason, the
 * response to a write fits into the server's send buffer (8 KB; a transaction has at most 100
 * writes with 40 bytes each): the server commits even if nobody reads the response.
 */
final class PostgresConnection implements SqlConnection {

  /** The SQLSTATE for a write on a read-only primary. */
  static final String READ_ONLY = "25006";

  private static final String INVALID_PARAMETER_VALUE = "22023";
  private static final String INSUFFICIENT_PRIVILEGE = "42501";
  private static final String UNDEFINED_TABLE = "42P01";

  private final Connection wrapper; // As the application's driver returned it.
  private final Connection connection; // The unwrapped connection to the server.
  private final Login.Route route;
  private final String schema;

  /** The start of {@link #applicationName} that all processes of this node or application share. */
  private final String applicationNamePrefix;

  private final String applicationName;

  /*
   * The OID of the logged-in role. Any role can choose any application_name, so a name identifies
   * a connection only together with the role. Not modified once the connection is shared between
   * threads.
   */
  private long roleOid;

  private boolean hasOtherRole; // As after ALTER ROLE ... SET role.
  private Set<String> schemasAtLogin = Set.of();
  private String channel = ""; // The channel that this connection listens on.
  private @Nullable SQLWarning warning; // From the last statement.

  /** The nanoTime at which the running statement was sent, made odd so that 0 can mean none. */
  private volatile long sentAt;

  PostgresConnection(
      Connection wrapper,
      Login.Route route,
      String schema,
      String applicationNamePrefix,
      String applicationName) {
    this.route = route;
    this.wrapper = wrapper;
    this.connection = Login.unwrapDriverConnection(wrapper);
    // Quoting allows a schema name that is an SQL keyword, such as "order".
    this.schema = schema.equals("primacy") ? schema : '"' + schema + '"';
    this.applicationNamePrefix = applicationNamePrefix;
    this.applicationName = applicationName;
  }

  /*
   * Checks that this is a direct connection to a writable primary, and overrides the defaults of
   * the role and the database. A statement timeout, for example, would cancel commits that wait for
   * a standby. Also makes the server close the session if the client disappears.
   */
  void prepareSession(Duration callTimeout) throws SQLException {
    List<Integer> processes = new ArrayList<>();
    query(
        "SELECT pid, usesysid, "
            + ApplicationSchema.COLUMNS
            + ", pg_is_in_recovery(), current_setting('transaction_read_only'),"
            + " current_user <> session_user"
            + " FROM pg_stat_activity WHERE pid = pg_backend_pid()",
        row -> {
          if (row.getBoolean(6)) {
            throw new SQLException("The server is a standby", JdbcLogin.NO_PRIMARY);
          }
          if (row.getString(7).equals("on")) {
            throw new SQLException("default_transaction_read_only is on", READ_ONLY);
          }
          processes.add(row.getInt(1));
          roleOid = row.getLong(2);
          hasOtherRole = row.getBoolean(8);
          schemasAtLogin =
              ApplicationSchema.possibleSchemas(
                  row.getString(3), row.getString(4), row.getString(5));
        });
    // A pooler gives the driver a process id that differs from that of the real server process.
    if (!processes.contains(connection.unwrap(PGConnection.class).getBackendPID())) {
      throw BackendException.refused(
          "The URL points to a connection pooler such as PgBouncer. Connect Primacy"
              + " directly to PostgreSQL: it keeps two connections, and must know which server"
              + " commits its writes.");
    }
    query(
        "SELECT set_config(s.name, v.value, false) FROM pg_settings s JOIN (VALUES"
            + " ('synchronous_commit', 'on'), ('default_transaction_isolation', 'read committed'),"
            + " ('statement_timeout', '0'), ('transaction_timeout', '0'), ('idle_session_timeout',"
            + " '0'), ('client_min_messages', 'warning'), ('lock_timeout', ?),"
            + " ('tcp_keepalives_idle', '60'), ('search_path', 'pg_catalog'))"
            + " AS v(name, value) ON v.name = s.name",
        row -> {},
        Long.toString(callTimeout.toMillis() / 2));
    try {
      query(
          "SELECT set_config(name, '1s', false) FROM pg_settings"
              + " WHERE name = 'client_connection_check_interval'",
          row -> {});
    } catch (SQLException e) {
      if (!INVALID_PARAMETER_VALUE.equals(e.getSQLState())) {
        throw e;
      }
      // Servers on Windows cannot check this. They notice a lost client when they answer it.
    }
  }

  /**
   * Returns the schemas that this connection had at login; see {@link
   * ApplicationSchema#possibleSchemas}.
   */
  Set<String> schemasAtLogin() {
    return schemasAtLogin;
  }

  /** Returns the host and the port in the URL. */
  String address() {
    return route.address();
  }

  Login.Route route() {
    return route;
  }

  /** Returns the schema, quoted for use in SQL. */
  String schema() {
    return schema;
  }

  /** Returns this connection's role, quoted for use in SQL. */
  String user() throws SQLException {
    return text("SELECT quote_ident(current_user)");
  }

  /** Sets the network timeout for each statement; zero means no timeout. */
  void setNetworkTimeout(Duration timeout) throws SQLException {
    connection.setNetworkTimeout(Runnable::run, (int) timeout.toMillis());
  }

  /* ---- Records ---- */

  /*
   * Selects the name of the notification channel. Any role that knows a channel's name can send
   * notifications to it: forged ones, or enough to exhaust the listeners' memory. The name is
   * therefore derived from a secret in the table.
   */
  static final String CHANNEL =
      "SELECT 'primacy_' || left(encode(sha256(value), 'hex'), 40) FROM %1$s.record"
          + " WHERE path = 'channel'";

  /** Returns the versions of the records that exist at these paths. */
  Map<String, Long> versions(Collection<String> paths) throws SQLException {
    Map<String, Long> versions = new HashMap<>();
    try {
      query(
          "SELECT path, version FROM %s.record WHERE path = ANY(?)",
          row -> versions.put(row.getString(1), row.getLong(2)),
          (Object) paths.toArray(String[]::new));
    } catch (SQLException e) {
      if (!UNDEFINED_TABLE.equals(e.getSQLState())) {
        throw e;
      }
      // No node has created the tables yet, and read-only commands do not create them.
    }
    return versions;
  }

  /**
   * Blocks until a synchronous standby has everything that was visible on this server before the
   * call. This is needed because readers can see a commit that never reached a standby, if its wait
   * was cancelled or the server restarted meanwhile, and a failover would lose that commit.
   */
  void awaitReplication() throws SQLException {
    // The empty message forces a commit in the WAL, which a standby confirms after all earlier
    // ones.
    query("SELECT pg_logical_emit_message(true, 'primacy', '')", row -> {});
    requireReplicated();
  }

  /*
   * Throws if the last commit may not have reached a standby. If an administrator cancels the wait
   * for a standby, PostgreSQL commits anyway and only sends a warning. The warning is recognized by
   * the routine that sent it, because its text depends on the server's locale.
   */
  void requireReplicated() throws SQLException {
    for (SQLWarning current = warning; current != null; current = current.getNextWarning()) {
      String function =
          current instanceof PSQLWarning sent ? sent.getServerErrorMessage().getRoutine() : null;
      if (function == null || function.startsWith("SyncRep")) {
        throw current;
      }
    }
  }

  /* ---- Notifications ---- */

  /** Returns whether {@link #listen} has found the channel. */
  boolean isListening() {
    return !channel.isEmpty();
  }

  /**
   * Listens on the change channel, whose secret is created by the first notification. If an
   * administrator deletes all records, the secret is deleted too and the channel gets a new name.
   */
  void listen() throws SQLException {
    String found = "";
    try {
      found = text(CHANNEL);
    } catch (SQLException e) {
      if (!UNDEFINED_TABLE.equals(e.getSQLState())
          && !INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
        throw e;
      }
      // There is nothing to listen to. Requests create the tables, or report what is missing.
    }
    if (!found.equals(channel)) {
      execute("UNLISTEN *" + (found.isEmpty() ? "" : "; LISTEN " + found));
      channel = found;
    }
  }

  /**
   * Returns the paths and versions from pending notifications. Waits up to the timeout for the
   * first one.
   */
  Map<String, Long> awaitNotifications(Duration timeout) throws SQLException {
    Map<String, Long> changes = new HashMap<>();
    PGNotification[] notifications =
        connection
            .unwrap(PGConnection.class)
            .getNotifications((int) Math.max(1, timeout.toMillis()));
    for (PGNotification notification :
        notifications == null ? new PGNotification[0] : notifications) {
      String[] change = notification.getParameter().split(" ", 2);
      if (change.length == 2 && change[1].matches("\\d{1,18}")) {
        changes.merge(change[0], Long.parseLong(change[1]), Math::max);
      }
    }
    return changes;
  }

  /* ---- Statements that have not returned ---- */

  /**
   * Returns whether the running statement has been waiting for a response for longer than the given
   * time.
   */
  boolean hasWaitedLongerThan(Duration time) {
    long sent = sentAt;
    return sent != 0 && System.nanoTime() - sent > time.toNanos();
  }

  /**
   * Returns the {@code pg_stat_activity} wait event of the other connection's statement; empty if
   * this connection's server is not executing such a statement.
   */
  Optional<String> waitEventOf(PostgresConnection other) throws SQLException {
    List<String> events = new ArrayList<>();
    queryAsLogin(
        "SELECT coalesce(wait_event, 'CPU') FROM pg_stat_activity"
            + " WHERE usesysid = ?::oid AND application_name = ?"
            + " AND wait_event IS DISTINCT FROM 'ClientRead'"
            + " AND wait_event IS DISTINCT FROM 'ClientWrite'",
        row -> events.add(row.getString(1)),
        other.roleOid,
        other.applicationName);
    return events.stream().findFirst();
  }

  /**
   * Checks for statements left over from earlier connections. Also terminates those of this
   * backend's earlier connections that are waiting for a client that is gone.
   *
   * @param normalWait how long a commit may normally wait for a standby
   * @return whether earlier connections still have statements running: any statement of this
   *     backend, or a commit by any process of this node or application that has waited for a
   *     standby for longer than normal
   */
  boolean hasEarlierStatements(Duration normalWait) throws SQLException {
    return queryAsLogin(
            "SELECT CASE WHEN wait_event IN ('ClientRead', 'ClientWrite')"
                + " THEN pg_terminate_backend(pid) END"
                + " FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND usesysid = ?::oid"
                + " AND (application_name = ?"
                + " OR starts_with(application_name, ?) AND wait_event = 'SyncRep'"
                + " AND query_start < clock_timestamp() - ? * interval '1 ms')",
            row -> {},
            roleOid,
            applicationName,
            applicationNamePrefix,
            normalWait.toMillis())
        > 0;
  }

  /*
   * PostgreSQL hides the wait events of a login's connections from any other current role, and does
   * not let that role terminate them. If the query fails, the callers close the connection.
   */
  private int queryAsLogin(String sql, RowReader reader, Object... parameters) throws SQLException {
    if (!hasOtherRole) {
      return query(sql, reader, parameters);
    }
    execute("SET ROLE NONE");
    int count = query(sql, reader, parameters);
    execute("RESET ROLE"); // Restores the role that was set at login.
    return count;
  }

  /** Closes the connection immediately, from any thread. A running statement fails. */
  void abort() {
    try {
      connection.abort(Runnable::run);
    } catch (SQLException _) {
      // The connection is unusable, which is all that matters.
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // A wrapper may be equal to its connection.
  public void close() {
    abort(); // A graceful close sends a message to the server, which could block.
    if (wrapper != connection) {
      try {
        wrapper.close(); // The wrapping driver may hold resources, such as a container.
      } catch (SQLException _) {
        // Expected, because the underlying connection is already closed.
      }
    }
  }

  /* ---- JDBC ---- */

  /**
   * Executes a statement that returns rows, in its own transaction.
   *
   * @param sql the statement, with %s or %1$s for the schema
   * @return the number of rows
   */
  @Override
  public int query(String sql, RowReader reader, Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql.formatted(schema))) {
      for (int i = 0; i < parameters.length; i++) {
        bindParameter(statement, i + 1, parameters[i]);
      }
      sentAt = System.nanoTime() | 1;
      int count = 0;
      try (ResultSet rows = statement.executeQuery()) {
        for (; rows.next(); count++) {
          reader.read(rows);
        }
      }
      warning = statement.getWarnings();
      return count;
    } finally {
      sentAt = 0;
    }
  }

  private void bindParameter(PreparedStatement statement, int index, Object value)
      throws SQLException {
    if (value instanceof String[] texts) {
      statement.setArray(index, connection.createArrayOf("text", texts));
    } else if (value instanceof Long[] numbers) {
      statement.setArray(index, connection.createArrayOf("int8", numbers));
    } else {
      statement.setObject(index, value);
    }
  }

  /** Executes statements without a result, together in one transaction. */
  @Override
  public void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      sentAt = System.nanoTime() | 1;
      statement.execute(sql);
    } finally {
      sentAt = 0;
    }
  }
}
