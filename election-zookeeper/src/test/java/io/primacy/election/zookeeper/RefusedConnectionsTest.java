package io.primacy.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers that close each connection, as they do with too many clients or without a majority. */
@Tag("service")
final class RefusedConnectionsTest {

  private final AtomicInteger connections = new AtomicInteger();

  @Test
  void aNodeWithoutALeaseTriesAgainOnlyEveryFewSeconds() throws Exception {
    try (ServerSocket server = refuse();
        ZookeeperBackend node = Nodes.open("127.0.0.1:" + server.getLocalPort())) {
      node.read(Nodes.key("ledger"));
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(7));
      int before = connections.get();
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(12));
      int later = connections.get() - before;
      assertThat(before).as(before + " connections, then " + later + " in 12 s").isGreaterThan(0);
      assertThat(later)
          .as(before + " connections, then " + later + " in 12 s")
          .isLessThanOrEqualTo(4);
    }
  }

  private ServerSocket refuse() throws IOException {
    ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    Thread accepting =
        new Thread(
            () -> {
              try {
                while (true) {
                  server.accept().close();
                  connections.incrementAndGet();
                }
              } catch (IOException closed) {
                // The test is over.
              }
            },
            "server");
    accepting.start();
    return server;
  }
}
