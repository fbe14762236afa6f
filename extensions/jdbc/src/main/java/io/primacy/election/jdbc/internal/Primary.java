package io.primacy.election.jdbc.internal;

import io.primacy.election.internal.stores.JvmProxy;
import io.primacy.election.internal.stores.StoreWarning;
import io.primacy.election.jdbc.internal.ServerIdentity.Mode;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.jdbc.JdbcLogin;
import io.primacy.election.spi.jdbc.ServerChoice;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Opens connections to the primary, choosing it from the servers listed in the URL. */
public final class Primary<C extends SqlConnection> {

  private final ServerSql<C> sql;
  private final Supplier<JdbcLogin> login;
  private final Duration callTimeout;
  private final ServerChoice choice;
  private final ListedServers listedServers = new ListedServers();

  /**
   * @param login returns a new object with the URL, the credentials and the TLS options
   */
  public Primary(ServerSql<C> sql, Supplier<JdbcLogin> login, Duration callTimeout) {
    this.sql = sql;
    this.login = login;
    this.callTimeout = callTimeout;
    this.choice = new ServerChoice(sql.title(), sql.remedyForRivals(), callTimeout);
  }

  String title() {
    return sql.title();
  }

  /**
   * Opens a connection without checking the server's history.
   *
   * @throws BackendException if several servers could be the primary
   */
  public C open() throws SQLException {
    List<JdbcLogin> servers = sql.servers(login.get());
    listedServers.beginSelection();
    try {
      return servers.size() == 1
          ? connect(servers.getFirst())
          : choice.<WritableServer<C>>open(servers, this::inspect).connection();
    } catch (SQLException e) {
      // SQLSTATE class 08 means a connection error.
      throw e.getCause() != null && String.valueOf(e.getSQLState()).startsWith("08")
          ? withServers(e, servers)
          : e;
    }
  }

  /*
   * Adds the attempted addresses to a connection error, because the driver's message names one
   * server at most, and never a proxy.
   */
  private SQLException withServers(SQLException e, List<JdbcLogin> servers) {
    String tried =
        servers.stream()
            .map(sql::address)
            .sorted()
            .map(address -> address + JvmProxy.describe("socket://" + address))
            .collect(Collectors.joining(" or "));
    return String.valueOf(e.getMessage()).contains(tried)
        ? e
        : new SQLException(
            "Cannot connect to " + tried + ": " + e.getMessage(),
            e.getSQLState(),
            e.getErrorCode(),
            e);
  }

  /**
   * Asks the other servers in the URL now, and warns if one accepts writes while this connection's
   * server does too.
   */
  public Optional<String> rivalWarning(C connection) throws SQLException {
    if (loginsByAddress().size() == 1) {
      return Optional.empty();
    }
    ServerIdentity self = identify(connection);
    if (self.mode() != Mode.WRITABLE) {
      return Optional.empty();
    }
    // The survey gets only a quarter of the call timeout, because an unresponsive host may already
    // have delayed the connection, and the whole call must not time out.
    Duration limit = callTimeout.dividedBy(4);
    List<String> rivals =
        new OtherServers(this::loginsByAddress, this::readIdentity, Primary::runOnNewThread, limit)
            .survey(self).stream()
                .filter(other -> other.mode() == Mode.WRITABLE)
                .map(ServerIdentity::address)
                .sorted()
                .toList();
    return rivals.isEmpty()
        ? Optional.empty()
        : Optional.of(
            StoreWarning.unsafe(
                "More than one server in the URL accepts writes. This process uses "
                    + self.address()
                    + ", but your application can also commit on "
                    + String.join(" and ", rivals)
                    + ", and you can keep only one server's commits. "
                    + sql.remedyForRivals()));
  }

  private static void runOnNewThread(Runnable query) {
    try {
      Thread thread = new Thread(query, Thread.currentThread().getName() + "-survey");
      thread.setDaemon(true);
      thread.start();
    } catch (OutOfMemoryError noThread) {
      // Running the query here is slower, but letting the error escape would fail the node.
      query.run();
    }
  }

  ListedServers listedServers() {
    return listedServers;
  }

  ServerIdentity identify(C connection) throws SQLException {
    return sql.identify(connection);
  }

  /** Returns a login for each server in the URL, by its address. */
  Map<String, JdbcLogin> loginsByAddress() {
    Map<String, JdbcLogin> all = new HashMap<>();
    sql.allServers(login.get()).forEach(server -> all.put(sql.address(server), server));
    return all;
  }

  /** Connects to a server, primary or not, only to read its identity. */
  ServerIdentity readIdentity(JdbcLogin server) throws SQLException {
    try (C connection = sql.connect(server)) {
      return sql.identify(connection);
    }
  }

  private C connect(JdbcLogin server) throws SQLException {
    C connection = sql.connect(server);
    try {
      sql.prepare(connection);
      return connection;
    } catch (SQLException | RuntimeException e) {
      if (e instanceof SQLException refusal && JdbcLogin.NO_PRIMARY.equals(refusal.getSQLState())) {
        listedServers.sawReadOnly(sql.address(server));
      }
      connection.close();
      throw e;
    }
  }

  private WritableServer<C> inspect(JdbcLogin server) throws SQLException {
    C connection = connect(server);
    try {
      WritableServer<C> found = sql.inspect(connection, server);
      listedServers.sawWritable(found.address(), found.identity());
      return found;
    } catch (SQLException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }
}
