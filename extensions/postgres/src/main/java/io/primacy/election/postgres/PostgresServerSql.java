package io.primacy.election.postgres;

import io.primacy.election.jdbc.internal.ServerIdentity;
import io.primacy.election.jdbc.internal.ServerIdentity.Mode;
import io.primacy.election.jdbc.internal.ServerSql;
import io.primacy.election.jdbc.internal.WritableServer;
import io.primacy.election.jdbc.internal.WritableServer.Lineage;
import io.primacy.election.spi.jdbc.ConnectionName;
import io.primacy.election.spi.jdbc.JdbcLogin;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.postgresql.PGProperty;

/** Logs in to PostgreSQL servers and reads what distinguishes them. */
final class PostgresServerSql implements ServerSql<PostgresConnection> {

  private static final String UNDEFINED_TABLE = "42P01";

  /*
   * Identifies a server by its start time, to the microsecond, and its port. The system identifier
   * would not do, because copies of a server share it.
   */
  private static final String IDENTITY =
      "SELECT extract(epoch FROM pg_postmaster_start_time()) || ' ' || current_setting('port')";

  /**
   * Selects the system, the timeline, and whether commits wait for a standby while none is
   * connected.
   */
  private static final String LINEAGE =
      "SELECT system, timeline, current_setting('synchronous_standby_names') <> ''"
          + " AND NOT EXISTS (SELECT FROM pg_stat_replication) FROM ("
          + PostgresHistorySql.SYSTEM_AND_TIMELINE
          + ") AS a(system, timeline)";

  private final String applicationNamePrefix;
  private final String name;
  private final String schema;
  private final boolean trustsStorage;
  private final Duration callTimeout;

  /**
   * Creates the SQL for the connections that serve one purpose.
   *
   * @param purpose distinguishes the connections of one backend for administrators
   * @param trustsStorage whether the storage keeps every commit; if so, the tables name no server
   * @param callTimeout the timeout for each step; rounded up to at least one second
   */
  PostgresServerSql(
      ConnectionName name,
      String purpose,
      String schema,
      boolean trustsStorage,
      Duration callTimeout) {
    // These form the application_name in pg_stat_activity, which is limited to 63 bytes.
    this.applicationNamePrefix = name.node() + " " + purpose + " ";
    this.name = applicationNamePrefix + name.run();
    this.schema = schema;
    this.trustsStorage = trustsStorage;
    this.callTimeout = callTimeout;
  }

  @Override
  public String title() {
    return PostgresProblems.TITLE;
  }

  @Override
  public String remedyForRivals() {
    return PostgresProblems.ONLY_ONE_PRIMARY;
  }

  @Override
  public List<JdbcLogin> servers(JdbcLogin login) {
    String seconds = Long.toString(Math.max(1, callTimeout.toSeconds()));
    Map.of(
            PGProperty.APPLICATION_NAME, name,
            PGProperty.CONNECT_TIMEOUT, seconds,
            PGProperty.SOCKET_TIMEOUT, seconds,
            PGProperty.TCP_KEEP_ALIVE, "true",
            PGProperty.HOST_RECHECK_SECONDS, "0", // Any standby can become the primary.
            PGProperty.ASSUME_MIN_SERVER_VERSION, "13", // Saves statements when connecting.
            PGProperty.PREFER_QUERY_MODE, "simple") // One message for each statement.
        .forEach((option, value) -> login.with(option.getName(), value));
    // A timeout would cancel waiting commits. Older drivers have no constant for this option.
    login.with("queryTimeout", "0");
    return Login.servers(login);
  }

  @Override
  public String address(JdbcLogin server) {
    return Login.address(server);
  }

  /*
   * A primary and its standbys have the same data, so only their addresses tell them apart. Both
   * the URL's address and the server's own are used, because a DNS name can move to another server
   * and containers can have the same internal address.
   */
  @Override
  public ServerIdentity identify(PostgresConnection database) throws SQLException {
    List<ServerIdentity> found = new ArrayList<>();
    database.query(
        IDENTITY
            + ", concat(host(inet_server_addr()), ':', inet_server_port()), pg_is_in_recovery(),"
            + " current_setting('transaction_read_only') = 'on'",
        row -> {
          String place = database.address() + " at " + row.getString(2);
          // default_transaction_read_only does not stop connections that were already open.
          Mode mode = row.getBoolean(4) ? Mode.UNCERTAIN : Mode.WRITABLE;
          found.add(
              new ServerIdentity(
                  database.address(),
                  row.getString(1),
                  place,
                  place,
                  row.getBoolean(3) ? Mode.READ_ONLY : mode));
        });
    return found.getFirst();
  }

  @Override
  public PostgresConnection connect(JdbcLogin server) throws SQLException {
    Connection connection = Login.open(server);
    try {
      return new PostgresConnection(
          connection, Login.route(server, connection), schema, applicationNamePrefix, name);
    } catch (SQLException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  @Override
  public void prepare(PostgresConnection database) throws SQLException {
    database.setNetworkTimeout(callTimeout);
    database.prepareSession(callTimeout);
  }

  @Override
  public WritableServer<PostgresConnection> inspect(PostgresConnection database, JdbcLogin server)
      throws SQLException {
    String identity = database.text(IDENTITY);
    Optional<Lineage> lineage = Optional.empty();
    boolean ownsTables;
    try {
      lineage = trustsStorage ? lineage : Optional.of(lineage(database));
      ownsTables = ownsTables(database, lineage);
    } catch (SQLException e) {
      // SQLSTATE class 08 means that the connection has failed.
      if (String.valueOf(e.getSQLState()).startsWith("08")) {
        throw e;
      }
      // Other nodes may be able to read the tables, so assume that they are here. The error is
      // reported once this server is used.
      ownsTables = !UNDEFINED_TABLE.equals(e.getSQLState());
    }
    return new WritableServer<>(database, Login.address(server), identity, ownsTables, lineage);
  }

  private static Lineage lineage(PostgresConnection database) throws SQLException {
    List<Lineage> found = new ArrayList<>();
    database.query(
        LINEAGE, row -> found.add(new Lineage(row.getLong(1), row.getLong(2), row.getBoolean(3))));
    return found.getFirst();
  }

  /** Returns whether the tables name this server as their owner, or no server yet (system 0). */
  private static boolean ownsTables(PostgresConnection database, Optional<Lineage> lineage)
      throws SQLException {
    String condition =
        lineage
            .map(actual ->
                "system = 0 OR system = "
                    + actual.system()
                    + " AND timeline = "
                    + actual.timeline())
            .orElse("true");
    return database.number("SELECT count(*) FROM %s.server WHERE " + condition) > 0;
  }
}
