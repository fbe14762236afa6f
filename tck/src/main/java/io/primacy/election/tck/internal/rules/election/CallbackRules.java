package io.primacy.election.tck.internal.rules.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.primacy.election.ElectionView;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.spi.Registration;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.cluster.TestNode;
import io.primacy.election.tck.internal.history.Event.Kind;
import io.primacy.election.tck.internal.rules.Rule;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tests the specification's TELL rules: how contenders and observers are notified, and what they
 * may do in a callback.
 */
public class CallbackRules {

  private static final int HANDOVERS = 6;

  @Rule("TELL-1")
  final void everyLeadershipHasOneGrantedAndOneRevokedCallback(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.campaign();
    cluster.awaitLeader(a);
    b.campaign();

    for (int turn = 0; turn < HANDOVERS; turn++) {
      TestNode from = turn % 2 == 0 ? a : b;
      TestNode to = turn % 2 == 0 ? b : a;
      from.handOverWhenPossible(to);
      cluster.awaitLeader(to);
    }

    assertEquals(
        HANDOVERS + 1,
        cluster.history().events(TestNode.LEDGER, Kind.GRANTED).size(),
        "The number of granted callbacks");
    cluster.await(
        "every leadership that ended has a revoked callback",
        () -> a.contender().revocations() + b.contender().revocations() == HANDOVERS);
  }

  @Rule("TELL-2")
  final void aContenderCanCloseTheNodeInACallback(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.contender().onGranted(leadership -> a.elections().close());
    b.contender().onGranted(leadership -> {});

    a.campaign();
    b.campaign();

    cluster.awaitLeader(b);
    cluster.await(
        "the contender of a is notified of the end",
        () -> a.contender().lastReason().equals(Optional.of(EndReason.CLOSED)));
  }

  @Rule("TELL-3")
  final void aContenderCanWithdrawInACallback(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.contender().onGranted(leadership -> a.election().withdraw());

    a.campaign();
    b.campaign();

    cluster.awaitLeader(b);
    assertFalse(a.leads(), "a must not be leader after it withdrew");
  }

  @Rule("TELL-4")
  final void anotherCandidateTakesOverWhenAContenderFailsToStart(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    ExecutorService stoppedExecutor = Executors.newSingleThreadExecutor();
    stoppedExecutor.shutdown();
    // The callback throws, as it would in an application that has already stopped its threads.
    a.contender().onGranted(leadership -> stoppedExecutor.execute(() -> {}));

    a.campaign();
    b.campaign();

    cluster.awaitLeader(b);
    a.requireEndReason(EndReason.CONTENDER_FAILED);
  }

  @Rule("TELL-5")
  final void aContenderThatFailedToStartCanBecomeLeaderLater(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    AtomicBoolean thrown = new AtomicBoolean();
    a.contender()
        .onGranted(leadership -> {
          if (thrown.compareAndSet(/* expectedValue= */ false, /* newValue= */ true)) {
            throw new IllegalStateException("thrown once by the rule");
          }
        });

    a.campaign();

    cluster.await("a becomes leader again", () -> a.contender().granted().size() == 2);
    cluster.awaitLeader(a);
  }

  @Rule("TELL-6")
  final void aContenderThatFailsToStopDoesNotDelayTheNextLeader(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.contender()
        .onRevoked(leadership -> {
          throw new IllegalStateException("thrown by the rule");
        });
    a.campaign();
    cluster.awaitLeader(a);
    b.campaign();

    a.withdraw();

    cluster.awaitLeader(b);
  }

  @Rule("TELL-7")
  final void aContenderThatDoesNotReturnLosesItsLeadershipInTime(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    AtomicBoolean release = blockWhenGranted(cluster, a, TestNode.LEDGER);
    a.campaign();
    Leadership stuck = cluster.awaitLeader(a);
    b.campaign();

    a.disconnect();

    cluster.awaitLeader(b);
    assertFalse(stuck.isHeld(), "A contender that does not return must not hold its leadership");
    cluster.await("the leadership ends", stuck.ended().toCompletableFuture()::isDone);
    release.set(true);
    cluster.await(
        "the contender of a is notified when it returns", () -> a.contender().revocations() == 1);
  }

  @Rule("TELL-8")
  final void aContenderThatDoesNotReturnDelaysNoOtherElection(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    AtomicBoolean release = blockWhenGranted(cluster, a, "stuck");
    a.campaign("stuck");
    cluster.awaitLeader(a, "stuck");

    a.campaign("red");
    cluster.awaitLeader(a, "red");
    b.campaign("red");
    a.elections().election("red").withdraw();

    cluster.awaitLeader(b, "red");
    release.set(true);
  }

  @Rule("TELL-9")
  final void theEndOfALeadershipStatesItsReason(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    a.campaign();
    Leadership leadership = cluster.awaitLeader(a);

    a.withdraw();

    EndReason reason = cluster.awaitResult("Leadership.ended()", leadership.ended());
    assertEquals(EndReason.WITHDRAWN, reason, "The result of Leadership.ended()");
    a.requireEndReason(EndReason.WITHDRAWN);
  }

  @Rule("TELL-10")
  final void observersSeeTheLatestLeader(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    TestNode c = cluster.startNode("c");
    List<ElectionView> seen = new CopyOnWriteArrayList<>();
    c.election().observe(seen::add);
    a.campaign();
    Leadership first = cluster.awaitLeader(a);
    b.campaign();
    cluster.await("c sees a as leader", () -> leaderIs(seen, a));

    a.close();
    Leadership second = cluster.awaitLeader(b);

    cluster.await("c sees b as leader", () -> leaderIs(seen, b));
    assertEquals(
        second.token(),
        last(seen).orElseThrow().token().orElseThrow(),
        "The token in the view of c");
    for (int i = 1; i < seen.size(); i++) {
      long before = seen.get(i - 1).version();
      long after = seen.get(i).version();
      if (after < before) {
        throw new AssertionError("c received view version " + after + " after version " + before);
      }
    }
    assertFalse(first.isHeld(), "The closed node a must not hold its leadership");
  }

  @Rule("TELL-11")
  final void aClosedObserverIsNotNotified(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    List<ElectionView> closed = new CopyOnWriteArrayList<>();
    List<ElectionView> open = new CopyOnWriteArrayList<>();
    Registration registration = b.election().observe(closed::add);
    b.election().observe(open::add);
    a.campaign();
    cluster.await("b sees a as leader", () -> leaderIs(closed, a) && leaderIs(open, a));

    registration.close();
    cluster.settle();
    int before = closed.size();
    a.close();

    cluster.await(
        "the open observer of b sees no leader", () -> last(open).orElseThrow().leader().isEmpty());
    // Each observer has its own thread, so a wrong notification could still be on its way.
    cluster.settle();
    assertEquals(before, closed.size(), "The number of views of the closed observer");
  }

  /**
   * Makes the node's {@code granted} callback block until the returned flag is set. The timeout
   * only has to outlast the rule's other waits.
   */
  private static AtomicBoolean blockWhenGranted(
      TckCluster cluster, TestNode node, String election) {
    AtomicBoolean release = new AtomicBoolean();
    node.contender(election)
        .onGranted(
            leadership -> cluster.pollUntil(cluster.eventTimeout().multipliedBy(9), release::get));
    return release;
  }

  private static boolean leaderIs(List<ElectionView> seen, TestNode node) {
    return last(seen)
        .flatMap(ElectionView::leader)
        .filter(holder -> holder.node().equals(node.name()))
        .isPresent();
  }

  private static Optional<ElectionView> last(List<ElectionView> seen) {
    return seen.isEmpty() ? Optional.empty() : Optional.of(seen.getLast());
  }
}
