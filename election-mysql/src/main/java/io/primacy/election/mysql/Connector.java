package io.primacy.election.mysql;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ReconnectPause;
import io.primacy.election.spi.jdbc.ConnectionName;
import io.primacy.election.spi.jdbc.JdbcLogin;
import io.primacy.election.spi.jdbc.MysqlDurability;
import io.primacy.election.spi.jdbc.ServerChoice;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Opens the connections of one backend, one after the other. Confined to one thread at a time. */
final class Connector implements Callable<Records> {

  private final BackendContext context;
  private final Supplier<JdbcLogin> login;
  private final ConnectionName name;
  private final ServerHistory history;
  private final ServerChoice choice;

  /* Many attempts with a wrong password can lock an account. */
  private final ReconnectPause afterWrongLogin = new ReconnectPause(Duration.ofSeconds(10));
  private @Nullable BackendException wrongLogin;
  private long nextLogin;

  /**
   * @param login returns a new object with the URL, the credentials and the options for TLS
   */
  Connector(BackendContext context, Supplier<JdbcLogin> login) {
    this.context = context;
    this.login = login;
    this.choice = new ServerChoice("MySQL", WritableServer.REMEDY, context.callTimeout());
    this.name = ConnectionName.of(context);
    this.history =
        new ServerHistory(context.settings().get(MysqlDurability.SETTING), context.lease());
  }

  @Override
  public synchronized Records call() throws SQLException {
    BackendException refused = wrongLogin;
    if (refused != null && nextLogin - System.nanoTime() > 0) {
      throw refused;
    }
    wrongLogin = null;
    String limit = Long.toString(Math.max(100, context.callTimeout().toMillis() * 9 / 10));
    JdbcLogin server =
        login
            .get()
            .with("connectTimeout", limit)
            .with("socketTimeout", limit)
            .with("tcpKeepAlive", "true")
            .with("autoReconnect", "false") // It would continue without a notice.
            .with("useServerPrepStmts", "false"); // One message for each statement.
    try {
      return open(
          Drivers.primaries(server.url()).stream()
              .map(url -> new JdbcLogin(url, server.options()))
              .toList());
    } catch (SQLException e) {
      BackendException explained = Problems.explain(e);
      if (Problems.isWrongLogin(e)) {
        wrongLogin = explained;
        long now = System.nanoTime();
        nextLogin = now + afterWrongLogin.begin(now, false).toNanos();
      }
      throw explained;
    }
  }

  private Records open(List<JdbcLogin> servers) throws SQLException {
    if (servers.isEmpty()) {
      throw BackendException.refused(
          "MySQL: each host in the URL of the database has the role of a replica. Add the primary,"
              + " or set election.mysql.url to it.");
    }
    if (servers.size() == 1) {
      return use(connect(servers.get(0)), servers.get(0));
    }
    WritableServer chosen = choice.open(servers, this::inspect);
    return use(chosen.database(), chosen.login());
  }

  /* Called on several threads at once, like inspect. */
  private Database connect(JdbcLogin server) throws SQLException {
    Database database = new Database(Drivers.open(server), name);
    try {
      database.prepareSession();
      return database;
    } catch (SQLException | RuntimeException e) {
      database.close();
      throw e;
    }
  }

  private WritableServer inspect(JdbcLogin server) throws SQLException {
    Database database = connect(server);
    try {
      return WritableServer.inspect(database, server, history.durability());
    } catch (SQLException | RuntimeException e) {
      database.close();
      throw e;
    }
  }

  private Records use(Database database, JdbcLogin server) throws SQLException {
    try {
      if (database.hasEarlierStatements()) {
        throw new BackendException(
            "MySQL has not finished an earlier write. It probably waits for a replica: check SHOW"
                + " PROCESSLIST.");
      }
      return new Records(database, history, server, context);
    } catch (SQLException | RuntimeException e) {
      database.close();
      throw e;
    }
  }
}
