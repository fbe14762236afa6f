package io.primacy.election.tck.sim;

import io.primacy.election.core.record.StoreState;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.Registration;
import io.primacy.election.tck.sim.FaultyStore.Change;
import io.primacy.election.tck.sim.FaultyStore.Faults;
import io.primacy.election.tck.sim.FaultyStore.Link;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The connection of one process to a {@link FaultyStore}. Messages can overtake each other. */
final class FaultyConnection implements ElectionBackend {

  /** How far a stale read can be behind: half of the shortest lease in the simulations. */
  private static final long MAX_LAG = 50_000_000;

  /* Shared by all calls, because a stack trace for each would take a third of a run. */
  private final BackendException timeout = new BackendException("no answer in time");

  private final FaultyStore store;
  private final Faults faults;
  private final SeededScheduler scheduler;
  private final FaultyMachine machine;
  private final long callTimeout;
  private final Link link;
  private final int generation;
  private final Map<RecordKey, List<Hint>> watches = new HashMap<>();
  private final Map<RecordKey, Long> highestSeen = new HashMap<>();
  private boolean closed;

  FaultyConnection(
      FaultyStore store,
      SeededScheduler scheduler,
      FaultyMachine machine,
      long callTimeout,
      Link link) {
    this.store = store;
    this.faults = store.faults;
    this.scheduler = scheduler;
    this.machine = machine;
    this.callTimeout = callTimeout;
    this.link = link;
    this.generation = store.generation();
  }

  @Override
  public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
    if (isExempt(key)) {
      return CompletableFuture.completedFuture(store.current(key));
    }
    link.reads++;
    CompletableFuture<Optional<StoredRecord>> answer = new CompletableFuture<>();
    machine.schedule(callTimeout, () -> answer.completeExceptionally(timeout));
    if (!losesRequest()) {
      send(() -> reply(() -> answerRead(key, answer)));
    }
    return answer;
  }

  private void answerRead(RecordKey key, CompletableFuture<Optional<StoredRecord>> answer) {
    Optional<Change> found = readReplica(key);
    if (!answer.isDone()) {
      found.ifPresent(change -> saw(key, change.version()));
      answer.complete(found.flatMap(Change::record));
    }
  }

  /* The result may be stale, but never older than an earlier answer or hint. */
  private Optional<Change> readReplica(RecordKey key) {
    List<Change> changes = store.changes(key);
    int index = changes.size() - 1;
    long seen = highestSeen.getOrDefault(key, 0L);
    while (index >= 0
        && scheduler.now() - changes.get(index).at() < MAX_LAG
        && scheduler.chance(faults.staleness)
        && (index == 0 ? seen == 0 : changes.get(index - 1).version() >= seen)) {
      index--;
    }
    return index < 0 ? Optional.empty() : Optional.of(changes.get(index));
  }

  @Override
  public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
    if (isExempt(key)) {
      return CompletableFuture.completedFuture(store.apply(key, expected, value));
    }
    CompletableFuture<WriteOutcome> answer = new CompletableFuture<>();
    machine.schedule(callTimeout, () -> answer.complete(new WriteOutcome.Unknown(timeout)));
    Runnable request =
        () -> {
          WriteOutcome outcome = store.apply(key, expected, value);
          if (scheduler.chance(faults.loss / 4)) {
            store.apply(key, expected, value); // The request arrives twice.
          }
          reply(() -> answerWrite(key, answer, outcome));
        };
    boolean late = scheduler.chance(faults.loss / 2);
    if (late || !losesRequest()) {
      long delay = late ? scheduler.delay(callTimeout * 2) : faults.writeTime;
      scheduler.schedule(delay, () -> send(request));
    }
    return answer;
  }

  private void answerWrite(
      RecordKey key, CompletableFuture<WriteOutcome> answer, WriteOutcome outcome) {
    if (answer.isDone()) {
      return;
    }
    if (outcome instanceof WriteOutcome.Committed committed) {
      saw(key, committed.version());
    } else if (outcome instanceof WriteOutcome.Conflict conflict) {
      conflict.current().ifPresent(record -> saw(key, record.version()));
    }
    answer.complete(outcome);
  }

  @Override
  public Registration watch(RecordKey key, Hint hint) {
    List<Hint> hints = watches.computeIfAbsent(key, k -> new ArrayList<>());
    hints.add(hint);
    return () -> hints.remove(hint);
  }

  /** Sends a hint. A cut or a stall delays it, but does not lose it. */
  void hintLater(RecordKey key, Change change) {
    if (watches.containsKey(key) && !losesHint()) {
      machine.schedule(travelTime(faults.latency * 2), () -> deliverHint(key, change));
    }
  }

  private void deliverHint(RecordKey key, Change change) {
    if (closed) {
      return;
    }
    if (link.cutOff || faults.stalled) {
      machine.schedule(callTimeout, () -> hintLater(key, change));
      return;
    }
    saw(key, change.version());
    // The hint of a deletion has no version, and that of a write does not need one.
    long version =
        change.record().isPresent() && scheduler.chance(0.5) ? change.version() : Hint.UNKNOWN;
    List.copyOf(watches.get(key)).forEach(hint -> hint.mayHaveChanged(version));
  }

  @Override
  public void close() {
    closed = true;
    store.forget(this);
  }

  private void saw(RecordKey key, long version) {
    highestSeen.merge(key, version, Math::max);
  }

  private boolean isExempt(RecordKey key) {
    return !faults.affectsStoreState && key.equals(StoreState.KEY);
  }

  /* Draws no random number unless it must, so that known seeds stay valid. */
  private boolean losesHint() {
    return link.losesHints || (faults.hintLoss > 0 && scheduler.chance(faults.hintLoss));
  }

  private boolean losesRequest() {
    return closed || link.cutOff || scheduler.chance(faults.loss);
  }

  private void send(Runnable request) {
    Runnable unlessWiped =
        () -> {
          if (store.generation() == generation) {
            request.run();
          }
        };
    scheduler.schedule(travelTime(faults.latency), () -> store.receive(unlessWiped));
  }

  private void reply(Runnable answer) {
    if (!link.cutOff && !scheduler.chance(faults.loss)) {
      machine.schedule(travelTime(faults.latency), answer);
    }
  }

  private long travelTime(long mean) {
    return faults.hasSteadyLatency
        ? (long) (mean * scheduler.random.nextDouble(0.75, 1.25))
        : scheduler.delay(mean);
  }
}
