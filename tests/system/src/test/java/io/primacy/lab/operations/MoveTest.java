package io.primacy.lab.operations;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Timing;
import io.primacy.election.node.console.Json;
import io.primacy.lab.ClusterLogs;
import io.primacy.lab.cluster.Check;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterException;
import io.primacy.lab.cluster.ClusterMove;
import io.primacy.lab.cluster.ClusterProcess;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.ClusterStores;
import io.primacy.lab.cluster.EmbeddedStore;
import io.primacy.lab.cluster.Ledger;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.Operator;
import io.primacy.lab.cluster.Timeline;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/** Moves two nodes between real stores, while their leader appends to a ledger with a fence. */
@Timeout(3600)
class MoveTest {

  /** Long, so that a busy machine does not cause a failover. */
  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(20));

  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final int APPENDS = 5;

  /** Closes the entry of the ledger in the list of elections, and adds 999 others. */
  private static final String MANY_ELECTIONS =
      IntStream.range(1, 1000).mapToObj(i -> " }, { name = e" + i).collect(Collectors.joining());

  private final List<ClusterProcess> nodes = new ArrayList<>();
  private Cluster cluster;
  private Timeline timeline;
  private Operator operator;
  private String elections = "";
  private boolean passed;

  @BeforeEach
  void open() throws IOException {
    cluster = Cluster.open();
    timeline = cluster.timeline();
    cluster.followLedger();
    operator = Operator.start(cluster);
  }

  @AfterEach
  void close() throws IOException {
    try {
      if (!passed) {
        ClusterLogs.print(cluster);
      }
    } finally {
      cluster.close();
    }
  }

  @Test
  @Tag("service")
  void aServiceMovesFromZookeeperToPostgres() throws Exception {
    move(start("zookeeper"), "postgres");

    requireSoundLedger();
  }

  @Test
  @Tag("soak")
  void aServiceMovesThroughAllSixStores() throws Exception {
    ClusterStore store = start("raft");
    for (String next : List.of("zookeeper", "mysql", "kubernetes", "postgres", "atomix")) {
      store = move(store, next);
    }

    requireSoundLedger();
  }

  @Test
  @Tag("soak")
  void theOldStoreServesUntilTheLastVoterOfRaftStarts() throws Exception {
    ClusterStore from = start("zookeeper");
    ClusterMove move = new ClusterMove(cluster, from, startStore("raft"), TIMING, elections, LIMIT);
    ClusterProcess standby = standbyFirst().get(0);
    ClusterProcess leader = standbyFirst().get(1);
    move.restartWithBothStores(List.of(standby));

    leader.terminate(LIMIT);

    timeline.awaitAppends(
        timeline.size(), "the standby leads", LIMIT, e -> e.node().equals(standby.name()), APPENDS);
    move.restartWithBothStores(List.of(leader));
    awaitBothReady();
    assertThat(run("move", "--yes")).contains("Moved.");
    finish(move);
    requireSoundLedger();
  }

  @Test
  @Tag("soak")
  void aThousandElectionsMoveWithTheirLeaders() throws Exception {
    elections = MANY_ELECTIONS;

    move(start("mysql"), "postgres");

    assertThat(tokens()).hasSize(1000);
    requireSoundLedger();
  }

  @Test
  @Tag("soak")
  void aMoveCanBeCompletedAfterTheCommandAndTheLeaderAreKilled() throws Exception {
    elections = MANY_ELECTIONS;
    ClusterMove move = prepare(start("zookeeper"), "postgres");
    ClusterProcess leader = standbyFirst().get(1);
    long token = lastEntry().token();

    killCommandAfterItsFirstProgress();
    leader.kill(LIMIT);

    timeline.awaitAppends(
        timeline.size(), "the standby leads", LIMIT, e -> !e.node().equals(leader.name()), APPENDS);
    assertThat(lastEntry().token()).isGreaterThan(token);
    assertThat(status().path("move").path("phase").asString()).isEqualTo("moving");
    assertThat(run("move", "--yes")).contains("completes the interrupted move");
    finish(move);
    assertThat(tokens()).hasSize(1000);
    requireSoundLedger();
  }

  private void killCommandAfterItsFirstProgress() throws Exception {
    String config = cluster.configFile("n1").toString();
    Process command =
        new ProcessBuilder(
                Cluster.javaCommand(Cluster.MAIN_CLASS, "move", "--yes", "--config", config))
            .redirectErrorStream(true)
            .start();
    try (BufferedReader output = command.inputReader()) {
      List<String> lines = new ArrayList<>();
      boolean hasBegun =
          output.lines().peek(lines::add).anyMatch(line -> line.endsWith("records have moved."));
      command.destroyForcibly();
      assertThat(hasBegun).as(lines::toString).isTrue();
    } finally {
      command.destroyForcibly().waitFor();
    }
  }

  private ClusterStore start(String provider) throws Exception {
    ClusterStore store = startStore(provider);
    for (String name : List.of("n1", "n2")) {
      nodes.add(LedgerNode.process(cluster, store, name, TIMING, elections));
    }
    nodes.forEach(ClusterProcess::start);
    for (ClusterProcess node : nodes) {
      timeline.await(
          0, node.name() + " is a candidate", LIMIT, all -> Timeline.isCandidate(all, node.name()));
    }
    store.awaitReady(LIMIT);
    awaitAppends();
    return store;
  }

  private ClusterStore startStore(String provider) throws Exception {
    // Two embedded stores would use the same directories.
    for (String voter : List.of("n1", "n2", EmbeddedStore.WITNESS)) {
      var directory = cluster.directory().resolve("log-" + voter);
      if (provider.equals("atomix") && Files.exists(directory)) {
        Files.move(directory, directory.resolveSibling("old-log-" + voter));
      }
    }
    ClusterStore store =
        ClusterStores.minimal().stream()
            .filter(each -> each.provider().equals(provider))
            .findFirst()
            .orElseThrow();
    assertThat(store.missing()).isEmpty();
    store.start(cluster, TIMING, LIMIT);
    return store;
  }

  private ClusterStore move(ClusterStore from, String provider) throws Exception {
    ClusterMove move = prepare(from, provider);
    Map<String, Long> before = tokens();
    long begun = System.nanoTime();

    String printed = run("move", "--yes");

    System.out.printf(
        "%s to %s: %d elections, the command took %.1f s%n",
        from.provider(), provider, before.size(), (System.nanoTime() - begun) / 1e9);
    assertThat(printed).contains("Moved.", "ledger is led by " + lastEntry().node());
    // The command can only end a leadership by making its next renewals fail.
    long appendsInALease = TIMING.lease().dividedBy(LedgerNode.INTERVAL);
    int appends = elections.isEmpty() ? APPENDS : (int) appendsInALease;
    timeline.awaitAppends(timeline.size(), "the leader goes on", LIMIT, entry -> true, appends);
    assertThat(tokens()).isEqualTo(before);
    assertThat(lastEntry().token()).isEqualTo(before.get(LedgerNode.ELECTION));
    finish(move);
    assertThat(lastEntry().token()).isGreaterThan(before.get(LedgerNode.ELECTION));
    return move.to();
  }

  private ClusterMove prepare(ClusterStore from, String provider) throws Exception {
    ClusterMove move =
        new ClusterMove(cluster, from, startStore(provider), TIMING, elections, LIMIT);
    move.restartWithBothStores(standbyFirst());
    awaitAppends();
    awaitBothReady();
    return move;
  }

  private void awaitBothReady() {
    await("both nodes are ready")
        .atMost(LIMIT)
        .ignoreExceptions()
        .until(() -> status().path("move").path("ready").size() == 2);
  }

  private void finish(ClusterMove move) throws Exception {
    assertThat(status().path("move").path("phase").asString()).isEqualTo("moved");
    move.restartWithNewStore(standbyFirst());
    for (ClusterProcess server : move.from().processes()) {
      server.kill(LIMIT);
    }
    move.to().awaitReady(LIMIT);
    awaitAppends();
  }

  private List<ClusterProcess> standbyFirst() throws IOException {
    return lastEntry().node().equals("n2") ? nodes : List.of(nodes.get(1), nodes.get(0));
  }

  private void awaitAppends() throws InterruptedException {
    timeline.awaitAppends(timeline.size(), "a node leads", LIMIT, entry -> true, APPENDS);
  }

  private String run(String... command) throws InterruptedException {
    List<String> line = new ArrayList<>(List.of(command));
    line.addAll(List.of("--wait", "1m"));
    return operator.run(nodes.get(0), LIMIT, line.toArray(String[]::new)).replaceAll("\\s+", " ");
  }

  /** The status, as soon as every election has a leader. */
  private JsonNode status() {
    return await("every election has a leader")
        .atMost(LIMIT)
        .pollInterval(Duration.ofSeconds(1))
        .ignoreException(ClusterException.class)
        .until(() -> Json.parse(run("status", "--json")).orElseThrow(), JsonNode::isObject);
  }

  private Map<String, Long> tokens() {
    Map<String, Long> tokens = new TreeMap<>();
    for (JsonNode election : status().path("elections")) {
      tokens.put(election.path("election").asString(), election.path("token").asLong());
    }
    return tokens;
  }

  private Ledger.Entry lastEntry() throws IOException {
    List<Ledger.Entry> ledger = Ledger.read(cluster.ledger());
    return ledger.getLast();
  }

  private void requireSoundLedger() throws IOException {
    List<Timeline.Event> reported = timeline.events(); // First: the leader continues to append.
    assertThat(Check.ofLedger(Ledger.read(cluster.ledger()), reported)).allMatch(Check::held);
    assertThat(Timeline.only(reported, Timeline.Refused.class)).isEmpty();
    assertThat(lastEntry().token()).isLessThan(1L << 53);
    passed = true;
  }
}
