package io.primacy.election.tck.internal.rules.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.EndReason;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.Leadership;
import io.primacy.election.NodeView;
import io.primacy.election.ReapOutcome;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.cluster.TestNode;
import io.primacy.election.tck.internal.rules.Rule;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Tests the specification's ORDER rules (directives and requests of operators apply to all nodes)
 * and REAP rules (a supervisor closes the session of a process that has ended). The node named
 * "desk" stands for an operator's process, and is never a candidate.
 */
public class OperatorRules {

  private static final Duration ONE_HOUR = Duration.ofHours(1);

  @Rule("ORDER-1")
  final void aPreferredCandidateWinsRegardlessOfPriorities(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    TestNode b = startCandidate(cluster, "b", 9);
    TestNode c = startCandidate(cluster, "c", 0);
    b.set(Directive.prefer(c.name(), TestNode.OPERATOR, now(cluster)));

    a.withdraw();

    cluster.awaitLeader(c);
    b.requireNeverLed();
  }

  @Rule("ORDER-2")
  final void anOperatorCanReplaceThePriorityOfACandidate(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    TestNode b = startCandidate(cluster, "b", 9);
    TestNode c = startCandidate(cluster, "c", 0);
    b.set(Directive.priority(c.name(), 10, TestNode.OPERATOR, now(cluster)));

    a.withdraw();

    cluster.awaitLeader(c);
    b.requireNeverLed();
  }

  @Rule("ORDER-3")
  final void aDrainedLeaderHandsOver(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    TestNode b = startCandidate(cluster, "b", 0);
    cluster.sleep(cluster.lease());

    b.set(Directive.drain(a.name(), TestNode.OPERATOR, now(cluster)));

    cluster.awaitLeader(b);
    a.requireEndReason(EndReason.DRAINED);
    cluster.await("a remains a candidate", () -> b.seenCandidates().contains(a.name()));
  }

  @Rule("ORDER-4")
  final void aDrainedNodeDoesNotBecomeLeader(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    TestNode b = startCandidate(cluster, "b", 0);
    b.set(Directive.drain(b.name(), TestNode.OPERATOR, now(cluster)));

    a.close();

    cluster.requireNever("the drained node b becomes leader", b::everLed);
    b.clear(Directive.Kind.DRAIN, Optional.of(b.name()));
    cluster.awaitLeader(b);
  }

  @Rule("ORDER-5")
  final void noNewLeaderStartsWhileChangesArePaused(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    TestNode b = startCandidate(cluster, "b", 0);
    b.set(Directive.pause(Optional.empty(), ONE_HOUR, TestNode.OPERATOR, now(cluster)));
    a.disconnect();

    cluster.sleep(cluster.lease().multipliedBy(3));

    b.requireNeverLed();
    b.clear(Directive.Kind.PAUSE, Optional.empty());
    cluster.awaitLeader(b);
  }

  @Rule("ORDER-6")
  final void aPauseEndsAutomatically(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    TestNode b = startCandidate(cluster, "b", 0);
    Duration length = cluster.lease().multipliedBy(2);
    b.set(Directive.pause(Optional.empty(), length, TestNode.OPERATOR, now(cluster)));

    a.disconnect();

    cluster.awaitLeader(b);
  }

  @Rule("ORDER-7")
  final void theLeaderRemainsWhileChangesArePaused(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    Leadership before = a.leadership().orElseThrow();
    TestNode b = startCandidate(cluster, "b", 9);
    b.set(Directive.pause(Optional.empty(), ONE_HOUR, TestNode.OPERATOR, now(cluster)));

    HandoverOutcome outcome = b.requestHandover(b.name());

    assertEquals(HandoverOutcome.PAUSED, outcome);
    cluster.sleep(cluster.lease().multipliedBy(2));
    assertTrue(before.isHeld(), "a must still be the leader");
  }

  @Rule("ORDER-8")
  final void anyProcessCanRequestAHandover(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    TestNode b = startCandidate(cluster, "b", 0);
    TestNode desk = cluster.startNode("desk");

    HandoverOutcome outcome = desk.requestHandover(b.name());

    assertEquals(HandoverOutcome.HANDED_OVER, outcome);
    cluster.awaitLeader(b);
    a.requireEndReason(EndReason.HANDED_OVER);
  }

  @Rule("ORDER-9")
  final void anImpossibleHandoverRequestChangesNothing(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    Leadership before = a.leadership().orElseThrow();
    startCandidate(cluster, "b", 0);
    TestNode desk = cluster.startNode("desk");

    assertEquals(HandoverOutcome.TARGET_UNKNOWN, desk.requestHandover("nobody"));
    assertEquals(HandoverOutcome.ALREADY_LEADER, desk.requestHandover(a.name()));
    assertTrue(before.isHeld(), "a must still be the leader");
  }

  @Rule("ORDER-10")
  final void aHandoverRequestWithoutALeaderReturnsAResult(TckCluster cluster) {
    TestNode desk = cluster.startNode("desk");

    assertEquals(HandoverOutcome.NOT_LEADER, desk.requestHandover("b"));
  }

  @Rule("ORDER-11")
  final void aLeaderThatStepsDownRemainsACandidateButDoesNotReturnImmediately(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    TestNode b = startCandidate(cluster, "b", 0);

    cluster.await(
        "a steps down",
        () ->
            cluster.awaitResult("the call of stepDown", a.election().stepDown(ONE_HOUR)).isDone());

    cluster.awaitLeader(b);
    cluster.await("a remains a candidate", () -> b.seenCandidates().contains(a.name()));
    b.withdraw();
    cluster.requireNever("a becomes leader again during its waiting time", a::leads);
  }

  @Rule("ORDER-12")
  final void aLeaderWithFailbackHandsOverToABetterCandidate(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    a.campaign(TestNode.LEDGER, Candidacy.plain().withFailback(Failback.after(cluster.lease())));
    Leadership before = cluster.awaitLeader(a);
    TestNode b = startCandidate(cluster, "b", 5);

    cluster.sleep(cluster.lease().dividedBy(2));
    assertTrue(before.isHeld(), "a must be the leader until the failback time ends");

    cluster.awaitLeader(b);
    a.requireEndReason(EndReason.HANDED_OVER);
  }

  @Rule("ORDER-13")
  final void aLeaderWithoutFailbackDoesNotHandOverToABetterCandidate(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    Leadership before = a.leadership().orElseThrow();
    TestNode b = startCandidate(cluster, "b", 9);
    b.set(Directive.prefer(b.name(), TestNode.OPERATOR, now(cluster)));

    cluster.sleep(cluster.lease().multipliedBy(3));

    assertTrue(before.isHeld(), "a must still be the leader");
  }

  @Rule("ORDER-14")
  final void deadCandidatesAreRemoved(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    TestNode b = startCandidate(cluster, "b", 9);
    TestNode c = startCandidate(cluster, "c", 0);
    cluster.await("a sees b as a candidate", () -> a.seenCandidates().contains(b.name()));

    b.disconnect();

    cluster.await("the dead candidate b is removed", () -> !a.seenCandidates().contains(b.name()));
    assertTrue(a.seenCandidates().contains(c.name()), "The candidate c must remain");
  }

  @Rule("ORDER-15")
  final void theHistoryShowsWhoRequestedAChangeAndWhy(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    TestNode b = startCandidate(cluster, "b", 0);
    TestNode desk = cluster.startNode("desk");

    desk.requestHandover(b.name());

    cluster.awaitLeader(b);
    List<ElectionView.Transition> all = b.view().orElseThrow().transitions();
    ElectionView.Transition last = all.getLast();
    assertEquals("handover", last.cause(), "The cause");
    assertEquals(Optional.of(TestNode.OPERATOR), last.by(), "The author");
    assertEquals(Optional.of(a.name()), last.from(), "The old leader");
    assertEquals(Optional.of(b.name()), last.node(), "The new leader");
    assertTrue(last.gapMillis().isPresent(), "The history must contain the time without a leader");
    desk.set(Directive.prefer(a.name(), TestNode.OPERATOR, now(cluster)));
    desk.clear(Directive.Kind.PREFER, Optional.of(a.name()));
    cluster.await("b sees who removed the directive", () -> seesPreferenceCleared(b, a.name()));
  }

  @Rule("ORDER-16")
  final void allNodesSeeAllDirectives(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    TestNode b = startCandidate(cluster, "b", 0);
    Directive pause =
        Directive.pause(Optional.of(b.name()), ONE_HOUR, TestNode.OPERATOR, now(cluster));
    Directive drain = Directive.drain(b.name(), TestNode.OPERATOR, now(cluster));

    b.set(pause);
    a.set(drain);

    for (TestNode node : List.of(a, b)) {
      cluster.await(
          node + " sees both directives",
          () -> node.view().orElseThrow().directives().all().containsAll(List.of(pause, drain)));
    }
  }

  @Rule("ORDER-17")
  final void anUnreadableElectionRecordCanBeReplaced(TckCluster cluster) {
    damageAndRepair(cluster, new RecordKey("elections", TestNode.LEDGER));
  }

  @Rule("ORDER-18")
  final void anUnreadableSessionRecordCanBeReplaced(TckCluster cluster) {
    damageAndRepair(cluster, new RecordKey("sessions", cluster.nameOf("a")));
  }

  private static void damageAndRepair(TckCluster cluster, RecordKey key) {
    TestNode a = cluster.startLeader("a");
    Leadership old = a.leadership().orElseThrow();
    long version = cluster.damageRecord(key);
    cluster.await("the leader stops", () -> !old.isHeld());

    cluster.awaitResult(
        "the replacement of " + key,
        a.elections().operations().repair(key, version, cluster.lease(), TestNode.OPERATOR));

    Leadership next = cluster.awaitLeader(a);
    assertTrue(
        next.token().compareTo(old.token()) > 0,
        () -> "Expected a token larger than " + old.token() + ", but found " + next.token());
  }

  private static boolean seesPreferenceCleared(TestNode node, String preferred) {
    return node.view().orElseThrow().cleared().stream()
        .filter(lifted -> lifted.kind() == Directive.Kind.PREFER)
        .filter(lifted -> lifted.node().equals(Optional.of(preferred)))
        .anyMatch(lifted -> lifted.by().equals(TestNode.OPERATOR));
  }

  private static TestNode startCandidate(TckCluster cluster, String letter, int priority) {
    TestNode node = cluster.startNode(letter);
    node.campaign(priority);
    return node;
  }

  private static long now(TckCluster cluster) {
    return cluster.harness().environment().time().wallMillis();
  }

  @Rule("REAP-1")
  final void theSessionOfADeadProcessIsClosedImmediately(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    Leadership before = a.leadership().orElseThrow();
    TestNode b = cluster.startNode("b");
    b.campaign();
    long incarnation = b.elections().session().incarnation();
    b.disconnect(); // For other nodes, b looks like a dead process.

    ReapOutcome outcome = reap(cluster, a, b.name(), b.elections().runId());

    assertEquals(ReapOutcome.CLOSED, outcome);
    cluster.await("the session of b is closed", () -> !session(cluster, a, b).open());
    assertEquals(ReapOutcome.NOT_OPEN, reap(cluster, a, b.name(), b.elections().runId()));

    b.reconnect(); // Its late writes arrive now.

    cluster.await(
        "b opens a new session",
        () -> session(cluster, a, b).open() && session(cluster, a, b).incarnation() > incarnation);
    assertTrue(before.isHeld(), "a must still be the leader");
    b.requireNeverLed();
  }

  @Rule("REAP-2")
  final void theSessionOfAnotherRunIsNotClosed(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    Leadership before = a.leadership().orElseThrow();
    TestNode desk = cluster.startNode("desk");

    ReapOutcome outcome = reap(cluster, desk, a.name(), desk.elections().runId());

    assertEquals(ReapOutcome.ANOTHER_RUN, outcome);
    cluster.sleep(cluster.lease().multipliedBy(2));
    assertTrue(before.isHeld(), "a must still be the leader");
  }

  private static ReapOutcome reap(TckCluster cluster, TestNode caller, String node, String runId) {
    return cluster.awaitResult(
        "the closing of the session", caller.elections().operations().reap(node, runId));
  }

  private static NodeView session(TckCluster cluster, TestNode caller, TestNode owner) {
    return cluster.awaitResult(
        "a read of the session", caller.elections().operations().node(owner.name()));
  }
}
