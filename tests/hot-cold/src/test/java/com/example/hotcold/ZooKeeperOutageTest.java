package com.example.hotcold;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.inject.Guice;
import io.primacy.election.EndReason;
import io.primacy.election.service.Activation;
import io.primacy.election.service.Component;
import io.primacy.guice.PrimacyBinder;
import io.primacy.guice.PrimacyModule;
import io.primacy.guice.PrimacyService;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.testcontainers.containers.GenericContainer;

/**
 * Runs a Guice node against ZooKeeper in a container. A copy needs JUnit 5, {@code primacy-guice},
 * {@code primacy-election-zookeeper} and {@code org.testcontainers:testcontainers}.
 *
 * <p>Testcontainers pulls helper images. If your build cannot, set {@code
 * TESTCONTAINERS_RYUK_DISABLED} and {@code TESTCONTAINERS_CHECKS_DISABLE} to {@code true}. If it
 * runs in a container itself, also set {@code TESTCONTAINERS_HOST_OVERRIDE} to Docker's host.
 */
@Tag("containers")
class ZooKeeperOutageTest {

  private static final String IMAGE = System.getProperty("zookeeper.image", "zookeeper:3.9.7");

  @Test
  @Timeout(300)
  void theComponentStopsWhileTheLeaderIsCutOff() throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    try (GenericContainer<?> zookeeper = new GenericContainer<>(IMAGE)) {
      zookeeper.withExposedPorts(2181).start();
      String address = zookeeper.getHost() + ":" + zookeeper.getMappedPort(2181);
      try (PrimacyService node = node(address, new Work(events))) {
        node.start();
        assertEquals("started", events.take());

        // As in a network partition, the connection stays open, but nothing answers.
        zookeeper.getDockerClient().pauseContainerCmd(zookeeper.getContainerId()).exec();
        assertEquals("stopped: LEASE_EXPIRED", events.take());

        zookeeper.getDockerClient().unpauseContainerCmd(zookeeper.getContainerId()).exec();
        assertEquals("started", events.take());
      }
    }
  }

  private static PrimacyService node(String address, Component work) {
    Map<String, String> settings =
        Map.of(
            "primacy.election.node", "n1",
            "primacy.election.provider", "zookeeper",
            "primacy.election.zookeeper.connect", address,
            "primacy.election.timing.lease", "4s",
            "primacy.elections", "ledger");
    return Guice.createInjector(
            new PrimacyModule(settings),
            binder -> PrimacyBinder.newBinder(binder).addComponent("ledger").toInstance(work))
        .getInstance(PrimacyService.class);
  }

  /** Replace this with your own component. */
  private record Work(BlockingQueue<String> events) implements Component {

    @Override
    public String name() {
      return "work";
    }

    @Override
    public void start(Activation activation) {
      events.add("started");
    }

    @Override
    public void stop(Activation activation, EndReason reason) {
      events.add("stopped: " + reason);
    }
  }
}
