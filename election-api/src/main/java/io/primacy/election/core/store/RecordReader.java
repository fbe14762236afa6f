package io.primacy.election.core.store;

import io.primacy.election.core.loop.Timer;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * Reads a record after each hint that it has changed, with as few reads as possible. Confined to
 * the event loop, except for {@link #onHint}.
 *
 * <p>At most one read is in flight, and all hints that arrive meanwhile cause one more read. A
 * failed read is retried after a delay.
 *
 * <p>Hints that arrive during a write are deferred, because the write's outcome also shows the
 * record. They then cause at most one read, and none if the version that they name is known by
 * then. A successful write also makes all earlier hints obsolete, because it proves which version
 * it replaced.
 */
public abstract class RecordReader {

  /** Means that no hint is waiting. Any other value is a version, or {@link Hint#UNKNOWN}. */
  private static final long NO_HINT = -1;

  /* A field updater saves one AtomicLong for each of thousands of elections. */
  private static final AtomicLongFieldUpdater<RecordReader> HINTED =
      AtomicLongFieldUpdater.newUpdater(RecordReader.class, "hinted");

  final RecordKey key;
  final CoreContext context;
  final boolean urgent;

  @SuppressWarnings("UnusedVariable") // Any thread sets this field, through HINTED.
  private volatile long hinted = NO_HINT;

  // Allocated up front, so that a hint cannot fail halfway.
  private final Runnable takeHints = this::takeHints;
  private List<Runnable> readCallbacks = List.of(); // Replaced, never modified.
  private @Nullable Timer retry; // Created when the store does not answer.
  private boolean reading;
  private volatile boolean hintsDeferred; // Only the event loop sets this.
  // The merged hints that the event loop has taken from 'hinted', but has not acted on yet.
  private long pendingHint = NO_HINT;
  private boolean closed;

  /** Creates a reader, without reading the record. */
  RecordReader(RecordKey key, CoreContext context, boolean urgent) {
    this.key = key;
    this.context = context;
    this.urgent = urgent;
  }

  /** Returns whether the content of a version is known, so that a hint about it needs no read. */
  abstract boolean isKnown(long version);

  /** Returns the version that a write or a read has shown last, or 0 if there is none. */
  long version() {
    return 0;
  }

  /** Returns whether a hint about a new version should cause an immediate read. */
  boolean readsAfterHint() {
    return true;
  }

  /** Receives the result of a successful read, which is empty if the record does not exist. */
  abstract void onRead(Optional<StoredRecord> record);

  /** Receives a hint, on any thread. Hints are merged until the event loop handles them. */
  void onHint(long version) {
    // While hints are deferred, the hint is only stored, and resumeHints() handles it.
    if (HINTED.getAndAccumulate(this, version, RecordReader::mergeHints) == NO_HINT
        && !hintsDeferred) {
      context.loop().execute(takeHints);
    }
  }

  private void takeHints() {
    pendingHint = mergeHints(pendingHint, HINTED.getAndSet(this, NO_HINT));
    readIfHinted();
  }

  /** Returns the higher version, or {@link Hint#UNKNOWN} if either hint names no version. */
  private static long mergeHints(long one, long other) {
    return one == Hint.UNKNOWN || other == Hint.UNKNOWN ? Hint.UNKNOWN : Math.max(one, other);
  }

  /**
   * Defers hints during a write, until {@link #resumeHints} is called.
   *
   * @return the hints received so far, which are removed because a successful write makes them
   *     obsolete; {@code NO_HINT} if they must stay because a callback is waiting for a read
   */
  long deferHints() {
    hintsDeferred = true;
    if (!readCallbacks.isEmpty()) {
      return NO_HINT;
    }
    long before = mergeHints(pendingHint, HINTED.getAndSet(this, NO_HINT));
    pendingHint = NO_HINT;
    return before;
  }

  /** Restores the hints that {@link #deferHints} has taken. */
  void restoreHints(long hints) {
    pendingHint = mergeHints(pendingHint, hints);
  }

  void resumeHints() {
    hintsDeferred = false;
    takeHints();
  }

  /**
   * Reads the record, and runs the callback once a read that started after this call has succeeded.
   */
  public void readAgain(Runnable callback) {
    List<Runnable> more = new ArrayList<>(readCallbacks);
    more.add(callback);
    readCallbacks = List.copyOf(more);
    read();
  }

  public void read() {
    read(/* followsHint= */ false);
  }

  private void read(boolean followsHint) {
    if (closed) {
      return;
    }
    if (reading) {
      // The read in flight may miss a recent change, so another read must follow it.
      pendingHint = Hint.UNKNOWN;
      return;
    }
    reading = true;
    List<Runnable> callbacksForThisRead = readCallbacks;
    long versionBefore = version();
    context
        .store()
        .read(
            key,
            urgent,
            followsHint,
            result -> {
              reading = false;
              if (closed) {
                return;
              }
              // Null means that the read failed. The retry also covers any pending hint.
              if (result == null) {
                pendingHint = NO_HINT;
                readWithin(context.retryNanos());
                context.store().failures().log(Level.WARNING);
                return;
              }
              // A write has shown the record meanwhile. An absence has no version that would tell
              // whether it is older than that write, so only another read can prove a deletion.
              if (result.isEmpty() && versionBefore == 0 && version() > 0) {
                read();
                return;
              }
              readCallbacks =
                  List.copyOf(
                      readCallbacks.subList(callbacksForThisRead.size(), readCallbacks.size()));
              try {
                onRead(result);
              } finally {
                // The callbacks run even after an exception, because nothing else would run them.
                callbacksForThisRead.forEach(Runnable::run);
                readIfHinted();
              }
            });
  }

  private void readIfHinted() {
    if (pendingHint == NO_HINT || hintsDeferred || reading) {
      return;
    }
    long version = pendingHint;
    pendingHint = NO_HINT;
    if (!isKnown(version) && (!readCallbacks.isEmpty() || readsAfterHint())) {
      // The backend may answer from its notification only if nothing but that hint needs the read.
      read(readCallbacks.isEmpty() && version != Hint.UNKNOWN);
    }
  }

  /** Schedules a read after the given delay, unless an earlier read is scheduled. */
  public void readWithin(long nanos) {
    if (closed) {
      return;
    }
    if (retry == null) {
      retry = context.timer(this::read);
    }
    retry.setNoLaterThan(context.now() + nanos);
  }

  /** Returns whether this reader is open and has no read or write in flight. */
  boolean isIdle() {
    return !closed && !reading && !hintsDeferred;
  }

  boolean isClosed() {
    return closed;
  }

  void close() {
    closed = true;
    if (retry != null) {
      retry.set(Timer.NEVER);
    }
  }
}
