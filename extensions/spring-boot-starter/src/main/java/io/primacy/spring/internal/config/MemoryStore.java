package io.primacy.spring.internal.config;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Watchers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Keeps the elections in this process, for local development. Every instance then leads, so this
 * store must never be chosen automatically. It is not registered with {@code ServiceLoader}, and
 * only {@code primacy.election.provider=memory} selects it.
 */
public final class MemoryStore implements ElectionProvider {

  public static final String NAME = "memory";

  public static final String WARNING =
      "The elections are kept in memory (primacy.election.provider=memory), so every instance of"
          + " this application leads. Use this only for local development.";

  /*
   * Kept in the provider, so that tokens keep increasing when Spring's application context
   * restarts. Guarded by itself.
   */
  private final Map<RecordKey, StoredRecord> records = new HashMap<>();

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<Setting<?>> settings() {
    return List.of();
  }

  @Override
  public Set<Capability> capabilities() {
    return Set.of();
  }

  @Override
  public ElectionBackend open(BackendContext context) {
    return new Records();
  }

  /** The backend, which reads and writes the provider's map. */
  private final class Records implements ElectionBackend {

    private final Watchers watchers = new Watchers();

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      synchronized (records) {
        return CompletableFuture.completedFuture(Optional.ofNullable(records.get(key)));
      }
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expectedVersion, byte[] value) {
      long version = expectedVersion + 1;
      synchronized (records) {
        Optional<StoredRecord> current = Optional.ofNullable(records.get(key));
        if (current.map(StoredRecord::version).orElse(0L) != expectedVersion) {
          return CompletableFuture.completedFuture(new WriteOutcome.Conflict(current));
        }
        records.put(key, new StoredRecord(version, value));
      }
      watchers.hint(key.toString(), version);
      return CompletableFuture.completedFuture(new WriteOutcome.Committed(version));
    }

    @Override
    public Registration watch(RecordKey key, Hint hint) {
      return watchers.add(key.toString(), hint);
    }

    @Override
    public void close() {
      watchers.clear();
    }
  }
}
