package io.primacy.election.postgres;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.jdbc.ConnectionName;
import io.primacy.election.spi.jdbc.JdbcLogin;
import io.primacy.election.spi.jdbc.ServerChoice;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;
import org.postgresql.PGProperty;
import org.postgresql.util.PSQLWarning;

/**
 * One connection to the primary, and the SQL for records. Confined to one thread, except {@link
 * #abort} and {@link #isWaitingFor}.
 *
 * <p>Each statement is one message and one transaction. So a client that stops at any moment, or
 * whose packets are lost, leaves no lock behind that keeps other nodes from writing. For the same
 * reason, the answer to a write fits into the send buffer of the server (8 KB): the server commits
 * even if nobody reads the answer.
 */
final class Database implements AutoCloseable {

  /** The most writes in one transaction: their answers have up to 40 bytes each. */
  static final int MAX_WRITES = 150;

  /* Shorter than the hexadecimal digits of PostgreSQL. Its function encode adds line breaks. */
  private static final Base64.Encoder TO_BASE64 = Base64.getEncoder();

  private static final Base64.Decoder FROM_BASE64 = Base64.getMimeDecoder();

  private static final String INVALID_PARAMETER_VALUE = "22023";
  private static final String INSUFFICIENT_PRIVILEGE = "42501";
  private static final String UNDEFINED_TABLE = "42P01";
  private static final String LIMIT_EXCEEDED = "54000";
  private static final String LOCK_NOT_AVAILABLE = "55P03";

  /** Opens the connections of one backend. */
  static final class Source {

    private final BackendContext context;
    private final Supplier<JdbcLogin> login;
    private final ConnectionName name;
    private final ServerChoice choice;
    private volatile Set<String> schemasAtLogin = Set.of();

    /**
     * @param login returns a new object with the URL, the credentials and the options for TLS
     */
    Source(BackendContext context, Supplier<JdbcLogin> login) {
      this.context = context;
      this.login = login;
      this.name = ConnectionName.of(context);
      this.choice = new ServerChoice("PostgreSQL", WritableServer.REMEDY, context.callTimeout());
    }

    /**
     * Connects to the primary. Each step waits for the server for at most the call timeout, or a
     * second if that is longer.
     *
     * @param purpose distinguishes the connections of one backend for administrators
     */
    Database open(String purpose) throws SQLException {
      // In pg_stat_activity, which has at most 63 bytes for it.
      String group = name.node() + " " + purpose + " ";
      String seconds = Long.toString(Math.max(1, context.callTimeout().toSeconds()));
      JdbcLogin server = login.get();
      Map.of(
              PGProperty.APPLICATION_NAME, group + name.run(),
              PGProperty.CONNECT_TIMEOUT, seconds,
              PGProperty.SOCKET_TIMEOUT, seconds,
              PGProperty.QUERY_TIMEOUT, "0", // It would cancel waiting commits.
              PGProperty.TCP_KEEP_ALIVE, "true",
              PGProperty.HOST_RECHECK_SECONDS, "0", // Any standby can become the primary.
              PGProperty.ASSUME_MIN_SERVER_VERSION, "13", // Saves statements when connecting.
              PGProperty.PREFER_QUERY_MODE, "simple") // One message for each statement.
          .forEach((option, value) -> server.with(option.getName(), value));
      List<JdbcLogin> servers = Login.servers(server);
      Database database =
          servers.size() == 1
              ? open(servers.get(0), group)
              : choice.open(servers, each -> inspect(each, group)).database();
      schemasAtLogin = database.schemasAtLogin;
      return database;
    }

    private WritableServer inspect(JdbcLogin server, String group) throws SQLException {
      boolean isManaged =
          context.settings().get(PostgresProvider.DURABILITY)
              == PostgresProvider.Durability.MANAGED;
      Database database = open(server, group);
      try {
        return WritableServer.inspect(database, Login.address(server), isManaged);
      } catch (SQLException | RuntimeException e) {
        database.close();
        throw e;
      }
    }

    private Database open(JdbcLogin server, String group) throws SQLException {
      Database database =
          new Database(
              Login.open(server),
              context.settings().get(PostgresProvider.SCHEMA),
              group,
              group + name.run());
      try {
        database.limitAnswers(context.callTimeout());
        database.schemasAtLogin = database.prepareSession(context.callTimeout());
        return database;
      } catch (SQLException | RuntimeException e) {
        database.close();
        throw e;
      }
    }

    /** The schema with which the last connection began, see {@link ApplicationSchema#possible}. */
    Set<String> schemasAtLogin() {
      return schemasAtLogin;
    }
  }

  private final Connection opened; // By the driver of the application.
  private final Connection connection; // To the server, behind the other one.
  private final String schema;
  private final String group;
  private final String name;

  /*
   * The role that has logged in, by its number. Every role can take any application_name, so a name
   * counts only together with the role. Not changed after the connection is shared.
   */
  private long role;

  private Set<String> schemasAtLogin = Set.of();
  private String channel = ""; // To which this connection listens.
  private @Nullable SQLWarning warning; // Of the last statement.
  private volatile long sentAt; // When the statement under way was sent; 0 if there is none.

  private Database(Connection opened, String schema, String group, String name) {
    this.opened = opened;
    this.connection = Login.direct(opened);
    // In quotes, it can be a word of SQL, for example order.
    this.schema = schema.equals("primacy") ? schema : '"' + schema + '"';
    this.group = group;
    this.name = name;
  }

  /*
   * The role or the database can have other defaults. A statement timeout, for example, would cancel
   * commits that wait for a standby. The server ends the session of a client that is gone. Returns
   * the schema before that.
   */
  private Set<String> prepareSession(Duration callTimeout) throws SQLException {
    long[] process = new long[1];
    Set<String> schemasBefore = new HashSet<>();
    query(
        "SELECT pid, usesysid, "
            + ApplicationSchema.COLUMNS
            + ", pg_is_in_recovery(), current_setting('transaction_read_only')"
            + " FROM pg_stat_activity WHERE pid = pg_backend_pid()",
        row -> {
          if (row.getBoolean(6)) {
            throw new SQLException("The server is a standby", Problems.NO_PRIMARY);
          }
          if (row.getString(7).equals("on")) {
            throw new SQLException("default_transaction_read_only is on", Problems.ONLY_READS);
          }
          process[0] = row.getLong(1);
          role = row.getLong(2);
          schemasBefore.addAll(
              ApplicationSchema.possible(row.getString(3), row.getString(4), row.getString(5)));
        });
    if (process[0] != connection.unwrap(PGConnection.class).getBackendPID()) {
      throw BackendException.refused(
          "The URL leads to a connection pooler such as PgBouncer. Let Primacy connect to"
              + " PostgreSQL itself: it keeps two connections, and must know which server commits"
              + " its writes.");
    }
    query(
        "SELECT set_config(s.name, v.value, false) FROM pg_settings s JOIN (VALUES"
            + " ('synchronous_commit', 'on'), ('default_transaction_isolation', 'read committed'),"
            + " ('statement_timeout', '0'), ('transaction_timeout', '0'), ('idle_session_timeout',"
            + " '0'), ('client_min_messages', 'warning'), ('lock_timeout', ?),"
            + " ('tcp_keepalives_idle', '60'), ('search_path', 'pg_catalog')) AS v(name, value) ON"
            + " v.name = s.name",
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
    return schemasBefore;
  }

  /** The schema, as SQL contains it. */
  String schema() {
    return schema;
  }

  /** The role of this connection, as SQL contains it. */
  String user() throws SQLException {
    return text("SELECT quote_ident(current_user)");
  }

  /** Lets each statement wait for an answer for at most this time; zero stands for no limit. */
  void limitAnswers(Duration limit) throws SQLException {
    connection.setNetworkTimeout(Runnable::run, (int) limit.toMillis());
  }

  /* ---- Records ---- */

  /*
   * Prepared, so that requests are short and are not planned each time. People can write a record of
   * any size with SQL; the server sends only as much as shows that it is too large.
   */
  private static final String STATEMENTS =
      """
      PREPARE read_records(text[]) AS
        SELECT path p, version v, encode(substr(value, 1, %2$d), 'base64') b,
          current_setting('synchronous_standby_names') <> '' r
        FROM %1$s.record WHERE path = ANY($1);
      PREPARE replace_records(text[], int8[], text[]) AS
        WITH locked AS MATERIALIZED (
          SELECT i.* FROM unnest($1, $2, $3) WITH ORDINALITY AS i(path, expected, value, number)
            JOIN %1$s.record r ON r.path = i.path AND r.version = i.expected
            FOR UPDATE OF r SKIP LOCKED)
        UPDATE %1$s.record r
          SET value = decode(l.value, 'base64'), version = nextval('%1$s.version')
          FROM locked l WHERE r.path = l.path AND r.version = l.expected
          RETURNING l.number, r.version;
      PREPARE create_records(text[], int8[], text[]) AS
        WITH input AS MATERIALIZED (
          SELECT * FROM unnest($1, $2, $3) WITH ORDINALITY AS i(path, expected, value, number)
            ORDER BY path),
        created AS (
          INSERT INTO %1$s.record (path, version, value)
            SELECT path, nextval('%1$s.version'), decode(value, 'base64') FROM input
            ON CONFLICT DO NOTHING RETURNING path, version)
        SELECT number, version FROM created JOIN input USING (path);
      PREPARE announce_changes(text[]) AS
        WITH created AS (
          INSERT INTO %1$s.record (path, version, value)
            SELECT 'channel', 0, convert_to(gen_random_uuid()::text, 'UTF8')
            WHERE NOT EXISTS (SELECT FROM %1$s.record WHERE path = 'channel')
            ON CONFLICT DO NOTHING)
        SELECT set_config('synchronous_commit', 'off', true),
          pg_notify(btrim('%1$s', '"'), change),
          pg_notify(coalesce((%3$s), btrim('%1$s', '"')), change)
        FROM unnest($1) AS change;
      """;

  /*
   * Every role can send notifications to a channel whose name it knows: false ones, or so many that
   * they fill the memory of the listeners. So the name depends on a secret in the table. Earlier
   * versions listen to the channel that is named after the schema, and it is only for them.
   */
  private static final String CHANNEL =
      "SELECT 'primacy_' || left(encode(sha256(value), 'hex'), 40) FROM %1$s.record"
          + " WHERE path = 'channel'";

  /** Prepares the statements for requests. The tables must exist. */
  void prepareStatements() throws SQLException {
    execute(STATEMENTS.formatted(schema, StoredRecord.MAX_BYTES + 1, CHANNEL.formatted(schema)));
  }

  /**
   * Records that exist.
   *
   * @param areReplicated whether commits wait for a synchronous standby
   */
  record Found(Map<String, StoredRecord> records, boolean areReplicated) {}

  Found read(Collection<String> paths) throws SQLException {
    Map<String, StoredRecord> records = new HashMap<>();
    Set<Boolean> replicated = new HashSet<>();
    query(
        "EXECUTE read_records(?)",
        row -> {
          records.put(
              row.getString(1),
              new StoredRecord(row.getLong(2), FROM_BASE64.decode(row.getString(3))));
          replicated.add(row.getBoolean(4));
        },
        (Object) paths.toArray(String[]::new));
    return new Found(records, replicated.contains(true));
  }

  /** The versions of the records that exist at these paths. */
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
      // No node has created the tables yet, and a command does not.
    }
    return versions;
  }

  /**
   * Replaces each record that has the expected version and that no other transaction locks, in one
   * transaction. Draws the new version while the record is locked, so it is higher than all before.
   *
   * @param writes of different paths
   * @return the new version for each write that took effect
   */
  Map<Requests.Write, Long> replace(List<Requests.Write> writes) throws SQLException {
    return write("EXECUTE replace_records(?, ?, ?)", writes);
  }

  /**
   * Creates each record that does not exist, in one transaction. The order of the paths keeps nodes
   * that create the same records from waiting for each other in a circle.
   *
   * @param writes of different paths; their expected version is 0
   * @return the version for each write that took effect
   */
  Map<Requests.Write, Long> create(List<Requests.Write> writes) throws SQLException {
    return write("EXECUTE create_records(?, ?, ?)", writes);
  }

  private Map<Requests.Write, Long> write(String sql, List<Requests.Write> writes)
      throws SQLException {
    Map<Requests.Write, Long> versions = new HashMap<>();
    query(
        sql,
        row -> versions.put(writes.get(row.getInt(1) - 1), row.getLong(2)),
        writes.stream().map(Requests.Write::path).toArray(String[]::new),
        writes.stream().map(Requests.Write::expectedVersion).toArray(Long[]::new),
        writes.stream()
            .map(write -> TO_BASE64.encodeToString(write.value()))
            .toArray(String[]::new));
    requireReplicated();
    return versions;
  }

  /**
   * Returns when a synchronous standby has everything that was visible on this server before.
   * Readers also see a commit that never reached a standby, if its wait was cancelled or the server
   * restarted meanwhile. After a failover, it is lost.
   */
  void awaitReplication() throws SQLException {
    query("SELECT pg_logical_emit_message(true, 'primacy', '')", row -> {});
    requireReplicated();
  }

  /*
   * If an administrator cancels the wait for a standby, PostgreSQL commits and only warns. The text
   * of a warning depends on the language of the server, the function that sent it does not.
   */
  private void requireReplicated() throws SQLException {
    for (SQLWarning each = warning; each != null; each = each.getNextWarning()) {
      String function =
          each instanceof PSQLWarning sent ? sent.getServerErrorMessage().getRoutine() : null;
      if (function == null || function.startsWith("SyncRep")) {
        throw each;
      }
    }
  }

  /* ---- Notifications ---- */

  /**
   * Notifies all listeners of changes. This transaction waits neither for the disk nor for
   * standbys: PostgreSQL commits transactions with notifications one after the other, in the whole
   * server.
   */
  void notify(Map<Requests.Write, Long> changes) throws SQLException {
    try {
      query(
          "EXECUTE announce_changes(?)",
          row -> {},
          (Object)
              changes.entrySet().stream()
                  .map(change -> change.getKey().path() + " " + change.getValue())
                  .toArray(String[]::new));
    } catch (SQLException e) {
      if (!LIMIT_EXCEEDED.equals(e.getSQLState()) && !LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
        throw e;
      }
      // Some client does not receive its notifications, and the queue of the server is full. Or
      // another transaction with notifications takes long. The comparison of versions finds the
      // changes.
    }
  }

  /** Whether {@link #listen} has found the channel. */
  boolean isListening() {
    return !channel.isEmpty();
  }

  /**
   * Listens to the channel for changes, which the first notification creates. An administrator who
   * deletes all records also deletes the channel, and then there is another one.
   */
  void listen() throws SQLException {
    String[] found = {""};
    try {
      query(CHANNEL, row -> found[0] = row.getString(1));
    } catch (SQLException e) {
      if (!UNDEFINED_TABLE.equals(e.getSQLState())
          && !INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
        throw e;
      }
      // There is nothing to listen to. Requests create the tables, or report what is missing.
    }
    if (!found[0].equals(channel)) {
      execute("UNLISTEN *" + (found[0].isEmpty() ? "" : "; LISTEN " + found[0]));
      channel = found[0];
    }
  }

  /** The paths and versions that were notified; waits for the first at most this time. */
  Map<String, Long> notified(Duration limit) throws SQLException {
    Map<String, Long> changes = new HashMap<>();
    PGNotification[] notifications =
        connection.unwrap(PGConnection.class).getNotifications((int) Math.max(1, limit.toMillis()));
    for (PGNotification notification :
        notifications == null ? new PGNotification[0] : notifications) {
      String[] change = notification.getParameter().split(" ", 2);
      if (change.length == 2 && change[1].matches("\\d{1,18}")) {
        changes.merge(change[0], Long.parseLong(change[1]), Math::max);
      }
    }
    return changes;
  }

  /* ---- Statements without an answer ---- */

  /** Whether the statement under way got no answer within this time. */
  boolean isWaitingFor(Duration time) {
    long sent = sentAt;
    return sent != 0 && System.nanoTime() - sent > time.toNanos();
  }

  /** Whether the server of this connection executes a statement of the other one. */
  boolean isExecuting(Database other) throws SQLException {
    return query(
            "SELECT 1 FROM pg_stat_activity WHERE usesysid = ?::oid AND application_name = ?"
                + " AND wait_event IS DISTINCT FROM 'ClientRead'"
                + " AND wait_event IS DISTINCT FROM 'ClientWrite'",
            row -> {},
            other.role,
            other.name)
        > 0;
  }

  /**
   * Ends earlier connections of this backend that wait for their client, which is gone.
   *
   * @param patience how long a commit may normally wait for a standby
   * @return whether statements of earlier connections are left: of this backend, or commits of any
   *     process of this node or application that wait for a standby for longer than normal
   */
  boolean hasEarlierStatements(Duration patience) throws SQLException {
    return query(
            "SELECT CASE WHEN wait_event IN ('ClientRead', 'ClientWrite')"
                + " THEN pg_terminate_backend(pid) END"
                + " FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND usesysid = ?::oid"
                + " AND (application_name = ?"
                + " OR starts_with(application_name, ?) AND wait_event = 'SyncRep'"
                + " AND query_start < clock_timestamp() - ? * interval '1 ms')",
            row -> {},
            role,
            name,
            group,
            patience.toMillis())
        > 0;
  }

  /** Ends the connection at once, from any thread. A statement under way fails. */
  void abort() {
    try {
      connection.abort(Runnable::run);
    } catch (SQLException e) {
      // The connection is unusable, which is all that matters.
    }
  }

  @Override
  public void close() {
    abort(); // To say goodbye to the server could block.
    if (opened != connection) {
      try {
        opened.close(); // Its driver can keep something for it, for example a container.
      } catch (SQLException e) {
        // The connection behind it has ended.
      }
    }
  }

  /* ---- JDBC ---- */

  interface RowReader {
    void read(ResultSet row) throws SQLException;
  }

  long number(String sql) throws SQLException {
    long[] number = new long[1];
    query(sql, row -> number[0] = row.getLong(1));
    return number[0];
  }

  /** The first text that a statement returns, or an empty one. */
  String text(String sql) throws SQLException {
    String[] text = {""};
    query(sql, row -> text[0] = row.getString(1));
    return text[0];
  }

  /**
   * Executes a statement that returns rows, in a transaction of its own.
   *
   * @param sql with %s or %1$s for the schema
   * @return the number of rows
   */
  int query(String sql, RowReader reader, Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql.formatted(schema))) {
      for (int i = 0; i < parameters.length; i++) {
        set(statement, i + 1, parameters[i]);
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

  private void set(PreparedStatement statement, int index, Object value) throws SQLException {
    if (value instanceof String[] texts) {
      statement.setArray(index, connection.createArrayOf("text", texts));
    } else if (value instanceof Long[] numbers) {
      statement.setArray(index, connection.createArrayOf("int8", numbers));
    } else {
      statement.setObject(index, value);
    }
  }

  /** Executes statements without a result, together in one transaction. */
  void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      sentAt = System.nanoTime() | 1;
      statement.execute(sql);
    } finally {
      sentAt = 0;
    }
  }
}
