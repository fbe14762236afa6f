package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.RaftLogWriter;
import io.atomix.protocols.raft.storage.log.entry.KeepAliveEntry;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotWriter;
import io.atomix.utils.time.WallClockTimestamp;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A voter with two segments has received a snapshot. Its peers are gone, so its log is idle. */
@Tag("service")
final class ReplacedLogTest {

  private static final int ENTRIES = 12;
  private static final int SNAPSHOT = 100;

  private TestVoters voters;
  private Path log;

  @BeforeEach
  void start() throws IOException {
    voters = TestVoters.of("n1", "n2", "w").with("segment-size", "262144");
    log = voters.directory("n1").resolve("log");
    voters.start("n1");
    voters.stop("n1");
    new Readmission.TermFile(voters.directory("n1")).write("1 0");
    voters.start("n1");
    for (int i = 0; i < ENTRIES; i++) {
      append();
    }
    assertThat(log.resolve("election-2.log")).exists();
    snapshot().complete();
  }

  @AfterEach
  void close() {
    voters.close();
  }

  /* With an empty log, it would vote for any candidate. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theOldLogIsKeptUntilTheNewOneHasAnEntry(boolean hasNewSegment) throws IOException {
    writer().reset(SNAPSHOT);
    voters.stop("n1");
    if (!hasNewSegment) {
      Files.delete(log.resolve("election-1.log"));
    }

    assertThat(voters.start("n1").voter().mayVote()).isTrue();
    assertThat(writer().getLastIndex()).isEqualTo(ENTRIES);
  }

  @Test
  void theNewLogIsKeptIfTheVoterDiesBeforeDeletingTheOldOne(@TempDir Path copy) throws IOException {
    writer().reset(SNAPSHOT);
    TestVoters.copy(log, copy.resolve("log"));
    append();
    voters.stop("n1");
    String[] files = log.toFile().list();
    byte[] segment = Files.readAllBytes(log.resolve("election-1.log"));
    TestVoters.delete(log);
    TestVoters.copy(copy.resolve("log"), log);
    Files.write(log.resolve("election-1.log"), segment);

    voters.start("n1");

    assertThat(writer().getLastIndex()).isEqualTo(SNAPSHOT);
    assertThat(log.toFile().list()).containsExactlyInAnyOrder(files);
  }

  @Test
  void anEmptyLogThatBeginsLateAcceptsALeaderWhoseLogBeginsEarlier() {
    RaftStorage storage = voters.raft("n1").getStorage();
    voters.stop("n1");
    try (RaftLog stock = storage.openLog()) {
      stock.writer().reset(SNAPSHOT);
    }
    voters.start("n1");

    writer().reset(SNAPSHOT - 10);

    assertThat(append()).isEqualTo(SNAPSHOT - 10);
  }

  @Test
  void anEmptyLogThatBeginsLateNeedsReadmission() {
    withStockWriter(stock -> stock.reset(SNAPSHOT));
    LogCheck.requireIntact(log, AtomixVoter.GROUP); // A start that dies after the check.

    assertThat(voters.start("n1").voter().mayVote()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLostLastSegmentIsRefused(boolean isDeleted) throws IOException {
    voters.stop("n1");
    Path last = Files.write(log.resolve("election-2.log"), new byte[0]);
    if (isDeleted) {
      Files.delete(last);
    }

    assertThatThrownBy(() -> voters.start("n1")).hasMessageContaining("now empty or missing");
    assertThat(Files.exists(last)).isEqualTo(!isDeleted);
  }

  @Test
  void aSegmentThatNeverReachedTheDiskIsDropped() throws IOException {
    voters.stop("n1");
    Files.createFile(log.resolve("election-3.log"));

    assertThat(voters.start("n1").voter().mayVote()).isTrue();
    assertThat(writer().getLastIndex()).isEqualTo(ENTRIES);
  }

  @Test
  void aLogThatALeaderShortenedDuringARollbackIsAccepted() {
    withStockWriter(stock -> {
      stock.truncate(5);
      stock.append(new KeepAliveEntry(2, 1, new long[0], new long[0], new long[0]));
    });

    assertThat(voters.start("n1").voter().mayVote()).isTrue();
    assertThat(writer().getLastIndex()).isEqualTo(6);
  }

  /* The library erases only 160 kB. Entries of the same size then lead up to the others again. */
  @Test
  void truncatedEntriesLeaveNothingBehind() throws IOException {
    writer().truncate(1);
    int end = 64 + 8 + writer().getLastEntry().size();
    voters.stop("n1");

    byte[] segment = Files.readAllBytes(log.resolve("election-1.log"));
    byte[] rest = Arrays.copyOfRange(segment, end, segment.length);
    assertThat(Arrays.mismatch(rest, new byte[rest.length])).isEqualTo(-1);
    voters.start("n1");
    assertThat(append()).isEqualTo(2);
  }

  /* These bytes are part of its index, its mark of completion and its length. */
  @ParameterizedTest
  @ValueSource(ints = {7, 20, 67})
  void aSnapshotWithADamagedHeaderIsNotDiscarded(int zeroed) throws IOException {
    writer().reset(SNAPSHOT);
    append();
    voters.stop("n1");
    Path file = log.resolve("election-" + SNAPSHOT + ".snapshot");
    byte[] damaged = Files.readAllBytes(file);
    damaged[zeroed] = 0;
    Files.write(file, damaged);

    assertThatThrownBy(() -> voters.start("n1")).hasMessageContaining("is damaged");
    assertThat(file).hasBinaryContent(damaged);
  }

  @Test
  void aLocalSnapshotOfTheSameEntryDoesNotDeleteTheLeadersSnapshot() {
    snapshot().complete();

    assertThat(log.resolve("election-" + SNAPSHOT + ".snapshot")).exists();
  }

  @Test
  void aSlowSyncOfADeletedSegmentIsNotADiskFailure() {
    CompletableFuture<Boolean> synced;
    try (SlowDisk disk = new SlowDisk()) {
      disk.delay(voters.voter("n1"));
      synced = ((SafeRaftContext) voters.raft("n1")).sync();
      writer().reset(SNAPSHOT);
    }

    assertThat(synced.join()).isTrue();
  }

  @Test
  void compactedEntriesCostNoMemory() {
    long compacted = 1_000_000;
    writer().reset(compacted + 1);

    assertThat(bytesToQueue(append())).isLessThan(compacted);
    await("the entry is applied").until(() -> voters.raft("n1").getLastApplied() > compacted);
  }

  @Test
  void theEntriesOfALogThatIsReplacedTwiceAreApplied() {
    writer().reset(SNAPSHOT);
    append();
    writer().reset(SNAPSHOT);
    new LogReaders(voters.raft("n1").getLog()).discardReadAhead(); // As after every replacement.

    assertThat(append()).isEqualTo(SNAPSHOT);
    bytesToQueue(SNAPSHOT);

    await("the entry is applied").until(() -> voters.raft("n1").getLastApplied() == SNAPSHOT);
  }

  @Test
  void aLogThatLacksOneEntryAfterItsSnapshotIsRefused() {
    writer().reset(SNAPSHOT + 2);
    append();
    voters.stop("n1");

    assertThatThrownBy(() -> voters.start("n1")).hasMessageContaining("no snapshot leads up to");
  }

  @Test
  void aLogThatLacksTheEndOfAnEarlierSegmentIsRefused() throws IOException {
    voters.stop("n1");
    try (FileChannel first =
        FileChannel.open(
            log.resolve("election-1.log"), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      Segments.erase(first, Segments.positionOf(first, 3), first.size());
    }

    assertThatThrownBy(() -> voters.start("n1")).hasMessageContaining("entry 3 is missing");
  }

  /* Commits as a follower does, and measures what it allocates to queue the entries. */
  private long bytesToQueue(long index) {
    RaftContext raft = voters.raft("n1");
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    return CompletableFuture.supplyAsync(
            () -> {
              raft.setCommitIndex(index);
              long before = threads.getCurrentThreadAllocatedBytes();
              raft.getServiceManager().applyAll(index);
              return threads.getCurrentThreadAllocatedBytes() - before;
            },
            raft.getThreadContext())
        .join();
  }

  private void withStockWriter(Consumer<RaftLogWriter> change) {
    RaftStorage storage = voters.raft("n1").getStorage();
    voters.stop("n1");
    try (RaftLog stock = storage.openLog()) {
      change.accept(stock.writer());
    }
  }

  private Snapshot snapshot() {
    Snapshot snapshot =
        voters.raft("n1").getSnapshotStore().newSnapshot(SNAPSHOT, new WallClockTimestamp());
    try (SnapshotWriter out = snapshot.openWriter()) {
      out.writeInt(0);
    }
    return snapshot;
  }

  private long append() {
    long[] numbers = new long[1000];
    Arrays.fill(numbers, Long.MAX_VALUE);
    return writer()
        .append(new KeepAliveEntry(1, 1, numbers, numbers.clone(), numbers.clone()))
        .index();
  }

  private RaftLogWriter writer() {
    return voters.raft("n1").getLogWriter();
  }
}
