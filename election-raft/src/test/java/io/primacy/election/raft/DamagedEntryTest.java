package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.primacy.election.raft.Command.RequestId;
import io.primacy.election.spi.BackendException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log of three entries, all of which were acknowledged, but are not known to be committed. */
final class DamagedEntryTest {

  private static final long TERM = 0x1234_5678_9abcL;
  private static final int TERM_AT = 1 + Integer.BYTES;
  private static final int INTERNAL_AT = TERM_AT + 2 * Long.BYTES;

  @TempDir Path directory;
  private Path file;
  private byte[] whole;
  private int last; // Where the last entry begins.
  private int end;

  @BeforeEach
  void write() throws IOException {
    DurableLog log = DurableLog.open(directory, Formats.NEWEST);
    for (int index = 1; index <= 3; index++) {
      last = end;
      Command write =
          Command.write(
              new RequestId(1, index), "test/tests/x", 0, TestVoters.bytes("x".repeat(1100)));
      log.append(index, new LogEntries().add(new LogEntry(TERM, write.encode(Formats.NEWEST))));
      end = (int) log.sizeInBytes();
    }
    log.closeFiles();
    file = directory.resolve(LogFile.ENTRIES);
    whole = Files.readAllBytes(file);
  }

  /* A higher term would win every election, and a lower one would let a shorter log win. */
  @Test
  void anImpossibleTermIsRefused() throws IOException {
    for (int bit = 0; bit < Long.SIZE; bit++) {
      requireRefusal(last + TERM_AT + bit / 8, bit % 8);
    }
  }

  /* Only this voter would skip the entry. */
  @Test
  void anEntryThatIsMarkedAsTheLibrarysOwnIsRefused() throws IOException {
    requireRefusal(INTERNAL_AT, 0);
  }

  @Test
  void aDamagedLastEntryIsNotCutOff() throws IOException {
    for (int at = last; at < last + 2 * LogFile.HEADER_BYTES; at++) {
      requireRefusal(at, 0);
    }
    requireRefusal(end - 1, 0);
  }

  @Test
  void aTornLastEntryIsDropped() throws IOException {
    for (int at = last + 1; at < end; at += at < last + LogFile.HEADER_BYTES ? 1 : 400) {
      requireRecovery(Arrays.copyOf(whole, at));
      requireRecovery(without(at, end));
    }
    for (int sector = last / 512 * 512; sector < end; sector += 512) {
      requireRecovery(without(Math.max(sector, last), sector + 512));
    }
  }

  private byte[] without(int from, int to) {
    byte[] torn = whole.clone();
    Arrays.fill(torn, from, to, (byte) 0);
    return torn;
  }

  private void requireRecovery(byte[] torn) throws IOException {
    Files.write(file, torn);
    LogFile.recover(directory, Formats.NEWEST);
    assertArrayEquals(Arrays.copyOf(whole, last), Files.readAllBytes(file));
  }

  private void requireRefusal(int at, int bit) throws IOException {
    byte[] flipped = whole.clone();
    flipped[at] ^= (byte) (1 << bit);
    Files.write(file, flipped);

    assertThatThrownBy(
            () -> LogFile.recover(directory, Formats.NEWEST), "bit %d of byte %d", bit, at)
        .isInstanceOf(BackendException.class)
        .hasMessageContaining("is damaged");
    assertArrayEquals(flipped, Files.readAllBytes(file));
  }
}
