package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.ElectionBackend;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client whose voter closes each connection, as one does that has too many. */
@Tag("service")
final class ClientReconnectTest {

  @Test
  void aClientWithoutALeaseConnectsLessThanOnceASecond() throws Exception {
    AtomicInteger connections = new AtomicInteger();
    try (ServerSocket voter = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Thread accepting = new Thread(() -> refuse(voter, connections), "voter");
      accepting.start();
      ElectionBackend client = open(voter);
      try (client) {
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(5));
        int before = connections.get();
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(10));
        int later = connections.get() - before;
        assertThat(before).as(before + " connections, then " + later + " in 10 s").isGreaterThan(0);
        assertThat(later)
            .as(before + " connections, then " + later + " in 10 s")
            .isLessThanOrEqualTo(10);
      }
    }
  }

  private static ElectionBackend open(ServerSocket voter) {
    return TestVoters.open(
        "n9",
        Map.of("connect", "127.0.0.1:" + voter.getLocalPort()),
        Duration.ofMillis(2500),
        Duration.ofSeconds(10));
  }

  private static void refuse(ServerSocket voter, AtomicInteger connections) {
    try {
      while (true) {
        voter.accept().close();
        connections.incrementAndGet();
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }
}
