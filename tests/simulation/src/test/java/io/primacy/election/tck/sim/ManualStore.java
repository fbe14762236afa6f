package io.primacy.election.tck.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.primacy.election.core.record.StoreState;
import io.primacy.election.internal.stores.HintedRead;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.SharedSessions;
import io.primacy.election.spi.StoreRecovery;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A store that answers at once on the caller's thread, unless the test sets a fault. The test can
 * also edit its records and count its calls.
 *
 * <p>Nodes on several threads can share it as long as no fault is set, except for {@link
 * Connection#cutOff}.
 */
public final class ManualStore implements ElectionBackend {

  // ---- What the test can observe

  /** The number of reads of each record. */
  public final Map<RecordKey, Integer> reads = new ConcurrentHashMap<>();

  /** The number of reads that were marked as a {@link HintedRead}. */
  public int hintedReads;

  /** The number of attempts to write each record. */
  public final Map<RecordKey, Integer> writes = new ConcurrentHashMap<>();

  /** The key, version and text of each write that a node committed, in order. */
  public final List<String> written = new ArrayList<>();

  /** The reads that arrived while the store was silent. The test can answer them. */
  public final List<CompletableFuture<Optional<StoredRecord>>> unansweredReads = new ArrayList<>();

  /** The writes that the store ignored. The test can answer them. */
  public final List<CompletableFuture<WriteOutcome>> unansweredWrites = new ArrayList<>();

  // ---- Faults

  /** Neither applies nor answers writes. */
  public boolean ignoresWrites;

  /** Neither applies nor answers the writes of these records. */
  public final Set<RecordKey> ignoresWritesTo = new HashSet<>();

  /** Ignores reads and writes. */
  public boolean silent;

  public @Nullable Exception readFailure;
  public @Nullable Exception writeFailure;
  public @Nullable RuntimeException watchFailure;

  /** The next write takes effect, but it and all later calls fail with this. */
  public @Nullable Exception outageAfterWrite;

  /** Replaces the answer to every read. It may throw or break the contract. */
  public @Nullable Supplier<CompletionStage<Optional<StoredRecord>>> onRead;

  /**
   * Each of the next writes first runs one of these, except a node's check of the store's state.
   */
  public final ArrayDeque<Runnable> beforeWrites = new ArrayDeque<>();

  /** Runs once before the next write of a record. A write that only serves to read is skipped. */
  public final Map<RecordKey, Runnable> beforeChange = new ConcurrentHashMap<>();

  /** Each of the next commits runs one of these before it is answered. */
  public final ArrayDeque<Runnable> afterWrites = new ArrayDeque<>();

  /** What reads return instead of the current record; null means absent. */
  public final Map<RecordKey, StoredRecord> stale = new HashMap<>();

  // ---- What the store reports about itself

  public Supplier<CompletionStage<List<String>>> warnings = () -> completedFuture(List.of());
  public Set<String> applicationSchemas = Set.of();
  public Optional<StoreRecovery> recovery = Optional.empty();
  public Optional<SharedSessions> sharedSessions = Optional.empty();
  public Supplier<Optional<Set<String>>> listing = Optional::empty;

  private final RecordTable<RecordKey> records = new RecordTable<>();
  private final Map<RecordKey, List<Hint>> watches = new ConcurrentHashMap<>();
  private final AtomicLong calls = new AtomicLong();
  private volatile long lastVersion;

  public Optional<StoredRecord> find(RecordKey key) {
    return records.read(key);
  }

  /** A record that must exist. */
  public StoredRecord get(RecordKey key) {
    return find(key).orElseThrow(() -> new AssertionError("The store has no record " + key));
  }

  public boolean contains(RecordKey key) {
    return find(key).isPresent();
  }

  /** The version of the latest write; 0 if nothing was ever written. */
  public long lastVersion() {
    return lastVersion;
  }

  /** Writes a record like another node, and sends a hint. */
  public void put(RecordKey key, String text) {
    hint(key, putWithoutHint(key, text));
  }

  /** Returns the new version. */
  public synchronized long putWithoutHint(RecordKey key, String text) {
    lastVersion = records.put(key, text.getBytes(UTF_8));
    return lastVersion;
  }

  public void delete(RecordKey key) {
    deleteWithoutHint(key);
    hint(key, Hint.UNKNOWN);
  }

  public void deleteWithoutHint(RecordKey key) {
    records.delete(key);
  }

  public void hint(RecordKey key, long version) {
    watches.getOrDefault(key, List.of()).forEach(hint -> hint.mayHaveChanged(version));
  }

  /** The number of open watches of a record. */
  public int watches(RecordKey key) {
    return watches.getOrDefault(key, List.of()).size();
  }

  /** The number of open watches of all records. */
  public int watches() {
    return watches.values().stream().mapToInt(List::size).sum();
  }

  /** The number of all reads and writes. */
  public long calls() {
    return calls.get();
  }

  /** Opens a connection for one node, which can be cut off while others still reach the store. */
  public Connection connect() {
    return new Connection();
  }

  @Override
  public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
    calls.incrementAndGet();
    hintedReads += HintedRead.isMarked(key) ? 1 : 0;
    reads.merge(key, 1, Integer::sum);
    if (onRead != null) {
      return onRead.get();
    }
    if (readFailure != null) {
      return failedFuture(readFailure);
    }
    if (silent) {
      return leaveUnanswered(unansweredReads);
    }
    return completedFuture(
        stale.containsKey(key) ? Optional.ofNullable(stale.get(key)) : find(key));
  }

  @Override
  public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
    calls.incrementAndGet();
    writes.merge(key, 1, Integer::sum);
    if (!key.equals(StoreState.KEY)) {
      runNext(beforeWrites);
    }
    if (value.length > 0) {
      Optional.ofNullable(beforeChange.remove(key)).ifPresent(Runnable::run);
    }
    if (ignoresWrites || silent || ignoresWritesTo.contains(key)) {
      return leaveUnanswered(unansweredWrites);
    }
    if (writeFailure != null) {
      return completedFuture(new WriteOutcome.Unknown(writeFailure));
    }
    WriteOutcome outcome = apply(key, expected, value);
    if (outcome instanceof WriteOutcome.Committed committed) {
      if (outageAfterWrite != null) {
        readFailure = outageAfterWrite;
        writeFailure = outageAfterWrite;
        outageAfterWrite = null;
        return completedFuture(new WriteOutcome.Unknown(writeFailure));
      }
      hint(key, committed.version()); // The hint arrives before the answer, as in ZooKeeper.
      runNext(afterWrites);
    }
    return completedFuture(outcome);
  }

  private synchronized WriteOutcome apply(RecordKey key, long expected, byte[] value) {
    if (value.length > StoredRecord.MAX_BYTES) {
      return new WriteOutcome.Unknown(new BackendException("too large"));
    }
    WriteOutcome outcome = records.write(key, expected, value);
    if (outcome instanceof WriteOutcome.Committed committed) {
      lastVersion = committed.version();
      written.add(key + " version " + lastVersion + "\n" + new String(value, UTF_8));
    }
    return outcome;
  }

  private static void runNext(ArrayDeque<Runnable> actions) {
    if (!actions.isEmpty()) {
      actions.remove().run();
    }
  }

  private static <T> CompletionStage<T> leaveUnanswered(List<CompletableFuture<T>> unanswered) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    unanswered.add(answer);
    return answer;
  }

  @Override
  public Registration watch(RecordKey key, Hint hint) {
    if (watchFailure != null) {
      throw watchFailure;
    }
    List<Hint> hints = watches.computeIfAbsent(key, k -> new CopyOnWriteArrayList<>());
    hints.add(hint);
    return () -> hints.remove(hint);
  }

  @Override
  public CompletionStage<List<String>> warnings(String node) {
    return warnings.get();
  }

  @Override
  public Set<String> applicationSchemas() {
    return applicationSchemas;
  }

  @Override
  public Optional<StoreRecovery> recovery() {
    return recovery;
  }

  @Override
  public Optional<SharedSessions> sharedSessions() {
    return sharedSessions;
  }

  @Override
  public CompletionStage<Optional<Set<String>>> listRecords(int limit) {
    return completedFuture(listing).thenApply(Supplier::get);
  }

  /** Always throws, so that every test also shows that a node closes in spite of that. */
  @Override
  public void close() {
    throw new NoClassDefFoundError("thrown by a test");
  }

  /** The connection of one node to the store. */
  public final class Connection implements ElectionBackend {

    /** Calls get no answer. */
    public volatile boolean cutOff;

    public volatile boolean closed;

    /** Runs on the caller's thread before each call that reaches the store. */
    public volatile Runnable beforeCall = () -> {};

    private Connection() {}

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      return closed
          ? failedFuture(new BackendException("closed"))
          : call(() -> ManualStore.this.read(key));
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
      return closed
          ? completedFuture(new WriteOutcome.Unknown(new BackendException("closed")))
          : call(() -> ManualStore.this.write(key, expected, value));
    }

    private <T> CompletionStage<T> call(Supplier<CompletionStage<T>> request) {
      if (cutOff) {
        return new CompletableFuture<>();
      }
      beforeCall.run();
      return request.get();
    }

    @Override
    public Registration watch(RecordKey key, Hint hint) {
      return ManualStore.this.watch(key, hint);
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}
