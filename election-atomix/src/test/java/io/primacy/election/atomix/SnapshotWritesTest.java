package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.utils.time.WallClockTimestamp;
import io.primacy.testing.LogCapture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.logging.Level;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("service")
final class SnapshotWritesTest {

  @Test
  void aVoterLogsThatItCannotStoreItsSnapshot() throws Exception {
    try (TestVoters voters = TestVoters.of("n1").with("segment-size", "131072");
        LogCapture log = TestVoters.captureLog()) {
      voters.start("n1");
      for (int i = 0; i < 8; i++) { // Only complete segments are replaced by a snapshot.
        TestVoters.commit(voters.voter("n1"), "x" + i, 0, " ".repeat(30_000));
      }
      RaftContext raft = voters.raft("n1");
      Path directory = voters.directory("n1").resolve("log");
      for (long index = 1; index < raft.getLastApplied() + 100; index++) {
        Files.createDirectories(directory.resolve("election-" + index + ".snapshot"));
      }

      raft.getThreadContext().execute(raft::compact);

      await().until(() -> !log.messages(Level.SEVERE).isEmpty());
      assertThat(log.messages(Level.SEVERE))
          .singleElement()
          .asString()
          .contains("could not be stored in " + directory, "restart this process");
    }
  }

  @Test
  void aVoterThatHasStoppedWritesNoSnapshot() throws Exception {
    try (TestVoters voters = TestVoters.of("n1", "n2", "w")) {
      voters.start("n1");
      Snapshot late =
          voters.raft("n1").getSnapshotStore().newTemporarySnapshot(10, new WallClockTimestamp());
      late.openWriter().close();
      voters.stop("n1");

      assertThatThrownBy(late::persist).hasMessage("the voter has stopped");

      assertThat(voters.directory("n1").resolve("log"))
          .isDirectoryNotContaining("glob:**.snapshot");
    }
  }
}
