package io.primacy.election.core.store;

import io.primacy.election.DamagedRecordException;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.RecordFormat;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.core.rules.SessionRules.Attempt;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Registration;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One record of the store, as this node reads and writes it. Its content never gets older, at most
 * one write is awaited, and after an unknown outcome the next write waits for a while. Confined to
 * the event loop.
 */
public final class RecordClient<T> extends RecordReader {

  private static final Logger LOG = System.getLogger(RecordClient.class.getName());

  private static final WriteOutcome NO_ANSWER_YET =
      new WriteOutcome.Unknown(new BackendException("The store has not answered yet"));

  public interface Listener<T> {

    /**
     * Passes the latest known state of the record: from a read, a successful write or a conflict.
     * The listener remembers it here, and acts on it in {@link #decide}.
     */
    void recordSeen(long version, Optional<T> content);

    /** The outcome of a write is unknown. It expected this version and may still take effect. */
    void outcomeUnknown(long expectedVersion);

    /** Something else wrote the record, or a later version did. */
    void unreadable();

    /** Called after the methods above: decide what to do next. */
    void decide();
  }

  private final RecordFormat<T> format;
  private final Listener<T> listener;
  private @Nullable Registration watch;
  private long latest;
  private Optional<T> content = Optional.empty(); // Of the latest version.
  private boolean unreadable;
  private boolean writing;
  private long readyAt;

  /**
   * Does not access the store yet.
   *
   * @param urgent whether calls overtake others that wait
   */
  public RecordClient(
      RecordKey key,
      RecordFormat<T> format,
      CoreContext context,
      boolean urgent,
      Listener<T> listener) {
    super(key, context, urgent);
    this.format = format;
    this.listener = listener;
    this.readyAt = context.now();
  }

  public RecordKey key() {
    return key;
  }

  /** Ignores earlier versions than one that is known to exist. */
  public void ignoreBefore(long version) {
    latest = version;
  }

  /** Reads the record now and after every change. */
  public void follow() {
    watch = context.store().watch(key, this::hint);
    read();
  }

  public boolean isFollowed() {
    return watch != null;
  }

  /** Changes no longer cause reads. */
  public void unfollow() {
    if (watch != null) {
      watch.close();
      watch = null;
    }
  }

  @Override
  public void close() {
    if (watch != null) {
      watch.close();
    }
    super.close();
  }

  public boolean isWriting() {
    return writing;
  }

  /** An unreadable record is not overwritten. */
  public boolean isReadable() {
    return !unreadable;
  }

  /** When the record may be written again; in the past unless an outcome was unknown. */
  public long readyAt() {
    return readyAt;
  }

  /** Writes the record if it has the expected version. Not while another write is pending. */
  public void write(long expectedVersion, T wanted) {
    byte[] encoded = format.encoder().apply(wanted); // First: if this fails, no write is pending.
    long hints = beginWrite();
    context
        .store()
        .write(
            key,
            expectedVersion,
            encoded,
            urgent,
            outcome -> endWrite(outcome, expectedVersion, wanted, hints, context.retryNanos()));
  }

  /**
   * As {@link #write}, for a renewal of the session. If there is no answer in time, the outcome
   * counts as unknown, so that another attempt can follow. An answer that comes later still counts.
   */
  public void renew(Attempt attempt, long expectedVersion, T wanted) {
    byte[] encoded = format.encoder().apply(wanted);
    Renewal renewal = new Renewal(attempt, expectedVersion, wanted, beginWrite());
    context.store().write(key, expectedVersion, encoded, urgent, renewal::answered);
  }

  /** One attempt to renew the session, until the store has answered it. */
  private final class Renewal {

    private final Attempt attempt;
    private final long expectedVersion;
    private final T wanted;
    private final long hints;
    private final Timer limit = context.timer(this::overdue);
    private boolean isOverdue;

    Renewal(Attempt attempt, long expectedVersion, T wanted, long hints) {
      this.attempt = attempt;
      this.expectedVersion = expectedVersion;
      this.wanted = wanted;
      this.hints = hints;
      limit.set(context.now() + attempt.waitNanos());
    }

    private void overdue() {
      if (isOverdue) {
        return; // A timer runs again after an exception, when another write can be under way.
      }
      isOverdue = true;
      context.store().failures().renewalIsOverdue(key, attempt.waitNanos());
      endWrite(NO_ANSWER_YET, expectedVersion, wanted, hints, 0);
    }

    void answered(WriteOutcome outcome) {
      if (!isOverdue) {
        limit.set(Timer.NEVER);
        endWrite(outcome, expectedVersion, wanted, hints, attempt.pauseNanos());
        return;
      }
      // After another answer or a read, this one may be older than what is known.
      boolean isNews = latest == expectedVersion && !(outcome instanceof WriteOutcome.Unknown);
      if (isNews && !isClosed()) {
        handle(outcome, expectedVersion, wanted, 0);
        listener.decide();
      }
    }
  }

  private long beginWrite() {
    writing = true;
    return hold();
  }

  /**
   * @param hints from before the write
   * @param pauseNanos until the next write, if the outcome is unknown
   */
  private void endWrite(
      WriteOutcome outcome, long expectedVersion, T wanted, long hints, long pauseNanos) {
    writing = false;
    if (!(outcome instanceof WriteOutcome.Committed)) {
      giveBack(hints);
    }
    try {
      handle(outcome, expectedVersion, wanted, pauseNanos);
      listener.decide();
    } finally {
      if (!writing) {
        release();
      }
    }
  }

  private void handle(WriteOutcome outcome, long expectedVersion, T written, long pauseNanos) {
    if (outcome instanceof WriteOutcome.Committed committed) {
      update(committed.version(), Optional.of(written));
    } else if (outcome instanceof WriteOutcome.Conflict conflict) {
      decode(conflict.current());
    } else {
      LOG.log(Level.DEBUG, "The outcome of a write of {0} is unknown", key);
      readyAt = context.now() + pauseNanos;
      listener.outcomeUnknown(expectedVersion);
    }
  }

  @Override
  void found(Optional<StoredRecord> found) {
    decode(found);
    listener.decide();
  }

  private void decode(Optional<StoredRecord> found) {
    if (found.isEmpty()) {
      unreadable = false; // An operator deleted it.
      update(0, Optional.empty());
      return;
    }
    long version = found.get().version();
    if (version == latest && content.isPresent()) {
      unreadable = false;
      update(version, content); // One version has one content, so it is not decoded again.
      return;
    }
    try {
      T decoded = format.decoder().decode(found.get().value());
      unreadable = false;
      update(version, Optional.of(decoded));
    } catch (UnreadableRecordException e) {
      unreadable = true;
      pause();
      String effect =
          key.kind().equals(SessionRecord.KIND)
              ? ". " + key.name() + " cannot renew its session, and no node takes over from it. "
              : ". No node can lead with it. ";
      context
          .store()
          .failures()
          .unreadable(key, e.getMessage() + effect + DamagedRecordException.remedy(key));
      readWithin(context.renewNanos()); // The hint of its repair may be lost.
      listener.unreadable();
      context.store().failures().log(Level.ERROR);
    }
  }

  private void update(long version, Optional<T> found) {
    if (found.isPresent() && version < latest) {
      pause(); // An older version, which a store must not show, is ignored.
      return;
    }
    if (version > latest && latest > 0) { // The first read can show an old version.
      context.store().changeSeen();
    }
    latest = version;
    content = found;
    listener.recordSeen(version, found);
  }

  @Override
  boolean isKnown(long version) {
    return version == latest && content.isPresent() && !unreadable;
  }

  private void pause() {
    readyAt = context.now() + context.retryNanos();
  }
}
