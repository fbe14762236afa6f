package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.ElectionBackend;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client whose voter closes each connection, as one does that has too many. */
@Tag("service")
final class ClientReconnectTest {

  /* ReconnectPauseTest follows the pauses up to their limit. A busy machine only lengthens them. */
  @Test
  void aClientWithoutALeaseConnectsLessThanOnceASecond() throws Exception {
    try (ServerSocket voter = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      voter.setSoTimeout(120_000);
      ElectionBackend client = open(voter);
      try (client) {
        long previous = refuse(voter);
        for (long pauseMillis : List.of(300L, 600L, 1_200L)) {
          long next = refuse(voter);
          assertThat(Duration.ofNanos(next - previous))
              .isGreaterThan(Duration.ofMillis(pauseMillis));
          previous = next;
        }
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

  /** Closes the next connection, and returns a time before the client can have noticed that. */
  private static long refuse(ServerSocket server) throws IOException {
    Socket connection = server.accept();
    try (connection) {
      return System.nanoTime();
    }
  }
}
