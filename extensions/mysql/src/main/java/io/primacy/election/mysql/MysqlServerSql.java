package io.primacy.election.mysql;

import io.primacy.election.jdbc.internal.ServerIdentity;
import io.primacy.election.jdbc.internal.ServerIdentity.Mode;
import io.primacy.election.jdbc.internal.ServerSql;
import io.primacy.election.jdbc.internal.WritableServer;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.jdbc.ConnectionName;
import io.primacy.election.spi.jdbc.JdbcLogin;
import io.primacy.election.spi.jdbc.MysqlDurability;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Logs in to MySQL or MariaDB servers and reads what distinguishes them. */
final class MysqlServerSql implements ServerSql<MysqlConnection> {

  private final ConnectionName name;
  private final MysqlDurability durability;
  private final Duration callTimeout;
  private final boolean isCommand;

  MysqlServerSql(
      ConnectionName name, MysqlDurability durability, Duration callTimeout, boolean isCommand) {
    this.name = name;
    this.durability = durability;
    this.callTimeout = callTimeout;
    this.isCommand = isCommand;
  }

  @Override
  public String title() {
    return MysqlErrors.TITLE;
  }

  @Override
  public String remedyForRivals() {
    return "Set read_only = ON on every replica, or list only the primary in the URL.";
  }

  @Override
  public List<JdbcLogin> servers(JdbcLogin login) {
    return logins(login, Drivers::primaryUrls);
  }

  @Override
  public List<JdbcLogin> allServers(JdbcLogin login) {
    return logins(login, Drivers::allUrls);
  }

  private List<JdbcLogin> logins(JdbcLogin login, Function<String, List<String>> split) {
    // The driver gives up slightly before the call itself times out.
    String timeoutMillis = Long.toString(Math.max(100, callTimeout.toMillis() * 9 / 10));
    login
        .with("connectTimeout", timeoutMillis)
        .with("socketTimeout", timeoutMillis)
        .with("tcpKeepAlive", "true")
        .with("autoReconnect", "false") // The driver would reconnect silently.
        .with("pool", "false") // MariaDB Connector/J would open a pool that outlives the store.
        .with("useServerPrepStmts", "false"); // Saves a round trip per statement.
    // Only now does the URL lack these options, which MariaDB Connector/J would prefer to ours.
    List<String> urls = split.apply(login.url());
    if (urls.isEmpty()) {
      throw BackendException.refused(
          "MySQL: each host in the database URL has the role of a replica. Add the primary,"
              + " or set primacy.election.mysql.url to it.");
    }
    return urls.stream().map(url -> new JdbcLogin(url, login.options())).toList();
  }

  @Override
  public String address(JdbcLogin server) {
    return Drivers.address(server);
  }

  @Override
  public ServerIdentity identify(MysqlConnection database) throws SQLException {
    return identify(database, database.variables());
  }

  private ServerIdentity identify(MysqlConnection database, Map<String, String> variables)
      throws SQLException {
    List<String> names = ServerNames.inRecovery(database, variables, isCommand);
    String name = names.getFirst();
    String address = address(database.login());
    boolean isReadOnly = MysqlConnection.isReadOnly(variables);
    // A cluster member takes the identity of its cluster. If this member is read-only, another may
    // still accept writes, so the mode is uncertain.
    if (names.size() > 1) {
      return new ServerIdentity(
          address, name, name, name, isReadOnly ? Mode.UNCERTAIN : Mode.WRITABLE);
    }
    Map<String, String> installation = installation(database);
    String id = name + installation;
    // A new server_id must not change the place, which identifies the installation. Only MySQL has
    // a server_uuid.
    installation.remove("server_id");
    String place = variables.getOrDefault("server_uuid", "") + installation;
    return new ServerIdentity(
        address, id, name, place, isReadOnly ? Mode.READ_ONLY : Mode.WRITABLE);
  }

  @Override
  public MysqlConnection connect(JdbcLogin server) throws SQLException {
    return new MysqlConnection(Drivers.open(server), server, name);
  }

  @Override
  public void prepare(MysqlConnection database) throws SQLException {
    database.prepareSession();
  }

  @Override
  public WritableServer<MysqlConnection> inspect(MysqlConnection database, JdbcLogin server)
      throws SQLException {
    Map<String, String> variables = database.variables();
    boolean trustsStorage = durability.trustsStorage(); // If so, the tables name no server.
    return new WritableServer<>(
        database,
        Drivers.address(server),
        identify(database, variables).id(),
        ownsTables(database, variables, trustsStorage),
        Optional.empty());
  }

  /*
   * Identifies the installation, because unrelated MariaDB servers share server_id 1, and a cloned
   * MySQL server keeps its server_uuid.
   */
  private static Map<String, String> installation(MysqlConnection database) throws SQLException {
    return database.queryPairs(
        "SHOW GLOBAL VARIABLES WHERE Variable_name IN"
            + " ('hostname', 'port', 'datadir', 'server_id', 'server_uid')");
  }

  /** Returns whether the server has tables that nodes may be using, rather than a copy or none. */
  private static boolean ownsTables(
      MysqlConnection database, Map<String, String> variables, boolean trustsStorage)
      throws SQLException {
    if (database.lacksTables()) {
      return false;
    }
    try {
      String owner = MysqlHistorySql.storedOwner(database).orElse(null);
      if (owner == null || trustsStorage) {
        return owner != null;
      }
      List<String> names = ServerNames.of(database, variables, owner);
      return (owner.isEmpty() || names.contains(owner))
          && !new Membership(database, variables, names).isOutside(owner);
    } catch (BackendException e) {
      if (e.getCause() instanceof SQLException cause && MysqlErrors.isConnectionError(cause)) {
        throw cause; // A Galera member that has lost its cluster also answers this way.
      }
      // Assume that the server owns the tables, because other nodes may be able to read them. The
      // error is reported on first use.
      return true;
    }
  }
}
