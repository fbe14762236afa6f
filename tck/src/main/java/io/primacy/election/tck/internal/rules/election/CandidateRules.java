package io.primacy.election.tck.internal.rules.election;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.EndReason;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.cluster.TestNode;
import io.primacy.election.tck.internal.rules.Rule;
import java.util.List;
import java.util.Map;

/** Tests the specification's STAND rules: priority, eligibility and withdrawal of candidates. */
public class CandidateRules {

  @Rule("STAND-1")
  final void theHighestPriorityWinsWhenTheLeaderWithdraws(TckCluster cluster) {
    TestNode c = cluster.startLeader("c");
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.campaign(1);
    b.campaign(2);

    c.withdraw();

    cluster.awaitLeader(b);
    a.requireNeverLed();
  }

  @Rule("STAND-2")
  final void theHighestPriorityWinsWhenTheLeaderIsCutOff(TckCluster cluster) {
    TestNode c = cluster.startLeader("c");
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.campaign(1);
    b.campaign(2);

    c.disconnect();

    cluster.awaitLeader(b);
    a.requireNeverLed();
  }

  @Rule("STAND-3")
  final void theFirstOfSeveralEqualCandidatesWins(TckCluster cluster) {
    TestNode c = cluster.startLeader("c");
    TestNode b = cluster.startNode("b");
    TestNode a = cluster.startNode("a");
    b.campaign();
    a.campaign();

    c.withdraw();

    cluster.awaitLeader(b);
    a.requireNeverLed();
  }

  @Rule("STAND-4")
  final void aCandidateThatIsNotEligibleNeverBecomesLeader(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    a.campaign(TestNode.LEDGER, Candidacy.plain().withPriority(9).withEligible(false));
    cluster.sleep(cluster.lease());
    a.requireNeverLed();

    TestNode b = cluster.startNode("b");
    b.campaign();

    cluster.awaitLeader(b);
    cluster.sleep(cluster.lease());
    a.requireNeverLed();
  }

  @Rule("STAND-5")
  final void aLeaderThatIsNoLongerEligibleHandsOver(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.campaign();
    cluster.awaitLeader(a);
    b.campaign();

    a.setEligible(false);

    cluster.awaitLeader(b);
    a.requireEndReason(EndReason.NOT_ELIGIBLE);
  }

  @Rule("STAND-6")
  final void aCandidateThatBecomesEligibleCanBecomeLeader(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    a.campaign(TestNode.LEDGER, Candidacy.plain().withEligible(false));

    a.setEligible(true);

    cluster.awaitLeader(a);
  }

  @Rule("STAND-7")
  final void aCandidateCanChangeItsPriority(TckCluster cluster) {
    TestNode c = cluster.startLeader("c");
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.campaign(1);
    b.campaign(2);

    a.campaign(3);
    c.withdraw();

    cluster.awaitLeader(a);
    b.requireNeverLed();
  }

  @Rule("STAND-8")
  final void allNodesSeeTheCandidatesInTheirOrder(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    TestNode c = cluster.startNode("c");
    a.election().observe(view -> {});

    b.campaign(1);
    c.campaign(2);

    cluster.await(
        "a sees the candidates c and b in this order",
        () -> a.seenCandidates().equals(List.of(c.name(), b.name())));
  }

  @Rule("STAND-9")
  final void allNodesSeeTheAttributesOfACandidate(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    b.election().observe(view -> {});
    Map<String, String> attributes = Map.of("address", "10.0.0.1:80", "zone", "\u00E9\"\\ 1|2=3");

    a.campaign(TestNode.LEDGER, Candidacy.plain().withAttributes(attributes));

    cluster.await(
        "b sees the attributes of a",
        () ->
            b.view().stream()
                .flatMap(view -> view.candidates().stream())
                .map(Candidate::attributes)
                .anyMatch(attributes::equals));
  }

  @Rule("STAND-10")
  final void aLeaderThatWithdrewIsNeitherLeaderNorCandidate(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.campaign();
    cluster.awaitLeader(a);
    b.campaign();

    a.withdraw();
    boolean ledAfterwards = a.election().leadership().isPresent();

    assertFalse(ledAfterwards, "a must not be leader after its withdrawal");
    a.requireEndReason(EndReason.WITHDRAWN);
    cluster.awaitLeader(b);
    cluster.await(
        "b sees only itself as a candidate", () -> b.seenCandidates().equals(List.of(b.name())));
  }

  @Rule("STAND-11")
  final void aCandidateThatWithdrewDoesNotBecomeLeader(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.campaign();
    cluster.awaitLeader(a);
    b.campaign();

    b.withdraw();
    a.close();

    cluster.sleep(cluster.lease().multipliedBy(2));
    b.requireNeverLed();
  }

  @Rule("STAND-12")
  final void aCandidateThatWithdrewCanBecomeACandidateAgain(TckCluster cluster) {
    TestNode a = cluster.startNode("a");
    TestNode b = cluster.startNode("b");
    a.campaign();
    cluster.awaitLeader(a);
    b.campaign();
    b.withdraw();

    b.campaign();
    a.withdraw();

    cluster.awaitLeader(b);
  }
}
