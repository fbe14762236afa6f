package io.primacy.lab.faults;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.EmbeddedStore;
import io.primacy.lab.cluster.MysqlStore;
import io.primacy.lab.cluster.PostgresStore;
import io.primacy.lab.cluster.SingleServerStore;
import io.primacy.lab.cluster.ZooKeeperStore;
import io.primacy.mysql.MysqlServer;
import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On real servers, slow writes neither end a leadership nor prevent the next one. */
@Tag("soak")
class SlowServersTest {

  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final List<String> EMBEDDED_VOTERS = List.of("n1", "n2");
  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(10));
  private static final Duration A_THIRD = TIMING.lease().dividedBy(3);

  @TempDir Path directory;

  private final List<Elections> nodes = new ArrayList<>();
  private final List<SlowWriteProxy> proxies = new ArrayList<>();

  /** Makes the writes of the running nodes slow. */
  private interface Slowdown {
    void begin() throws SQLException;
  }

  boolean namesAutomatically() {
    return false;
  }

  @AfterEach
  void closeNodesAndProxies() throws IOException {
    nodes.forEach(Elections::closeAsync);
    for (SlowWriteProxy proxy : proxies) {
      proxy.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"STATEMENT", "ROW"})
  void electionsTolerateASlowTriggerOnPostgres(String each) throws Exception {
    requireLeadersWith(
        new PostgresStore(),
        PostgresServer::url,
        "CREATE FUNCTION primacy.slow() RETURNS trigger LANGUAGE plpgsql"
            + " AS 'BEGIN PERFORM pg_sleep(3); RETURN NEW; END'",
        "CREATE TRIGGER slow BEFORE UPDATE ON primacy.record FOR EACH "
            + each
            + " EXECUTE FUNCTION primacy.slow()");
  }

  @Test
  void electionsTolerateASlowTriggerOnMariadb() throws Exception {
    requireLeadersWith(
        new MysqlStore(),
        MysqlServer::administratorUrl,
        "CREATE TRIGGER slow BEFORE UPDATE ON primacy_record FOR EACH ROW DO SLEEP(3)");
  }

  /* With the default session timeout, the client leaves a server that is silent for so long. */
  @Test
  void electionsTolerateSlowWritesOnZookeeper() throws Exception {
    ZooKeeperStore store = new ZooKeeperStore(1);
    try (Cluster cluster = Cluster.in(directory)) {
      store.start(cluster, TIMING, LIMIT);
      int port = store.ports("zookeeper").get(0);
      requireLeaders(
          open("a", "zookeeper", Map.of("connect", proxy(port), "session-timeout", "10s")),
          open("b", "zookeeper", Map.of("connect", proxy(port), "session-timeout", "10s")),
          this::delayEachWrite);
    }
  }

  @Test
  void electionsTolerateSlowWritesOnAtomix() throws Exception {
    EmbeddedStore store = new EmbeddedStore(EmbeddedStore.Provider.ATOMIX);
    try (Cluster cluster = Cluster.in(directory)) {
      store.start(cluster, TIMING, LIMIT);
      open("n1", "atomix", store.settings("n1"));
      open("n2", "atomix", store.settings("n2"));
      requireLeaders(
          open("a", "atomix", clientOf(store)),
          open("b", "atomix", clientOf(store)),
          this::delayEachWrite);
    }
  }

  private void requireLeadersWith(
      SingleServerStore store, IntFunction<String> administratorUrl, String... statements)
      throws Exception {
    try (Cluster cluster = Cluster.in(directory)) {
      store.start(cluster, TIMING, LIMIT);
      int port = store.ports(store.provider()).get(0);
      String url = administratorUrl.apply(port);
      requireLeaders(
          open("a", store.provider(), store.settings("a")),
          open("b", store.provider(), store.settings("b")),
          () -> {
            try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
              for (String sql : statements) {
                statement.execute(sql);
              }
            }
          });
    }
  }

  /* Two elections, so that a node has several writes besides its renewal. */
  private static void requireLeaders(Elections a, Elections b, Slowdown slowdown) throws Exception {
    List<String> elections = List.of("ledger", "reports");
    elections.forEach(
        name -> a.election(name).campaign(Candidacy.plain(), Contender.withoutWork()));
    List<Leadership> first = awaitAll(a, elections);
    elections.forEach(
        name -> b.election(name).campaign(Candidacy.plain(), Contender.withoutWork()));
    await()
        .atMost(LIMIT)
        .until(() -> elections.stream().allMatch(name -> candidates(a, name) == 2));

    slowdown.begin();
    requireHeldForThreeLeases(first);

    a.closeAsync();
    List<Leadership> next = awaitAll(b, elections);
    assertFalse(first.stream().anyMatch(Leadership::isHeld));
    requireHeldForThreeLeases(next);
  }

  private static int candidates(Elections node, String election) {
    return node.election(election).view().map(view -> view.candidates().size()).orElse(0);
  }

  private static List<Leadership> awaitAll(Elections node, List<String> elections)
      throws Exception {
    List<Leadership> all = new ArrayList<>();
    for (String name : elections) {
      all.add(node.election(name).awaitLeadership(TIMING.lease().multipliedBy(6)));
    }
    return all;
  }

  /* A leadership that has ended is never held again, so one look at the end is enough. */
  private static void requireHeldForThreeLeases(List<Leadership> leaderships)
      throws InterruptedException {
    Thread.sleep(TIMING.lease().multipliedBy(3).toMillis());
    assertTrue(leaderships.stream().allMatch(Leadership::isHeld), leaderships::toString);
  }

  private void delayEachWrite() {
    proxies.forEach(proxy -> proxy.delayWrites(A_THIRD));
  }

  private Map<String, String> clientOf(EmbeddedStore store) throws IOException {
    List<String> members = new ArrayList<>();
    for (String voter : List.of("n1", "n2", EmbeddedStore.WITNESS)) {
      members.add(voter + "=" + proxy(store.ports(voter).get(0)));
    }
    return Map.of("members", String.join(",", members));
  }

  private String proxy(int port) throws IOException {
    SlowWriteProxy proxy = new SlowWriteProxy(port);
    proxies.add(proxy);
    return proxy.address();
  }

  private Elections open(String node, String provider, Map<String, String> settings)
      throws IOException {
    Path file = directory.resolve(node + ".conf");
    String config = ClusterStore.config(node, provider, settings, TIMING);
    if (!EMBEDDED_VOTERS.contains(node) && namesAutomatically()) {
      config = config.replace("node = " + node, "application = payments");
    }
    Files.writeString(file, config + "primacy.elections = [ { name = ledger } ]");
    Elections elections = Elections.open(NodeConfig.read(file).elections());
    nodes.add(elections);
    return elections;
  }
}
