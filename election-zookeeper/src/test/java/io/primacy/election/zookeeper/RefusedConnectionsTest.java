package io.primacy.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers that close each connection, as they do with too many clients or without a majority. */
@Tag("service")
final class RefusedConnectionsTest {

  /*
   * On its own, ZooKeeper's client waits one to two seconds each time. ReconnectBackoffTest follows the
   * pauses up to their limit. A busy machine only lengthens them.
   */
  @Test
  void aNodeWithoutALeaseTriesAgainOnlyEveryFewSeconds() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        ZookeeperBackend node = Nodes.open("127.0.0.1:" + server.getLocalPort())) {
      server.setSoTimeout(120_000);
      node.read(Nodes.key("ledger"));
      long first = refuse(server);
      long second = refuse(server);
      long third = refuse(server);

      assertThat(Duration.ofNanos(second - first)).isGreaterThan(Duration.ofSeconds(1));
      assertThat(Duration.ofNanos(third - second)).isGreaterThan(Duration.ofSeconds(2));
    }
  }

  /** Closes the next connection, and returns a time before the client can have noticed that. */
  private static long refuse(ServerSocket server) throws IOException {
    Socket connection = server.accept();
    try (connection) {
      return System.nanoTime();
    }
  }
}
