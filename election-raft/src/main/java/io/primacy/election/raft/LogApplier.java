package io.primacy.election.raft;

import io.primacy.election.raft.Command.WriteResult;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.raft.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Applies the log to the records. Every voter skips the same damaged entries and logs an error. An
 * entry in an unknown format is not skipped: other voters may read it.
 */
final class LogApplier implements StateMachine {

  private static final Logger LOG = System.getLogger(LogApplier.class.getName());
  private static final byte[] NOTHING = new byte[0];

  private final ReplicatedRecords records;
  private final Listener listener;
  private volatile long next;
  private volatile boolean complete = true;

  /** Receives changes of the records. Called on the library's thread, so it must not block. */
  interface Listener {
    void applied(WriteResult applied);

    /** A snapshot has replaced all records. */
    void replaced();
  }

  LogApplier(ReplicatedRecords records, Listener listener) {
    this.records = records;
    this.listener = listener;
  }

  ReplicatedRecords records() {
    return records;
  }

  /** Sets the index of the next entry, which the library does not pass to {@link #apply}. */
  void nextIs(long index) {
    next = index;
  }

  /** False if an error has interrupted {@link #apply}, in which case the records may be wrong. */
  boolean isComplete() {
    return complete;
  }

  /** Called once the records have been rebuilt from the log, which makes them correct again. */
  void markComplete() {
    complete = true;
  }

  /** Applies an entry that an earlier run has committed. Does not call the listener. */
  void replay(long index, LogEntry entry) {
    if (index <= records.index()) {
      return;
    }
    if (entry.internal() || entry.length() == 0) {
      records.skip(index);
    } else {
      applyOrSkip(index, entry.command(), entry.offset(), entry.length());
    }
  }

  @Override
  public byte[] apply(byte[] data, int offset, int length, boolean serializeResponse) {
    long index = next;
    if (index > records.index()) {
      complete = false;
      WriteResult applied = applyOrSkip(index, data, offset, length);
      if (applied != null) {
        listener.applied(applied);
      }
      complete = true;
    }
    return NOTHING;
  }

  @Override
  public void readContentFrom(DataInput in) throws IOException {
    records.readFrom(in);
    listener.replaced();
  }

  @Override
  public void writeContentTo(DataOutput out) throws IOException {
    records.writeTo(out);
  }

  private @Nullable WriteResult applyOrSkip(long index, byte[] data, int offset, int length) {
    int format = Command.format(data, offset, length);
    if (!Formats.isKnown(format, records.newest())) {
      throw new IllegalStateException(Formats.unknown("Entry " + index + " of the log", format));
    }
    records.use(format);
    try {
      return records.apply(index, Command.decode(data, offset, length));
    } catch (IllegalArgumentException e) {
      records.skip(index);
      LOG.log(Level.ERROR, "Entry " + index + " of the log was skipped: " + e.getMessage());
      return null;
    }
  }
}
