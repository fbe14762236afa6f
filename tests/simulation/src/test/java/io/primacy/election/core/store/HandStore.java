package io.primacy.election.core.store;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Registration;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A store in memory for the tests of this module, which cannot use that of the compatibility kit
 * because the kit depends on this module.
 *
 * <p>It answers at once, on the caller's thread, and fails to close. Nodes on several threads can
 * share it while the test sets no fault.
 */
public final class HandStore implements ElectionBackend {
  public final Map<RecordKey, StoredRecord> records = new ConcurrentHashMap<>();
  public final Map<RecordKey, Integer> writes = new ConcurrentHashMap<>();
  public final Map<RecordKey, Integer> reads = new ConcurrentHashMap<>();
  private final Map<RecordKey, List<Hint>> watchers = new ConcurrentHashMap<>();
  /* Every record that a node wrote, with its key, in order. */
  public final List<String> written = new ArrayList<>();
  public long versions;
  public boolean frozen; // Does not answer writes.
  public boolean silent; // Does not answer reads either.
  /* What reads fail with. */
  public @Nullable Exception refusal;
  /* What writes fail with. */
  public @Nullable Exception readOnly;
  /* About its configuration. */
  public Supplier<CompletionStage<List<String>>> warnings =
      () -> CompletableFuture.completedFuture(List.of());
  public Set<String> applicationSchemas = Set.of();
  /* The next write takes effect, and then the store fails with this. */
  public @Nullable Exception outageAfterWrite;
  /* What lands just before each of the next writes. */
  public final ArrayDeque<Runnable> beforeWrites = new ArrayDeque<>();
  /* What lands just after each of the next writes, and before it is answered. */
  public final ArrayDeque<Runnable> afterWrites = new ArrayDeque<>();
  /* What reads show, where that is older than what is there. */
  public final Map<RecordKey, StoredRecord> stale = new HashMap<>();

  public void put(RecordKey key, String text) {
    records.put(key, new StoredRecord(++versions, text.getBytes(StandardCharsets.UTF_8)));
    hint(key, versions);
  }

  public void delete(RecordKey key) {
    records.remove(key);
    hint(key, Hint.UNKNOWN);
  }

  void hint(RecordKey key, long version) {
    watchers.getOrDefault(key, List.of()).forEach(hint -> hint.mayHaveChanged(version));
  }

  public Optional<StoredRecord> find(RecordKey key) {
    return Optional.ofNullable(records.get(key));
  }

  /** How many watches a record has. */
  public int watches(RecordKey key) {
    return watchers.getOrDefault(key, List.of()).size();
  }

  public int watches() {
    return watchers.values().stream().mapToInt(List::size).sum();
  }

  @Override
  public Set<String> applicationSchemas() {
    return applicationSchemas;
  }

  @Override
  public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
    reads.merge(key, 1, Integer::sum);
    if (refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    if (silent) {
      return new CompletableFuture<>();
    }
    return CompletableFuture.completedFuture(
        Optional.ofNullable(stale.containsKey(key) ? stale.get(key) : records.get(key)));
  }

  @Override
  public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
    writes.merge(key, 1, Integer::sum);
    if (!beforeWrites.isEmpty()) {
      beforeWrites.remove().run();
    }
    if (frozen || silent) {
      return new CompletableFuture<>();
    }
    if (readOnly != null) {
      return CompletableFuture.completedFuture(new WriteOutcome.Unknown(readOnly));
    }
    long version;
    synchronized (this) {
      Optional<StoredRecord> current = find(key);
      if (current.map(StoredRecord::version).orElse(0L) != expected) {
        return CompletableFuture.completedFuture(new WriteOutcome.Conflict(current));
      }
      if (value.length > StoredRecord.MAX_BYTES) {
        return CompletableFuture.completedFuture(
            new WriteOutcome.Unknown(new BackendException("too large")));
      }
      version = ++versions;
      records.put(key, new StoredRecord(version, value));
      written.add(key + " version " + version + "\n" + new String(value, StandardCharsets.UTF_8));
    }
    if (outageAfterWrite != null) {
      refusal = outageAfterWrite;
      readOnly = outageAfterWrite;
      outageAfterWrite = null;
      return CompletableFuture.completedFuture(new WriteOutcome.Unknown(readOnly));
    }
    hint(key, version); // Before the answer, as ZooKeeper does.
    if (!afterWrites.isEmpty()) {
      afterWrites.remove().run();
    }
    return CompletableFuture.completedFuture(new WriteOutcome.Committed(version));
  }

  @Override
  public Registration watch(RecordKey key, Hint hint) {
    List<Hint> all = watchers.computeIfAbsent(key, k -> new CopyOnWriteArrayList<>());
    all.add(hint);
    return () -> all.remove(hint);
  }

  @Override
  public CompletionStage<List<String>> warnings(String node) {
    return warnings.get();
  }

  @Override
  public void close() {
    throw new NoClassDefFoundError("thrown by a test");
  }
}
