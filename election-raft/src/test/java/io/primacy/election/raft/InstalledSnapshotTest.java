package io.primacy.election.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.raft.Command.RequestId;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.Log;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reopens a log whose entries were replaced by a snapshot from the leader. */
final class InstalledSnapshotTest {

  private static final long INDEX = 10;
  private static final long TERM = 2;

  @TempDir Path directory;

  @Test
  void theLibraryFindsNoEntriesInTheReopenedLog() throws Exception {
    FileBasedLog log = new FileBasedLog();
    log.init(directory.toString(), Map.of());
    install(log);
    log.append(INDEX + 1, entry());
    log.close();

    FileBasedLog again = new FileBasedLog();
    again.init(directory.toString(), Map.of());
    assertEquals(INDEX, again.commitIndex());
    assertEquals(0, again.lastAppended());
    again.close();
  }

  @Test
  void theReopenedLogContinuesAfterTheSnapshot() throws Exception {
    DurableLog log = DurableLog.open(directory, Formats.NEWEST);
    install(log);
    log.closeFiles();

    LogFile.recover(directory, Formats.NEWEST);
    DurableLog again = DurableLog.open(directory, Formats.NEWEST);
    assertEquals(INDEX, again.firstAppended());
    assertEquals(INDEX, again.lastAppended());
    assertEquals(TERM, again.get(INDEX).term());
    again.append(INDEX + 1, entry());
    again.closeFiles();

    LogFile.recover(directory, Formats.NEWEST);
    DurableLog last = DurableLog.open(directory, Formats.NEWEST);
    assertEquals(INDEX + 1, last.lastAppended());
    last.closeFiles();
  }

  @Test
  void entriesAppendedRightAfterTheSnapshotSurviveReopening() throws Exception {
    DurableLog log = DurableLog.open(directory, Formats.NEWEST);
    install(log);
    log.append(INDEX + 1, entry());
    log.closeFiles();

    LogFile.recover(directory, Formats.NEWEST);
    DurableLog again = DurableLog.open(directory, Formats.NEWEST);
    assertEquals(INDEX + 1, again.lastAppended());
    assertEquals(TERM, again.get(INDEX).term());
    again.closeFiles();
  }

  /* A stored log can lack the commit index of an installation, which early previews did not sync. */
  @Test
  void entriesAfterTheSnapshotSurviveTheLossOfTheCommitIndex() throws Exception {
    DurableLog log = DurableLog.open(directory, Formats.NEWEST);
    log.currentTerm(TERM);
    ReplicatedRecords records = new ReplicatedRecords(Formats.NEWEST);
    records.skip(INDEX);
    ByteArrayDataOutputStream snapshot = new ByteArrayDataOutputStream(64, true);
    snapshot.writeInt(0); // The library's own part: no members.
    records.writeTo(snapshot);
    log.setSnapshot(ByteBuffer.wrap(snapshot.buffer(), 0, snapshot.position()));
    byte[] synced = Files.readAllBytes(directory.resolve(Metadata.FILE));
    install(log);
    log.append(INDEX + 1, entry());
    log.closeFiles();
    Files.write(directory.resolve(Metadata.FILE), synced);

    LogFile.recover(directory, Formats.NEWEST);
    try (LoneVoter again = new LoneVoter(directory, "a", "b", "c")) {
      assertEquals(INDEX + 1, again.log.lastAppended());
      assertEquals(INDEX, again.log.commitIndex());
    }
  }

  /* The library can still install a snapshot while the next voter opens the log. */
  @Test
  void aClosedLogWritesNothing() throws Exception {
    DurableLog log = DurableLog.open(directory, Formats.NEWEST);
    log.append(1, entry());
    log.closeFiles();

    assertThrows(
        UncheckedIOException.class, () -> log.reinitializeTo(INDEX, new LogEntry(TERM, null)));

    DurableLog next = DurableLog.open(directory, Formats.NEWEST);
    assertEquals(1, next.lastAppended());
    next.closeFiles();
  }

  private static void install(Log log) throws Exception {
    log.append(1, entry());
    log.reinitializeTo(INDEX, new LogEntry(TERM, null));
  }

  private static LogEntries entry() {
    return new LogEntries()
        .add(new LogEntry(TERM, Command.barrier(new RequestId(1, 1)).encode(Formats.NEWEST)));
  }
}
