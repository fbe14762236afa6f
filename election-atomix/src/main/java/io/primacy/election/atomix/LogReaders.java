package io.primacy.election.atomix;

import io.atomix.protocols.raft.storage.log.RaftLog;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.SegmentedJournal;
import io.atomix.storage.journal.SegmentedJournalReader;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Collection;

/**
 * Resets the readers of a voter's log. Each reader reads ahead into its buffer. When a new leader
 * replaces entries, the library resets only the readers that have passed them. A reader just before
 * them still has the old entries in its buffer. The voter then applied an entry that was never
 * committed, and if the new entry had another length, nothing after it.
 *
 * <p>The readers are private; the names of the fields are those of Atomix 3.1.12, the last release.
 * Used on the voter's thread only, as the readers are.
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
  void forget() {
    for (Object reader : (Collection<?>) READERS.get(journal(log))) {
      SegmentedJournalReader<?> each = (SegmentedJournalReader<?>) reader;
      each.reset(each.getNextIndex());
    }
  }

  /** The log's files. */
  @SuppressWarnings("unchecked") // The library's logs contain only RaftLogEntry objects.
  static SegmentedJournal<RaftLogEntry> journal(RaftLog log) {
    return (SegmentedJournal<RaftLogEntry>) JOURNAL.get(log);
  }

  /** Gives access to a private field of the library. */
  static VarHandle field(Class<?> of, String name, Class<?> type) {
    try {
      return MethodHandles.privateLookupIn(of, MethodHandles.lookup())
          .findVarHandle(of, name, type);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Atomix 3.1.12 is required: missing field " + name, e);
    }
  }
}
