package io.primacy.election.tck.internal.rules.store;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.Fault;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.internal.cluster.Client;
import io.primacy.election.tck.internal.cluster.LeakCheck;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.rules.Rule;
import io.primacy.election.tck.internal.timing.Limit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tests the CLOSE rules of {@code docs/vendors/spec.md}: closing a backend is fast, complete and
 * repeatable.
 */
public class CloseRules {

  private static final RecordKey KEY = new RecordKey("tck", "close");
  private static final int REPETITIONS = 5;

  @Rule("CLOSE-1")
  final void aBackendCanBeClosedTwice(TckCluster cluster) {
    Client a = cluster.client("a");
    Client neighbour = cluster.client("a", cluster.namespace("neighbour"), cluster.lease());

    a.close();
    a.close();

    neighbour.commitWhenPossible(KEY, 0, "after another backend of this node was closed");
  }

  @Rule("CLOSE-2")
  final void callsAfterClosingComplete(TckCluster cluster) {
    Client a = cluster.clientWithExactTimeout("a");
    a.close();

    CompletionStage<?> read = a.sendRead(KEY);
    CompletionStage<WriteOutcome> write = a.sendWrite(KEY, 0, "after closing");
    a.watch(KEY).registration().close();

    Limit limit = cluster.oneCallTimeout();
    requireCompletion(cluster, limit, read, "a read after closing");
    requireCompletion(cluster, limit, write, "a write after closing");
    Client.requireUnknown(write.toCompletableFuture().join());
  }

  @Rule(value = "CLOSE-3", needs = Fault.CUT_OFF_CLIENT)
  final void closingCompletesOpenCalls(TckCluster cluster) throws Exception {
    Client a = cluster.client("a", cluster.namespace(), cluster.eventTimeout());
    cluster.cutOff("a");
    List<CompletableFuture<?>> calls = new ArrayList<>();
    while (calls.size() < CallRules.OPEN_CALLS) { // So that some wait for a connection.
      calls.add(a.sendRead(KEY).toCompletableFuture());
      calls.add(a.sendWrite(KEY, 0, "during the outage").toCompletableFuture());
    }

    a.close();

    CompletionStage<?> all = CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
    requireCompletion(cluster, cluster.oneLease(), all, "each of " + calls.size() + " open calls");
  }

  private static void requireCompletion(
      TckCluster cluster, Limit limit, CompletionStage<?> call, String description) {
    cluster.awaitWithin(
        limit, description + " completes", () -> call.toCompletableFuture().isDone());
  }

  @Rule(value = "CLOSE-4", needs = Fault.CUT_OFF_CLIENT)
  final void closingReturnsInTimeWhileTheClientIsCutOff(TckCluster cluster) throws Exception {
    Client a = cluster.clientWithExactTimeout("a");
    cluster.cutOff("a");

    cluster.requireReturn(cluster.oneCallTimeout(), "closing a client that is cut off", a::close);
  }

  @Rule(value = "CLOSE-5", alone = true)
  final void closingLeavesNoThreads(TckCluster cluster) throws Exception {
    useAndClose(cluster); // Warm-up: some resources are created once and reused.
    Set<Thread> before = LeakCheck.threads();

    for (int i = 0; i < REPETITIONS; i++) {
      useAndClose(cluster);
      if (cluster.offers(Fault.CUT_OFF_CLIENT)) {
        closeDuringAnOutage(cluster);
      }
    }

    // A leak would leave at least one thread per repetition.
    LeakCheck.awaitThreadsEnded(cluster, before, REPETITIONS, REPETITIONS);
  }

  /* After a call has timed out, a client is usually reconnecting in the background. */
  private static void closeDuringAnOutage(TckCluster cluster) throws Exception {
    Client b = cluster.client("b", cluster.namespace(), cluster.lease().dividedBy(4));
    Outage outage = cluster.cutOff("b");
    cluster.awaitResult("a write without a response", b.sendWrite(KEY, 0, "cut off"));
    b.close();
    outage.end();
  }

  private static void useAndClose(TckCluster cluster) {
    ElectionBackend backend = cluster.openBackend("a", cluster.namespace(), cluster.lease());
    Client client = new Client(cluster, "a", backend, cluster.lease());
    client.awaitStore(KEY);
    client.watch(KEY);
    client.write(KEY, 0, "value");
    backend.close();
  }
}
