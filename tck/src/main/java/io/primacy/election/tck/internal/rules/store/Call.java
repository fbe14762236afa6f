package io.primacy.election.tck.internal.rules.store;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.WritePurpose;
import io.primacy.election.tck.internal.cluster.CallLog;
import io.primacy.election.tck.internal.cluster.Client;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A read or a write in a {@link CallHistory}.
 *
 * @param write null for a read
 * @param start a time before the call began, in nanoseconds
 * @param end a time after it completed
 * @param result what its stage completed or failed with; null while the call is open
 */
record Call(
    String client,
    RecordKey key,
    @Nullable Write write,
    long start,
    long end,
    @Nullable Object result) {

  /** The arguments of a write. Without a purpose, it uses the overload that has none. */
  record Write(long expected, String value, @Nullable WritePurpose purpose) {

    @Override
    public String toString() {
      return "%s, expected version %d%s"
          .formatted(
              CallLog.quote(Client.bytes(value)),
              expected,
              purpose == null ? "" : ", purpose " + purpose);
    }
  }

  /** Returns whether the result shows a state of the record, which may be "missing". */
  boolean isAnswered() {
    return result instanceof Optional<?> || isCommitted() || isConflict();
  }

  boolean isCommitted() {
    return result instanceof WriteOutcome.Committed;
  }

  boolean isConflict() {
    return result instanceof WriteOutcome.Conflict;
  }

  boolean isRefused() {
    return result instanceof WriteOutcome.Unknown unknown
        && unknown.cause() instanceof BackendException cause
        && cause.isRefusal();
  }

  boolean expects(long version) {
    return write != null && write.expected == version;
  }

  /** Returns the version that the result shows, or 0 if it shows no record. */
  long version() {
    return result instanceof WriteOutcome.Committed committed
        ? committed.version()
        : found().map(StoredRecord::version).orElse(0L);
  }

  /** Returns the value that belongs to {@link #version}. */
  String value() {
    return write != null && isCommitted() ? write.value : Client.text(found());
  }

  private Optional<StoredRecord> found() {
    Object found = result instanceof WriteOutcome.Conflict conflict ? conflict.current() : result;
    return found instanceof Optional<?> it ? it.map(StoredRecord.class::cast) : Optional.empty();
  }

  @Override
  public String toString() {
    return "%9.2f to %9.2f ms  %s %s -> %s"
        .formatted(
            start / 1e6,
            end / 1e6,
            client,
            write == null ? "reads " + key : "writes " + key + ": " + write,
            result == null ? "no result" : CallLog.describe(result));
  }
}
