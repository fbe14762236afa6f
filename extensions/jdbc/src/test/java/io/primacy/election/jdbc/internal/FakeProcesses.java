package io.primacy.election.jdbc.internal;

import io.primacy.election.jdbc.internal.FakeServer.Connection;
import io.primacy.election.jdbc.internal.ServerIdentity.Mode;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.BlockingBackend.RecordConnection;
import io.primacy.election.spi.BlockingBackend.Write;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Settings;
import io.primacy.election.spi.StoreRecovery;
import io.primacy.election.spi.StoreRecovery.Inspection;
import io.primacy.election.spi.StoreRecovery.Policy;
import io.primacy.election.spi.jdbc.JdbcLogin;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;

/**
 * The base of tests that run this module's code as nodes and commands do, on {@link FakeServer}s.
 */
abstract class FakeProcesses {

  static final String LEDGER = "test/elections/ledger";
  static final String SESSION = "test/sessions/n1";
  static final byte[] PROGRESS = {1};

  final FakeServer primary = new FakeServer("a");

  /* The settings of the next process. With so long a lease, no periodic check finds anything. */
  Duration lease = Duration.ofHours(1);
  Policy policy = Policy.WHEN_SAFE;

  private final List<Client> clients = new ArrayList<>();

  @AfterEach
  final void release() {
    clients.forEach(client -> client.recovery.release());
  }

  final Client node(FakeServer... listed) {
    return new Client(/* isCommand= */ false, listed);
  }

  final Client command(FakeServer... listed) {
    return new Client(/* isCommand= */ true, listed);
  }

  static Write create(String path) {
    return new Write(path, 0, new byte[0]);
  }

  static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  /** One process, which keeps its memory from one connection to the next. */
  final class Client implements ServerSql<Connection>, Dialect<Connection> {

    final StoreRecovery recovery;
    private final Connector<Connection> connector;
    private volatile List<FakeServer> listed;

    private Client(boolean isCommand, FakeServer... servers) {
      listed = List.of(servers);
      Map<String, String> raw = Map.of("recovery", policy.toString());
      Settings settings = Settings.check("sql.", List.of(Policy.SETTING), raw, new ArrayList<>());
      BackendContext context =
          new BackendContext(
              "test",
              "n1",
              settings,
              Duration.ofMinutes(2),
              lease,
              Environment.system(),
              isCommand);
      connector = new Connector<>(context, finder(context), this, new StoreStatus("SQL"));
      recovery = connector.recovery(finder(context));
      clients.add(this);
    }

    private Primary<Connection> finder(BackendContext context) {
      return new Primary<>(this, () -> new JdbcLogin("", new Properties()), context.callTimeout());
    }

    /** Lets the URL lead to other servers from now on. */
    Client movedTo(FakeServer... servers) {
      listed = List.of(servers);
      recovery.release();
      return this;
    }

    RecordConnection open() {
      return connector.call();
    }

    Inspection inspect() {
      return get(recovery.inspect());
    }

    @Override
    public String title() {
      return "SQL";
    }

    @Override
    public String remedyForRivals() {
      return "";
    }

    @Override
    public List<JdbcLogin> servers(JdbcLogin login) {
      return listed.stream().map(each -> new JdbcLogin(each.address, login.options())).toList();
    }

    @Override
    public String address(JdbcLogin server) {
      return server.url();
    }

    @Override
    public ServerIdentity identify(Connection connection) {
      return connection.server().identity();
    }

    @Override
    public Connection connect(JdbcLogin login) throws SQLException {
      return listed.stream()
          .filter(each -> each.address.equals(login.url()) && !each.isDown)
          .findAny()
          .orElseThrow(() -> new SQLException("The server is down", "08006"))
      .new Connection();
    }

    @Override
    public void prepare(Connection connection) throws SQLException {
      if (connection.server().mode != Mode.WRITABLE) {
        throw new SQLException("The server is read-only", JdbcLogin.NO_PRIMARY);
      }
    }

    @Override
    public WritableServer<Connection> inspect(Connection connection, JdbcLogin login) {
      FakeServer server = connection.server();
      boolean ownsTables = server.owner.equals(server.name);
      return new WritableServer<>(
          connection, server.address, server.id, ownsTables, Optional.empty());
    }

    @Override
    public RecordSql records(Connection connection) {
      return connection.server().new Records();
    }

    @Override
    public HistorySql history(Connection connection) {
      return connection;
    }

    @Override
    public boolean isWrongLogin(SQLException failure) {
      return false;
    }

    @Override
    public BackendException explain(SQLException failure) {
      return new BackendException(failure.toString(), failure);
    }
  }
}
