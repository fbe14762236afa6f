package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.raft.Command.RequestId;
import io.primacy.election.spi.BackendException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jgroups.Address;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.ExtendedUUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a voter remembers of its votes, over restarts, damage and other versions of Primacy. */
final class MetadataTest {

  private static final Address A = ExtendedUUID.randomUUID("a");

  @TempDir Path directory;

  @Test
  void aVoterWithAFlippedBitInItsVoteIsRefused() throws Exception {
    DurableLog log = open();
    log.append(1, entries(1));
    log.currentTerm(5);
    log.votedFor(A);
    log.closeFiles();
    Path file = directory.resolve("metadata.raft");
    byte[] whole = Files.readAllBytes(file);
    for (int at = 0; at < whole.length; at++) {
      byte[] flipped = whole.clone();
      flipped[at] ^= (byte) (1 << at % 8);
      Files.write(file, flipped);

      BackendException refused =
          assertThrows(BackendException.class, this::open, "a bit of byte " + at + " is flipped");

      assertThat(refused.getMessage()).contains("metadata.raft has a wrong checksum");
      assertThat(refused.getMessage()).contains("empty directory");
    }
    Files.write(file, whole);
    requireVote(5, A);
  }

  @Test
  void aVoteThatCannotBeStoredIsNotRemembered() throws Exception {
    DurableLog log = open();
    log.currentTerm(5);
    List<String> told = new ArrayList<>();
    log.setFailureListener(told::add);
    log.closeFiles(); // All writes fail from now on.

    assertThrows(UncheckedIOException.class, () -> log.votedFor(A));
    assertNull(log.votedFor());
    assertThrows(UncheckedIOException.class, () -> log.append(1, entries(1)));
    assertEquals(1, told.size());
  }

  @Test
  void aLogWithoutAChecksumIsReadAndProtectedFromThenOn() throws Exception {
    FileBasedLog stock = libraryLog();
    stock.append(1, entries(4));
    stock.currentTerm(5);
    stock.votedFor(A);
    stock.close();

    DurableLog log = open();
    assertEquals(4, log.lastAppended());
    assertEquals(5, log.currentTerm());
    assertEquals(A, log.votedFor());
    log.commitIndex(2);
    log.closeFiles();

    Path file = directory.resolve("metadata.raft");
    byte[] bytes = Files.readAllBytes(file);
    bytes[15] ^= 1;
    Files.write(file, bytes);
    assertThrows(BackendException.class, this::open);
  }

  @Test
  void aVoterThatEndedBetweenASnapshotAndItsLogGoesOn() throws Exception {
    DurableLog log = open();
    log.append(1, entries(3));
    log.commitIndex(2);
    ReplicatedRecords records = new ReplicatedRecords(Formats.NEWEST);
    records.skip(10);
    ByteArrayDataOutputStream out = new ByteArrayDataOutputStream(64, true);
    out.writeInt(0); // The library's own part: no members.
    records.writeTo(out);
    log.setSnapshot(ByteBuffer.wrap(out.buffer(), 0, out.position()));
    log.closeFiles();

    log = open();
    LogApplier machine =
        new LogApplier(new ReplicatedRecords(Formats.NEWEST), new SingleVoterTest.Silent());
    log.replayInto(machine);

    assertEquals(10, machine.records().index());
    assertEquals(10, log.commitIndex());
    assertEquals(11, log.append(11, entries(1)));
    log.closeFiles();
    log = open();
    assertEquals(10, log.firstAppended());
    assertEquals(11, log.lastAppended());
    log.closeFiles();
  }

  private void requireVote(long term, Address vote) throws Exception {
    DurableLog log = open();
    assertEquals(term, log.currentTerm());
    assertEquals(vote, log.votedFor());
    log.closeFiles();
  }

  private DurableLog open() throws Exception {
    LogFile.recover(directory, Formats.NEWEST);
    return DurableLog.open(directory, Formats.NEWEST);
  }

  /* The library's log, which has no checksum. */
  private FileBasedLog libraryLog() throws Exception {
    FileBasedLog log = new FileBasedLog();
    log.init(directory.toString(), Map.of());
    return log;
  }

  private static LogEntries entries(int count) {
    LogEntries entries = new LogEntries();
    for (int i = 0; i < count; i++) {
      entries.add(new LogEntry(1, Command.barrier(new RequestId(1, i)).encode(Formats.NEWEST)));
    }
    return entries;
  }
}
