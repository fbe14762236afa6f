package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Settings;
import io.primacy.election.tck.internal.wire.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node, its supervisor and commands share one file with a fixed address. */
@Tag("service")
final class ClientPortTest {

  private final int port = FreePorts.one();
  private TestVoters voters;

  @BeforeEach
  void startVoter() throws IOException {
    voters = TestVoters.started("n1");
  }

  @AfterEach
  void stopVoter() {
    voters.close();
  }

  @Test
  void aCommandUsesTheAddressWhileItIsFree() {
    try (ElectionBackend command = open(true)) {
      assertThat(FreePorts.isFree(port)).isFalse();
      assertGetsHints(command, "a");
    }
  }

  @Test
  void aCommandWorksBesideTheNode() {
    try (ElectionBackend node = open(false);
        ElectionBackend command = open(true)) {
      assertGetsHints(command, "a");
      assertGetsHints(node, "b");
    }
  }

  @Test
  void theNodeTakesTheAddressOverFromItsSupervisor() {
    try (ElectionBackend supervisor = open(true)) {
      assertGetsHints(supervisor, "a"); // Now the voter has a connection to that address.

      try (ElectionBackend node = open(false)) {
        assertGetsHints(node, "b");
        assertThat(TestVoters.commit(supervisor, "c", 0, "still works")).isPositive();
      }
    }
  }

  @Test
  void aNodeKeepsItsAddressFromASecondNode() {
    try (ElectionBackend node = open(false)) {
      assertThatThrownBy(() -> open(false))
          .hasMessageContaining("cannot listen at 127.0.0.1:" + port);

      assertGetsHints(node, "a");
    }
  }

  /* The client does not poll in time, so only the voter's event can name the version. */
  private void assertGetsHints(ElectionBackend client, String name) {
    List<Long> hints = new CopyOnWriteArrayList<>();
    client.watch(TestVoters.key(name), hints::add);
    AtomicLong version = new AtomicLong(TestVoters.commit(client, name, 0, "first"));

    await("a hint with a version")
        .until(() -> {
          String value = "after " + version;
          version.set(TestVoters.commit(voters.voter("n1"), name, version.get(), value));
          return hints.stream().anyMatch(hint -> hint > 0);
        });
  }

  private ElectionBackend open(boolean clientOnly) {
    Settings settings =
        TestVoters.checked(
            Map.of("members", voters.members(), "address", "127.0.0.1:" + port, "poll", "5m"));
    Duration lease = TestVoters.LEASE;
    return new AtomixProvider()
        .open(
            new BackendContext(
                "test", "n9", settings, lease, lease, Environment.system(), clientOnly));
  }
}
