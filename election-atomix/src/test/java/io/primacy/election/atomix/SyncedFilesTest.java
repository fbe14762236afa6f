package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.utils.time.WallClockTimestamp;
import java.nio.file.Path;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A new file survives a power failure only if both it and its directory were synced. */
@Tag("service")
final class SyncedFilesTest {

  @TempDir Path scratch;

  /* Otherwise the voter could come back with a term but no log, and would refuse to start. */
  @Test
  void theFirstSegmentIsSyncedBeforeTheVoterTakesPart() throws Throwable {
    try (TestVoters voters = TestVoters.of("n1", "n2", "w")) {
      assertThat(syncedDuring(() -> voters.start("n1")))
          .contains(log(voters).resolve("election-1.log"), log(voters));
    }
  }

  @Test
  void theDirectoryIsSyncedForEachFurtherSegment() throws Throwable {
    try (TestVoters voters = TestVoters.of("n1").with("segment-size", "131072")) {
      TestVoters.commit(voters.start("n1"), "a", 0, " ".repeat(50_000));
      TestVoters.commit(voters.voter("n1"), "b", 0, " ".repeat(50_000));

      assertThat(
              syncedDuring(() -> TestVoters.commit(voters.voter("n1"), "c", 0, " ".repeat(50_000))))
          .contains(log(voters));
    }
  }

  @Test
  void theDirectoryIsSyncedForASnapshotAndForTheLogThatFollowsIt() throws Throwable {
    try (TestVoters voters = TestVoters.of("n1", "n2", "w")) {
      voters.start("n1");
      RaftContext raft = voters.raft("n1"); // Idle, because it waits for the others.
      Snapshot snapshot = raft.getSnapshotStore().newSnapshot(10, new WallClockTimestamp());
      snapshot.openWriter().close();

      assertThat(syncedDuring(snapshot::complete)).contains(log(voters));
      assertThat(syncedDuring(() -> raft.getLogWriter().reset(11))).contains(log(voters));
    }
  }

  @Test
  void aSingleVoterSyncsAWriteAlthoughItSendsItToNobody() throws Throwable {
    try (TestVoters voters = TestVoters.started("n1")) {
      voters.awaitLeader();

      assertThat(syncedDuring(() -> TestVoters.commit(voters.voter("n1"), "a", 0, "one")))
          .contains(log(voters).resolve("election-1.log"));
    }
  }

  @Test
  void aVoterSyncsItsEntriesBeforeItCountsAsCaughtUp() throws Throwable {
    try (TestVoters voters = TestVoters.of("n1", "n2", "w")) {
      voters.start("n1");
      voters.stop("n1");
      new Readmission.TermFile(voters.directory("n1")).write("1 1");
      AtomixVoter voter = voters.start("n1").voter();
      RaftContext raft = voter.raft();

      List<Path> synced =
          syncedDuring(
              () -> {
                raft.getThreadContext()
                    .execute(() -> raft.getLogWriter().append(new InitializeEntry(1, 1)));
                await("it has caught up").until(voter::mayVote);
              });

      assertThat(synced).contains(log(voters).resolve("election-1.log"));
    }
  }

  private static Path log(TestVoters voters) {
    return voters.directory("n1").resolve("log");
  }

  private List<Path> syncedDuring(Executable action) throws Throwable {
    Path events = scratch.resolve("syncs.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      action.execute();
      recording.stop();
      recording.dump(events);
    }
    return RecordingFile.readAllEvents(events).stream()
        .map(event -> Path.of(event.getString("path")))
        .toList();
  }
}
