package io.primacy.election.node.supervise;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.primacy.election.node.config.WatchdogConfig;
import io.primacy.election.node.config.WatchdogConfig.Restarts;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests what a supervisor reads from a node's process, even if that process has already died. */
@Timeout(300)
class HeartbeatServerTest {

  private final HeartbeatMonitor monitor =
      new HeartbeatMonitor(
          new WatchdogConfig(
              Duration.ofHours(1),
              Duration.ofSeconds(10),
              new Restarts(Duration.ofSeconds(1), Duration.ofSeconds(1), 1, Duration.ofMinutes(1)),
              Optional.empty()),
          System.nanoTime());
  private final HeartbeatServer listening = HeartbeatServer.start(monitor, Optional.empty());

  @Test
  void theOutputOfADeadProcessIsReadCompletely() throws Exception {
    say("run 5eed\nbeat\n");
    assertEquals(Optional.of("5eed"), listening.awaitRunId());
    assertNothingIsLeft();
  }

  @Test
  void aProcessWithoutOutputHasNoRunId() throws Exception {
    assertEquals(Optional.empty(), listening.awaitRunId());
    assertNothingIsLeft();
  }

  @Test
  void theFirstWellFormedRunIdIsUsed() throws Exception {
    say("run no number\nhello\nrun 1\nrun 2\n" + "x".repeat(1000) + "\nrun");
    assertEquals(Optional.of("1"), listening.awaitRunId());
  }

  @Test
  void aHeartbeatGivesTheProcessItsStallLimit() throws Exception {
    say("beat\n");

    assertThat(listening.awaitRunId()).isEmpty();

    assertThat(monitor.stalledFor(System.nanoTime() + Duration.ofMinutes(1).toNanos())).isZero();
  }

  @Test
  void aProcessThatHasKeptTryingToCloseItsSessionLeavesNoRunId() throws Exception {
    say("run 5eed\nstayed\n");

    assertEquals(Optional.empty(), listening.awaitRunId());
  }

  @Test
  void onlyTheOwnerCanAccessTheSocketDirectory() throws Exception {
    assertEquals(
        "rwx------",
        PosixFilePermissions.toString(
            Files.getPosixFilePermissions(listening.socket().getParent())));
    assertThat(listening.awaitRunId()).isEmpty();
  }

  private void say(String what) throws IOException {
    try (SocketChannel channel =
        SocketChannel.open(UnixDomainSocketAddress.of(listening.socket()))) {
      channel.write(ByteBuffer.wrap(what.getBytes(StandardCharsets.US_ASCII)));
    }
  }

  private void assertNothingIsLeft() {
    assertFalse(Files.exists(listening.socket().getParent()), "its directory is left");
  }
}
