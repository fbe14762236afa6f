package io.primacy.election.spi;

import io.primacy.election.tck.sim.FaultyMachine;
import io.primacy.election.tck.sim.FaultyStore;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One SQL connection in simulated time. It stands in for the thread of {@link BlockingBackend},
 * which cannot be simulated: a batch of writes, then the reads, and so on. The real {@link
 * SlowWrites} decides what each batch contains and when it begins. As in PostgreSQL, a slow batch
 * is never cancelled.
 */
@SuppressWarnings("UndefinedEquals") // A call is known by its future, whose equality is identity.
public final class BatchingConnection implements ElectionBackend {

  private static final int MAX_BATCH = 100;

  private record Call(RecordKey key, CompletableFuture<WriteOutcome> answer) {}

  private final BackendException noAnswer = new BackendException("no answer in time");
  private final ElectionBackend network;
  private final FaultyStore store;
  private final FaultyMachine machine;
  private final BackendContext context;
  private final SlowWrites slow;
  private final Map<Call, QueuedWrite> writes = new LinkedHashMap<>();
  private final Map<CompletableFuture<Optional<StoredRecord>>, RecordKey> reads =
      new LinkedHashMap<>();
  private boolean busy;

  public BatchingConnection(
      ElectionBackend network, FaultyStore store, FaultyMachine machine, BackendContext context) {
    this.network = network;
    this.store = store;
    this.machine = machine;
    this.context = context;
    this.slow = new SlowWrites(context.lease());
  }

  @Override
  public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
    CompletableFuture<Optional<StoredRecord>> answer = new CompletableFuture<>();
    reads.put(answer, key);
    submitted(() -> answer.completeExceptionally(noAnswer));
    return answer;
  }

  @Override
  public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
    return write(key, expected, value, WritePurpose.OTHER);
  }

  @Override
  public CompletionStage<WriteOutcome> write(
      RecordKey key, long expected, byte[] value, WritePurpose purpose) {
    Call call = new Call(key, new CompletableFuture<>());
    writes.put(call, new QueuedWrite(key.toString(), expected, value, purpose));
    call.answer().thenRun(() -> writes.remove(call));
    submitted(() -> fail(call));
    return call.answer();
  }

  private void submitted(Runnable onTimeout) {
    machine.schedule(context.callTimeout().toNanos(), onTimeout);
    machine.schedule(0, this::work);
  }

  private void fail(Call call) {
    call.answer().complete(new WriteOutcome.Unknown(noAnswer));
  }

  private void work() {
    if (busy || (writes.isEmpty() && reads.isEmpty())) {
      return;
    }
    long began = machine.time().nanoTime();
    long delay = slow.delayNanos(writes.values(), began);
    if (delay > 0) {
      machine.schedule(delay, this::work);
      return;
    }
    busy = true;
    if (writes.isEmpty()) {
      executeReads();
      return;
    }
    Map<Call, QueuedWrite> batch = new LinkedHashMap<>(writes);
    batch.values().retainAll(slow.nextBatch(writes.values(), MAX_BATCH));
    if (batch.isEmpty()) {
      throw new AssertionError("No batch for " + writes.values());
    }
    machine.schedule(duration(batch), () -> executeWrites(batch, began));
  }

  /** A write that conflicts changes no row, so it costs nothing. */
  private long duration(Map<Call, QueuedWrite> batch) {
    long rows =
        batch.entrySet().stream()
            .filter(each -> version(each.getKey().key()) == each.getValue().expectedVersion())
            .count();
    return rows == 0 ? 0 : store.faults.batchTime + rows * store.faults.rowTime;
  }

  private long version(RecordKey key) {
    return store.current(key).map(StoredRecord::version).orElse(0L);
  }

  private void executeWrites(Map<Call, QueuedWrite> batch, long began) {
    Map<Call, WriteOutcome> outcomes = new LinkedHashMap<>();
    batch.forEach((call, write) ->
        network
            .write(call.key(), write.expectedVersion(), write.value())
            .thenAccept(outcome -> {
              outcomes.put(call, outcome);
              if (outcomes.size() == batch.size()) {
                // A task of its own, because the future would swallow an exception.
                machine.schedule(0, () -> endBatch(batch, outcomes, began));
              }
            }));
  }

  private void endBatch(
      Map<Call, QueuedWrite> batch, Map<Call, WriteOutcome> outcomes, long began) {
    long now = machine.time().nanoTime();
    if (outcomes.values().stream().anyMatch(WriteOutcome.Unknown.class::isInstance)) {
      slow.batchFailed(batch.values(), began, now);
      List.copyOf(writes.keySet()).forEach(this::fail);
    } else {
      Map<String, Long> versions = new HashMap<>();
      outcomes.forEach((call, outcome) -> {
        if (outcome instanceof WriteOutcome.Committed committed) {
          versions.put(call.key().toString(), committed.version());
        }
        call.answer().complete(outcome);
      });
      slow.batchEnded(batch.values(), versions, began, now);
    }
    executeReads();
  }

  private void executeReads() {
    CompletableFuture<?>[] answers = reads.keySet().toArray(CompletableFuture<?>[]::new);
    reads.forEach((answer, key) -> network.read(key).thenAccept(answer::complete));
    reads.clear();
    CompletableFuture.allOf(answers)
        .whenComplete((none, failure) -> {
          busy = false;
          machine.schedule(0, this::work);
        });
  }

  @Override
  public Registration watch(RecordKey key, Hint hint) {
    return network.watch(key, hint);
  }

  @Override
  public void close() {
    network.close();
  }
}
