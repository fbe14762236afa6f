package io.primacy.election.spi;

import io.primacy.election.internal.stores.ReconnectPause;
import io.primacy.election.spi.BlockingBackend.RecordConnection;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.threads.ThreadNames;
import io.primacy.election.threads.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The thread that executes the queued calls of a {@link BlockingBackend}. It owns the connection to
 * the store, and reconnects after a failure.
 *
 * <p>A node's event loop must not block, but a client library such as JDBC does. One thread that
 * executed the calls one by one would make a session renewal wait for a round trip per queued call.
 * So the worker runs in rounds, and in each round sends one batch of writes and one batch of reads.
 * For example, a renewal and writes of the elections "ledger" and "mail" are queued, and each
 * election's write expects version 41:
 *
 * <ol>
 *   <li>{@link SlowWrites} puts all three into one batch. The connection returns a new version only
 *       for the renewal, which completes as committed.
 *   <li>The worker reads the other two records, to find out why they were not written.
 *   <li>"ledger" has version 42, so its write completes as a conflict.
 *   <li>"mail" still has version 41, so the connection has skipped a locked record. That write
 *       stays queued for the next round.
 * </ol>
 *
 * <p>The worker also polls the versions of watched records. For each changed version, the record's
 * watchers get a <em>hint</em>, which tells them to read the record.
 *
 * <p>A call into the client library may never return. {@link WorkerSupervisor} then starts another
 * worker. The old worker is no longer <em>active</em>: it begins no more calls, and sends no more
 * hints.
 */
final class BlockingWorker implements CallQueue.Consumer {

  private static final Logger LOG = System.getLogger(BlockingBackend.class.getName());

  private static final Duration FIRST_BACKOFF = Duration.ofMillis(100);
  private static final Duration LOCKED_RECORD_BACKOFF = Duration.ofMillis(5);
  private static final Duration RECOVERY_POLL = Duration.ofMillis(100);

  private final BlockingStore store;
  private final CallQueue queue;
  private final Thread thread;

  /** Keeps the thread from starting work until the previous worker's calls have been failed. */
  private final Semaphore startGate = new Semaphore(0);

  /** Holds at most one signal, which means that there is a new call or the backend is closing. */
  private final BlockingQueue<Boolean> wakeUps = new ArrayBlockingQueue<>(1);

  /* The last known state of the connection, for the messages of calls that fail. */
  private volatile String problem = "no connection yet";

  /* Why this worker replaced its predecessor. Cleared once the store has responded. */
  private volatile String replacementReason;

  /*
   * Whether the thread is inside the client library, and how many of the supervisor's hang checks
   * have seen the current call.
   */
  private volatile boolean isCalling;
  private final AtomicInteger checksDuringCall = new AtomicInteger();

  private @Nullable RecordConnection openConnection; // Guarded by this.

  /* The latest known versions, and the time of the next poll. Confined to the worker thread. */
  private final Map<String, Long> knownVersions = new HashMap<>();
  private long nextPollNanos = System.nanoTime();

  private final ReconnectPause backoff = new ReconnectPause(FIRST_BACKOFF);
  private final SlowWrites slowWrites;

  private BlockingWorker(BlockingStore store, String replacementReason) {
    this.store = store;
    this.queue = store.queue();
    this.replacementReason = replacementReason;
    this.slowWrites = new SlowWrites(store.context().lease());
    this.thread =
        Threads.newEssential(
            ThreadNames.storeWorker(store.context().node()),
            this::work,
            error -> store.loop().execute(() -> failNode(error)));
  }

  /**
   * Starts a thread that waits for {@link #proceed}.
   *
   * @param replacementReason why the new worker replaces another one; empty for the first worker
   */
  static BlockingWorker start(BlockingStore store, String replacementReason) {
    BlockingWorker worker = new BlockingWorker(store, replacementReason);
    worker.thread.start();
    return worker;
  }

  void proceed() {
    startGate.release();
  }

  Thread thread() {
    return thread;
  }

  String problem() {
    return problem;
  }

  void setProblem(String text) {
    problem = text;
  }

  String replacementReason() {
    return replacementReason;
  }

  /**
   * Counts a hang check by the supervisor, and returns how many checks have seen the current call
   * into the client library. Returns 0 if no call is in progress.
   */
  int countHangCheck() {
    return isCalling ? checksDuringCall.incrementAndGet() : 0;
  }

  /*
   * Runs on the event loop, where an Error ends all of the node's leaderships. Otherwise, an
   * OutOfMemoryError could kill the worker unnoticed.
   */
  private void failNode(Throwable error) {
    throw new AssertionError("The thread that uses " + store.name() + " has ended", error);
  }

  /** Returns false once this worker has been replaced, or the backend has closed. */
  private boolean isActive() {
    return queue.isActiveConsumer(this);
  }

  @SuppressWarnings("try") // An InterruptedException is handled like any other exception.
  private void work() {
    startGate.acquireUninterruptibly();
    while (isActive()) {
      boolean isConnected = false;
      try {
        beginCall(/* calls= */ List.of());
        RecordConnection connection = store.connector().call();
        isConnected = true;
        synchronized (this) {
          openConnection = connection;
        }
        problem = "no answer yet";
        while (isActive()) {
          executeWrites(connection);
          executeReads(connection); // After the writes, so that no read returns an older version.
          if (System.nanoTime() - nextPollNanos >= 0) {
            pollForChanges(connection);
            readChangesBeforeASlowWrite(connection);
            nextPollNanos = System.nanoTime() + store.pollNanos();
          }
          executeConfigChecks(connection);
          executeListings(connection);
          executeScans(connection);
          isCalling = false;
          replacementReason = "";
          awaitCalls();
        }
      } catch (Exception e) {
        problem = String.valueOf(e.getMessage());
        LOG.log(Level.DEBUG, "Cannot use " + store.name(), e);
        // Only a refused connection proves that no call has had an effect.
        failWaiting(
            e,
            /* isRefused= */ !isConnected
                && e instanceof BackendException backendFailure
                && backendFailure.isRefusal());
      }
      checksDuringCall.set(0);
      closeConnection();
      isCalling = false;
      backOff();
    }
  }

  /*
   * Call this before each call into the client library. If that call hangs, the supervisor fails
   * the given queued calls. Throws if this worker has been replaced.
   */
  private void beginCall(Collection<? extends CompletableFuture<?>> calls) {
    queue.begin(this, calls);
    markCalling();
  }

  private void markCalling() {
    checksDuringCall.set(0);
    isCalling = true;
  }

  /* Called by another thread. Closing the connection usually ends a call that does not return. */
  void abort() {
    thread.interrupt();
    closeConnection();
  }

  /* Closes the connection once, although two threads can call this method. */
  private void closeConnection() {
    RecordConnection closing;
    synchronized (this) {
      closing = openConnection;
      openConnection = null;
    }
    if (closing != null) {
      try {
        closing.close();
      } catch (Exception e) {
        LOG.log(Level.DEBUG, "Cannot close the connection to " + store.name(), e);
      }
    }
  }

  /* On a slow store, briefly holds back other writes until the next session renewal is queued. */
  private void awaitRenewal() {
    while (isActive()) {
      long now = System.nanoTime();
      long delay = queue.writeDelayNanos(slowWrites, now);
      if (delay <= 0) {
        return;
      }
      awaitWakeUp(now + delay); // New calls wake the thread, too.
    }
  }

  private void executeWrites(RecordConnection connection) throws Exception {
    awaitRenewal();
    Optional<CallQueue.WriteBatch> next = queue.beginWrites(this, slowWrites);
    if (next.isEmpty()) {
      return;
    }
    markCalling();
    Map<String, QueuedWrite> batch = next.get().writes();
    Map<String, CompletableFuture<WriteOutcome>> results = next.get().results();
    Map<String, Long> versions;
    long startNanos = System.nanoTime();
    try {
      versions = QueuedWrite.execute(batch.values(), connection);
      slowWrites.batchEnded(batch.values(), versions, startNanos, System.nanoTime());
    } catch (Exception e) {
      slowWrites.batchFailed(batch.values(), startNanos, System.nanoTime());
      if (!(e instanceof BackendException backendFailure)
          || !backendFailure.isRefusal()
          || batch.size() > 1) {
        throw e; // In a batch, some of the writes may have taken effect.
      }
      // The store has refused a single write. The connection and the other calls are unaffected.
      results.values().forEach(result -> result.complete(new WriteOutcome.Unknown(backendFailure)));
      return;
    }
    // Any committed write may have been a renewal. While the node may have a lease, backOff() keeps
    // the delays between connection attempts short.
    if (!versions.isEmpty()) {
      store.leaseEnd().set(System.nanoTime() + store.context().lease().toNanos());
    }
    Map<String, CompletableFuture<WriteOutcome>> conflicts = new HashMap<>();
    results.forEach((path, result) -> {
      Long version = versions.get(path);
      if (version == null) {
        conflicts.put(path, result);
      } else {
        result.complete(new WriteOutcome.Committed(version));
        hintIfChanged(path, version);
      }
    });
    if (!conflicts.isEmpty()) {
      beginCall(conflicts.values());
      Map<String, StoredRecord> current = connection.read(conflicts.keySet());
      // The connection may skip a locked record. Such a write had no effect, so it stays queued.
      boolean hasSkipped = conflicts.keySet().removeAll(skippedPaths(batch.values(), current));
      conflicts.forEach((path, result) ->
          result.complete(new WriteOutcome.Conflict(Optional.ofNullable(current.get(path)))));
      current.forEach((path, record) -> hintIfChanged(path, record.version()));
      if (hasSkipped) {
        awaitWakeUp(System.nanoTime() + LOCKED_RECORD_BACKOFF.toNanos());
      }
    }
  }

  /** Returns the paths whose records still have the version that their write expected. */
  private static Set<String> skippedPaths(
      Collection<QueuedWrite> batch, Map<String, StoredRecord> current) {
    Set<String> paths = new HashSet<>();
    for (QueuedWrite write : batch) {
      StoredRecord record = current.get(write.path());
      if (write.expectedVersion() == (record == null ? 0 : record.version())) {
        paths.add(write.path());
      }
    }
    return paths;
  }

  private void executeReads(RecordConnection connection) throws Exception {
    Map<CompletableFuture<Optional<StoredRecord>>, String> batch = queue.nextReads();
    if (!batch.isEmpty()) {
      beginCall(batch.keySet());
      Map<String, StoredRecord> found = connection.read(Set.copyOf(batch.values()));
      batch.forEach((result, path) -> result.complete(Optional.ofNullable(found.get(path))));
      found.forEach((path, record) -> hintIfChanged(path, record.version()));
    }
  }

  private void executeConfigChecks(RecordConnection connection) throws Exception {
    List<CompletableFuture<List<String>>> pending = queue.configChecks();
    if (!pending.isEmpty()) {
      beginCall(pending);
      List<String> warnings = List.copyOf(connection.warnings());
      pending.forEach(result -> result.complete(warnings));
    }
  }

  private void executeListings(RecordConnection connection) throws Exception {
    Map<CompletableFuture<Optional<Set<String>>>, Integer> pending = queue.listings();
    if (pending.isEmpty()) {
      return;
    }
    beginCall(pending.keySet());
    Optional<Set<String>> paths =
        connection
            .list(Collections.max(pending.values()))
            // Set.copyOf takes quadratic time for numbered names, whose hash codes are adjacent.
            .map(listed -> Collections.unmodifiableSet(new HashSet<>(listed)));
    pending.keySet().forEach(result -> result.complete(paths));
  }

  private void executeScans(RecordConnection connection) throws Exception {
    for (var call : queue.scans().entrySet()) {
      if (slowWrites.isSlow()) {
        call.getKey()
            .completeExceptionally(
                new BackendException(
                    store.withStoreName("too slow to spare time between renewals")));
      } else {
        beginCall(List.of(call.getKey()));
        call.getKey()
            .complete(
                connection.openSessionsAfter(call.getValue().after(), call.getValue().limit()));
      }
    }
  }

  private void pollForChanges(RecordConnection connection) throws Exception {
    List<String> watched = store.watchers().paths();
    knownVersions.keySet().retainAll(Set.copyOf(watched));
    if (!watched.isEmpty()) {
      beginCall(/* calls= */ List.of());
      Map<String, Long> versions = connection.versions(watched);
      watched.forEach(path -> hintIfChanged(path, versions.getOrDefault(path, Hint.UNKNOWN)));
    }
  }

  /*
   * On a slow store, executes the reads that the poll's hints trigger ahead of the next write.
   * Otherwise, the node would see its peers' renewals two slow writes late, and consider those
   * peers dead. The node gets 1/200 of the lease to queue the reads: 50 ms with a lease of 10 s.
   */
  private void readChangesBeforeASlowWrite(RecordConnection connection) throws Exception {
    if (slowWrites.isSlow()) {
      long deadlineNanos = System.nanoTime() + store.context().lease().toNanos() / 200;
      while (isActive() && System.nanoTime() - deadlineNanos < 0) {
        awaitWakeUp(deadlineNanos);
      }
      executeReads(connection);
    }
  }

  /*
   * Notifies the watchers of a record if its version has changed. The results of reads and writes
   * pass through here too, so that a record that is created and deleted between two polls is
   * noticed.
   */
  private void hintIfChanged(String path, long version) {
    Long before = knownVersions.put(path, version);
    if (before == null || before != version) {
      store
          .loop()
          .execute(() -> {
            if (isActive()) { // A replaced worker may report an old version.
              store.watchers().hint(path, version);
            }
          });
    }
  }

  private void awaitCalls() {
    if (queue.isEmpty() && isActive()) {
      awaitWakeUp(nextPollNanos);
    }
  }

  private void failWaiting(Exception cause, boolean isRefused) {
    BackendException failure =
        isRefused
            ? BackendException.refused(problem, cause)
            : new BackendException(store.withStoreName(problem), cause);
    queue.failAll(this, failure);
  }

  /** Waits before the next connection attempt. The end of a recovery cuts the wait short. */
  private void backOff() {
    long now = System.nanoTime();
    long deadlineNanos =
        now + backoff.begin(now, /* mayHaveLease= */ store.leaseEnd().get() - now > 0).toNanos();
    boolean awaitsRecovery = store.needsRecovery().getAsBoolean();
    while (isActive()
        && System.nanoTime() - deadlineNanos < 0
        && (!awaitsRecovery || store.needsRecovery().getAsBoolean())) {
      // New calls wake the thread, but the end of a recovery does not, so it has to be polled.
      long nextRecoveryPoll = System.nanoTime() + RECOVERY_POLL.toNanos();
      awaitWakeUp(
          awaitsRecovery && nextRecoveryPoll - deadlineNanos < 0
              ? nextRecoveryPoll
              : deadlineNanos);
    }
  }

  @Override
  public void wakeUp() {
    wakeUps.offer(true);
  }

  /** Waits for {@link #wakeUp}, at most until a time on the monotonic clock. */
  private void awaitWakeUp(long deadlineNanos) {
    try {
      wakeUps.poll(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      // Only abort() interrupts this thread, and the caller then finds that isActive() is false.
    }
  }
}
