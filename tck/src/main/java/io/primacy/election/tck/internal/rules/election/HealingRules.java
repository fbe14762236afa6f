package io.primacy.election.tck.internal.rules.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Leadership;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.Fault;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.internal.cluster.ServerLoss;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.cluster.TestNode;
import io.primacy.election.tck.internal.rules.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the specification's HEAL and MEND rules: after each fault is repaired, every candidate can
 * become leader. This finds candidates that stopped participating without an error.
 */
public class HealingRules {

  @Rule("HEAL-1")
  final void everyCandidateCanLeadAfterTheLeaderWasCutOff(TckCluster cluster) {
    List<TestNode> nodes = cluster.startThreeCandidates();
    TestNode lost = cluster.awaitLeader();
    lost.disconnect();
    cluster.awaitLeaderOtherThan(lost);

    lost.reconnect();

    cluster.requireEveryCandidateCanLead(nodes);
  }

  @Rule("HEAL-2")
  final void everyCandidateCanLeadAfterACandidateWasCutOff(TckCluster cluster) {
    List<TestNode> nodes = cluster.startThreeCandidates();
    TestNode leader = cluster.awaitLeader();
    TestNode lost = nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
    lost.disconnect();
    cluster.sleep(cluster.lease().multipliedBy(2));

    lost.reconnect();

    cluster.requireEveryCandidateCanLead(nodes);
  }

  @Rule("HEAL-3")
  final void everyCandidateCanLeadAfterTheLeaderWasSuspended(TckCluster cluster) {
    List<TestNode> nodes = cluster.startThreeCandidates();
    TestNode lost = cluster.awaitLeader();

    lost.freeze(cluster.lease().multipliedBy(3));
    cluster.awaitLeaderOtherThan(lost);
    cluster.sleep(cluster.lease().multipliedBy(3));

    cluster.requireEveryCandidateCanLead(nodes);
  }

  @Rule(value = "HEAL-4", needs = Fault.RESTART_SERVICE, claims = Capability.SURVIVES_FULL_RESTART)
  final void noLeaderExistsWithoutTheStoreAndEveryCandidateCanLeadAfterwards(TckCluster cluster)
      throws Exception {
    List<TestNode> nodes = cluster.startThreeCandidates();
    TestNode leader = cluster.awaitLeader();
    Leadership leadership = cluster.awaitLeader(leader);

    Outage outage = cluster.stopStore();
    cluster.sleep(cluster.lease());
    assertFalse(
        leadership.isHeld(), "A leadership must not be held one lease after the store stopped");
    outage.end();

    cluster.requireEveryCandidateCanLead(nodes);
  }

  @Rule(value = "HEAL-5", needs = Fault.CUT_OFF_CLIENT)
  final void aLeaderWhosePacketsAreLostIsReplaced(TckCluster cluster) throws Exception {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.campaign();
    Leadership old = cluster.awaitLeader(a);
    b.campaign();

    Outage outage = cluster.cutOff("a");
    cluster.awaitLeader(b);
    assertFalse(
        old.isHeld(),
        "A leader that is cut off must not hold its leadership after another node became leader");
    outage.end();

    cluster.requireEveryCandidateCanLead(List.of(a, b));
  }

  @Rule(value = "HEAL-6", needs = Fault.STOP_ONE_SERVER)
  @Timeout(value = Rule.MINUTES_FOR_TURNS, unit = TimeUnit.MINUTES)
  final void aLeaderExistsAfterTheLossOfOneServer(TckCluster cluster) throws Exception {
    requireLeaderDuring(cluster, Fault.STOP_ONE_SERVER);
  }

  /** Injects the fault into one server at a time, and requires a leader during each outage. */
  private static void requireLeaderDuring(TckCluster cluster, Fault fault) throws Exception {
    List<TestNode> nodes = cluster.startThreeCandidates();
    cluster.awaitLeader();

    ServerLoss.runInTurns(
        cluster,
        fault,
        loss -> {
          Outage outage = loss.begin();
          cluster.sleep(cluster.lease());
          cluster.awaitLeader();
          outage.end();
        });

    cluster.requireEveryCandidateCanLead(nodes);
  }

  @Rule("HEAL-7")
  final void aNodeThatStartsWithoutTheStoreBecomesLeaderLater(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    a.disconnect();
    a.sendCampaign(TestNode.LEDGER, Candidacy.plain());
    cluster.sleep(cluster.lease());
    a.requireNeverLed();

    a.reconnect();

    cluster.awaitLeader(a);
  }

  @Rule(value = "MEND-1", needs = Fault.LOSE_REQUESTS)
  final void everyCandidateCanLeadAfterRequestsOfTheLeaderWereLost(TckCluster cluster)
      throws Exception {
    replaceLeaderDuring(cluster, Fault.LOSE_REQUESTS);
  }

  @Rule(value = "MEND-2", needs = Fault.LOSE_ANSWERS)
  final void everyCandidateCanLeadAfterResponsesToTheLeaderWereLost(TckCluster cluster)
      throws Exception {
    replaceLeaderDuring(cluster, Fault.LOSE_ANSWERS);
  }

  @Rule(value = "MEND-3", needs = Fault.RESET_CONNECTIONS)
  final void everyCandidateCanLeadAfterAllConnectionsWereClosed(TckCluster cluster)
      throws Exception {
    List<TestNode> nodes = cluster.startThreeCandidates();
    cluster.awaitLeader();
    disturbAll(cluster, nodes, Fault.RESET_CONNECTIONS);
  }

  @Rule(value = "MEND-4", needs = Fault.DELAY)
  final void aSlowConnectionDoesNotChangeTheLeader(TckCluster cluster) throws Exception {
    List<TestNode> nodes = cluster.startThreeCandidates();
    TestNode leader = cluster.awaitLeader();
    Leadership leadership = cluster.awaitLeader(leader);
    disturbAll(cluster, nodes, Fault.DELAY, leadership);
  }

  @Rule(value = "MEND-5", needs = Fault.DRIP)
  final void everyCandidateCanLeadAfterConnectionsDeliveredSingleBytes(TckCluster cluster)
      throws Exception {
    List<TestNode> nodes = cluster.startThreeCandidates();
    cluster.awaitLeader();
    disturbAll(cluster, nodes, Fault.DRIP);
  }

  @Rule(value = "MEND-6", needs = Fault.FREEZE_ONE_SERVER)
  @Timeout(value = Rule.MINUTES_FOR_TURNS, unit = TimeUnit.MINUTES)
  final void everyCandidateCanLeadAfterOneServerWasSuspended(TckCluster cluster) throws Exception {
    requireLeaderDuring(cluster, Fault.FREEZE_ONE_SERVER);
  }

  @Rule(value = "MEND-7", needs = Fault.REFUSE_WRITES)
  final void noLeaderExistsWhileWritesAreRejectedAndEveryCandidateCanLeadAfterwards(
      TckCluster cluster) throws Exception {
    List<TestNode> nodes = cluster.startThreeCandidates();
    cluster.awaitLeader();
    Outage outage = cluster.refuseWrites();
    cluster.sleep(cluster.lease());
    assertEquals(
        Optional.empty(),
        cluster.leader(),
        "The leader one lease after the store started to reject writes");
    outage.end();

    cluster.requireEveryCandidateCanLead(nodes);
  }

  @Rule(
      value = "MEND-8",
      needs = Fault.DELETE_RECORD,
      claims = Capability.SURVIVES_OPERATOR_DELETION)
  final void everyCandidateCanLeadAfterTheElectionRecordWasDeleted(TckCluster cluster)
      throws Exception {
    requireRecoveryAfterDeletion(cluster, leader -> new RecordKey("elections", TestNode.LEDGER));
  }

  @Rule(
      value = "MEND-9",
      needs = Fault.DELETE_RECORD,
      claims = Capability.SURVIVES_OPERATOR_DELETION)
  final void everyCandidateCanLeadAfterTheSessionRecordOfTheLeaderWasDeleted(TckCluster cluster)
      throws Exception {
    requireRecoveryAfterDeletion(cluster, leader -> new RecordKey("sessions", leader.name()));
  }

  @Rule("MEND-10")
  final void atMostOneLeaderExistsAfterASuspensionOfAboutOneLease(TckCluster cluster) {
    List<TestNode> nodes = cluster.startThreeCandidates();
    for (int percent : List.of(90, 99, 101)) {
      TestNode leader = cluster.awaitLeader();
      leader.freeze(cluster.lease().multipliedBy(percent).dividedBy(100));
      cluster.sleep(cluster.lease().multipliedBy(2));
      cluster.awaitLeader();
    }

    cluster.requireEveryCandidateCanLead(nodes);
  }

  @Rule("MEND-11")
  final void everyCandidateCanLeadAfterACandidateWasSuspended(TckCluster cluster) {
    List<TestNode> nodes = cluster.startThreeCandidates();
    TestNode leader = cluster.awaitLeader();
    TestNode candidate = nodes.stream().filter(m -> m != leader).findFirst().orElseThrow();

    candidate.freeze(cluster.lease().multipliedBy(3));
    cluster.sleep(cluster.lease().multipliedBy(3));

    cluster.requireEveryCandidateCanLead(nodes);
  }

  @Rule("MEND-12")
  final void everyCandidateCanLeadAfterWallClocksWereChanged(TckCluster cluster) {
    List<TestNode> nodes = cluster.startThreeCandidates();
    TestNode leader = cluster.awaitLeader();

    leader.stepWallClock(Duration.ofHours(1));
    cluster.sleep(cluster.lease());
    cluster.awaitLeader().stepWallClock(Duration.ofHours(-1));
    cluster.sleep(cluster.lease());

    cluster.requireEveryCandidateCanLead(nodes);
  }

  @Rule(
      value = "MEND-13",
      needs = Fault.DELETE_RECORD,
      claims = Capability.SURVIVES_OPERATOR_DELETION)
  final void everyCandidateCanLeadAfterAnUnreadableRecordWasDeleted(TckCluster cluster)
      throws Exception {
    List<TestNode> nodes = cluster.startThreeCandidates();
    Leadership old = cluster.awaitLeader(cluster.awaitLeader());
    RecordKey key = new RecordKey("elections", TestNode.LEDGER);
    cluster.damageRecord(key);
    cluster.await("the leader stops", () -> !old.isHeld());

    cluster.deleteRecord(key);

    cluster.requireEveryCandidateCanLead(nodes);
  }

  private static void replaceLeaderDuring(TckCluster cluster, Fault fault) throws Exception {
    List<TestNode> nodes = cluster.startThreeCandidates();
    TestNode old = cluster.awaitLeader();
    Leadership leadership = cluster.awaitLeader(old);
    Outage outage = cluster.disturbNode(old.configuredName(), fault);
    cluster.awaitLeaderOtherThan(old);
    assertFalse(
        leadership.isHeld(),
        "The old leader must not hold its leadership after another node became leader");
    outage.end();

    cluster.requireEveryCandidateCanLead(nodes);
  }

  /** Injects the fault into all nodes for two leases, then requires that each of them can lead. */
  private static void disturbAll(
      TckCluster cluster, List<TestNode> nodes, Fault fault, Leadership... mustStayHeld)
      throws Exception {
    List<Outage> outages = new ArrayList<>();
    for (TestNode node : nodes) {
      outages.add(cluster.disturbNode(node.configuredName(), fault));
    }
    cluster.sleep(cluster.lease().multipliedBy(2));
    for (Leadership leadership : mustStayHeld) {
      assertTrue(leadership.isHeld(), "A slow connection must not change the leader");
    }
    for (Outage outage : outages) {
      outage.end();
    }

    cluster.requireEveryCandidateCanLead(nodes);
  }

  private static void requireRecoveryAfterDeletion(
      TckCluster cluster, Function<TestNode, RecordKey> keyForLeader) throws Exception {
    TestNode a = cluster.startNode("a");
    a.campaign();
    Leadership old = cluster.awaitLeader(a);
    List<TestNode> nodes = List.of(a, cluster.startNode("b"), cluster.startNode("c"));
    nodes.subList(1, nodes.size()).forEach(TestNode::campaign);
    RecordKey key = keyForLeader.apply(a);

    cluster.deleteRecord(key);

    cluster.await("the leader stops", () -> !old.isHeld());
    cluster.requireEveryCandidateCanLead(nodes);
  }
}
