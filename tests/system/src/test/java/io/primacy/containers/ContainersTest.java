package io.primacy.containers;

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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * One fault at a time in three ZooKeeper servers and two nodes, each in a container. After each
 * fault, the cluster must recover.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("containers")
class ContainersTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(2));
  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final Duration LIMIT = Duration.ofSeconds(45);
  private static final int STABLE_APPENDS = 5;
  private static final int APPENDS_IN_TWO_LEASES =
      (int) TIMING.lease().multipliedBy(2).dividedBy(LedgerNode.INTERVAL);

  private static final ZooKeeperStore STORE = new ZooKeeperStore(3);
  private static final List<ClusterProcess> NODES = new ArrayList<>();
  private static Cluster cluster;
  private static Timeline timeline;
  private static Path history;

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
  void aKilledLeaderIsReplacedAndIsACandidateAgain() throws Exception {
    ClusterProcess leader = leader();
    leader.kill(LIMIT);
    awaitOtherLeader();
    leader.start();
    awaitCandidate(begin, leader, LIMIT);
  }

  @Test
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
  void aDisconnectedServerCausesAtMostOneChange() throws Exception {
    ClusterProcess leader = STORE.leader().orElseThrow();
    ClusterProcess server =
        STORE.processes().stream().filter(other -> other != leader).findFirst().orElseThrow();
    server.disconnect(List.of());
    try {
      requireAtMostOneChange();
    } finally {
      server.reconnect(List.of());
    }
  }

  @Test
  void aDisconnectedLeaderOfTheServersCausesAtMostOneChange() throws Exception {
    ClusterProcess server = STORE.leader().orElseThrow();
    server.disconnect(List.of());
    try {
      requireAtMostOneChange();
    } finally {
      server.reconnect(List.of());
    }
  }

  @Test
  void aFrozenLeaderOfTheServersCausesAtMostOneChange() throws Exception {
    STORE.leader().orElseThrow().whileFrozen(this::requireAtMostOneChange);
  }

  @Test
  void aKilledLeaderOfTheServersCausesAtMostOneChange() throws Exception {
    ClusterProcess server = STORE.leader().orElseThrow();
    server.kill(LIMIT);
    try {
      requireAtMostOneChange();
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

  private void requireAtMostOneChange() throws InterruptedException {
    awaitLeader(node -> true);
    timeline.awaitAppends(
        timeline.size(),
        "a node leads for two leases",
        LIMIT,
        append -> true,
        APPENDS_IN_TWO_LEASES);
    long changes =
        Timeline.only(timeline.events(), Timeline.Accepted.class)
            .map(accepted -> accepted.entry().token())
            .filter(token -> token > last.token())
            .distinct()
            .count();
    assertThat(changes)
        .as(() -> "The leader changed " + changes + " times.")
        .isLessThanOrEqualTo(1);
  }
}
