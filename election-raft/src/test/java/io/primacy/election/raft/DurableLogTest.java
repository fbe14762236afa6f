package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.LongStream;
import org.jgroups.Address;
import org.jgroups.protocols.raft.LogEntry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log with four entries of term 1, of which two are committed. */
final class DurableLogTest {

  @TempDir Path directory;
  private DurableLog log;

  @BeforeEach
  void fill() throws IOException {
    log = DurableLog.open(directory, Formats.NEWEST);
    log.append(1, Logs.entries(1, 1, 1, 1));
    log.commitIndex(2);
  }

  @AfterEach
  void close() {
    log.closeFiles();
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 6})
  void anEntryNeitherReplacesACommittedOneNorLeavesAGap(long index) {
    assertThatThrownBy(() -> log.append(index, Logs.entries(2)))
        .hasMessageContaining("does not fit");
  }

  @Test
  void aCommittedEntryIsNotDeleted() {
    assertThatThrownBy(() -> log.deleteAllEntriesStartingFrom(2))
        .hasMessageContaining("is committed");
  }

  @ParameterizedTest
  @ValueSource(longs = {3, 4})
  void replacedEntriesDoNotReturnAfterARestart(long index) throws IOException {
    log.append(index, Logs.entries(2));
    reopen();

    assertThat(log.lastAppended()).isEqualTo(index);
    assertThat(log.get(index).term()).isEqualTo(2);
  }

  @Test
  void deletedEntriesDoNotReturnAfterARestart() throws IOException {
    log.deleteAllEntriesStartingFrom(3);
    reopen();

    assertThat(log.lastAppended()).isEqualTo(2);
  }

  @Test
  void compactionKeepsTheLastCommittedEntryAndAllLaterOnes() throws IOException {
    log.truncate(4);
    reopen();

    assertThat(log.firstAppended()).isEqualTo(2);
    assertThat(log.lastAppended()).isEqualTo(4);
  }

  @Test
  void theTermAndTheCommitIndexOnlyRiseAndACommitKeepsTheVote() throws IOException {
    Address candidate = LoneVoter.address("b");
    log.currentTerm(5).votedFor(candidate);

    log.commitIndex(3).commitIndex(1).currentTerm(4);
    log.commitAndSync(1);
    reopen();

    assertThat(log.commitIndex()).isEqualTo(3);
    assertThat(log.currentTerm()).isEqualTo(5);
    assertThat(log.votedFor()).isEqualTo(candidate);
  }

  @Test
  void theTermOfALeadersSnapshotIsStored() throws IOException {
    log.reinitializeTo(10, new LogEntry(3, null));
    reopen();

    assertThat(log.currentTerm()).isEqualTo(3);
  }

  @Test
  void aRestartAppliesExactlyTheCommittedEntries() throws IOException {
    assertThat(replay().index()).isEqualTo(2);
  }

  /* The leader has sent the snapshot because its entries differ from these. */
  @Test
  void aRestartCompletesTheInstallationOfASnapshotThatOverlapsTheLog() throws IOException {
    log.setSnapshot(ByteBuffer.wrap(Logs.snapshot(3)));
    reopen();

    assertThat(replay().index()).isEqualTo(3);
    assertThat(log.lastAppended()).isEqualTo(3);
  }

  @Test
  void aLogThatBeginsAfterItsSnapshotIsRefused() throws IOException {
    log.setSnapshot(ByteBuffer.wrap(Logs.snapshot(2)));
    log.reinitializeTo(4, new LogEntry(1, null));

    assertThatThrownBy(this::replay).hasMessageContaining("is damaged");
  }

  @Test
  void aLeaderWithAnotherCommittedEntryStopsTheLog() {
    LogEntry other = new LogEntry(1, Logs.barrier(99));
    log.requireSameIfCommitted(3, other);

    assertThatThrownBy(() -> log.requireSameIfCommitted(2, other))
        .hasMessageContaining("differs from the leader's");
  }

  @Test
  void aLogWithoutItsLastCommittedEntryIsRefused() throws IOException {
    byte[] file = Files.readAllBytes(entries());
    Files.write(entries(), Arrays.copyOf(file, (int) log.sizeOf(1, 1)));

    assertThatThrownBy(this::reopen).hasMessageContaining("entry 2 cannot be read");
  }

  @Test
  void zerosBeforeAnIntactEntryAreNoTornWrite() throws IOException {
    log.append(5, Logs.entries(LongStream.generate(() -> 1).limit(30).toArray()));
    byte[] file = Files.readAllBytes(entries());
    Arrays.fill(file, 512, 1024, (byte) 0);
    Files.write(entries(), file);

    assertThatThrownBy(this::reopen).hasMessageContaining("follows");
  }

  @Test
  void aLogWithoutOneOfItsEntriesIsRefused() throws IOException {
    byte[] file = Files.readAllBytes(entries());
    int length = (int) log.sizeOf(1, 1);
    System.arraycopy(file, 3 * length, file, 2 * length, 2 * length);
    Files.write(entries(), file);

    assertThatThrownBy(this::reopen).hasMessageContaining("is damaged");
  }

  @Test
  void anAdmittedVoterDoesNotStartWithAnEmptyLog(@TempDir Path emptied) throws IOException {
    Admission.load(emptied).admit();

    assertThatThrownBy(() -> LogFile.recover(emptied, Formats.NEWEST))
        .hasMessageContaining("is damaged");
  }

  private Path entries() {
    return directory.resolve(LogFile.ENTRIES);
  }

  private void reopen() throws IOException {
    log.closeFiles();
    LogFile.recover(directory, Formats.NEWEST);
    log = DurableLog.open(directory, Formats.NEWEST);
  }

  private ReplicatedRecords replay() throws IOException {
    ReplicatedRecords records = new ReplicatedRecords(Formats.NEWEST);
    log.replayInto(new LogApplier(records, new SingleVoterTest.Silent()));
    return records;
  }
}
