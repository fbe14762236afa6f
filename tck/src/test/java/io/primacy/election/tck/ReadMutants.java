package io.primacy.election.tck;

import static io.primacy.election.tck.WriteMutants.mutant;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Defects in reads. */
final class ReadMutants {

  private static final long MISSING_NANOS = Duration.ofSeconds(1).toNanos();

  private static final Duration READ_DELAY = Duration.ofMillis(1);

  private ReadMutants() {}

  static List<Mutant> all() {
    return List.of(
        mutant("reads older versions after newer ones", ReadMutants::backwards),
        mutant("caches the first read forever", ReadMutants::frozen),
        mutant("reads a new value with an old version", ReadMutants::torn),
        mutant("reads the state before its own last write", ReadMutants::beforeOwnWrite),
        mutant("remembers that a record was missing", ReadMutants::remembersMissing),
        mutant("joins a read with one that is open", ReadMutants::joined),
        mutant(
            "reads from a server that has missed changes",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  @Override
                  public CompletionStage<Optional<StoredRecord>> read(RecordKey k) {
                    return b.read(k)
                        .thenApply(found -> h.hasLaggingServer() ? Optional.empty() : found);
                  }
                }),
        mutant(
            "reads from a server that cannot reach the others",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  @Override
                  public CompletionStage<Optional<StoredRecord>> read(RecordKey k) {
                    return b.read(k)
                        .thenApply(found -> h.hasLoneServer() ? Optional.empty() : found);
                  }
                }),
        mutant(
            "takes conflicts from a server that cannot reach the others",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  @Override
                  public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
                    WriteOutcome outdated = new WriteOutcome.Conflict(Optional.empty());
                    return writeAndTell(k, e, v, found -> h.hasLoneServer() ? outdated : found);
                  }
                }),
        mutant(
            "commits writes on a server that cannot reach the others",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  @Override
                  public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
                    return h.hasLoneServer() ? force(k, e, v) : b.write(k, e, v);
                  }
                }),
        mutant(
            "reads a missing record as an empty value",
            (b, c, h) ->
                new MutantBackend(b, c) {
                  @Override
                  public CompletionStage<Optional<StoredRecord>> read(RecordKey k) {
                    return b.read(k)
                        .thenApply(
                            f -> Optional.of(f.orElseGet(() -> new StoredRecord(1, new byte[0]))));
                  }
                }));
  }

  private static ElectionBackend backwards(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    return new MutantBackend(b, c) {
      private final Map<RecordKey, Optional<StoredRecord>> older = new HashMap<>();
      private int reads;

      @Override
      public CompletionStage<Optional<StoredRecord>> read(RecordKey k) {
        return b.read(k)
            .thenApply(now -> {
              Optional<StoredRecord> before = older.put(k, now);
              return before != null && before.isPresent() && ++reads % 3 == 0
                  ? Optional.of(new StoredRecord(Math.max(1, version(before) - 1), new byte[0]))
                  : now;
            });
      }
    };
  }

  private static ElectionBackend frozen(ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    return new MutantBackend(b, c) {
      private final Map<RecordKey, Optional<StoredRecord>> first = new HashMap<>();

      @Override
      public CompletionStage<Optional<StoredRecord>> read(RecordKey k) {
        return b.read(k)
            .thenApply(now -> {
              if (now.isPresent()) {
                first.putIfAbsent(k, now);
              }
              return first.getOrDefault(k, now);
            });
      }
    };
  }

  /* The first read after each write returns a cached value. */
  private static ElectionBackend beforeOwnWrite(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    return new MutantBackend(b, c) {
      private final Map<RecordKey, Optional<StoredRecord>> cache = new HashMap<>();
      private final Set<RecordKey> written = new HashSet<>();

      @Override
      public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
        written.add(k);
        return b.write(k, e, v);
      }

      @Override
      public CompletionStage<Optional<StoredRecord>> read(RecordKey k) {
        boolean cached = written.remove(k) && cache.containsKey(k);
        return b.read(k)
            .thenApply(now -> {
              Optional<StoredRecord> before = cache.put(k, now);
              return cached && before != null ? before : now;
            });
      }
    };
  }

  /* A cache of the library. A hint, or a write that succeeds, removes the record from it. */
  private static ElectionBackend remembersMissing(
      ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    return new MutantBackend(b, c) {
      private final Map<RecordKey, Long> missingUntil = new HashMap<>();

      @Override
      public CompletionStage<Optional<StoredRecord>> read(RecordKey k) {
        long now = h.time.time().nanoTime();
        if (missingUntil.getOrDefault(k, now) > now) {
          return CompletableFuture.completedStage(Optional.empty());
        }
        return b.read(k)
            .thenApply(found -> {
              if (found.isEmpty()) {
                missingUntil.put(k, now + MISSING_NANOS);
              }
              return found;
            });
      }

      @Override
      public CompletionStage<WriteOutcome> write(RecordKey k, long e, byte[] v) {
        return writeAndTell(
            k,
            e,
            v,
            outcome -> {
              if (outcome instanceof WriteOutcome.Committed) {
                missingUntil.remove(k);
              }
              return outcome;
            });
      }

      @Override
      public Registration watch(RecordKey k, Hint hint) {
        return b.watch(
            k,
            version -> {
              missingUntil.remove(k);
              hint.mayHaveChanged(version);
            });
      }
    };
  }

  /*
   * Libraries do this to protect a server from many equal requests. Reads have a connection of their
   * own, so their responses can arrive after that of a later write.
   */
  private static ElectionBackend joined(ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    return new MutantBackend(b, c) {
      private final EventLoop loop = c.environment().newLoop("reads");
      private boolean isClosed;
      private final Map<RecordKey, CompletableFuture<Optional<StoredRecord>>> open =
          new HashMap<>();

      @Override
      public CompletionStage<Optional<StoredRecord>> read(RecordKey k) {
        if (isClosed) {
          return b.read(k);
        }
        CompletableFuture<Optional<StoredRecord>> present = open.get(k);
        if (present == null || present.isDone()) {
          CompletableFuture<Optional<StoredRecord>> next = new CompletableFuture<>();
          b.read(k)
              .whenComplete((found, failure) ->
                  loop.schedule(READ_DELAY, () -> complete(next, found, failure)));
          present = next;
          open.put(k, next);
        }
        return present;
      }

      @Override
      public void close() {
        isClosed = true;
        super.close();
        open.values().forEach(read -> read.complete(Optional.empty()));
        loop.close();
      }
    };
  }

  private static <T> void complete(
      CompletableFuture<T> future, @Nullable T result, @Nullable Throwable failure) {
    if (failure == null) {
      future.complete(result);
    } else {
      future.completeExceptionally(failure);
    }
  }

  private static ElectionBackend torn(ElectionBackend b, BackendContext c, StoreMutantHarness h) {
    return new MutantBackend(b, c) {
      private final Map<RecordKey, Optional<StoredRecord>> last = new HashMap<>();

      @Override
      public CompletionStage<Optional<StoredRecord>> read(RecordKey k) {
        return b.read(k)
            .thenApply(now -> {
              Optional<StoredRecord> before = last.put(k, now);
              return now.map(r ->
                  before != null && before.isPresent() && version(before) < r.version()
                      ? new StoredRecord(version(before), r.value())
                      : r);
            });
      }
    };
  }
}
