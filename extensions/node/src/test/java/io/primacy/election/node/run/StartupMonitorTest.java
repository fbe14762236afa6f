package io.primacy.election.node.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Timing;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.console.NodeEvent;
import io.primacy.election.service.ElectionService;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Why a node cannot become a candidate. */
class StartupMonitorTest {

  @TempDir Path directory;

  @Test
  void aNodeWhoseNameIsInUseReportsTheCause() throws Exception {
    NodeConfig config = read("n1");
    BlockingQueue<NodeEvent> events = new LinkedBlockingQueue<>();
    try (SimulatedStore store = SimulatedStore.in(Environment.system());
        Elections first = elections(read("n1"), store);
        Elections second = elections(config, store)) {
      first.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork());
      var _ = first.election("ledger").awaitLeadership(Duration.ofMinutes(1));
      ElectionService service =
          ElectionService.builder(second).candidate("ledger", Candidacy.plain()).build();
      service.start();
      Thread monitor = monitor(service, config, events);
      try {
        NodeEvent event = assertInstanceOf(NodeEvent.class, events.poll(1, TimeUnit.MINUTES));
        assertThat(event.kind()).isEqualTo("waiting");
        assertThat(event.toString())
            .contains("another process runs as this node", "primacy.election.node");
      } finally {
        monitor.interrupt();
        monitor.join();
      }
    }
  }

  @Test
  @Tag("slow")
  void aLostSessionIsExplainedWithoutANewConnection() throws Exception {
    NodeConfig config = read("n1, timing.lease = 1s");
    BlockingQueue<NodeEvent> events = new LinkedBlockingQueue<>();
    try (SimulatedStore store = SimulatedStore.in(Environment.system());
        Elections elections = store.elections("n1", Timing.ofLease(Duration.ofSeconds(3)))) {
      ElectionService service =
          ElectionService.builder(elections).candidate("ledger", Candidacy.plain()).build();
      service.start();
      var _ = elections.election("ledger").awaitLeadership(Duration.ofMinutes(1));
      Thread monitor = monitor(service, config, events);
      try {
        store.disconnect("n1");

        NodeEvent event = assertInstanceOf(NodeEvent.class, events.poll(1, TimeUnit.MINUTES));
        assertThat(event.kind()).isEqualTo("waiting");
        // A new connection would go to the file's ZooKeeper, and name it.
        assertThat(event.sentence()).doesNotContain("127.0.0.1");
      } finally {
        store.reconnect("n1");
        monitor.interrupt();
        monitor.join();
      }
    }
  }

  private static Thread monitor(
      ElectionService service, NodeConfig config, BlockingQueue<NodeEvent> events) {
    Thread monitor =
        new Thread(() -> {
          try {
            new StartupMonitor(service.status(), config, events::add).awaitFailure();
          } catch (InterruptedException e) {
            // The test has ended.
          }
        });
    monitor.start();
    return monitor;
  }

  private static Elections elections(NodeConfig config, SimulatedStore store) {
    return Elections.open(
        ElectionsConfig.builder().node(config.elections().node()).provider(store).build());
  }

  private NodeConfig read(String node) throws Exception {
    String text =
        """
        primacy {
          election { node = %s, provider = zookeeper, zookeeper.connect = "127.0.0.1:1" }
          elections = [ { name = ledger } ]
        }
        """;
    return NodeConfig.read(
        Files.writeString(directory.resolve(node + ".conf"), text.formatted(node)));
  }
}
