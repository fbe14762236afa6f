package io.primacy.election.tck.internal.rules.store;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.WritePurpose;
import io.primacy.election.tck.internal.cluster.Client;
import io.primacy.election.tck.internal.cluster.TckCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes calls and records them, so that {@link CallChecker} can judge them together. Gives each
 * write a unique value. All methods but those that wait can be called on any thread.
 */
final class CallHistory {

  /** Code that makes calls. */
  interface Scenario {
    void run(CallHistory history) throws Exception;
  }

  /** A version that no record has. Nodes expect it to get the current record from the conflict. */
  static final long IMPOSSIBLE_VERSION = 1L << 62;

  static final Call.Write PROBE = new Call.Write(IMPOSSIBLE_VERSION, "", WritePurpose.OTHER);

  private final TckCluster cluster;
  private final List<Call> calls = new ArrayList<>(); // Guarded by this, like all that follow.
  // The calls that showed a higher version of their record than all before them.
  private final Map<RecordKey, List<Call>> newVersions = new HashMap<>();
  private int openCalls;
  private long lastNanos;

  private CallHistory(TckCluster cluster) {
    this.cluster = cluster;
  }

  /** Runs a scenario, and fails if the results of its calls contradict the contract. */
  @SuppressWarnings("Finally") // A contradiction replaces a timeout, which load could excuse.
  static void judge(TckCluster cluster, Scenario scenario) throws Exception {
    CallHistory history = new CallHistory(cluster);
    cluster.calls().add("calls begin that are not listed here");
    try {
      scenario.run(history);
    } finally {
      CallChecker.check(history.calls());
    }
  }

  /** Returns each purpose of a write in turn, and null for a write without one. */
  static @Nullable WritePurpose purpose(int number) {
    WritePurpose[] purposes = WritePurpose.values();
    int index = number % (purposes.length + 1);
    return index < purposes.length ? purposes[index] : null;
  }

  CompletableFuture<Call> read(Client client, RecordKey key) {
    return record(client, key, /* write= */ null, () -> client.backend().read(key));
  }

  /** Writes a record, expecting the newest version that any client has seen. */
  CompletableFuture<Call> replace(Client client, RecordKey key, @Nullable WritePurpose purpose) {
    return send(client, key, new Call.Write(newestVersion(key), uniqueValue(), purpose));
  }

  CompletableFuture<Call> send(Client client, RecordKey key, Call.Write write) {
    return record(
        client,
        key,
        write,
        () ->
            client.sendUnlogged(
                key, write.expected(), Client.bytes(write.value()), write.purpose()));
  }

  /** Waits until the current version of a record is known, without changing the record. */
  void probe(Client client, RecordKey key) {
    repeatUntilAnswered(key, () -> send(client, key, PROBE));
  }

  /** Repeats a write until it commits or conflicts. Either way, the record has then changed. */
  void change(Client client, RecordKey key, @Nullable WritePurpose purpose) {
    repeatUntilAnswered(key, () -> replace(client, key, purpose));
  }

  private void repeatUntilAnswered(RecordKey key, Supplier<CompletableFuture<Call>> write) {
    cluster.awaitCalls(
        () -> "a write to " + key + " has a known outcome" + lastFailure(),
        () -> cluster.awaitResult("a write to " + key, write.get()).isAnswered());
  }

  void awaitOpenCalls() {
    cluster.awaitCalls(() -> "all open calls complete", () -> openCalls() == 0);
  }

  synchronized int openCalls() {
    return openCalls;
  }

  synchronized List<Call> calls() {
    return List.copyOf(calls);
  }

  /** Returns a sentence about the last call that failed or had an unknown outcome, if any. */
  String lastFailure() {
    return calls().stream()
        .filter(call -> call.result() != null && !call.isAnswered())
        .reduce((earlier, later) -> later)
        .map(call -> ". Last call without an answer: " + call.toString().strip())
        .orElse("");
  }

  String uniqueValue() {
    return "value " + nextTime();
  }

  long newestVersion(RecordKey key) {
    return olderVersion(key, 0);
  }

  /** Returns the version that many changes before the newest one that was shown, or 0. */
  long olderVersion(RecordKey key, int changes) {
    return firstToShow(key, changes).map(Call::version).orElse(0L);
  }

  /** Returns a time before the newest change: when the version that it expected became known. */
  long timeBeforeNewest(RecordKey key) {
    return firstToShow(key, 1).map(Call::end).orElse(0L);
  }

  private synchronized Optional<Call> firstToShow(RecordKey key, int changesAgo) {
    List<Call> shown = newVersions.getOrDefault(key, List.of());
    int index = shown.size() - 1 - changesAgo;
    return index < 0 ? Optional.empty() : Optional.of(shown.get(index));
  }

  private CompletableFuture<Call> record(
      Client client, RecordKey key, Call.@Nullable Write write, Supplier<CompletionStage<?>> call) {
    int index;
    synchronized (this) {
      index = calls.size();
      long start = nextTime();
      calls.add(new Call(client.name(), key, write, start, start, /* result= */ null));
      openCalls++;
    }
    CompletionStage<?> stage;
    try {
      stage = call.get();
    } catch (RuntimeException e) {
      cluster.addViolation("A call for " + key + " must return a stage, but it threw " + e);
      stage = CompletableFuture.failedStage(e);
    }
    return stage
        .handle((result, failure) -> complete(index, failure == null ? result : unwrap(failure)))
        .toCompletableFuture();
  }

  private static Throwable unwrap(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  private synchronized Call complete(int index, Object result) {
    Call open = calls.get(index);
    Call call = new Call(open.client(), open.key(), open.write(), open.start(), nextTime(), result);
    calls.set(index, call);
    openCalls--;
    if (call.version() > newestVersion(call.key())) {
      newVersions.computeIfAbsent(call.key(), _ -> new ArrayList<>()).add(call);
    }
    return call;
  }

  /** Never returns the same time twice, so that the times also tell the order of events. */
  synchronized long nextTime() {
    lastNanos = Math.max(lastNanos + 1, cluster.calls().elapsedNanos());
    return lastNanos;
  }
}
