package io.primacy.lab.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Timing;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.ZooKeeperStore;
import io.primacy.lab.exec.SupervisedNode.Line;
import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two supervised nodes with a ZooKeeper server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@NeedsLinux("env --default-signal")
class SupervisedNodesTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(4));
  private static final Duration TENTH = TIMING.lease().dividedBy(10);
  private static final Duration STALL = TIMING.lease().dividedBy(4);

  private Cluster cluster;
  private ClusterStore store;
  private String namespace = "";
  private int tests;
  private Timing timing = TIMING;
  private final List<SupervisedNode> nodes = new ArrayList<>();

  @BeforeAll
  void startTheStore() throws IOException, InterruptedException {
    cluster = Cluster.open();
    store = new ZooKeeperStore(1);
    store.start(cluster, TIMING, SupervisedNode.LIMIT);
  }

  @AfterAll
  void stopTheStore() {
    cluster.close();
  }

  @BeforeEach
  void useNewNamespace(TestInfo test) {
    namespace = "test-" + ++tests;
    timing = TIMING;
  }

  @AfterEach
  void closeNodes() {
    nodes.forEach(SupervisedNode::close);
    nodes.clear();
  }

  @Test
  @Tag("service")
  void theOtherNodeLeadsAfterAKillWithoutWaitingForTheLease() throws Exception {
    // The lease outlasts every wait, so any takeover proves that the session was closed.
    timing = Timing.ofLease(Timing.LONGEST_LEASE);
    SupervisedNode a = leading("n1");
    SupervisedNode b = candidate("n2");
    long before = a.await(0, "leads").number("token");
    int fromA = a.position();
    int fromB = b.position();

    a.child().destroyForcibly();

    assertThat(b.await(fromB, "leads").number("token")).isGreaterThan(before);
    assertEquals("closed", a.await(fromA, "session-closed").details().path("outcome").asString());
    assertEquals(137, a.await(fromA, "died").number("exitCode"));

    // The restarted node is a candidate and can take over in the same way.
    a.await(fromA, "candidate");
    int restarted = a.position();
    b.child().destroyForcibly();
    a.await(restarted, "leads");
    assertEquals("closed", b.await(fromB, "session-closed").details().path("outcome").asString());
  }

  @Test
  @Tag("soak")
  void aRestartedNodeKeepsItsNewSession() throws Exception {
    SupervisedNode a = leading("n1");
    candidate("n2");
    int from = a.position();
    a.child().destroyForcibly();

    Line stands = a.await(from, "candidate");

    Thread.sleep(timing.worstCaseFailover(0).toMillis());
    assertEquals(1, count(a, from, "candidate"), "there is only one new incarnation");
    assertThat(stands.number("incarnation")).as("the incarnation is higher").isGreaterThan(1);
  }

  @Test
  @Tag("soak")
  void aFrozenNodeIsKilledBeforeAnotherLeads() throws Exception {
    SupervisedNode a = leading("n1");
    SupervisedNode b = candidate("n2");
    int from = b.position();
    ProcessHandle child = a.child();

    long frozen = System.nanoTime();
    SupervisedNode.send("STOP", child.pid());

    Line leads = b.await(from, "leads");
    assertFalse(child.isAlive(), "the frozen node has ended before another leads");
    Line stalled = a.await(0, "stalled");
    assertEquals(child.pid(), stalled.number("pid"));
    assertThat(stalled.at()).as("it was killed first").isLessThan(leads.at());
    Duration gap = Duration.ofNanos(leads.at() - frozen);
    Duration bound = STALL.multipliedBy(2).plus(TENTH);
    System.out.printf("watchdog: the next leads %d ms after kill -STOP%n", gap.toMillis());
    assertThat(gap).as(() -> gap + " is more than " + bound).isLessThan(bound);
  }

  @Test
  @Tag("soak")
  void aNodeHandsOverAndEndsWhenItsSupervisorIsKilled() throws Exception {
    SupervisedNode a = leading("n1");
    SupervisedNode b = candidate("n2");
    ProcessHandle child = a.child();
    int from = b.position();
    long before = a.await(0, "leads").number("token");

    a.signal("KILL");

    a.await(0, "supervisor-died");
    a.await(0, "closed");
    Line leads = b.await(from, "leads");
    assertThat(a.await(0, "ended").at())
        .as("the old leader stopped first")
        .isLessThanOrEqualTo(leads.at());
    assertThat(leads.number("token")).as("the token is higher").isGreaterThan(before);
    child.onExit().get(SupervisedNode.LIMIT.toSeconds(), java.util.concurrent.TimeUnit.SECONDS);
    assertFalse(child.isAlive(), "the node has ended");
  }

  @ParameterizedTest
  @Tag("soak")
  @ValueSource(strings = {"TERM", "INT"})
  void aSignalToTheSupervisorEndsTheNodeInOrder(String signal) throws Exception {
    SupervisedNode a = leading("n1");
    ProcessHandle child = a.child();

    a.signal(signal);

    assertEquals(0, a.awaitExit());
    a.await(0, "closed");
    assertEquals(0, a.await(0, "died").number("exitCode"));
    assertFalse(child.isAlive(), "the node has ended");
    assertEquals(1, count(a, 0, "supervised"), "it was not started again");
    assertEquals(List.of(), a.others(), "each line is an event");
  }

  @Test
  @Tag("soak")
  void aHangupSignalReloadsTheConfiguration() throws Exception {
    SupervisedNode a = leading("n1");

    a.signal("HUP");

    a.await(0, "reloaded");
    assertTrue(a.child().isAlive(), "the node still runs");
    assertEquals(1, count(a, 0, "supervised"), "it was not started again");
  }

  private SupervisedNode leading(String name) throws IOException, InterruptedException {
    SupervisedNode node = start(name);
    node.awaitStart(0, "leads");
    return node;
  }

  private SupervisedNode candidate(String name) throws IOException, InterruptedException {
    SupervisedNode node = start(name);
    node.awaitStart(0, "candidate");
    return node;
  }

  private SupervisedNode start(String name) throws IOException {
    String text =
        """
        primacy {
          election {
            node = %s
            namespace = %s
            provider = zookeeper
            timing.lease = %dms
            timing.stagger = %dms
            zookeeper.connect = "%s"
          }
          elections = [ { name = ledger } ]
          watchdog { stall-limit = %dms, restart.first-pause = 100ms }
        }
        """
            .formatted(
                name,
                namespace,
                timing.lease().toMillis(),
                TIMING.stagger().toMillis(), // Must not grow with the lease.
                store.settings(name).get("connect"),
                timing.lease().dividedBy(4).toMillis());
    SupervisedNode node = SupervisedNode.start(cluster.directory(), namespace + name, text);
    nodes.add(node);
    return node;
  }

  private static long count(SupervisedNode node, int from, String event) {
    return node.all().stream().skip(from).filter(line -> line.event().equals(event)).count();
  }
}
