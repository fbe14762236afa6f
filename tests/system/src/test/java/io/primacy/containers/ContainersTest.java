package io.primacy.containers;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Timing;
import io.primacy.lab.cluster.Check;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterProcess;
import io.primacy.lab.cluster.Ledger;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.Timeline;
import io.primacy.lab.cluster.ZooKeeperStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * One fault at a time in three ZooKeeper servers and two nodes, each in a container. After each
 * fault, the cluster must recover.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("containers")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class) // So that the lease changes only once.
class ContainersTest {

  /** For faults of the leader, whose lease must expire. */
  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(2));

  /** For faults of a server: a node notices them as quickly, but its lease outlasts the test. */
  private static final String LONG_LEASE =
      "timing { lease = 10m, renew-every = 500ms, call-timeout = 500ms, stagger = 50ms }, zookeeper.session-timeout = 1125ms";

  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final Duration LIMIT = Duration.ofSeconds(45);
  private static final int STABLE_APPENDS = 5;
  private static final int RENEWALS = 3;

  private static final ZooKeeperStore STORE = new ZooKeeperStore(3);
  private static final List<ClusterProcess> NODES = new ArrayList<>();
  private static Cluster cluster;
  private static Timeline timeline;
  private static Path history;
  private static boolean hasLongLease;

  private int begin; // The index of the first event of the test.
  private Ledger.Entry last; // The last append before the test.

  @BeforeAll
  static void start() throws Exception {
    Path parent = Files.createDirectories(Path.of("target", "clusters").toAbsolutePath());
    cluster = Cluster.inContainers(Files.createTempDirectory(parent, "run-"));
    timeline = cluster.timeline();
    history = cluster.directory().resolve("history.jsonl");
    cluster.followLedger();
    STORE.start(cluster, TIMING, START_LIMIT);
    for (String name : List.of("n1", "n2")) {
      ClusterProcess node =
          LedgerNode.process(cluster, STORE, name, TIMING, "", "--history", history.toString());
      node.start();
      NODES.add(node);
    }
    for (ClusterProcess node : NODES) {
      awaitCandidate(0, node, START_LIMIT);
    }
    awaitLeader(node -> true);
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @BeforeEach
  void findLeader() {
    begin = timeline.size();
    last = lastAppend();
  }

  @AfterEach
  void nothingIsViolated() throws Exception {
    awaitLeader(node -> true);
    List<Timeline.Event> events = timeline.events();
    List<Check> checks = new ArrayList<>(Check.ofLedger(Ledger.read(cluster.ledger()), events));
    checks.add(Check.ofSafety(history));
    assertEquals(List.of(), checks.stream().filter(check -> !check.held()).toList());
  }

  @Test
  @Order(1)
  void aFrozenLeaderIsReplacedAndItsLateAppendIsRefused() throws Exception {
    ClusterProcess leader = leader();
    leader.whileFrozen(this::awaitOtherLeader);
    timeline.await(
        begin,
        "the ledger refuses an append with token " + last.token(),
        LIMIT,
        events ->
            Timeline.only(events, Timeline.Refused.class)
                .anyMatch(refused -> refused.entry().token() == last.token()));
    awaitCandidate(begin, leader, LIMIT);
  }

  @Test
  @Order(1)
  void aKilledLeaderIsReplacedAndIsACandidateAgain() throws Exception {
    ClusterProcess leader = leader();
    leader.kill(LIMIT);
    awaitOtherLeader();
    leader.start();
    awaitCandidate(begin, leader, LIMIT);
  }

  @Test
  @Order(1)
  void aDisconnectedLeaderIsReplacedAndIsACandidateAgain() throws Exception {
    ClusterProcess leader = leader();
    leader.disconnect(List.of());
    try {
      awaitOtherLeader();
    } finally {
      leader.reconnect(List.of());
    }
    awaitCandidate(begin, leader, LIMIT);
  }

  @Test
  void aDisconnectedServerCausesNoChange() throws Exception {
    useLongLease();
    ClusterProcess leader = STORE.leader().orElseThrow();
    ClusterProcess server =
        STORE.processes().stream().filter(other -> other != leader).findFirst().orElseThrow();
    server.disconnect(List.of());
    try {
      requireRenewalsWithout(server);
    } finally {
      server.reconnect(List.of());
    }
  }

  @Test
  void aDisconnectedLeaderOfTheServersCausesNoChange() throws Exception {
    useLongLease();
    ClusterProcess server = STORE.leader().orElseThrow();
    server.disconnect(List.of());
    try {
      requireRenewalsWithout(server);
    } finally {
      server.reconnect(List.of());
    }
  }

  @Test
  void aFrozenLeaderOfTheServersCausesNoChange() throws Exception {
    useLongLease();
    ClusterProcess server = STORE.leader().orElseThrow();
    server.whileFrozen(() -> requireRenewalsWithout(server));
  }

  @Test
  void aKilledLeaderOfTheServersCausesNoChange() throws Exception {
    useLongLease();
    ClusterProcess server = STORE.leader().orElseThrow();
    server.kill(LIMIT);
    try {
      requireRenewalsWithout(server);
    } finally {
      server.start();
    }
  }

  private ClusterProcess leader() {
    return NODES.stream().filter(node -> node.name().equals(last.node())).findFirst().orElseThrow();
  }

  private static Ledger.Entry lastAppend() {
    return Timeline.only(timeline.events(), Timeline.Accepted.class)
        .reduce((a, b) -> b)
        .orElseThrow()
        .entry();
  }

  private void awaitOtherLeader() throws InterruptedException {
    awaitLeader(node -> !node.equals(last.node()));
    assertThat(lastAppend().token()).isGreaterThan(last.token());
  }

  /* Waits until the last new appends come from one leader, which must satisfy a condition. */
  private static void awaitLeader(Predicate<String> condition) throws InterruptedException {
    timeline.await(
        timeline.size(),
        "one node leads",
        LIMIT,
        events -> {
          List<Ledger.Entry> appends =
              Timeline.only(events, Timeline.Accepted.class).map(Timeline.Accepted::entry).toList();
          List<Ledger.Entry> latest =
              appends.subList(Math.max(0, appends.size() - STABLE_APPENDS), appends.size());
          return latest.size() == STABLE_APPENDS
              && latest.stream().map(Ledger.Entry::token).distinct().count() == 1
              && condition.test(latest.get(0).node());
        });
  }

  private static void awaitCandidate(int from, ClusterProcess node, Duration limit)
      throws InterruptedException {
    timeline.await(
        from,
        node.name() + " is a candidate",
        limit,
        events -> Timeline.isCandidate(events, node.name()));
  }

  private void useLongLease() throws Exception {
    STORE.awaitReady(START_LIMIT);
    if (hasLongLease) {
      return;
    }
    for (ClusterProcess node : NODES) {
      node.terminate(LIMIT);
      Path file = cluster.configFile(node.name());
      Files.writeString(file, Files.readString(file).replaceFirst("timing.lease = .*", LONG_LEASE));
    }
    int restarted = timeline.size();
    NODES.forEach(ClusterProcess::start);
    for (ClusterProcess node : NODES) {
      awaitCandidate(restarted, node, START_LIMIT);
    }
    awaitLeader(node -> true);
    findLeader();
    hasLongLease = true;
  }

  /* Both nodes renew their sessions at the remaining servers, and the leader keeps its token. */
  private void requireRenewalsWithout(ClusterProcess lost) throws InterruptedException {
    List<String> remaining = new ArrayList<>(List.of(STORE.connect().split(",", -1)));
    remaining.remove(STORE.processes().indexOf(lost));
    ZooKeeper client = connect(remaining);
    try {
      for (ClusterProcess node : NODES) {
        String session = "/primacy/demo/sessions/" + node.name();
        Set<Long> writes = new HashSet<>();
        await(node.name() + " renews its session")
            .atMost(LIMIT)
            .pollInterval(LedgerNode.INTERVAL)
            .ignoreExceptionsInstanceOf(KeeperException.class) // The servers may be electing.
            .until(() -> {
              writes.add(client.exists(session, false).getMzxid());
              return writes.size() > RENEWALS;
            });
      }
    } finally {
      client.close();
    }
    awaitLeader(node -> true);
    assertEquals(last.token(), lastAppend().token());
  }

  private static ZooKeeper connect(List<String> servers) {
    try {
      return new ZooKeeper(String.join(",", servers), (int) LIMIT.toMillis(), event -> {});
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
