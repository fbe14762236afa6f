package io.primacy.election.spi;

import io.primacy.election.internal.admin.Durations;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.threads.ThreadNames;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A complete backend for a client library whose calls block, for example JDBC. The vendor only
 * implements {@link RecordConnection}.
 *
 * <p>One thread opens the connection and uses it. It executes queued calls in batches of up to 100,
 * and polls the versions of watched records to detect changes. After any exception, the waiting
 * calls fail, and the thread opens a new connection: first after 0.1 s, then after longer pauses of
 * at most 4 s, but always after 0.1 s while the node may have a valid lease. A call that times out
 * in the queue is never executed: a write that was reported as unknown must not take effect much
 * later.
 *
 * <p>If a method of the connection does not return within the call timeout, or twice that if the
 * lease is at least four times as long, another thread with a new connection replaces the first
 * one, whose results are then ignored. This happens if a firewall silently drops a connection and
 * the client library has no timeout. At most 20 threads are left stuck in this way. After that, the
 * store is unavailable until one of them returns.
 */
public final class BlockingBackend implements ElectionBackend {

  /**
   * A connection to the store. Its methods block until the store answers, and throw an exception if
   * the result is not known. They must end within the call timeout: set the timeouts of the client
   * library.
   *
   * <p>Used by one thread. If a method does not return in time, another thread calls {@link #close}
   * concurrently, which should abort the blocked method.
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
     * transaction has locked: a skipped write is submitted again if the record still has the
     * expected version.
     *
     * @param writes at most 100 writes of different records, sorted by path, so that transactions
     *     of several nodes lock them in the same order
     * @return the new versions of the records that had the expected version, by path
     * @throws BackendException made by {@link BackendException#refused} if the store refuses a
     *     write; operators learn the reason if that was the only write in the batch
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

    /**
     * Returns problems with the configuration of the store, see {@link ElectionBackend#warnings}.
     */
    default List<String> warnings() throws Exception {
      return List.of();
    }

    /** Optional: returns the paths of all records, see {@link ElectionBackend#listRecords}. */
    default Optional<Set<String>> list(int limit) throws Exception {
      return Optional.empty();
    }

    /**
     * Optional, for a store with a {@link StoreRecovery}: returns the open sessions that follow
     * this path, see {@link SharedSessions#after}.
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

  private final BackendContext context;
  /*
   * Explains why a call has no answer. Present only in a backend created by patient(), whose worker
   * is never replaced.
   */
  private final Optional<Supplier<String>> vendorState;
  private final CallQueue queue = new CallQueue(this::describeState);
  private final Watchers watchers = new Watchers();
  private final BlockingStore store;
  private final Calls calls;
  private final WorkerSupervisor supervisor;
  private volatile Optional<StoreRecovery> recovery = Optional.empty();

  /**
   * Creates a backend without blocking. The connection is opened in the background.
   *
   * @param store names the store in messages: "MariaDB at db1:3306"
   * @param poll the interval at which the versions of watched records are polled; a change is
   *     noticed this much later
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
   * Creates a backend that never replaces a connection because it is slow, however long a call
   * takes. This is for a store in which giving up does harm, such as a commit that waits for a
   * standby. Callers still get a result within the call timeout. The vendor must end each call that
   * will never be answered, including when the backend closes.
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
    EventLoop loop = context.environment().newLoop(ThreadNames.storeLoop(context.node()));
    this.store =
        new BlockingStore(
            context,
            store,
            Durations.capped(poll).toNanos(),
            connector,
            loop,
            queue,
            watchers,
            this::needsRecovery,
            new AtomicLong(System.nanoTime()));
    this.calls = new Calls(context.callTimeout(), loop, this::describeState);
    this.supervisor = new WorkerSupervisor(this.store);
    if (vendorState.isEmpty()) {
      supervisor.scheduleHangCheck();
    }
  }

  private String describeState() {
    return store.withStoreName(vendorState.map(Supplier::get).orElseGet(supervisor::describeState));
  }

  @Override
  public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
    return readPath(key.toString(), path(key));
  }

  CompletionStage<Optional<StoredRecord>> readPath(String name, String path) {
    return trackCall("read " + name, queue.read(path));
  }

  private <T> CompletionStage<T> trackCall(String request, CompletableFuture<T> response) {
    return calls.follow(
        request,
        response,
        Function.identity(),
        failure -> {
          throw failure;
        });
  }

  @Override
  public CompletionStage<WriteOutcome> write(RecordKey key, long expectedVersion, byte[] value) {
    return write(key, expectedVersion, value, WritePurpose.OTHER);
  }

  @Override
  public CompletionStage<WriteOutcome> write(
      RecordKey key, long expectedVersion, byte[] value, WritePurpose purpose) {
    return enqueue(key.toString(), new QueuedWrite(path(key), expectedVersion, value, purpose));
  }

  CompletionStage<WriteOutcome> enqueue(String name, QueuedWrite write) {
    return calls.follow(
        "write " + name, queue.write(write), Function.identity(), WriteOutcome.Unknown::new);
  }

  @Override
  public CompletionStage<List<String>> warnings(String node) {
    return trackCall("check the configuration", queue.checkConfig(node));
  }

  /**
   * Lets nodes recover this store. When a recovery completes, the backend cuts its reconnect delay
   * short. Call this method before the backend is used.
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
    return recovery.map(_ -> new BlockingSessions(this));
  }

  CompletionStage<Map<String, StoredRecord>> openSessionsAfter(String node, int limit) {
    String after = path(new RecordKey(RecordKinds.SESSIONS, node));
    return trackCall("read the open sessions", queue.scan(after, limit));
  }

  private boolean needsRecovery() {
    return recovery.filter(StoreRecovery::isNeeded).isPresent();
  }

  @Override
  public CompletionStage<Optional<Set<String>>> listRecords(int limit) {
    return trackCall("list the records", queue.list(limit));
  }

  @Override
  public Registration watch(RecordKey key, Hint hint) {
    return watchers.add(path(key), hint);
  }

  @Override
  public void close() {
    queue.close();
    watchers.clear();
    calls.close(ThreadNames.storeClose(context.node()), supervisor::awaitWorker);
  }

  /* Names contain no slash, so two keys never have the same path. */
  private String path(RecordKey key) {
    return context.namespace() + "/" + key;
  }
}
