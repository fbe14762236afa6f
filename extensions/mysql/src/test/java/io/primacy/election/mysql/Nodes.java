package io.primacy.election.mysql;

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
import io.primacy.election.spi.jdbc.MysqlDurability;
import io.primacy.mysql.MysqlServer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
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

/** Opens backends as a node does, and makes their calls. */
final class Nodes {

  static final Duration LEASE = Duration.ofSeconds(4);

  private Nodes() {}

  /** The URL of a database on these servers. */
  static String url(MysqlServer... servers) {
    List<String> hosts = new ArrayList<>();
    for (MysqlServer server : servers) {
      hosts.add("127.0.0.1:" + server.port());
    }
    return "jdbc:mariadb://" + String.join(",", hosts) + "/app?sslMode=disable";
  }

  static ElectionBackend open(String node, String url, String... settings) {
    return new MysqlProvider().open(context(node, false, url, settings));
  }

  /** Opens the backend of a supervisor or an operator command. */
  static ElectionBackend openBesideNode(String node, String url, String... settings) {
    return new MysqlProvider().open(context(node, true, url, settings));
  }

  static MysqlServerSql servers(boolean isCommand) {
    return new MysqlServerSql(
        new ConnectionName("n1", "1"), MysqlDurability.AUTO, LEASE, isCommand);
  }

  static BackendContext context(String node, boolean clientOnly, String url, String... settings) {
    Map<String, String> raw = new HashMap<>(Map.of("url", url, "user", "primacy"));
    for (int i = 0; i < settings.length; i += 2) {
      raw.put(settings[i], settings[i + 1]);
    }
    List<String> problems = new ArrayList<>();
    Settings checked =
        Settings.check("election.mysql.", new MysqlProvider().settings(), raw, problems);
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(String.join("\n", problems));
    }
    return new BackendContext(
        "test", node, checked, Duration.ofSeconds(2), LEASE, Environment.system(), clientOnly);
  }

  /** Does what 'primacy accept' does, and returns when the store has been recovered. */
  static void accept(String url, String... settings) throws Exception {
    try (Elections command = Elections.open(config("operator", url, settings).asClientOnly())) {
      get(command.operations().accept(new Actor("alice", "the old server is off"), false));
    }
  }

  static ElectionsConfig config(String node, String url, String... settings) {
    ElectionsConfig.Builder config =
        ElectionsConfig.builder()
            .node(node)
            .provider(new MysqlProvider())
            .lease(LEASE)
            .set("election.mysql.url", url)
            .set("election.mysql.user", "primacy");
    for (int i = 0; i < settings.length; i += 2) {
      config.set("election.mysql." + settings[i], settings[i + 1]);
    }
    return config.build();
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

  /** Writes a record as soon as there is a connection, which a busy machine can delay. */
  static WriteOutcome write(ElectionBackend backend, String name, long expected, String value)
      throws Exception {
    await("a connection").until(() -> !read(backend, name).contains("no connection yet"));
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

  /** Executes a statement; returns the first value, or an empty text. */
  static String sql(String url, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return "";
      }
      try (ResultSet rows = statement.getResultSet()) {
        return rows.next() ? String.valueOf(rows.getString(1)) : "";
      }
    }
  }
}
