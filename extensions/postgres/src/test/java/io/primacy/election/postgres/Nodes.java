package io.primacy.election.postgres;

import static io.primacy.testing.Await.await;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.primacy.election.Actor;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Settings;
import io.primacy.election.spi.jdbc.ConnectionName;
import io.primacy.election.spi.jdbc.JdbcLogin;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.Processes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Opens backends as a node does, and makes their calls. */
final class Nodes {

  static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration LEASE = Duration.ofSeconds(4);

  private Nodes() {}

  /** The URL of a database on these servers. */
  static String url(PostgresServer... servers) {
    List<String> hosts = new ArrayList<>();
    for (PostgresServer server : servers) {
      hosts.add("127.0.0.1:" + server.port());
    }
    return "jdbc:postgresql://" + String.join(",", hosts) + "/postgres";
  }

  static ElectionBackend open(String node, String url, String... settings) {
    return open(node, Environment.system(), url, settings);
  }

  /** Opens the backend of a supervisor or an operator command. */
  static ElectionBackend openBesideNode(String node, String url, String... settings) {
    return open(node, true, LEASE, Environment.system(), url, settings);
  }

  static ElectionBackend open(String node, Duration lease, String url, String... settings) {
    return open(node, false, lease, Environment.system(), url, settings);
  }

  static ElectionBackend open(
      String node, Environment environment, String url, String... settings) {
    return open(node, false, LEASE, environment, url, settings);
  }

  private static ElectionBackend open(
      String node,
      boolean clientOnly,
      Duration lease,
      Environment environment,
      String url,
      String... settings) {
    return new PostgresProvider()
        .open(context(node, clientOnly, lease, environment, url, settings));
  }

  /** Opens the connections of a node without its threads. */
  static ConnectionSource source(String node, String url, String... settings) {
    BackendContext context = context(node, false, LEASE, Environment.system(), url, settings);
    return PostgresProvider.connections(
        context, () -> new PostgresProvider().login(context.settings()));
  }

  /** The same with another way to log in. */
  static ConnectionSource source(String node, Supplier<JdbcLogin> login) {
    String unused = "jdbc:postgresql://unused/unused";
    return PostgresProvider.connections(
        context(node, false, LEASE, Environment.system(), unused), login);
  }

  /** The SQL that identifies servers with the default schema. */
  static PostgresServerSql servers() {
    return new PostgresServerSql(
        new ConnectionName("n1", "1"), "test", "primacy", false, CALL_TIMEOUT);
  }

  /** Opens a connection as soon as a busy machine allows, without a timeout for statements. */
  static PostgresConnection connect(PostgresServer server) throws SQLException {
    ConnectionSource source = source("n1", url(server));
    PostgresConnection connection =
        await("a connection").ignoreExceptions().until(() -> source.open("test"), any -> true);
    connection.setNetworkTimeout(Duration.ZERO);
    return connection;
  }

  private static BackendContext context(
      String node,
      boolean clientOnly,
      Duration lease,
      Environment environment,
      String url,
      String... settings) {
    Map<String, String> raw = new HashMap<>(Map.of("url", url, "user", "primacy"));
    for (int i = 0; i < settings.length; i += 2) {
      raw.put(settings[i], settings[i + 1]);
    }
    List<String> problems = new ArrayList<>();
    Settings checked =
        Settings.check("election.postgres.", new PostgresProvider().settings(), raw, problems);
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(String.join("\n", problems));
    }
    return new BackendContext("test", node, checked, CALL_TIMEOUT, lease, environment, clientOnly);
  }

  /** Opens a backend and waits until PostgreSQL answers it. */
  static ElectionBackend connected(String node, String url, String... settings) throws Exception {
    ElectionBackend backend = open(node, url, settings);
    RecordKey none = new RecordKey("elections", "none");
    await("an answer")
        .until(
            () -> get(backend.read(none).thenApply(found -> true).exceptionally(failure -> false)));
    return backend;
  }

  /** Does what 'primacy accept' does, and returns when the store has been recovered. */
  static void accept(String url, String... settings) throws Exception {
    ElectionsConfig.Builder config =
        ElectionsConfig.builder()
            .node("operator")
            .provider(new PostgresProvider())
            .lease(LEASE)
            .set("election.postgres.url", url)
            .set("election.postgres.user", "primacy");
    for (int i = 0; i < settings.length; i += 2) {
      config.set("election.postgres." + settings[i], settings[i + 1]);
    }
    try (Elections command = Elections.open(config.build().asClientOnly())) {
      get(command.operations().accept(new Actor("alice", "the old server is off"), false));
    }
  }

  static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(120, SECONDS);
  }

  /** The value of a record, or the message of the failure. */
  static String read(ElectionBackend backend, String name) throws Exception {
    return get(
        backend
            .read(new RecordKey("elections", name))
            .thenApply(found ->
                found
                    .map(record -> new String(record.value(), StandardCharsets.UTF_8))
                    .orElse("nothing"))
            .exceptionally(Nodes::message));
  }

  private static String message(Throwable failure) {
    return String.valueOf(Optional.ofNullable(failure.getCause()).orElse(failure).getMessage());
  }

  static WriteOutcome write(ElectionBackend backend, String name, long expected, String value)
      throws Exception {
    return get(
        backend.write(
            new RecordKey("elections", name), expected, value.getBytes(StandardCharsets.UTF_8)));
  }

  /** The version of a write that must be committed. */
  static long committed(WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Committed committed) {
      return committed.version();
    }
    throw new AssertionError("Expected Committed, found " + outcome);
  }

  /** The message of a write whose outcome must be unknown. */
  static String unknown(WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Unknown unknown) {
      return String.valueOf(unknown.cause().getMessage());
    }
    throw new AssertionError("Expected Unknown, found " + outcome);
  }

  /** Executes a statement as an administrator; returns the first value, or an empty text. */
  static String sql(PostgresServer server, String sql) throws SQLException {
    try (Connection connection = server.dataSource().getConnection();
        Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return "";
      }
      try (ResultSet rows = statement.getResultSet()) {
        return rows.next() ? String.valueOf(rows.getString(1)) : "";
      }
    }
  }

  /**
   * Stops all processes of a server with SIGSTOP: it accepts connections and answers nothing.
   *
   * @return continues them; can be called twice
   */
  static Runnable freeze(PostgresServer server) throws Exception {
    Path data = Path.of(sql(server, "SHOW data_directory"));
    long main = Long.parseLong(Files.readAllLines(data.resolve("postmaster.pid")).get(0));
    ProcessHandle postmaster = ProcessHandle.of(main).orElseThrow();
    long[] pids =
        Stream.concat(Stream.of(postmaster), postmaster.descendants())
            .mapToLong(ProcessHandle::pid)
            .toArray();
    Processes.trySignal("STOP", pids);
    return () -> Processes.trySignal("CONT", pids);
  }
}
