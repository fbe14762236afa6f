package io.primacy.election.core.move;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * Visits the given records and, transitively, the records that they {@linkplain References refer
 * to}. Limits the concurrent visits, so that the stores keep capacity for session renewals.
 * Confined to the event loop.
 */
final class RecordWalk {

  private static final int MAX_IN_FLIGHT = 32;

  private final Function<RecordKey, CompletableFuture<Optional<StoredRecord>>> visit;
  private final IntConsumer progress;
  private final Executor loop;
  private final ArrayDeque<RecordKey> waiting = new ArrayDeque<>();
  private final Set<RecordKey> seen = new HashSet<>();
  private final Map<RecordKey, StoredRecord> found = new LinkedHashMap<>();
  private final CompletableFuture<Map<RecordKey, StoredRecord>> result = new CompletableFuture<>();
  private int inFlight;

  /**
   * @param visit completes with the record, if there is one
   * @param progress receives the number of records that were found so far
   */
  RecordWalk(
      Function<RecordKey, CompletableFuture<Optional<StoredRecord>>> visit,
      IntConsumer progress,
      Executor loop) {
    this.visit = visit;
    this.progress = progress;
    this.loop = loop;
  }

  /** Completes with the records that exist, or with the first failure. */
  CompletableFuture<Map<RecordKey, StoredRecord>> visitAll(Collection<RecordKey> keys) {
    loop.execute(() -> enqueueAndVisit(keys));
    return result;
  }

  private void enqueueAndVisit(Collection<RecordKey> newKeys) {
    newKeys.stream().filter(seen::add).forEach(waiting::add);
    while (inFlight < MAX_IN_FLIGHT && !waiting.isEmpty() && !result.isDone()) {
      RecordKey key = waiting.remove();
      inFlight++;
      visit
          .apply(key)
          .thenAcceptAsync(record -> onVisited(key, record), loop)
          .whenComplete((_, failure) -> {
            if (failure != null) {
              result.completeExceptionally(failure);
            }
          });
    }
    if (inFlight == 0) {
      result.complete(found);
    }
  }

  private void onVisited(RecordKey key, Optional<StoredRecord> record) {
    inFlight--;
    if (record.isPresent()) {
      found.put(key, record.get());
      progress.accept(found.size());
    }
    enqueueAndVisit(
        record.isPresent() ? References.keysReferencedBy(key, record.get().value()) : Set.of());
  }
}
