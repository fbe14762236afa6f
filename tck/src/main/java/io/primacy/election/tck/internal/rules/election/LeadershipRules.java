package io.primacy.election.tck.internal.rules.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.cluster.TestNode;
import io.primacy.election.tck.internal.rules.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Tests the specification's LEAD rules: at most one leader exists, and it remains leader as long as
 * it renews its lease.
 */
public class LeadershipRules {

  private static final int ELECTION_COUNT = 100;

  @Rule("LEAD-1")
  final void oneOfSeveralCandidatesBecomesLeader(TckCluster cluster) {
    List<TestNode> nodes = cluster.startThreeCandidates();

    cluster.awaitLeader();

    cluster.sleep(cluster.lease());
    assertEquals(1, nodes.stream().filter(TestNode::leads).count(), "The number of leaders");
  }

  @Rule("LEAD-2")
  final void theLeaderDoesNotChangeWithoutAReason(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.campaign();
    FencingToken token = cluster.awaitLeader(a).token();
    b.campaign();

    cluster.sleep(cluster.lease().multipliedBy(3));

    assertEquals(
        Optional.of(token), a.leadership().map(Leadership::token), "The token of the leader a");
    b.requireNeverLed();
  }

  @Rule("LEAD-3")
  final void anObserverNeverBecomesLeader(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    b.election().observe(view -> {});
    a.campaign();
    cluster.awaitLeader(a);

    a.close();

    cluster.sleep(cluster.lease());
    b.requireNeverLed();
  }

  @Rule("LEAD-4")
  final void aLeaderThatIsCutOffStopsBeforeAnotherOneStarts(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.campaign();
    Leadership old = cluster.awaitLeader(a);
    b.campaign();

    a.disconnect();
    cluster.awaitLeader(b);

    assertFalse(
        old.isHeld(),
        "A leader that is cut off must not hold its leadership after another node became leader");
    assertEquals(Duration.ZERO, old.remaining(), "The remaining time of a lost leadership");
    cluster.await(
        "the contender of a is notified of the end",
        () -> a.contender().lastReason().equals(Optional.of(EndReason.LEASE_EXPIRED)));
  }

  @Rule("LEAD-5")
  final void aLeaderThatCannotRenewItsLeaseStopsWhenItExpires(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    a.campaign();
    Leadership leadership = cluster.awaitLeader(a);

    a.disconnect();
    cluster.sleep(cluster.lease());

    assertFalse(
        leadership.isHeld(), "A leadership must not be held after one lease without renewal");
    cluster.await("the leadership ends", leadership.ended().toCompletableFuture()::isDone);
  }

  @Rule("LEAD-6")
  final void aLeaderThatWasSuspendedLongerThanItsLeaseIsNotLeaderAfterwards(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.campaign();
    Leadership old = cluster.awaitLeader(a);
    b.campaign();

    a.freeze(cluster.lease().multipliedBy(3));
    Leadership next = cluster.awaitLeader(b);

    assertFalse(
        old.isHeld(),
        "A leadership must not be held by a process that was suspended longer than its lease");
    assertTrue(next.isHeld(), "The next leader must hold its leadership");
  }

  @Rule("LEAD-7")
  final void aShortOutageDoesNotChangeTheLeader(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    a.campaign();
    FencingToken token = cluster.awaitLeader(a).token();
    cluster.sleep(cluster.lease());

    a.disconnect();
    cluster.sleep(cluster.lease().dividedBy(4));
    a.reconnect();
    cluster.sleep(cluster.lease().multipliedBy(2));

    assertEquals(
        Optional.of(token), a.leadership().map(Leadership::token), "The token of the leader a");
  }

  @Rule("LEAD-8")
  final void theRemainingTimeIsNeverLongerThanTheLease(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    a.campaign();
    Leadership leadership = cluster.awaitLeader(a);

    Duration remaining = leadership.remaining();

    assertTrue(
        !remaining.isZero() && remaining.compareTo(cluster.lease()) <= 0,
        () -> "The remaining time is " + remaining + " of a lease of " + cluster.lease());
  }

  @Rule("LEAD-9")
  final void electionsOfOneNodeAreIndependent(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.campaign("red");
    FencingToken red = cluster.awaitLeader(a, "red").token();
    b.campaign("blue");
    cluster.awaitLeader(b, "blue");
    a.campaign("blue");
    b.campaign("red");

    cluster.awaitResult("b withdraws from blue", b.elections().election("blue").withdraw());

    cluster.awaitLeader(a, "blue");
    assertEquals(
        Optional.of(red),
        a.leadership("red").map(Leadership::token),
        "The token of a in the election red");
    assertFalse(b.leads("red"), "b must not become leader of red");
  }

  @Rule("LEAD-10")
  final void aHundredElectionsShareOneSession(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    List<CompletionStage<Void>> campaigns = new ArrayList<>();
    for (int i = 0; i < ELECTION_COUNT; i++) {
      campaigns.add(a.sendCampaign("many-" + i, Candidacy.plain()));
    }
    for (int i = 0; i < ELECTION_COUNT; i++) {
      cluster.awaitLeader(a, "many-" + i);
      campaigns.add(b.sendCampaign("many-" + i, Candidacy.plain()));
    }
    campaigns.forEach(
        stage -> cluster.awaitResult("the candidacy of one of a hundred elections", stage));

    a.close();

    for (int i = 0; i < ELECTION_COUNT; i++) {
      cluster.awaitLeader(b, "many-" + i);
    }
  }

  @Rule("LEAD-11")
  final void electionsWithSimilarNamesAreDifferent(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");

    a.campaign("ledger.1");
    b.campaign("ledger-1");

    cluster.awaitLeader(a, "ledger.1");
    cluster.awaitLeader(b, "ledger-1");
    assertEquals(
        Optional.of("ledger.1"),
        a.elections().election("ledger.1").view().map(view -> view.election()),
        "The election name in the view");
  }
}
