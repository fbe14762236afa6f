package io.primacy.election.atomix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.protocols.raft.storage.log.entry.KeepAliveEntry;
import io.atomix.storage.journal.JournalSegmentDescriptor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log of two short entries and one that spans several sectors. */
final class TornLogTest {

  private static final int HEAD = 2 * Integer.BYTES;
  private static final int SECTOR = 512;

  @TempDir Path directory;
  private RaftStorage storage;
  private Path file;
  private byte[] whole;
  private int last; // Where the last entry begins.
  private int end = JournalSegmentDescriptor.BYTES;

  @BeforeEach
  void write() throws IOException {
    storage =
        RaftStorage.builder()
            .withPrefix(AtomixVoter.GROUP)
            .withDirectory(directory.toFile())
            .withMaxSegmentSize(8192)
            .withNamespace(RaftNamespaces.RAFT_STORAGE)
            .build();
    storage.openMetaStore().close();
    try (RaftLog log = storage.openLog()) {
      for (int sessions : List.of(1, 1, 900)) {
        long[] numbers = LongStream.rangeClosed(1, sessions).toArray();
        last = end;
        end +=
            HEAD + log.writer().append(new KeepAliveEntry(2, 1, numbers, numbers, numbers)).size();
      }
    }
    file = directory.resolve("election-1.log");
    whole = Files.readAllBytes(file);
  }

  @Test
  void anEntryWhoseEndDidNotReachTheDiskIsDropped() throws IOException {
    assertThat(end).isGreaterThan(2 * SECTOR);
    for (int written = SECTOR; written < end; written += SECTOR) {
      Files.write(file, upTo(written));

      LogCheck.requireIntact(directory, AtomixVoter.GROUP);

      assertArrayEquals(upTo(last), Files.readAllBytes(file));
    }
  }

  /* With a greater length, an entry seems to end in sectors that were never written. */
  @Test
  void aFlippedBitIsNotTakenForATornEntry() throws IOException {
    for (int entry : List.of(JournalSegmentDescriptor.BYTES, last)) {
      for (int bit = 0; bit < 8 * (HEAD + 1); bit++) {
        byte[] flipped = whole.clone();
        flipped[entry + bit / 8] ^= (byte) (1 << bit % 8);
        requireRefusal(flipped);
      }
    }
  }

  @Test
  void aLengthThatBecameZeroDoesNotEndTheLog() throws IOException {
    requireRefusal(ByteBuffer.wrap(whole).putInt(JournalSegmentDescriptor.BYTES, 0).array());
  }

  @Test
  void aZeroedHeadDoesNotEndTheLog() throws IOException {
    for (int entry : List.of(JournalSegmentDescriptor.BYTES, last)) {
      requireRefusal(ByteBuffer.wrap(whole.clone()).putLong(entry, 0).array());
    }
  }

  @Test
  void theSectorsOfTheLastEntryMayReachTheDiskInAnyOrder() throws IOException {
    for (int lost = 0; lost < end; lost += SECTOR) {
      Files.write(file, without(lost));

      LogCheck.requireIntact(directory, AtomixVoter.GROUP);

      assertArrayEquals(upTo(last), Files.readAllBytes(file));
    }
  }

  @Test
  void aZeroedSectorBeforeAnotherEntryIsDamage() throws IOException {
    appendInTerm(2);
    for (int lost = 0; lost + SECTOR < end; lost += SECTOR) {
      requireRefusal(without(lost));
    }
  }

  /* Logs of previews 1 to 4 have these leftovers, because they erased only the first of the entries that a new leader replaced. */
  @Test
  void theRemainsOfAnEarlierTermAreNotDamage() throws IOException {
    appendInTerm(1);
    Files.write(file, ByteBuffer.wrap(whole).putLong(last, 0).array());

    LogCheck.requireIntact(directory, AtomixVoter.GROUP);

    assertArrayEquals(upTo(last), Files.readAllBytes(file));
  }

  @Test
  void aNewSegmentWhoseFirstSectorIsLostIsDropped() throws IOException {
    Path next = directory.resolve("election-2.log");
    Files.write(next, ByteBuffer.wrap(whole.clone()).put(new byte[SECTOR]).array());

    LogCheck.requireIntact(directory, AtomixVoter.GROUP);

    assertThat(next).doesNotExist();
    assertThat(file).hasBinaryContent(whole);
  }

  private void appendInTerm(long term) throws IOException {
    try (RaftLog log = storage.openLog()) {
      log.writer().append(new InitializeEntry(term, 1));
    }
    whole = Files.readAllBytes(file);
  }

  private byte[] without(int sector) {
    byte[] torn = whole.clone();
    Arrays.fill(torn, Math.max(last, sector), sector + SECTOR, (byte) 0);
    return torn;
  }

  private byte[] upTo(int written) {
    return Arrays.copyOf(Arrays.copyOf(whole, written), whole.length);
  }

  private void requireRefusal(byte[] damaged) throws IOException {
    Files.write(file, damaged);

    assertThatThrownBy(() -> LogCheck.requireIntact(directory, AtomixVoter.GROUP))
        .hasMessageContaining("is damaged");
    assertArrayEquals(damaged, Files.readAllBytes(file));
  }
}
