package io.primacy.election.atomix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.voters.RefusedVoters;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Invalid settings and damaged logs each cause one clear error, and no file is overwritten. */
@Tag("service")
final class BadInputTest extends RefusedVoters<TestVoters> {

  BadInputTest() {
    super("atomix", "data-dir", List.of("identity", "arrival", "log/election-1.log"));
  }

  @Override
  protected TestVoters voters(String... ids) throws IOException {
    return TestVoters.of(ids);
  }

  @Override
  protected ElectionBackend open(String node, Map<String, String> settings) {
    return TestVoters.open(node, settings);
  }

  @Test
  void aNodeThatIsNotAMemberIsRefused() throws IOException {
    requireRefusal(
        "n9", settings("segment-size", "131072"), "n9 is not in primacy.election.atomix.members");
  }

  @Test
  void twoVotersWorkIfExplicitlyAllowed() throws Exception {
    try (TestVoters voters = TestVoters.of("n1", "n2").with("allow-two-voters", "true")) {
      voters.startAll();
      voters.awaitLeader();

      assertThat(TestVoters.commit(voters.voter("n1"), "x", 0, "first")).isGreaterThan(0);
    }
  }

  @Test
  void anExposedVoterWithoutTlsIsRefused() throws IOException {
    requireRefusal(
        "n1",
        settings("bind", "192.0.2.1"), // Not an address of any machine.
        "must not listen at 192.0.2.1:",
        "without TLS",
        "primacy.election.atomix.insecure = true");
  }

  @Test
  void aLogWithADamagedEntryIsRefusedAndLeftUnchanged() throws Exception {
    try (TestVoters voters = written()) {
      Path log = voters.directory("n1").resolve("log/election-1.log");
      byte[] before = damage(log, 100);

      requireRefusal("n1", voters.settings("n1"), "is damaged", "entry ", "docs/stores/atomix.md");
      assertArrayEquals(before, Files.readAllBytes(log), "overwritten");
    }
  }

  @Test
  void aTruncatedLogIsRefused() throws Exception {
    try (TestVoters voters = written()) {
      Path log = voters.directory("n1").resolve("log/election-1.log");
      try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
        file.truncate(200);
      }

      requireRefusal("n1", voters.settings("n1"), "is damaged", "cut off");
    }
  }

  @Test
  void aLogWithoutItsTermIsRefused() throws Exception {
    try (TestVoters voters = written()) {
      Files.delete(voters.directory("n1").resolve("log/election.meta"));

      requireRefusal("n1", voters.settings("n1"), "is damaged", "election.meta");
    }
  }

  @Test
  void aMissingLogSegmentIsRefused() throws Exception {
    try (TestVoters voters = written()) {
      Files.delete(voters.directory("n1").resolve("log/election-1.log"));

      requireRefusal("n1", voters.settings("n1"), "is damaged", "there are no entries");
    }
  }

  @Test
  void aLogThatLacksItsBeginningIsRefused() throws Exception {
    try (TestVoters voters = written()) {
      Path log = voters.directory("n1").resolve("log/election-1.log");
      try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
        file.write(ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 0, 0, 0, 9}), 12);
      }

      requireRefusal("n1", voters.settings("n1"), "begins with entry 9", "no snapshot");
    }
  }

  @Test
  void aReadFailsWhileThePeersAreMissing() throws IOException {
    try (ElectionBackend alone = TestVoters.open("n1", withoutPeers(), Duration.ofMillis(700))) {
      BackendException refused =
          (BackendException)
              assertThrows(RuntimeException.class, () -> TestVoters.read(alone, "x")).getCause();
      assertThat(refused.getMessage()).contains("waits until each of the others");
    }
  }

  /* The peers never come, and the voter's timeouts outlast the test's. */
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aVoterOpensWithoutWaitingForItsPeers() throws IOException {
    Duration timeout = Duration.ofMinutes(10);
    try (ElectionBackend alone = TestVoters.open("n1", withoutPeers(), timeout, timeout)) {
      assertThat(alone.read(TestVoters.key("x"))).isNotCompleted();
    }
  }

  private Map<String, String> withoutPeers() throws IOException {
    Map<String, String> settings = settings("segment-size", "131072");
    List<Integer> ports = FreePorts.inRows(3, 1);
    settings.put(
        "members",
        "n1=127.0.0.1:%s,n2=127.0.0.1:%s,w=127.0.0.1:%s"
            .formatted(ports.get(0), ports.get(1), ports.get(2)));
    return settings;
  }
}
