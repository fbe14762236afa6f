package io.primacy.lab.exec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Actor;
import io.primacy.election.Directives.Directive;
import io.primacy.election.Elections;
import io.primacy.election.Timing;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterProcess;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.ZooKeeperStore;
import io.primacy.lab.exec.SupervisedNode.Line;
import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A supervised node whose ZooKeeper server loses all data while the node runs. */
@Tag("soak")
@NeedsLinux("env --default-signal")
class WipedStoreTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(2));

  private Cluster cluster;
  private ClusterStore store;

  @BeforeEach
  void startTheStore() throws IOException, InterruptedException {
    cluster = Cluster.open();
    store = new ZooKeeperStore(1);
    store.start(cluster, TIMING, Duration.ofSeconds(30));
  }

  @AfterEach
  void stopTheStore() {
    cluster.close();
  }

  @Test
  void theSupervisorClosesSessionsInTheNewStore() throws Exception {
    try (SupervisedNode a = SupervisedNode.start(cluster.directory(), "n1", config())) {
      a.await(0, "leads");
      writeOften();
      ClusterProcess server = store.processes().get(0);
      int before = a.position();
      server.kill(SupervisedNode.LIMIT);
      a.await(before, "session-unreadable");
      deleteData();
      server.start();
      // A node that has read the old store rejects the new one, so it is started again.
      int wiped = a.position();
      a.child().destroyForcibly();
      a.await(wiped, "leads");
      a.await(before, "session-readable");
      int from = a.position();

      ProcessHandle child = a.child();
      child.destroyForcibly();

      Line reaped = a.await(from, "session-closed", line -> line.number("pid") == child.pid());
      assertEquals("closed", reaped.details().path("outcome").asString());
      a.await(from, "leads");
      assertEquals(1, count(a, before, "session-unreadable"), "reported once");
    }
  }

  /* The versions of the old store must stay above those of the new store during the test. */
  private void writeOften() {
    Actor actor = new Actor("alice", "many changes");
    try (Elections desk =
        Elections.open(NodeConfig.read(cluster.directory().resolve("n1.conf")).clientConfig())) {
      for (int priority = 0; priority < 500; priority++) {
        desk.operations()
            .set("ledger", Directive.priority("n1", priority, actor, System.currentTimeMillis()))
            .toCompletableFuture()
            .join();
      }
    }
  }

  private void deleteData() {
    Path data = cluster.directory().resolve("zookeeper-1").resolve("version-2");
    try (Stream<Path> files = Files.walk(data)) {
      List<Path> all = files.sorted(Comparator.reverseOrder()).toList();
      for (Path file : all) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long count(SupervisedNode node, int from, String event) {
    return node.all().stream().skip(from).filter(line -> line.event().equals(event)).count();
  }

  private String config() {
    return """
    primacy {
      election {
        node = n1
        namespace = wiped
        provider = zookeeper
        timing.lease = %dms
        zookeeper.connect = "%s"
      }
      elections = [ { name = ledger } ]
      watchdog { stall-limit = 1s, restart.first-pause = 100ms }
    }
    """
        .formatted(TIMING.lease().toMillis(), store.settings("n1").get("connect"));
  }
}
