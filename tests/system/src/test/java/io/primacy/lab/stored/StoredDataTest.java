package io.primacy.lab.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.FencingToken;
import io.primacy.election.Timing;
import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.console.Json;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.fence.jdbc.StaleTokenException;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.ClusterStores;
import io.primacy.lab.cluster.KubernetesStore;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.MysqlStore;
import io.primacy.lab.cluster.PostgresStore;
import io.primacy.mysql.MysqlServer;
import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.postgresql.ds.PGSimpleDataSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * This build opens what released versions have stored. The script {@code stored/write} writes the
 * data, one folder for each version that changed a format, and names the other tests that read it.
 */
@Tag("service")
class StoredDataTest {

  /**
   * That of the nodes that wrote the data. With a shorter one, calls time out on a busy machine.
   */
  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(5));

  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** They describe the sessions of the processes that have ended, not the election. */
  private static final Set<String> OF_SESSIONS =
      Set.of(
          "session",
          "session_state",
          "leader_state",
          "confirmed",
          "may_lead",
          "successors",
          "work");

  @TempDir Path directory;

  static Stream<Path> states() throws IOException, URISyntaxException {
    Path all = Path.of(StoredDataTest.class.getResource("/stored").toURI());
    try (Stream<Path> files = Files.find(all, 2, (file, is) -> file.toString().endsWith(".json"))) {
      return files.sorted().toList().stream();
    }
  }

  @ParameterizedTest
  @MethodSource("states")
  void leaderTokensOrdersAndHistoryAreRead(Path state) throws Exception {
    String data = state.getFileName().toString().replace(".json", "");
    ClusterStore store =
        ClusterStores.minimal().stream()
            .filter(candidate -> data.startsWith(candidate.provider()))
            .findFirst()
            .orElseThrow();
    assumeTrue(store.missing().isEmpty(), () -> store.missing().orElse(""));
    try (Cluster cluster = Cluster.in(directory)) {
      Path files = state.resolveSibling(data + ".zip");
      if (Files.exists(files)) {
        unpack(files);
      }
      store.start(cluster, TIMING, LIMIT);
      if (store instanceof PostgresStore postgres) {
        restore(postgres, state.resolveSibling(data + ".sql"));
      } else if (store instanceof MysqlStore mysql) {
        restoreMysql(mysql.ports("mysql").get(0), state.resolveSibling(data + ".sql"));
      } else if (store instanceof KubernetesStore kubernetes) {
        restore(kubernetes, state.resolveSibling(data + ".leases"));
      }
      Path config =
          Files.writeString(cluster.configFile("n1"), LedgerNode.config(store, "n1", TIMING, ""));
      NodeConfig node = NodeConfig.read(config);
      try (Elections n1 = Elections.open(node.elections())) {
        JsonNode stored = ledger(Files.readString(state));
        assertContains("ledger", stored, status(config));

        n1.election("ledger")
            .campaign(node.candidacies().get(0).candidacy(), Contender.withoutWork());
        long token = n1.election("ledger").awaitLeadership(LIMIT).token().value();
        long last = stored.path("token").asLong();
        assertThat(token).as("token " + token + " after " + last).isGreaterThan(last);
        assertContains("directives", stored.path("directives"), status(config).path("directives"));
      }
    }
  }

  @Test
  void theFenceInPostgresRejectsWhatItRejectedBefore() throws Exception {
    try (PostgresServer server = PostgresServer.start()) {
      for (Path state : statesOf("postgres")) {
        restore(server.url(), state.resolveSibling("postgres.sql"));
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(server.url());

        assertFenceContinues(source);
      }
    }
  }

  @Test
  void theFenceInMysqlRejectsWhatItRejectedBefore() throws Exception {
    for (Path state : statesOf("mysql")) {
      try (MysqlServer server = MysqlServer.start()) {
        restoreMysql(server.port(), state.resolveSibling("mysql.sql"));

        assertFenceContinues(server.dataSource());
      }
    }
  }

  private static List<Path> statesOf(String store) throws IOException, URISyntaxException {
    List<Path> found = states().filter(file -> file.endsWith(store + ".json")).toList();
    assertThat(found).as("no data of " + store).isNotEmpty();
    return found;
  }

  /** The last leader of the released version entered with token 9. */
  private static void assertFenceContinues(DataSource source) throws Exception {
    try (Connection connection = source.getConnection()) {
      JdbcFence.migrate(connection);
    }
    JdbcFence fence = JdbcFence.of(source, "ledger");
    assertEquals(Optional.of(new FencingToken(9)), fence.floor());
    assertThrows(StaleTokenException.class, () -> fence.enter(new FencingToken(8), "n1"));
    assertEquals(
        "committed", fence.enter(new FencingToken(10), "n1").transact(connection -> "committed"));
    assertEquals(Optional.of(new FencingToken(10)), fence.floor());
  }

  private static JsonNode status(Path config) {
    Answer answer =
        Commands.run("status", "--json", "--wait", "100", "--config", config.toString());
    assertEquals("", answer.err());
    return ledger(answer.out());
  }

  private static JsonNode ledger(String status) {
    JsonNode elections = Json.parse(status).orElseThrow().path("elections");
    assertEquals("ledger", elections.path(0).path("election").asString(), status);
    return elections.path(0);
  }

  /** Later versions may add fields, but must not change or lose one. */
  private static void assertContains(String path, JsonNode stored, JsonNode read) {
    if (stored.isObject()) {
      for (Map.Entry<String, JsonNode> field : stored.properties()) {
        if (!OF_SESSIONS.contains(field.getKey())) {
          assertContains(path + "." + field.getKey(), field.getValue(), read.path(field.getKey()));
        }
      }
    } else if (stored.isArray()) {
      assertEquals(stored.size(), read.size(), path + ": " + read);
      for (int i = 0; i < stored.size(); i++) {
        assertContains(path + "[" + i + "]", stored.get(i), read.get(i));
      }
    } else {
      assertEquals(stored, read, path);
    }
  }

  private void unpack(Path zip) throws IOException {
    try (InputStream file = Files.newInputStream(zip);
        ZipInputStream in = new ZipInputStream(file)) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        Path target = directory.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(target);
        } else {
          Files.createDirectories(target.getParent());
          Files.copy(in, target);
        }
      }
    }
  }

  private static void restore(PostgresStore store, Path dump) throws IOException, SQLException {
    restore(PostgresServer.url(store.ports("postgres").get(0)), dump);
  }

  /** Replaces the contents of a PostgreSQL database. */
  static void restore(String url, Path dump) throws IOException, SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute("drop schema if exists public, primacy cascade; create schema public");
      statement.execute(Files.readString(dump));
      // Each server has its own identifier, and an administrator accepts another one in this way.
      // A negative one marks a recovery.
      statement.execute("update primacy.server set system = 0 where system > 0");
    }
  }

  static void restoreMysql(int port, Path dump) throws IOException, SQLException {
    String url = MysqlServer.administratorUrl(port) + "&allowMultiQueries=true";
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute("set global server_id = 1"); // That of the server that the tables name.
      statement.execute(Files.readString(dump));
    }
  }

  /** The server assigns new versions. {@code StoredLeasesTest} keeps the stored ones. */
  private static void restore(KubernetesStore store, Path leases) throws Exception {
    for (JsonNode lease : new ObjectMapper().readTree(leases.toFile())) {
      lease.withObject("/metadata").remove("resourceVersion");
      store
          .installed()
          .require(
              "POST", "/apis/coordination.k8s.io/v1/namespaces/default/leases", lease.toString());
    }
  }
}
