package io.primacy.election.tck.internal.rules.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.EndReason;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.Leadership;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.cluster.TestNode;
import io.primacy.election.tck.internal.history.Event.Kind;
import io.primacy.election.tck.internal.rules.Rule;
import java.util.concurrent.atomic.AtomicBoolean;

/** Tests the specification's HAND rules: a handover reaches the chosen node or changes nothing. */
public class PlannedHandoverRules {

  @Rule("HAND-1")
  final void theChosenCandidateBecomesLeader(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    TestNode b = cluster.startNode("b");
    TestNode c = cluster.startNode("c");
    b.campaign(9);
    c.campaign(1);
    Leadership before = a.leadership().orElseThrow();

    a.handOverWhenPossible(c);

    Leadership after = cluster.awaitLeader(c);
    assertTrue(
        after.token().compareTo(before.token()) > 0, "The token of the next leader must be larger");
    b.requireNeverLed();
    a.requireEndReason(EndReason.HANDED_OVER);
  }

  @Rule("HAND-2")
  final void theOldLeaderRemainsACandidate(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    TestNode b = cluster.startNode("b");
    b.campaign();
    a.handOverWhenPossible(b);
    cluster.awaitLeader(b);

    b.handOverWhenPossible(a);

    cluster.awaitLeader(a);
  }

  @Rule("HAND-3")
  final void aHandoverToAnUnknownNodeChangesNothing(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    Leadership before = a.leadership().orElseThrow();
    TestNode b = cluster.startNode("b");

    HandoverOutcome outcome = a.handOver(b);

    assertEquals(HandoverOutcome.TARGET_UNKNOWN, outcome);
    assertTrue(before.isHeld(), "a must still be the leader");
  }

  @Rule("HAND-4")
  final void aHandoverToACandidateThatIsNotEligibleChangesNothing(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    Leadership before = a.leadership().orElseThrow();
    TestNode b = cluster.startNode("b");
    b.campaign(TestNode.LEDGER, Candidacy.plain().withEligible(false));
    cluster.await("a sees b as a candidate", () -> a.seenCandidates().contains(b.name()));
    cluster.sleep(cluster.lease());

    HandoverOutcome outcome = a.handOver(b);

    assertEquals(HandoverOutcome.TARGET_NOT_ELIGIBLE, outcome);
    assertTrue(before.isHeld(), "a must still be the leader");
    b.requireNeverLed();
  }

  @Rule("HAND-5")
  final void onlyTheLeaderCanHandOver(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    Leadership before = a.leadership().orElseThrow();
    TestNode b = cluster.startNode("b");
    TestNode c = cluster.startNode("c");
    b.campaign();
    c.campaign();
    cluster.await("b sees c as a candidate", () -> b.seenCandidates().contains(c.name()));

    HandoverOutcome outcome = b.handOver(c);

    assertEquals(HandoverOutcome.NOT_LEADER, outcome);
    assertTrue(before.isHeld(), "a must still be the leader");
    c.requireNeverLed();
  }

  @Rule("HAND-6")
  final void aLeaderExistsAfterAHandoverToADeadCandidate(TckCluster cluster) {
    TestNode a = cluster.startLeader("a");
    TestNode b = cluster.startNode("b");
    b.campaign();
    b.disconnect();
    cluster.sleep(cluster.lease().multipliedBy(2));

    HandoverOutcome outcome = a.handOver(b);

    assertFalse(outcome.isDone(), "A handover to a dead node must not be reported as done");
    cluster.awaitLeader(a);
    b.requireNeverLed();
  }

  @Rule("HAND-7")
  final void theNextLeaderStartsAfterTheOldLeaderHasFinishedItsWork(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    AtomicBoolean heldAtStart = new AtomicBoolean();
    AtomicBoolean heldAtEnd = new AtomicBoolean();
    a.contender()
        .onRevoked(leadership -> {
          heldAtStart.set(leadership.isHeld());
          cluster.sleep(cluster.lease().dividedBy(2));
          heldAtEnd.set(leadership.isHeld());
        });
    a.campaign();
    cluster.awaitLeader(a);
    b.campaign();

    a.handOverWhenPossible(b);

    cluster.awaitLeader(b);
    assertTrue(
        heldAtStart.get() && heldAtEnd.get(),
        "a must hold its leadership until its contender returns");
    assertTrue(
        firstEventTime(cluster, Kind.REVOKED_RETURNED, a)
            <= firstEventTime(cluster, Kind.GRANTED, b),
        "b must become leader after the contender of a has returned");
  }

  @Rule("HAND-8")
  final void theNextLeaderWaitsForWorkThatOutlastsTheDrainLimit(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    // The callback blocks until it is released. Its timeout only has to outlast the waits below.
    AtomicBoolean release = new AtomicBoolean();
    a.contender()
        .onRevoked(
            leadership -> cluster.pollUntil(cluster.eventTimeout().multipliedBy(9), release::get));
    a.campaign();
    cluster.awaitLeader(a);
    b.campaign();

    a.election().withdraw();

    try {
      cluster.await("the leadership of a ends", () -> a.election().leadership().isEmpty());
      cluster.requireNever("b becomes leader while the work of a is running", b::everLed);
    } finally {
      release.set(true);
    }
    cluster.awaitLeader(b);
  }

  private static long firstEventTime(TckCluster cluster, Kind kind, TestNode node) {
    return cluster.history().events(TestNode.LEDGER, kind).stream()
        .filter(event -> event.member().equals(node.toString()))
        .findFirst()
        .orElseThrow(() -> new AssertionError("The history contains no " + kind + " of " + node))
        .begin();
  }
}
