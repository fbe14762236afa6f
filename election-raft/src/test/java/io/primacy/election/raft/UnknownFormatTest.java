package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.raft.Command.RequestId;
import io.primacy.election.spi.BackendException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a voter does with a log that a later version has written. */
@Tag("service")
final class UnknownFormatTest {

  private static final byte LATER = 3;

  @ParameterizedTest
  @ValueSource(longs = {0, 1, 2})
  void aVoterDoesNotStartWithAnEntryInAnUnknownFormat(long committed) throws Exception {
    try (TestVoters voters = TestVoters.of("a", "b", "w")) {
      voters.start("a");
      voters.stop("a");
      Path directory = voters.directory("a").resolve("log");
      DurableLog log = DurableLog.open(directory, LATER);
      log.append(1, new LogEntries().add(entry((byte) 2)).add(entry(LATER)));
      log.commitIndex(committed);
      log.closeFiles();
      Path entries = directory.resolve(LogFile.ENTRIES);
      byte[] before = Files.readAllBytes(entries);

      BackendException refused = assertThrows(BackendException.class, () -> voters.start("a"));

      assertEquals(
          "Entry 2 of the log in "
              + directory
              + " has format 3, which only a newer version of Primacy reads: install that version"
              + " again. Nothing was changed.",
          refused.getMessage());
      assertArrayEquals(before, Files.readAllBytes(entries));
    }
  }

  @Test
  void aLogInFormat1IsRefused(@TempDir Path directory) throws Exception {
    ByteBuffer entries = ByteBuffer.allocate(LogFile.HEADER_BYTES + entry((byte) 1).length());
    LogFile.writeEntry(entries, 1, entry((byte) 1));
    DurableLog log = DurableLog.open(directory, Formats.NEWEST);
    log.currentTerm(1);
    log.closeFiles();
    Path file = Files.write(directory.resolve(LogFile.ENTRIES), entries.array());

    BackendException refused =
        assertThrows(BackendException.class, () -> LogFile.recover(directory, Formats.NEWEST));

    assertThat(refused).hasMessageContaining("has format 1, which no release of Primacy writes");
    assertArrayEquals(entries.array(), Files.readAllBytes(file));
  }

  @Test
  void anEntryInAKnownFormatThatCannotBeReadIsSkipped() throws Exception {
    try (TestVoters voters = TestVoters.started("a", "b", "w")) {
      voters.awaitLeader();
      for (String id : voters.ids()) {
        voters.stop(id);
      }
      List<DurableLog> logs = new ArrayList<>();
      for (String id : voters.ids()) {
        logs.add(DurableLog.open(voters.directory(id).resolve("log"), Formats.NEWEST));
      }
      // The voters may have stopped at different indexes, but must agree on what is committed.
      DurableLog longest = Collections.max(logs, Comparator.comparingLong(DurableLog::commitIndex));
      long next = longest.commitIndex() + 1;
      for (DurableLog log : logs) {
        log.deleteAllEntriesStartingFrom(log.commitIndex() + 1);
        for (long index = log.lastAppended() + 1; index < next; index++) {
          log.append(index, new LogEntries().add(longest.get(index)));
        }
        byte[] unknownKind = {Formats.NEWEST, 'x', 0, 0, 0, 0, 0, 0};
        log.append(next, new LogEntries().add(withChecksum(longest.currentTerm(), unknownKind)));
        log.commitIndex(next);
      }
      logs.forEach(DurableLog::closeFiles);

      voters.startAll();

      TestVoters.commit(voters.voter(voters.awaitLeader()), "x", 0, "value");
    }
  }

  private static LogEntry entry(byte format) {
    byte[] command = Command.barrier(new RequestId(1, format)).encode(Formats.NEWEST);
    command[0] = format;
    return withChecksum(1, command);
  }

  /* Replaces the last four bytes. */
  private static LogEntry withChecksum(long term, byte[] command) {
    CRC32C crc = new CRC32C();
    crc.update(command, 0, command.length - Integer.BYTES);
    ByteBuffer.wrap(command).putInt(command.length - Integer.BYTES, (int) crc.getValue());
    return new LogEntry(term, command);
  }
}
