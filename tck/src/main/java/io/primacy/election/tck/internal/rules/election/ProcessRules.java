package io.primacy.election.tck.internal.rules.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.SessionView;
import io.primacy.election.spi.BackendException;
import io.primacy.election.tck.internal.cluster.LeakCheck;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.cluster.TestNode;
import io.primacy.election.tck.internal.rules.Rule;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tests the specification's PROC rules: blocked threads, interrupts, duplicate processes and
 * restarts.
 */
public class ProcessRules {

  private static final String OTHER_ELECTION = "other";

  @Rule("PROC-1")
  final void aNodeRespondsWhileACallbackIsBlocked(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    AtomicBoolean blocked = new AtomicBoolean(true);
    AtomicBoolean inside = new AtomicBoolean();
    a.contender()
        .onGranted(leadership -> {
          inside.set(true);
          cluster.await("the rule ends the blocked callback", () -> !blocked.get());
        });
    a.campaign();
    cluster.await("the callback runs", inside::get);

    requireNonBlocking(cluster, "leadership", () -> a.election().leadership());
    requireNonBlocking(
        cluster, "isHeld", () -> a.election().leadership().ifPresent(l -> l.isHeld()));
    requireNonBlocking(cluster, "view", () -> a.election().view());
    requireNonBlocking(cluster, "session", () -> a.elections().session());
    requireNonBlocking(cluster, "observe", () -> a.election().observe(view -> {}));
    requireNonBlocking(cluster, "eligible", () -> a.election().eligible(true));
    requireNonBlocking(
        cluster, "campaign", () -> a.sendCampaign(OTHER_ELECTION, Candidacy.plain()));
    cluster.awaitLeader(a, OTHER_ELECTION);
    blocked.set(false);
  }

  @Rule("PROC-2")
  final void interruptedThreadsDoNotAffectElections(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    for (TestNode node : List.of(a, b)) {
      node.contender().onGranted(leadership -> Thread.currentThread().interrupt());
      node.contender().onRevoked(leadership -> Thread.currentThread().interrupt());
    }
    CompletionStage<Void> campaign =
        callWhileInterrupted(() -> a.sendCampaign(TestNode.LEDGER, Candidacy.plain()));
    cluster.awaitResult("a becomes a candidate", campaign);
    cluster.awaitLeader(a);
    b.campaign();

    CompletionStage<Void> leaving = callWhileInterrupted(() -> a.election().withdraw());
    cluster.awaitResult("a withdraws", leaving);
    cluster.awaitLeader(b);
    a.campaign();
    b.withdraw();

    cluster.awaitLeader(a);
    cluster.await(
        "the contender of b is notified of the end", () -> b.contender().revocations() == 1);
    assertEquals(2, a.contender().granted().size(), "The number of granted callbacks of a");
  }

  @Rule("PROC-3")
  final void everyCandidateCanLeadAfterANodeRanTwice(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    TestNode b = cluster.startNode("b");
    b.campaign();

    startAndCloseDuplicate(cluster);

    cluster.requireEveryCandidateCanLead(List.of(a, b));
  }

  @Rule(value = "PROC-4", alone = true)
  final void repeatedStartsOfANodeLeakNothing(TckCluster cluster) {
    int repetitions = Math.max(20, cluster.harness().cycles() / 20);
    LeakCheck.repeat(cluster, repetitions, () -> startAndCloseLeader(cluster));

    cluster.startLeader("a");
  }

  private static void startAndCloseLeader(TckCluster cluster) {
    TestNode run = cluster.startLeader("a");
    run.close();
    cluster.forget(run);
  }

  private static void startAndCloseDuplicate(TckCluster cluster) {
    TestNode twin;
    try {
      twin = cluster.startNode("a");
    } catch (BackendException refusedByTheBackend) {
      // The specification also allows the backend itself to reject the second process.
      return;
    }
    twin.sendCampaign(TestNode.LEDGER, Candidacy.plain());
    cluster.await(
        "the second process of a reports that it waits",
        () -> twin.elections().session().state() == SessionView.State.REFUSED);
    twin.close();
  }

  /*
   * Runs the call on its own thread, so that the rule fails instead of hanging if the call blocks.
   */
  private static void requireNonBlocking(TckCluster cluster, String methodName, Runnable call) {
    CountDownLatch done = new CountDownLatch(1);
    Thread caller =
        new Thread(
            () -> {
              call.run();
              done.countDown();
            },
            "tck-query");
    caller.setDaemon(true);
    caller.start();
    Duration timeout = cluster.eventTimeout();
    boolean returned;
    try {
      returned = done.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      throw new AssertionError("The rule was interrupted because it took too long", e);
    }
    assertTrue(
        returned,
        () -> methodName + " must return within " + timeout + " while a callback is blocked");
  }

  private interface Call<T> {
    T make();
  }

  private static <T> T callWhileInterrupted(Call<T> call) {
    Thread.currentThread().interrupt();
    try {
      T result = call.make();
      assertTrue(
          Thread.currentThread().isInterrupted(), "The caller must keep its interrupt status");
      return result;
    } finally {
      clearInterrupt();
    }
  }

  @SuppressWarnings("ResultOfMethodCallIgnored")
  private static void clearInterrupt() {
    Thread.interrupted();
  }
}
