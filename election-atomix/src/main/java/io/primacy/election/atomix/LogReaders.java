package io.primacy.election.atomix;

import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.SegmentedJournal;
import io.atomix.storage.journal.SegmentedJournalReader;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Collection;

/**
 * Resets the readers of a voter's Raft log, to work around an Atomix bug. Each reader reads ahead
 * into a buffer. When a new leader replaces entries, Atomix resets only the readers that have
 * passed those entries, so a reader just before them keeps the old entries in its buffer. The voter
 * would then apply an entry that was never committed and, if the new entry has a different length,
 * stop applying entries.
 *
 * <p>The readers are private, so this class relies on the field names of Atomix 3.1.12, the last
 * release. Like the readers, it is confined to Atomix's Raft thread.
 */
final class LogReaders {

  private static final VarHandle JOURNAL = field(RaftLog.class, "journal", SegmentedJournal.class);
  private static final VarHandle READERS =
      field(SegmentedJournal.class, "readers", Collection.class);

  private final RaftLog log;

  LogReaders(RaftLog log) {
    this.log = log;
  }

  /** Drops everything that was read ahead. */
  void discardReadAhead() {
    for (Object reader : (Collection<?>) READERS.get(journal(log))) {
      SegmentedJournalReader<?> journalReader = (SegmentedJournalReader<?>) reader;
      journalReader.reset(journalReader.getNextIndex());
    }
  }

  /** Returns the journal that holds the log's segment files. */
  @SuppressWarnings("unchecked") // Raft logs contain only RaftLogEntry objects.
  static SegmentedJournal<RaftLogEntry> journal(RaftLog log) {
    return (SegmentedJournal<RaftLogEntry>) JOURNAL.get(log);
  }

  /** Gives access to a private field of Atomix. */
  static VarHandle field(Class<?> owner, String name, Class<?> type) {
    try {
      return MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
          .findVarHandle(owner, name, type);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Atomix 3.1.12 is required: missing field " + name, e);
    }
  }
}
