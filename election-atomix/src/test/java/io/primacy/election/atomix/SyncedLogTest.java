package io.primacy.election.atomix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.atomix.storage.journal.SegmentedJournal;
import io.primacy.testing.Fields;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.Syncs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log of an idle voter, which syncs nothing unless the test makes it. */
@Tag("service")
final class SyncedLogTest {

  @AutoClose private final LoneVoter voter = new LoneVoter();
  private Path log;

  SyncedLogTest() throws IOException {}

  @BeforeEach
  void appendThree() throws IOException {
    voter.restartAt(1, 0);
    voter.append(3);
    log = voter.log();
  }

  @Test
  void eachChangeOfTheLogNeedsANewSync() throws Exception {
    assertThat(Syncs.during(this::sync)).contains(segment(1));

    voter.append(1);
    assertThat(Syncs.during(this::sync)).as("after an append").contains(segment(1));

    voter.onRaftThread(raft -> raft.getLogWriter().truncate(2));
    assertThat(Syncs.during(this::sync)).as("after a truncation").contains(segment(1));
  }

  @Test
  void aNewSegmentIsSyncedBeforeItsDirectory() throws Exception {
    assertThat(Syncs.during(voter::fillSegment)).containsSubsequence(segment(1), segment(2), log);
  }

  /* Otherwise a power cut could leave a marker without its segment, or a segment after a gap. */
  @Test
  void aTruncationSyncsTheDeletionOfMarkerAndSegmentBeforeItErasesEntries() throws Exception {
    voter.fillSegment();

    List<Path> synced =
        Syncs.during(() -> voter.onRaftThread(raft -> raft.getLogWriter().truncate(1)));

    assertThat(synced).containsSubsequence(log, log, segment(1));
  }

  @Test
  void committedEntriesAreNotErased() {
    voter.onRaftThread(raft -> raft.setCommitIndex(3));

    assertThatThrownBy(() -> voter.onRaftThread(raft -> raft.getLogWriter().truncate(1)))
        .hasCauseInstanceOf(IndexOutOfBoundsException.class);

    voter.restart();
    assertThat(voter.raft().getLogWriter().getLastIndex()).isEqualTo(3);
  }

  @Test
  void eachStepOfAReplacementIsSynced() throws Exception {
    byte[] withEntries = Files.readAllBytes(segment(1));
    SegmentedJournal<?> journal = LogReaders.journal(voter.raft().getLog());

    assertThat(Syncs.during(() -> LogReplacement.begin(journal, 1))).contains(log);

    Files.write(segment(1), withEntries);
    assertThat(Syncs.during(() -> LogReplacement.recover(log, AtomixVoter.GROUP)))
        .containsSubsequence(segment(1), log);
  }

  @Test
  void aReplacementThatStoppedBetweenTwoSegmentsIsUndone() throws IOException {
    voter.fillSegment();
    Files.move(segment(1), log.resolve("election-1.log.before-100"));

    LogReplacement.recover(log, AtomixVoter.GROUP);

    assertThat(segment(1)).exists();
  }

  @Test
  @NeedsLinux("/dev/null cannot be synced")
  void aVoterNeitherStoresNorCommitsAfterAFailedSync() throws Exception {
    Method force = SafeRaftContext.class.getDeclaredMethod("force", FileChannel.class);
    force.setAccessible(true);
    try (FileChannel broken = FileChannel.open(Path.of("/dev/null"), StandardOpenOption.WRITE)) {
      assertThatThrownBy(() -> force.invoke(voter.raft(), broken))
          .hasCauseInstanceOf(UncheckedIOException.class);
    }

    assertThatThrownBy(() -> voter.append(1)).hasMessageContaining("could not be written");
    assertThatThrownBy(() -> voter.onRaftThread(raft -> raft.setCommitIndex(1)))
        .hasMessageContaining("could not be written");
  }

  /* Atomix does not check how many bytes it has written. Here they go to another file. */
  @Test
  void anEntryThatDoesNotReachTheSegmentIsNotStored(@TempDir Path directory) throws Exception {
    Object journal = LogReaders.journal(voter.raft().getLog()).writer();
    Object writer =
        Fields.get(Fields.get(journal, "currentWriter", Object.class), "writer", Object.class);
    Path copy = Files.copy(segment(1), directory.resolve("copy"));
    try (FileChannel other =
        FileChannel.open(copy, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      other.position(Fields.get(writer, "channel", FileChannel.class).position());
      Fields.set(writer, "channel", other);

      assertThatThrownBy(() -> voter.append(1)).hasMessageContaining("were not stored");
    }
  }

  /* Otherwise a power cut could mix the erased entries with their replacements. */
  @Test
  void erasedEntriesAreSyncedAtOnce() throws Exception {
    assertThat(Syncs.during(() -> voter.onRaftThread(raft -> raft.getLogWriter().truncate(2))))
        .contains(segment(1));
  }

  private void sync() {
    voter.onRaftThread(raft -> raft.sync().join());
  }

  private Path segment(int number) {
    return log.resolve("election-" + number + ".log");
  }
}
