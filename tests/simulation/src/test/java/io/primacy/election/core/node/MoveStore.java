package io.primacy.election.core.node;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.primacy.election.core.record.Line;
import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Registration;
import io.primacy.election.tck.sim.FaultyMachine;
import io.primacy.election.tck.sim.FaultyStore;
import io.primacy.election.tck.sim.SeededScheduler;
import io.primacy.election.tck.sim.TestProvider;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A {@link FaultyStore} with the traits in which real stores differ, as far as a move depends on
 * them: where versions begin, how far they leap, and whether the store lists its records.
 */
final class MoveStore {

  private static final long[] FIRST_VERSIONS = {0, 0, 500, 7L << 32, 17_000_000_000_000L};
  private static final long[] LEAPS = {1, 1, 1_000_000_000, 1L << 33};

  /** Further than the base of the new store is above the versions that the command has seen. */
  private static final long JUMP = 1L << 42;

  final FaultyStore store;
  private final long first;
  private final long leap;
  private final boolean lists;
  private final Set<RecordKey> keys = new LinkedHashSet<>();
  private Predicate<RecordKey> jumpsAt = key -> false;
  private long lastBeforeJump = Long.MAX_VALUE;

  MoveStore(SeededScheduler scheduler) {
    this.store = new FaultyStore(scheduler);
    store.faults.affectsStoreState = true;
    this.first = FIRST_VERSIONS[scheduler.random.nextInt(FIRST_VERSIONS.length)];
    this.leap = LEAPS[scheduler.random.nextInt(LEAPS.length)];
    this.lists = scheduler.chance(0.3);
  }

  /** Lets the versions jump once, as in a recovery, at the first write that the test accepts. */
  void jumpAt(Predicate<RecordKey> write) {
    jumpsAt = write;
  }

  StoreState state() {
    Optional<StoredRecord> found = store.current(StoreState.KEY);
    try {
      return found.isPresent() ? StoreState.decode(found.get()) : StoreState.NONE;
    } catch (UnreadableRecordException e) {
      throw new AssertionError(e);
    }
  }

  /** Whether the store has the record itself, and not a mark. */
  boolean contains(RecordKey key) {
    return MoveMark.recordIn(store.current(key)).isPresent();
  }

  /**
   * Connects a process.
   *
   * @param sent is told of each write, just after it was sent
   */
  ElectionProvider provider(
      FaultyMachine machine, FaultyStore.Link link, BiConsumer<RecordKey, byte[]> sent) {

    return new TestProvider(context ->
        new Connection(store.provider(machine, link).open(context), context.namespace(), sent));
  }

  private final class Connection implements ElectionBackend {

    private final ElectionBackend backend;
    private final String namespace;
    private final BiConsumer<RecordKey, byte[]> sent;

    Connection(ElectionBackend backend, String namespace, BiConsumer<RecordKey, byte[]> sent) {

      this.backend = backend;
      this.namespace = namespace;
      this.sent = sent;
    }

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      return backend.read(key).thenApply(this::shown);
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
      keys.add(key);
      if (lastBeforeJump == Long.MAX_VALUE && jumpsAt.test(key)) {
        lastBeforeJump = store.lastVersion();
      }
      CompletionStage<WriteOutcome> answer = backend.write(key, own(expected), value);
      sent.accept(key, value);
      return answer.thenApply(this::shown);
    }

    @Override
    public Registration watch(RecordKey key, Hint hint) {
      return backend.watch(key, own -> hint.mayHaveChanged(own == 0 ? 0 : shown(own)));
    }

    @Override
    public CompletionStage<Optional<Set<String>>> listRecords(int limit) {
      return completedFuture(
          Optional.of(keys)
              .filter(all -> lists)
              .map(all ->
                  all.stream()
                      .filter(key -> store.current(key).isPresent())
                      .map(key -> namespace + "/" + key)
                      .collect(Collectors.toCollection(LinkedHashSet::new))));
    }

    @Override
    public void close() {
      backend.close();
    }

    private long shown(long version) {
      return first + version * leap + (version > lastBeforeJump ? JUMP : 0);
    }

    /** The inverse of {@link #shown(long)}. A version that is never shown matches no record. */
    private long own(long expected) {
      if (expected == 0) {
        return 0;
      }
      long afterJump = (expected - first - JUMP) / leap;
      long version = afterJump > lastBeforeJump ? afterJump : (expected - first) / leap;
      return version > 0 && shown(version) == expected ? version : Line.MAX_COUNT;
    }

    private Optional<StoredRecord> shown(Optional<StoredRecord> found) {
      return found.map(record -> new StoredRecord(shown(record.version()), record.value()));
    }

    private WriteOutcome shown(WriteOutcome outcome) {
      if (outcome instanceof WriteOutcome.Committed committed) {
        return new WriteOutcome.Committed(shown(committed.version()));
      }
      return outcome instanceof WriteOutcome.Conflict conflict
          ? new WriteOutcome.Conflict(shown(conflict.current()))
          : outcome;
    }
  }
}
