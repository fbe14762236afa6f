package io.primacy.election.spi;

import io.primacy.election.internal.RecordKinds;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.threads.ThreadNames;
import io.primacy.election.threads.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A complete backend for a client library whose calls block, for example JDBC. The vendor only
 * implements {@link RecordConnection}.
 *
 * <p>One thread opens the connection and uses it. It executes up to 100 waiting calls together, and
 * compares the versions of watched records regularly to find changes. After any exception, the
 * waiting calls fail, and the thread opens a new connection: first after 0.1 s, then after longer
 * pauses of at most 4 s, but always after 0.1 s while the node may have a valid lease. A call that
 * times out in the queue is never executed: a write that was reported as unknown must not take
 * effect much later.
 *
 * <p>If a method of the connection does not return within the call timeout, or twice that if the
 * lease is at least four times as long, another thread with a new connection replaces the first
 * one, whose results are then ignored. This happens if a firewall silently drops a connection and
 * the client library has no timeout. At most 20 threads wait like this; then the store is
 * unavailable until one of them returns.
 */
public final class BlockingBackend implements ElectionBackend {

  /**
   * A connection to the store. Its methods block until the store answers, and throw an exception if
   * the result is not known. They must end within the call timeout: set the timeouts of the client
   * library.
   *
   * <p>Used by one thread. If a method does not return in time, another thread calls {@link #close}
   * meanwhile, which should end this method.
   *
   * <p>The path of a record is {@code NAMESPACE/KIND/NAME}, with at most 362 ASCII characters.
   */
  @SuppressWarnings("try") // close() can throw any exception.
  public interface RecordConnection extends AutoCloseable {

    /** Reads records. The result does not contain missing records. */
    Map<String, StoredRecord> read(Collection<String> paths) throws Exception;

    /**
     * Executes conditional writes: each of them in one atomic step, and preferably all of them in
     * one transaction. Must not repeat a write. May skip the write of a record that another
     * transaction has locked: it is passed again if the record still has the expected version.
     *
     * @param writes at most 100 writes of different records, sorted by path, so that transactions
     *     of several nodes lock them in the same order
     * @return the new versions of the records that had the expected version, by path
     * @throws BackendException made by {@link BackendException#refused} if the store refuses a
     *     write; operators learn the reason if it was the only one
     * @throws Exception if the outcome of the writes is not known
     */
    Map<String, Long> write(Collection<Write> writes) throws Exception;

    /**
     * Like {@link #write(Collection)}. Override this if the store treats renewals specially.
     *
     * @param purposes the reason for each write, by path
     */
    default Map<String, Long> write(Collection<Write> writes, Map<String, WritePurpose> purposes)
        throws Exception {
      return write(writes);
    }

    /** Problems with the configuration of the store, see {@link ElectionBackend#warnings}. */
    default List<String> warnings() throws Exception {
      return List.of();
    }

    /** Optional: the paths of all records, see {@link ElectionBackend#listRecords}. */
    default Optional<Set<String>> list(int limit) throws Exception {
      return Optional.empty();
    }

    /**
     * Optional, for a store with a recovery: the open sessions that follow this path, see {@link
     * SharedSessions#after}.
     */
    default Map<String, StoredRecord> openSessionsAfter(String path, int limit) throws Exception {
      return Map.of();
    }

    /**
     * Reads the versions of records. The result can contain other records, too. Override this if a
     * query without the values is faster.
     *
     * @param paths all watched records, without a limit; other calls of {@link #read} have at most
     *     100
     */
    default Map<String, Long> versions(Collection<String> paths) throws Exception {
      Map<String, Long> versions = new HashMap<>();
      read(paths).forEach((path, record) -> versions.put(path, record.version()));
      return versions;
    }
  }

  /**
   * A conditional write, see {@link ElectionBackend#write}.
   *
   * @param expectedVersion the version that the record must have; 0 if it must not exist
   */
  @SuppressWarnings("ArrayRecordComponent") // Opaque bytes; writes are not compared.
  public record Write(String path, long expectedVersion, byte[] value) {}

  private record Scan(String after, int limit) {}

  private static final Logger LOG = System.getLogger(BlockingBackend.class.getName());

  private static final int MAX_WAITING = 20_000;
  private static final int MAX_BATCH = 100; // 6 MB. MariaDB, for example, accepts 16 MB.
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration LOCKED_PAUSE = Duration.ofMillis(5);
  private static final Duration RECOVERY_POLL = Duration.ofMillis(100);

  /* How often the worker is checked per call timeout. */
  private static final int CHECKS_PER_TIMEOUT = 4;

  private static final int MAX_ABANDONED = 20; // Threads that are stuck in the client library.

  private final BackendContext context;
  private final String store;
  private final long pollNanos;
  private final Callable<? extends RecordConnection> connector;
  private final Optional<Supplier<String>> vendorState; // Present only in a patient backend.
  private final EventLoop loop;
  private final Calls calls;
  private final Watchers watchers = new Watchers();

  /* The pending calls, in the order of arrival. All are guarded by this. */
  private final Map<CompletableFuture<Optional<StoredRecord>>, String> reads =
      new LinkedHashMap<>();
  private final Map<CompletableFuture<WriteOutcome>, QueuedWrite> writes = new LinkedHashMap<>();
  private final Map<CompletableFuture<List<String>>, String> warningCalls = new LinkedHashMap<>();
  private final Map<CompletableFuture<Optional<Set<String>>>, Integer> listings =
      new LinkedHashMap<>();
  private final Map<CompletableFuture<Map<String, StoredRecord>>, Scan> scans =
      new LinkedHashMap<>();

  private final List<Thread> abandoned = new ArrayList<>(); // Confined to the loop.
  private volatile Worker worker;
  private volatile Optional<StoreRecovery> recovery = Optional.empty();
  private volatile boolean closed;
  private volatile long leaseEnd = System.nanoTime(); // The node has no valid lease after that.

  /**
   * Returns at once. The connection is opened in the background.
   *
   * @param store names the store in messages: "MariaDB at db1:3306"
   * @param poll the time between two comparisons of versions; a change is noticed this much later
   * @param connector opens a connection, and creates tables if they are missing. Throws an
   *     exception made by {@link BackendException#refused} if a person must change something first
   */
  public BlockingBackend(
      BackendContext context,
      String store,
      Duration poll,
      Callable<? extends RecordConnection> connector) {
    this(context, store, poll, connector, Optional.empty());
  }

  /**
   * A backend that never replaces a connection because it is slow, however long a call takes. This
   * is for a store in which giving up does harm, such as a commit that waits for a standby. Callers
   * still get a result within the call timeout. The vendor must end each call that will never be
   * answered, including when the backend closes.
   *
   * @param state says why a call may have no answer, for messages; must not block
   */
  public static BlockingBackend patient(
      BackendContext context,
      String store,
      Duration poll,
      Callable<? extends RecordConnection> connector,
      Supplier<String> state) {
    return new BlockingBackend(context, store, poll, connector, Optional.of(state));
  }

  private BlockingBackend(
      BackendContext context,
      String store,
      Duration poll,
      Callable<? extends RecordConnection> connector,
      Optional<Supplier<String>> vendorState) {
    this.vendorState = vendorState;
    this.context = context;
    this.store = store;
    this.pollNanos = poll.toNanos();
    this.connector = connector;
    this.loop = context.environment().newLoop(ThreadNames.storeLoop(context.node()));
    this.calls = new Calls(context.callTimeout(), loop, () -> named(state()));
    this.worker = new Worker("");
    worker.thread.start();
    worker.turn.release();
    if (vendorState.isEmpty()) {
      checkWorkerLater();
    }
  }

  private String state() {
    return vendorState.map(Supplier::get).orElseGet(() -> worker.problem + worker.reason);
  }

  /* Adds the store's name, unless the message is a refusal that already starts with it. */
  private String named(String problem) {
    return problem.startsWith(store) ? problem : store + ": " + problem;
  }

  private void checkWorkerLater() {
    loop.schedule(context.callTimeout().dividedBy(CHECKS_PER_TIMEOUT), this::checkWorker);
  }

  /*
   * A client library without a timeout can wait forever for a server that has disappeared. Checks
   * are counted instead of measuring time, so that a pause of this process does not look like a
   * hang.
   */
  private void checkWorker() {
    if (closed) {
      return;
    }
    checkWorkerLater();
    if (worker.isCalling
        && worker.checksDuringCall.incrementAndGet()
            > (allowsTwoTimeouts() ? 2 : 1) * CHECKS_PER_TIMEOUT) {
      abandoned.removeIf(thread -> !thread.isAlive());
      if (abandoned.size() < MAX_ABANDONED) {
        replaceWorker();
      }
    }
  }

  /* A new connection must come early enough to renew the session before the lease is over. */
  private boolean allowsTwoTimeouts() {
    return context.callTimeout().multipliedBy(4).compareTo(context.lease()) <= 0;
  }

  private void replaceWorker() {
    Worker old = worker;
    String reason =
        "; the client library did not return within "
            + (allowsTwoTimeouts() ? "twice " : "")
            + "the call timeout. Set its timeouts below the call timeout of "
            + context.callTimeout().toMillis()
            + " ms";
    Worker next;
    try {
      next = new Worker(reason);
      next.thread.start();
    } catch (OutOfMemoryError noThread) { // The next check tries again.
      old.problem = "the connection does not respond, and no thread can be created for another";
      return;
    }
    List<CompletableFuture<?>> unanswered;
    synchronized (this) {
      worker = next; // From now on, the old worker starts no call.
      unanswered = old.executing;
    }
    // Fail them before the new worker starts, because no write may be executed twice.
    BackendException failure = new BackendException(named(old.problem + reason));
    unanswered.forEach(result -> result.completeExceptionally(failure));
    next.turn.release();
    abandoned.add(old.thread);
    abortInBackground(old);
    LOG.log(
        old.reason.isEmpty() ? Level.WARNING : Level.DEBUG, // Warn only once per outage.
        "{0}: replacing a connection that does not respond{1}.",
        store,
        reason);
    if (abandoned.size() >= MAX_ABANDONED) {
      LOG.log(
          Level.WARNING,
          "{0}: {1} threads are stuck in the client library. No connection is replaced until one of them returns.",
          store,
          abandoned.size());
    }
  }

  private void abortInBackground(Worker old) {
    try {
      abandoned.add(Threads.start(ThreadNames.storeAbort(context.node()), old::abort));
    } catch (OutOfMemoryError noThread) {
      loop.schedule(context.callTimeout(), () -> abortInBackground(old));
    }
  }

  /*
   * Fails the node, so that an error such as running out of memory cannot kill the worker silently.
   */
  private void failNode(Throwable error) {
    throw new AssertionError("The thread that uses " + store + " has ended", error);
  }

  @Override
  public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
    return readPath(key.toString(), path(key));
  }

  CompletionStage<Optional<StoredRecord>> readPath(String name, String path) {
    return answerOrFail("read " + name, submit(reads, path));
  }

  private <T> CompletionStage<T> answerOrFail(String request, CompletableFuture<T> answer) {
    return calls.follow(
        request,
        answer,
        Function.identity(),
        failure -> {
          throw failure;
        });
  }

  @Override
  public CompletionStage<WriteOutcome> write(RecordKey key, long expectedVersion, byte[] value) {
    return write(key, expectedVersion, value, PurposeRelay.of(key));
  }

  @Override
  public CompletionStage<WriteOutcome> write(
      RecordKey key, long expectedVersion, byte[] value, WritePurpose purpose) {
    return enqueue(key.toString(), new QueuedWrite(path(key), expectedVersion, value, purpose));
  }

  CompletionStage<WriteOutcome> enqueue(String name, QueuedWrite write) {
    return calls.follow(
        "write " + name, submit(writes, write), Function.identity(), WriteOutcome.Unknown::new);
  }

  @Override
  public CompletionStage<List<String>> warnings(String node) {
    return answerOrFail("check the configuration", submit(warningCalls, store));
  }

  /**
   * Lets nodes recover this store. The pause between two connections ends with the recovery. Call
   * it before the backend is used.
   *
   * @return this backend
   */
  public BlockingBackend recoveredBy(StoreRecovery storeRecovery) {
    recovery = Optional.of(storeRecovery);
    return this;
  }

  @Override
  public Optional<StoreRecovery> recovery() {
    return recovery;
  }

  @Override
  public Optional<SharedSessions> sharedSessions() {
    return recovery.map(any -> new BlockingSessions(this));
  }

  CompletionStage<Map<String, StoredRecord>> openSessionsAfter(String node, int limit) {
    Scan scan = new Scan(path(new RecordKey(RecordKinds.SESSIONS, node)), limit);
    return answerOrFail("read the open sessions", submit(scans, scan));
  }

  private boolean needsRecovery() {
    return recovery.filter(StoreRecovery::isNeeded).isPresent();
  }

  @Override
  public CompletionStage<Optional<Set<String>>> listRecords(int limit) {
    return answerOrFail("list the records", submit(listings, limit));
  }

  @Override
  public Registration watch(RecordKey key, Hint hint) {
    return watchers.add(path(key), hint);
  }

  @Override
  public void close() {
    closed = true;
    watchers.clear();
    worker.wakeUp();
    calls.close(ThreadNames.storeClose(context.node()), this::awaitWorker);
  }

  private void awaitWorker() {
    try {
      worker.thread.join(Math.max(1, context.callTimeout().toMillis()));
      if (worker.thread.isAlive()) {
        worker.abort();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /* Names contain no slash, so two keys never have the same path. */
  private String path(RecordKey key) {
    return context.namespace() + "/" + key;
  }

  private <T, C> CompletableFuture<T> submit(Map<CompletableFuture<T>, C> waiting, C call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    synchronized (this) {
      if (waiting.size() >= MAX_WAITING) {
        return CompletableFuture.failedFuture(
            new BackendException(MAX_WAITING + " calls are already queued; " + named(state())));
      }
      waiting.put(result, call);
    }
    result.whenComplete((value, error) -> remove(waiting, result));
    worker.wakeUp();
    return result;
  }

  /* Runs however a call ends, so that no call is executed twice or after it has timed out. */
  @SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
  private synchronized <T> void remove(
      Map<CompletableFuture<T>, ?> waiting, CompletableFuture<T> ended) {
    waiting.remove(ended);
  }

  /** A thread and its connection. */
  private final class Worker {

    private final Thread thread =
        Threads.newEssential(
            ThreadNames.storeWorker(context.node()),
            this::work,
            error -> loop.execute(() -> failNode(error)));

    /** Holds the thread back until the calls of its predecessor have failed. */
    private final Semaphore turn = new Semaphore(0);

    /** Holds at most one signal, which means that there is a new call or the backend closes. */
    private final BlockingQueue<Boolean> wakeUps = new ArrayBlockingQueue<>(1);

    private volatile String problem = "no connection yet";

    /* Why this worker replaced another one. Empty after the first answer. */
    private volatile String reason;

    /*
     * Whether the thread is inside the client library, and how many checks have seen the current
     * call.
     */
    private volatile boolean isCalling;
    private final AtomicInteger checksDuringCall = new AtomicInteger();

    private List<CompletableFuture<?>> executing = List.of(); // Guarded by the backend.
    private @Nullable RecordConnection open; // Guarded by this.

    /* The latest known versions, and when to compare them next. Both confined to the thread. */
    private final Map<String, Long> seen = new HashMap<>();
    private long nextComparison = System.nanoTime();

    private final ReconnectPause pause = new ReconnectPause(FIRST_PAUSE);
    private final SlowWrites slow = new SlowWrites(context.lease());

    Worker(String reason) {
      this.reason = reason;
    }

    private boolean isNeeded() {
      return !closed && worker == this;
    }

    @SuppressWarnings("try") // An InterruptedException is handled like any other exception.
    private void work() {
      turn.acquireUninterruptibly();
      while (isNeeded()) {
        boolean isConnected = false;
        try {
          begin(List.of());
          RecordConnection connection = connector.call();
          isConnected = true;
          synchronized (this) {
            open = connection;
          }
          problem = "no answer yet";
          while (isNeeded()) {
            executeWrites(connection);
            executeReads(connection); // After the writes, so that no read returns an older version.
            if (System.nanoTime() - nextComparison >= 0) {
              findChanges(connection);
              readChangesBeforeASlowWrite(connection);
              nextComparison = System.nanoTime() + pollNanos;
            }
            check(connection);
            list(connection);
            scan(connection);
            isCalling = false;
            reason = "";
            awaitCalls();
          }
        } catch (Exception e) {
          problem = String.valueOf(e.getMessage());
          LOG.log(Level.DEBUG, "Cannot use " + store, e);
          // Only a refused connection proves that no call has had an effect.
          failWaiting(e, !isConnected && e instanceof BackendException why && why.isRefusal());
        }
        checksDuringCall.set(0);
        close();
        isCalling = false;
        pause();
      }
    }

    /* Call this before each call into the client library. */
    private void begin(Collection<? extends CompletableFuture<?>> calls) {
      synchronized (BlockingBackend.this) {
        if (worker != this) {
          throw new IllegalStateException("Another thread has replaced this one");
        }
        executing = List.copyOf(calls);
      }
      checksDuringCall.set(0);
      isCalling = true;
    }

    /* Called by another thread. Closing the connection usually ends a call that does not return. */
    void abort() {
      thread.interrupt();
      close();
    }

    /* Closes the connection once, although two threads can call this method. */
    private void close() {
      RecordConnection closing;
      synchronized (this) {
        closing = open;
        open = null;
      }
      if (closing != null) {
        try {
          closing.close();
        } catch (Exception e) {
          LOG.log(Level.DEBUG, "Cannot close the connection to " + store, e);
        }
      }
    }

    private void awaitRenewal() {
      while (isNeeded()) {
        long now = System.nanoTime();
        long delay;
        synchronized (BlockingBackend.this) {
          delay = slow.delayNanos(writes.values(), now);
        }
        if (delay <= 0) {
          return;
        }
        awaitWakeUp(now + delay); // New calls wake the thread, too.
      }
    }

    private void executeWrites(RecordConnection connection) throws Exception {
      Map<String, QueuedWrite> batch = new TreeMap<>();
      Map<String, CompletableFuture<WriteOutcome>> results = new HashMap<>();
      awaitRenewal();
      synchronized (BlockingBackend.this) {
        slow.nextBatch(writes.values(), MAX_BATCH).forEach(write -> batch.put(write.path(), write));
        // A second write of the same record waits for the next batch.
        writes.forEach(
            (result, write) -> {
              if (batch.containsKey(write.path())) {
                results.putIfAbsent(write.path(), result);
              }
            });
        if (batch.isEmpty()) {
          return;
        }
        // Under the same lock, so that no other worker can execute them too.
        begin(results.values());
      }
      Map<String, Long> versions;
      long began = System.nanoTime();
      try {
        versions = QueuedWrite.execute(batch.values(), connection);
        slow.batchEnded(batch.values(), versions, began, System.nanoTime());
      } catch (Exception e) {
        slow.batchFailed(batch.values(), began, System.nanoTime());
        if (!(e instanceof BackendException why) || !why.isRefusal() || batch.size() > 1) {
          throw e; // In a batch, some of the writes may have taken effect.
        }
        results.values().forEach(result -> result.complete(new WriteOutcome.Unknown(why)));
        return;
      }
      if (!versions.isEmpty()) {
        leaseEnd = System.nanoTime() + context.lease().toNanos();
      }
      Map<String, CompletableFuture<WriteOutcome>> conflicts = new HashMap<>();
      results.forEach(
          (path, result) -> {
            Long version = versions.get(path);
            if (version == null) {
              conflicts.put(path, result);
            } else {
              result.complete(new WriteOutcome.Committed(version));
              notice(path, version);
            }
          });
      if (!conflicts.isEmpty()) {
        begin(conflicts.values());
        Map<String, StoredRecord> current = connection.read(conflicts.keySet());
        // A write that was skipped had no effect, so it keeps waiting and others go ahead.
        boolean hasSkipped = conflicts.keySet().removeAll(skipped(batch.values(), current));
        conflicts.forEach(
            (path, result) ->
                result.complete(new WriteOutcome.Conflict(Optional.ofNullable(current.get(path)))));
        current.forEach((path, record) -> notice(path, record.version()));
        if (hasSkipped) {
          awaitWakeUp(System.nanoTime() + LOCKED_PAUSE.toNanos());
        }
      }
    }

    private static Set<String> skipped(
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
      Map<CompletableFuture<Optional<StoredRecord>>, String> batch = new LinkedHashMap<>();
      synchronized (BlockingBackend.this) {
        reads.entrySet().stream()
            .limit(MAX_BATCH)
            .forEach(call -> batch.put(call.getKey(), call.getValue()));
      }
      if (!batch.isEmpty()) {
        begin(batch.keySet());
        Map<String, StoredRecord> found = connection.read(Set.copyOf(batch.values()));
        batch.forEach((result, path) -> result.complete(Optional.ofNullable(found.get(path))));
        found.forEach((path, record) -> notice(path, record.version()));
      }
    }

    private void check(RecordConnection connection) throws Exception {
      List<CompletableFuture<List<String>>> asked;
      synchronized (BlockingBackend.this) {
        asked = List.copyOf(warningCalls.keySet());
      }
      if (!asked.isEmpty()) {
        begin(asked);
        List<String> warnings = List.copyOf(connection.warnings());
        asked.forEach(result -> result.complete(warnings));
      }
    }

    private void list(RecordConnection connection) throws Exception {
      Map<CompletableFuture<Optional<Set<String>>>, Integer> asked;
      synchronized (BlockingBackend.this) {
        if (listings.isEmpty()) {
          return;
        }
        asked = new LinkedHashMap<>(listings);
      }
      begin(asked.keySet());
      Optional<Set<String>> paths =
          connection
              .list(Collections.max(asked.values()))
              // Set.copyOf takes quadratic time for numbered names, whose hash codes are adjacent.
              .map(listed -> Collections.unmodifiableSet(new HashSet<>(listed)));
      asked.keySet().forEach(result -> result.complete(paths));
    }

    private void scan(RecordConnection connection) throws Exception {
      Map<CompletableFuture<Map<String, StoredRecord>>, Scan> asked;
      synchronized (BlockingBackend.this) {
        asked = Map.copyOf(scans);
      }
      for (var call : asked.entrySet()) {
        if (slow.isSlow()) {
          call.getKey()
              .completeExceptionally(
                  new BackendException(named("too slow to spare time between renewals")));
        } else {
          begin(List.of(call.getKey()));
          call.getKey()
              .complete(connection.openSessionsAfter(call.getValue().after, call.getValue().limit));
        }
      }
    }

    private void findChanges(RecordConnection connection) throws Exception {
      List<String> watched = watchers.paths();
      seen.keySet().retainAll(Set.copyOf(watched));
      if (!watched.isEmpty()) {
        begin(List.of());
        Map<String, Long> versions = connection.versions(watched);
        watched.forEach(path -> notice(path, versions.getOrDefault(path, Hint.UNKNOWN)));
      }
    }

    /*
     * The reads that hints cause would otherwise wait behind the next write. A node that learns of
     * renewals two slow writes late takes its peers for dead.
     */
    private void readChangesBeforeASlowWrite(RecordConnection connection) throws Exception {
      if (slow.isSlow()) {
        long end = System.nanoTime() + context.lease().toNanos() / 200;
        while (isNeeded() && System.nanoTime() - end < 0) {
          awaitWakeUp(end);
        }
        executeReads(connection);
      }
    }

    /*
     * Also called for the results of calls, so that the deletion of a short-lived record is
     * noticed.
     */
    private void notice(String path, long version) {
      Long before = seen.put(path, version);
      if (before == null || before != version) {
        loop.execute(
            () -> {
              if (isNeeded()) { // A replaced worker may report an old version.
                watchers.hint(path, version);
              }
            });
      }
    }

    private void awaitCalls() {
      boolean isIdle;
      synchronized (BlockingBackend.this) {
        isIdle =
            reads.isEmpty()
                && writes.isEmpty()
                && warningCalls.isEmpty()
                && listings.isEmpty()
                && scans.isEmpty();
      }
      if (isIdle && isNeeded()) {
        awaitWakeUp(nextComparison);
      }
    }

    private void failWaiting(Exception cause, boolean isRefused) {
      BackendException failure =
          isRefused
              ? BackendException.refused(problem, cause)
              : new BackendException(named(problem), cause);
      List<CompletableFuture<?>> waiting = new ArrayList<>();
      synchronized (BlockingBackend.this) {
        if (worker == this) {
          waiting.addAll(writes.keySet());
          waiting.addAll(reads.keySet());
          waiting.addAll(warningCalls.keySet());
          waiting.addAll(listings.keySet());
          waiting.addAll(scans.keySet());
        }
      }
      waiting.forEach(result -> result.completeExceptionally(failure));
    }

    private void pause() {
      long now = System.nanoTime();
      long end = now + pause.begin(now, leaseEnd - now > 0).toNanos();
      boolean awaitsRecovery = needsRecovery();
      while (isNeeded() && System.nanoTime() - end < 0 && (!awaitsRecovery || needsRecovery())) {
        // New calls wake the thread, too. The end of a recovery does not.
        long soon = System.nanoTime() + RECOVERY_POLL.toNanos();
        awaitWakeUp(awaitsRecovery && soon - end < 0 ? soon : end);
      }
    }

    void wakeUp() {
      wakeUps.offer(true);
    }

    /** Waits for {@link #wakeUp}, at most until a time on the monotonic clock. */
    private void awaitWakeUp(long end) {
      try {
        wakeUps.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        // Only abort() interrupts this thread, and the callers then see that it is no longer
        // needed.
      }
    }
  }
}
