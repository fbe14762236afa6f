package io.primacy.election.core.move;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.WritePurpose;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A store together with what this process knows about its {@link StoreState}. It translates between
 * the store's versions and those that the core sees, which are higher by {@link StoreState#base} so
 * that they keep rising across moves. Thread-safe.
 */
final class TrackedStore {

  private static final Logger LOG = System.getLogger(TrackedStore.class.getName());

  private final RawStore raw;
  private final MoveContext context;
  private final AtomicReference<StoreState> state = new AtomicReference<>(StoreState.NONE);
  private final AtomicLong base = new AtomicLong();
  private final AtomicBoolean isWatched = new AtomicBoolean();
  private final AtomicBoolean isRetryScheduled = new AtomicBoolean();
  private volatile Runnable listener = () -> {};
  private volatile Registration watch = () -> {};
  private volatile boolean wasRead;
  private volatile boolean isConfirmed;
  private volatile boolean isStopped;

  TrackedStore(RawStore raw, MoveContext context) {
    this.raw = raw;
    this.context = context;
  }

  RawStore raw() {
    return raw;
  }

  // ---- The state

  StoreState state() {
    return requireNonNull(state.get());
  }

  String originalNamespace() {
    StoreState known = state();
    return known.exists() ? known.origin() : raw.namespace();
  }

  /** Sets the listener that runs, on any thread, whenever the state has been read or written. */
  void setStateListener(Runnable newListener) {
    listener = newListener;
  }

  /**
   * Returns whether the state has been loaded. Writing requires a state that is confirmed to be the
   * latest, because a stale base would produce a wrong token.
   */
  boolean isLoaded(boolean forWriting) {
    return forWriting ? isConfirmed : wasRead;
  }

  /**
   * Reads the state, and watches it from then on. A node is going to write, so it confirms the
   * state at once. An operator may lack the permission for that.
   */
  CompletableFuture<StoreState> load(Call call, boolean forWriting) {
    watchState();
    if (!forWriting && !context.isNode()) {
      return reread(call);
    }
    return raw.readLatest(call, StoreState.KEY)
        .exceptionallyCompose(failure ->
            Call.isRefusal(failure) ? raw.read(call, StoreState.KEY) : failedFuture(failure))
        .thenApply(this::updateCachedState)
        .thenApply(read -> {
          isConfirmed = true;
          return read;
        });
  }

  boolean canBeRecovered() {
    return raw.backend().recovery().isPresent();
  }

  /**
   * Returns whether {@link #reread} must precede the creation of a record, because an automatic
   * recovery could have undone a move into this store.
   */
  boolean mustRecheck() {
    return context.safety().mustRecheck(state()) && canBeRecovered();
  }

  CompletableFuture<StoreState> reread(Call call) {
    return raw.read(call, StoreState.KEY).thenApply(this::updateCachedState);
  }

  /** Reads the state with no risk of a stale result. Requires write permission. */
  CompletableFuture<StoreState> confirm(Call call) {
    return raw.readLatest(call, StoreState.KEY).thenApply(this::updateCachedState);
  }

  /** Writes a state conditionally, and completes with whichever state the store then contains. */
  CompletableFuture<StoreState> change(Call call, StoreState changed) {
    byte[] value = changed.encode();
    return raw.put(call, StoreState.KEY, changed.version(), value)
        .thenCompose(found ->
            found.isEmpty() ? raw.put(call, StoreState.KEY, 0, value) : completedFuture(found))
        .thenApply(this::updateCachedState);
  }

  private StoreState updateCachedState(Optional<StoredRecord> found) {
    StoreState read = decode(found);
    raiseBase(context.safety().base(read));
    state.updateAndGet(known -> MoveRules.latest(known, read));
    wasRead = true;
    listener.run();
    return read;
  }

  private StoreState decode(Optional<StoredRecord> found) {
    try {
      return found.isPresent() ? StoreState.decode(found.get()) : StoreState.NONE;
    } catch (UnreadableRecordException e) {
      throw BackendException.refused(
          MoveMessages.unreadableState(raw.description(), String.valueOf(e.getMessage())));
    }
  }

  private void watchState() {
    if (isWatched.getAndSet(true)) {
      return;
    }
    try {
      watch = raw.backend().watch(StoreState.KEY, this::stateMayHaveChanged);
    } catch (RuntimeException | LinkageError e) {
      // Without the watch, this process still notices a move when it reads a moved record.
      LOG.log(Level.ERROR, "The backend cannot watch " + StoreState.KEY, e);
    }
  }

  private void stateMayHaveChanged(long version) {
    if (version == Hint.UNKNOWN || version > state().version()) {
      context.loop().execute(this::refresh);
    }
  }

  private void refresh() {
    if (isStopped) {
      return;
    }
    context
        .runSharedCall(call ->
            raw.read(call, StoreState.KEY)
                .thenApply(this::updateCachedState)
                .thenCompose(read -> restoreIfDeleted(call, read)))
        .whenComplete((read, failure) -> {
          // Retry without logging, because the core's own calls report an outage.
          if (failure != null && !isRetryScheduled.getAndSet(true)) {
            context.loop().schedule(context.calls().length(), this::retry);
          }
        });
  }

  private void retry() {
    isRetryScheduled.set(false);
    refresh();
  }

  /*
   * Recreates a deleted state record. Without it, the next process would not know the base, or that
   * the store was left.
   */
  private CompletableFuture<StoreState> restoreIfDeleted(Call call, StoreState read) {
    StoreState known = state();
    boolean mustPersist = known.base() > 0 || known.isAbandoned();
    return !read.exists() && mustPersist && context.isNode()
        ? raw.put(call, StoreState.KEY, 0, known.encode()).thenApply(this::updateCachedState)
        : completedFuture(read);
  }

  /** Stops following the state. */
  void stopWatching() {
    isStopped = true;
    watch.close();
  }

  void close() {
    try {
      stopWatching();
    } finally {
      raw.backend().close();
    }
  }

  // ---- Records as the core sees them

  long base() {
    return base.get();
  }

  /**
   * Raises the base to at least this value. During a move, the caller takes the new store's base
   * from the old store's state, which is the only place that has it.
   */
  void raiseBase(long higher) {
    base.accumulateAndGet(higher, Math::max);
  }

  /** Writes at a version that the core has seen. The outcome has the versions of the store. */
  CompletableFuture<WriteOutcome> write(
      Call call, RecordKey key, long expected, byte[] value, WritePurpose purpose) {
    if (expected == 0) {
      return create(call, key, 0, value, purpose);
    }
    long rawVersion = expected - base();
    // A version from an earlier store must not match.
    return raw.write(call, key, rawVersion > 0 ? rawVersion : RawStore.NO_VERSION, value, purpose);
  }

  /* Creates a record, overwriting any placeholder with which a move has reserved its key. */
  private CompletableFuture<WriteOutcome> create(
      Call call, RecordKey key, long expectedRawVersion, byte[] value, WritePurpose purpose) {
    return raw.write(call, key, expectedRawVersion, value, purpose)
        .thenCompose(outcome -> {
          if (outcome instanceof WriteOutcome.Conflict conflict) {
            long present = RawStore.version(conflict.current());
            boolean isFree = present == 0 || MoveMark.placeholderIn(conflict.current()).isPresent();
            if (isFree && present != expectedRawVersion) {
              return create(call, key, present, value, purpose);
            }
          }
          return completedFuture(outcome);
        });
  }

  /**
   * Returns a record as the core sees it: with the base added to its version, or empty for a
   * placeholder.
   *
   * @throws BackendException if the record has moved away
   */
  Optional<StoredRecord> translate(Optional<StoredRecord> found) {
    Optional<MoveMark> mark = MoveMark.parse(found);
    if (mark.isPresent() && mark.get().forwards()) {
      stateMayHaveChanged(Hint.UNKNOWN);
      throw BackendException.refused(MoveMessages.movedAway(state()));
    }
    if (mark.isPresent()) {
      return Optional.empty();
    }
    long offset = base();
    return offset == 0
        ? found
        : found.map(record -> new StoredRecord(record.version() + offset, record.value()));
  }

  WriteOutcome translate(WriteOutcome outcome) {
    return switch (outcome) {
      case WriteOutcome.Committed(long version) -> new WriteOutcome.Committed(version + base());
      case WriteOutcome.Conflict conflict ->
          new WriteOutcome.Conflict(translate(conflict.current()));
      case WriteOutcome.Unknown unknown -> unknown;
    };
  }

  long translateHint(long version) {
    return version == Hint.UNKNOWN || !wasRead ? Hint.UNKNOWN : version + base();
  }
}
