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
 * the event loop, except {@link #hint}.
 *
 * <p>One read is pending at a time; hints during a read cause one more. Hints during a write wait
 * for its outcome, which shows the record too, and then cause at most one read: none if they name a
 * version that is known by then, as after a write of this node. A write that takes effect also
 * answers all hints before it, because it proves which version it has replaced. If the store does
 * not answer, the record is read again after a pause.
 */
public abstract class RecordReader {

  private static final long NO_HINT = -1;

  /* Saves one AtomicLong for each of thousands of elections. */
  private static final AtomicLongFieldUpdater<RecordReader> HINTED =
      AtomicLongFieldUpdater.newUpdater(RecordReader.class, "hinted");

  final RecordKey key;
  final CoreContext context;
  final boolean urgent;

  @SuppressWarnings("UnusedVariable") // Accessed through HINTED: set by all threads.
  private volatile long hinted = NO_HINT;

  // Allocated up front, so that a hint cannot fail halfway.
  private final Runnable takeHints = this::takeHints;
  private List<Runnable> callers = List.of(); // Replaced as a whole.
  private @Nullable Timer retry; // Created when the store does not answer.
  private boolean reading;
  private volatile boolean held; // Set by the event loop.
  private long pendingHint = NO_HINT;
  private boolean closed;

  /** Does not read the record yet. */
  RecordReader(RecordKey key, CoreContext context, boolean urgent) {
    this.key = key;
    this.context = context;
    this.urgent = urgent;
  }

  /** Whether the content of a version is known, so that it is not read. */
  abstract boolean isKnown(long version);

  /** Whether a hint of a version that is not known causes a read now. */
  boolean readsAfterHint() {
    return true;
  }

  abstract void found(Optional<StoredRecord> record);

  /** Any thread may call this. Hints are merged until the event loop handles them. */
  void hint(long version) {
    // While the reader is held, the hint is only stored, and release() handles it.
    if (HINTED.getAndAccumulate(this, version, RecordReader::latest) == NO_HINT && !held) {
      context.loop().execute(takeHints);
    }
  }

  private void takeHints() {
    pendingHint = latest(pendingHint, HINTED.getAndSet(this, NO_HINT));
    followHint();
  }

  /** The later version, or unknown if one of the hints names none. */
  private static long latest(long one, long other) {
    return one == Hint.UNKNOWN || other == Hint.UNKNOWN ? Hint.UNKNOWN : Math.max(one, other);
  }

  /**
   * Defers hints until {@link #release}. Takes and returns the hints received so far, because a
   * successful write makes them obsolete, unless someone is waiting for a read.
   */
  long hold() {
    held = true;
    if (!callers.isEmpty()) {
      return NO_HINT;
    }
    long before = latest(pendingHint, HINTED.getAndSet(this, NO_HINT));
    pendingHint = NO_HINT;
    return before;
  }

  /** Restores the hints that {@link #hold} has taken. */
  void giveBack(long hints) {
    pendingHint = latest(pendingHint, hints);
  }

  void release() {
    held = false;
    takeHints();
  }

  /** Reads the record, and calls back when the result is newer than this call. */
  public void readAgain(Runnable then) {
    List<Runnable> more = new ArrayList<>(callers);
    more.add(then);
    callers = List.copyOf(more);
    read();
  }

  public void read() {
    read(false);
  }

  private void read(boolean followsHint) {
    if (closed) {
      return;
    }
    if (reading) {
      pendingHint = Hint.UNKNOWN;
      return;
    }
    reading = true;
    List<Runnable> answered = callers;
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
              if (result == null) {
                pendingHint = NO_HINT;
                readWithin(context.retryNanos());
                context.store().failures().log(Level.WARNING);
                return;
              }
              callers = List.copyOf(callers.subList(answered.size(), callers.size()));
              try {
                found(result);
              } finally {
                // Even after an exception: nothing else would wake them.
                answered.forEach(Runnable::run);
                followHint();
              }
            });
  }

  private void followHint() {
    if (pendingHint == NO_HINT || held || reading) {
      return;
    }
    long version = pendingHint;
    pendingHint = NO_HINT;
    if (!isKnown(version) && (!callers.isEmpty() || readsAfterHint())) {
      read(callers.isEmpty() && version != Hint.UNKNOWN);
    }
  }

  /** Reads the record after this time at the latest. */
  public void readWithin(long nanos) {
    if (closed) {
      return;
    }
    if (retry == null) {
      retry = context.timer(this::read);
    }
    retry.atLatest(context.now() + nanos);
  }

  /** Whether it is open, and no read or write is about to show the record. */
  boolean isIdle() {
    return !closed && !reading && !held;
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
