package io.primacy.election.tck.internal.rules.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.SessionView;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.Fault;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.cluster.TestNode;
import io.primacy.election.tck.internal.rules.Rule;

/**
 * Tests the specification's TOKEN rules: fencing tokens increase, and only one process at a time
 * runs as a node.
 */
public class TokenRules {

  @Rule("TOKEN-1")
  final void tokensIncreaseWhenTheLeaderWithdraws(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.campaign();
    FencingToken first = cluster.awaitLeader(a).token();
    b.campaign();

    a.withdraw();

    requireLarger(cluster.awaitLeader(b).token(), first);
  }

  @Rule("TOKEN-2")
  final void tokensIncreaseWhenTheLeaderCloses(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.campaign();
    FencingToken first = cluster.awaitLeader(a).token();
    b.campaign();

    a.close();

    requireLarger(cluster.awaitLeader(b).token(), first);
  }

  @Rule("TOKEN-3")
  final void tokensIncreaseWhenTheLeaderIsCutOff(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.campaign();
    FencingToken first = cluster.awaitLeader(a).token();
    b.campaign();

    a.disconnect();

    requireLarger(cluster.awaitLeader(b).token(), first);
  }

  @Rule("TOKEN-4")
  final void tokensIncreaseWhenTheSameNodeLeadsAgain(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    a.campaign();
    FencingToken first = cluster.awaitLeader(a).token();
    a.withdraw();

    a.campaign();

    requireLarger(cluster.awaitLeader(a).token(), first);
  }

  @Rule("TOKEN-5")
  final void tokensIncreaseWhenANodeRestarts(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    a.campaign();
    FencingToken first = cluster.awaitLeader(a).token();
    a.close();

    TestNode restarted = cluster.startNode("a");
    restarted.campaign();

    requireLarger(cluster.awaitLeader(restarted).token(), first);
  }

  @Rule("TOKEN-6")
  final void aNodeThatWasReplacedReturnsWithALargerToken(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    a.campaign();
    Leadership old = cluster.awaitLeader(a);
    a.disconnect();

    TestNode restarted = cluster.startNode("a");
    restarted.campaign();

    requireLarger(cluster.awaitLeader(restarted).token(), old.token());
    assertFalse(old.isHeld(), "The lost process must not hold its leadership");
  }

  @Rule(
      value = "TOKEN-7",
      needs = Fault.DELETE_RECORD,
      claims = Capability.SURVIVES_OPERATOR_DELETION)
  final void tokensIncreaseWhenTheElectionRecordIsDeleted(TckCluster cluster) throws Exception {
    TestNode a = cluster.startNode("a");
    a.campaign();
    Leadership old = cluster.awaitLeader(a);

    cluster.deleteRecord(new RecordKey("elections", TestNode.LEDGER));

    cluster.await("the leader stops", () -> !old.isHeld());
    requireLarger(cluster.awaitLeader(a).token(), old.token());
  }

  /* The next leader is a new node, because a former leader would remember its own token. */
  @Rule(value = "TOKEN-8", needs = Fault.RESTART_SERVICE, claims = Capability.SURVIVES_FULL_RESTART)
  final void tokensIncreaseWhenTheStoreRestarts(TckCluster cluster) throws Exception {
    TestNode a = cluster.startNode("a");
    a.campaign();
    Leadership old = cluster.awaitLeader(a);

    Outage outage = cluster.stopStore();
    cluster.await("the leader stops", () -> !old.isHeld());
    a.close();
    outage.end();
    TestNode b = cluster.startNode("b");
    b.campaign();

    requireLarger(cluster.awaitLeader(b).token(), old.token());
  }

  @Rule("TOKEN-9")
  final void allNodesSeeTheTokenOfTheLeader(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    b.election().observe(view -> {});
    cluster.sleep(
        cluster.lease()); // If a defect lets an observer lead, this gives it time to show.
    a.campaign();
    FencingToken token = cluster.awaitLeader(a).token();

    cluster.await("b sees a as leader", () -> b.seenLeader().filter(a.name()::equals).isPresent());

    assertEquals(token, b.view().orElseThrow().token().orElseThrow(), "The token in the view of b");
  }

  @Rule("TOKEN-10")
  final void aSecondProcessOfANodeWaitsUntilTheFirstOneEnds(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    a.campaign();
    FencingToken token = cluster.awaitLeader(a).token();

    TestNode twin;
    try {
      twin = cluster.startNode("a");
    } catch (BackendException refusedByTheBackend) {
      // The specification also allows the backend itself to reject the second process.
      return;
    }
    twin.sendCampaign(TestNode.LEDGER, Candidacy.plain().withEligible(false));

    Elections elections = twin.elections();
    cluster.await("the second process of a reports that it waits", () -> isRefused(elections));
    assertEquals(
        token, a.leadership().orElseThrow().token(), "The token of the first process of a");

    a.close();

    cluster.await("the second process of a takes over", () -> !isRefused(elections));
  }

  private static boolean isRefused(Elections elections) {
    return elections.session().state() == SessionView.State.REFUSED;
  }

  @Rule("TOKEN-11")
  final void tokensIncreaseAboveTheTokenThatAResourceHasSeen(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.campaign();
    FencingToken seen = muchLarger(cluster.awaitLeader(a).token());
    // Node b acts like a node that reads the resource's last token before it becomes a candidate.
    b.raiseAbove(seen);
    b.campaign();
    a.withdraw();
    Leadership first = cluster.awaitLeader(b);
    requireLarger(first.token(), seen);

    FencingToken seenSince = muchLarger(first.token());
    b.raiseAbove(seenSince); // Node b acts like a leader whose token was rejected by the resource.

    cluster.await("the leader stops", () -> !first.isHeld());
    FencingToken second = cluster.awaitLeader(b).token();
    requireLarger(second, seenSince);

    a.campaign(); // The minimum token applies to all nodes, including those that did not raise it.
    b.close();

    requireLarger(cluster.awaitLeader(a).token(), second);
  }

  /* Simulates a token from a previous store, which is larger than every version in this one. */
  private static FencingToken muchLarger(FencingToken token) {
    return new FencingToken(token.value() + 1_000_000_000_000L);
  }

  private static void requireLarger(FencingToken next, FencingToken before) {
    assertTrue(
        next.compareTo(before) > 0,
        () -> "Expected a token larger than " + before + ", but the next leader has " + next);
  }
}
