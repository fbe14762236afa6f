package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Invalid settings and damaged logs each cause one clear error, and no file is overwritten. */
@Tag("service")
final class BadInputTest extends RefusedVoters<TestVoters> {

  BadInputTest() {
    super(
        "raft",
        "log-dir",
        List.of("identity", "log/entries.raft", "log/snapshot", "log/metadata.raft"));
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
  void twoVotersWorkIfExplicitlyAllowed() throws Exception {
    try (TestVoters voters = TestVoters.of("n1", "n2").with("allow-two-voters", "true")) {
      voters.startAll();
      voters.awaitLeader();

      assertEquals(
          TestVoters.FIRST_VERSION, TestVoters.commit(voters.voter("n1"), "x", 0, "first"));
    }
  }

  @Test
  void aClientWithoutVotersIsRefused() {
    requireRefusal(
        "n1", new HashMap<>(Map.of()), "needs the address of a voter", "election.raft.members");
  }

  @Test
  void aLogWithADamagedEntryIsRefusedAndLeftUnchanged() throws Exception {
    try (TestVoters voters = written()) {
      Path log = voters.directory("n1").resolve("log/entries.raft");
      byte[] before = damage(log, 60);

      requireRefusal("n1", voters.settings("n1"), "is damaged", "docs/stores/raft.md");
      assertArrayEquals(before, Files.readAllBytes(log), "overwritten");
    }
  }

  @Test
  void aTruncatedLogIsRefused() throws Exception {
    try (TestVoters voters = written()) {
      Path log = voters.directory("n1").resolve("log/entries.raft");
      try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
        file.truncate(100);
      }

      requireRefusal("n1", voters.settings("n1"), "is damaged", "were committed");
    }
  }

  @Test
  void aDamagedSnapshotIsRefused() throws Exception {
    try (TestVoters voters = TestVoters.of("n1", "n2", "w").with("snapshot-after", "1024")) {
      voters.startAll();
      voters.awaitLeader();
      write(voters);
      await("a snapshot").until(() -> Files.exists(voters.directory("n1").resolve("log/snapshot")));
      voters.stop("n1");
      damage(voters.directory("n1").resolve("log/snapshot"), 20);

      requireRefusal("n1", voters.settings("n1"), "is damaged", "snapshot");
    }
  }

  @Test
  void aPartlyWrittenLastEntryDoesNotPreventTheStart() throws Exception {
    try (TestVoters voters = written()) {
      Path log = voters.directory("n1").resolve("log/entries.raft");
      long end = end(log);
      try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
        file.write(ByteBuffer.wrap(new byte[] {1, 0, 0, 0, 99, 0, 0, 0}), end);
      }

      voters.start("n1");

      await("it takes part").until(() -> TestVoters.isOpen(voters.voter("n1")));
    }
  }

  @Test
  void aReadFailsWhileThePeersAreMissing() throws IOException {
    try (ElectionBackend alone = TestVoters.open("n1", withoutPeers(), Duration.ofMillis(700))) {
      BackendException refused =
          (BackendException)
              assertThrows(RuntimeException.class, () -> TestVoters.read(alone, "x")).getCause();
      assertThat(refused.getMessage()).contains("start n2 and w,");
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
    Map<String, String> settings = settings("snapshot-after", "4096");
    List<Integer> ports = FreePorts.inRows(3, TestVoters.PORTS_EACH);
    settings.put(
        "members",
        "n1=127.0.0.1:%s,n2=127.0.0.1:%s,w=127.0.0.1:%s"
            .formatted(ports.get(0), ports.get(1), ports.get(2)));
    return settings;
  }

  private static long end(Path log) throws Exception {
    byte[] bytes = Files.readAllBytes(log);
    int end = bytes.length;
    while (end > 0 && bytes[end - 1] == 0) {
      end--;
    }
    // A checksum may end in zeros; then more than the rest of the file is overwritten with it.
    return end;
  }
}
