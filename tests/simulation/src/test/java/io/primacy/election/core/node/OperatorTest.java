package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.NodeView;
import io.primacy.election.Timing;
import io.primacy.election.core.election.PausedElections;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.testing.LogCapture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.logging.Level;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an operator's requests from a process that is not a candidate, in virtual time. */
class OperatorTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofNanos(Simulation.LEASE));
  private static final Actor ALICE = new Actor("alice", "a reason");
  private static final long LONG_ENOUGH = 8 * Simulation.LEASE;

  private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SimulatedNode leader = node("n1");
  private final SimulatedNode other = node("n2");
  private final SimulatedNode desk = node("desk");

  @BeforeEach
  void oneNodeLeadsAndTheOtherIsACandidate() {
    leader.campaign("ledger", Candidacy.plain());
    cluster.runFor(Simulation.LEASE);
    other.campaign("ledger", Candidacy.plain());
    cluster.runFor(Simulation.LEASE);
    assertThat(leader.election("ledger").leadership()).isPresent();
  }

  @Test
  void aRequestIsDoneWhenTheTargetHasConfirmed() {
    assertEquals(HandoverOutcome.HANDED_OVER, handOver("n2"));
    ElectionView view = desk.election("ledger").view().orElseThrow();
    assertEquals("n2", view.leader().orElseThrow().node());
    assertTrue(view.confirmed());
    assertEquals(Optional.empty(), view.request());
    assertNull(cluster.checker.violation());
  }

  @Test
  void aLeaderThatIsSilentGivesNoAnswerAndTheRequestIsTakenBack() {
    leader.link.cutOff = true;
    other.link.cutOff = true;

    assertEquals(HandoverOutcome.NO_ANSWER, handOver("n2"));
    assertEquals(Optional.empty(), desk.election("ledger").view().orElseThrow().request());
  }

  @Test
  void aRequestThatCannotBeTakenBackIsNotReportedAsWithoutEffect() {
    leader.link.cutOff = true;
    other.link.cutOff = true;
    CompletableFuture<HandoverOutcome> asked =
        desk.process.operations().handOver("ledger", "n2", ALICE).toCompletableFuture();
    cluster.runFor(Simulation.LEASE);
    desk.link.cutOff = true;
    cluster.runFor(2 * LONG_ENOUGH);

    CompletionException failed = assertThrows(CompletionException.class, asked::join);
    assertThat(failed.getMessage()).contains("may still take effect");
  }

  @Test
  void aReadWithoutAnAnswerIsNotReportedAsAChange() {
    desk.link.cutOff = true;
    CompletableFuture<ElectionView> asked =
        desk.process.operations().election("ledger").toCompletableFuture();
    cluster.runFor(2 * LONG_ENOUGH);

    Throwable failed = assertThrows(CompletionException.class, asked::join).getCause();
    String start = "The store did not answer when asked to read elections/ledger within ";
    assertThat(failed.getMessage()).startsWith(start);
  }

  @Test
  void simultaneousRequestsGetTheirOwnAnswers() {
    CompletionStage<HandoverOutcome> first =
        desk.process.operations().handOver("ledger", "n2", ALICE);
    cluster.runFor(Simulation.LEASE / 50);
    CompletionStage<HandoverOutcome> second =
        other.process.operations().handOver("ledger", "n2", ALICE);

    assertEquals(HandoverOutcome.HANDED_OVER, outcome(first));
    assertEquals(HandoverOutcome.ANOTHER_HANDOVER, outcome(second));
  }

  @Test
  void aTargetThatIsFrozenCostsNoLeader() {
    other.machine.pause(20 * Simulation.LEASE);

    assertEquals(HandoverOutcome.TARGET_NOT_ALIVE, handOver("n2"));
    assertThat(leader.election("ledger").leadership()).isPresent();
  }

  @Test
  void aTargetThatDiesAfterTheTransferIsFollowedByTheNext() {
    CompletionStage<HandoverOutcome> asked =
        desk.process.operations().handOver("ledger", "n2", ALICE);
    while (!leads("n2") && cluster.scheduler.now() < 100 * Simulation.LEASE) {
      cluster.scheduler.step(cluster.scheduler.now() + Simulation.LEASE);
    }
    other.kill();

    assertEquals(HandoverOutcome.TARGET_DID_NOT_CONFIRM, outcome(asked));
    cluster.runFor(TIMING.worstCaseFailover(0).toNanos());
    assertThat(leader.election("ledger").leadership()).isPresent();
    assertNull(cluster.checker.violation());
  }

  @Test
  void aSingleCandidateDoesNotStepDown() {
    other.kill();
    cluster.runFor(3 * Simulation.LEASE);

    assertEquals(
        HandoverOutcome.NOBODY_ELSE,
        outcome(desk.process.operations().stepDown("ledger", true, Duration.ZERO, ALICE)));
    assertThat(leader.election("ledger").leadership()).isPresent();
  }

  @Test
  void aLeaderThatStepsDownWithoutACoolDownDoesNotFollowItself() {
    assertEquals(
        HandoverOutcome.HANDED_OVER,
        outcome(desk.process.operations().stepDown("ledger", true, Duration.ZERO, ALICE)));
    assertThat(other.election("ledger").leadership()).isPresent();
    assertThat(candidate("n1")).isPresent();
  }

  @Test
  void onlyTheLeaderThatAnOperatorHasSeenStepsDown() {
    assertEquals(
        HandoverOutcome.NOT_LEADER,
        outcome(desk.process.operations().stepDown("ledger", "n2", true, Duration.ZERO, ALICE)));
    assertThat(leader.election("ledger").leadership()).isPresent();
    assertEquals(
        HandoverOutcome.HANDED_OVER,
        outcome(desk.process.operations().stepDown("ledger", "n1", true, Duration.ZERO, ALICE)));
  }

  @Test
  void aLeaderStepsDownForALivingCandidateThoughABetterOneHasJustDied() {
    SimulatedNode third = node("n3");
    third.campaign("ledger", Candidacy.plain());
    other.election("ledger").change(Candidacy.plain().withPriority(5));
    cluster.runFor(2 * Simulation.LEASE);
    other.kill();

    assertEquals(
        HandoverOutcome.HANDED_OVER,
        outcome(desk.process.operations().stepDown("ledger", true, Duration.ZERO, ALICE)));
    assertThat(third.election("ledger").leadership()).isPresent();
  }

  @Test
  void aNodeThatIsAskedToWithdrawStopsBeingACandidate() {
    assertEquals(
        HandoverOutcome.HANDED_OVER,
        outcome(desk.process.operations().stepDown("ledger", false, Duration.ZERO, ALICE)));
    cluster.runFor(Simulation.LEASE);
    ElectionView view = desk.election("ledger").view().orElseThrow();
    assertEquals(Optional.empty(), view.candidate("n1"));
    assertEquals("n2", view.leader().orElseThrow().node());
  }

  @Test
  void aChangedCandidacyDoesNotRevokeAWithdrawal() {
    leader.election("ledger").change(Candidacy.plain().withPriority(7));
    cluster.runFor(Simulation.LEASE);
    assertEquals(7, candidate("n1").map(ElectionView.Candidate::priority).orElseThrow());
    var _ = outcome(desk.process.operations().stepDown("ledger", false, Duration.ZERO, ALICE));

    leader.election("ledger").change(Candidacy.plain().withPriority(8));
    cluster.runFor(Simulation.LEASE);

    assertEquals(Optional.empty(), candidate("n1"));
  }

  @Test
  void aLeaderStopsWhenAnOperatorClosesItsSession() {
    CompletableFuture<NodeView> fenced = new CompletableFuture<>();
    desk.process.operations().fence("n1", ALICE).thenAccept(fenced::complete);
    cluster.runFor(2 * Simulation.LEASE);

    assertEquals(false, fenced.getNow(null).open());
    assertThat(other.election("ledger").leadership()).isPresent();
    assertThat(leader.election("ledger").leadership()).isEmpty();
  }

  @Test
  void aClearedDirectiveIsNotedWithItsAuthorAndReason() {
    List<Directive> laid = new ArrayList<>();
    for (int priority = 1; priority <= 7; priority++) {
      laid.add(Directive.priority("node-" + priority, priority, ALICE, 0));
    }
    laid.forEach(directive -> desk.process.operations().set("ledger", directive));
    cluster.runFor(Simulation.LEASE);
    Actor bob = new Actor("bob", "over");
    laid.forEach(directive ->
        desk.process.operations().clear("ledger", directive.kind(), directive.node(), bob));
    cluster.runFor(Simulation.LEASE);
    desk.process.operations().clear("ledger", Directive.Kind.PAUSE, Optional.empty(), bob);
    cluster.runFor(Simulation.LEASE);

    ElectionView view = other.election("ledger").view().orElseThrow();
    assertEquals(List.of(), view.directives().all());
    assertEquals(ElectionRecord.MAX_CLEARED, view.cleared().size());
    for (ElectionView.Cleared lifted : view.cleared()) {
      assertEquals(Directive.Kind.PRIORITY, lifted.kind());
      assertEquals(bob, lifted.by());
    }
    assertEquals(
        ElectionRecord.MAX_CLEARED, Set.copyOf(view.cleared()).size(), "each is noted once");
  }

  @Test
  void theHistoryNamesTheAuthorOfADirective() {
    desk.process.operations().set("ledger", Directive.drain("n1", ALICE, 0));
    cluster.runFor(2 * Simulation.LEASE);
    ElectionView.Transition drained = lastChange();
    assertEquals("drain", drained.cause());
    assertEquals(Optional.of(ALICE), drained.by());

    Actor bob = new Actor("bob", "n1 is the faster one");
    Failback soon = Failback.after(Duration.ofNanos(Simulation.LEASE));
    other.election("ledger").withdraw();
    other.campaign("ledger", Candidacy.plain().withFailback(soon));
    desk.process
        .operations()
        .clear("ledger", Directive.Kind.DRAIN, Optional.of("n1"), ALICE)
        .thenCompose(
            view -> desk.process.operations().set("ledger", Directive.prefer("n1", bob, 0)));
    cluster.runFor(20 * Simulation.LEASE);
    ElectionView.Transition moved = lastChange();
    assertEquals("failback", moved.cause());
    assertEquals(Optional.of(bob), moved.by());
    assertNull(cluster.checker.violation());
  }

  private ElectionView.Transition lastChange() {
    var all = leader.election("ledger").view().orElseThrow().transitions();
    return all.getLast();
  }

  @Test
  void aPauseEndsByTheMonotonicClockIfTheWallClockIsWrong() {
    other.machine.stepWallClock(-Duration.ofHours(5).toNanos());
    long now = desk.machine.time().wallMillis();
    Duration length = Duration.ofNanos(4 * Simulation.LEASE);
    CompletableFuture<ElectionView> laid = new CompletableFuture<>();
    desk.process
        .operations()
        .set("ledger", Directive.pause(Optional.empty(), length, ALICE, now))
        .thenAccept(laid::complete);
    cluster.runFor(Simulation.LEASE / 2);
    assertEquals(1, laid.getNow(null).directives().all().size());
    leader.kill();

    cluster.runFor(2 * Simulation.LEASE);
    assertThat(other.election("ledger").leadership()).isEmpty();
    cluster.runFor(4 * Simulation.LEASE);
    assertThat(other.election("ledger").leadership()).isPresent();
  }

  @Test
  void aCandidateSaysOnceThatNobodyLeadsBecauseOfAPause() {

    try (LogCapture lines = LogCapture.of(Level.ALL, PausedElections.class)) {
      pause("n1", 20);
      cluster.runFor(3 * Simulation.LEASE);
      assertEquals(List.of(), lines.messagesAllAt(Level.WARNING));

      leader.kill();
      cluster.runFor(3 * Simulation.LEASE);
      assertEquals(1, lines.messagesAllAt(Level.WARNING).size());
      String line = lines.messagesAllAt(Level.WARNING).get(0);
      assertThat(line)
          .matches(
              "Nobody leads ledger, and no node takes over before \\S+Z, because alice has paused"
                  + " changes from and to node n1 \\(a reason\\)\\. End the pause with 'primacy resume"
                  + " ledger --node n1 --reason maintenance-done -n default'\\.");

      cluster.runFor(10 * Simulation.LEASE);
      assertEquals(1, lines.messagesAllAt(Level.WARNING).size());
    }
  }

  @Test
  void aLeaderDoesNotStepDownForAPausedCandidate() {
    other.election("ledger").change(Candidacy.plain().withPriority(5));
    pause("n2", 20);

    assertEquals(
        HandoverOutcome.NOBODY_ELSE,
        outcome(desk.process.operations().stepDown("ledger", true, Duration.ZERO, ALICE)));
    SimulatedNode third = node("n3");
    third.campaign("ledger", Candidacy.plain());
    cluster.runFor(2 * Simulation.LEASE);
    assertEquals(
        HandoverOutcome.HANDED_OVER,
        outcome(desk.process.operations().stepDown("ledger", true, Duration.ZERO, ALICE)));
    assertThat(third.election("ledger").leadership()).isPresent();
  }

  @Test
  void noNodeTakesOverFromAPausedLeaderThatHasLeft() {
    pause("n1", 5);
    leader.close();

    cluster.runFor(3 * Simulation.LEASE);
    assertThat(other.election("ledger").leadership()).isEmpty();
    cluster.runFor(4 * Simulation.LEASE);
    assertThat(other.election("ledger").leadership()).isPresent();
    ElectionView view = other.election("ledger").view().orElseThrow();
    long gap = view.transitions().getLast().gapMillis().orElseThrow();
    assertThat(gap).isGreaterThanOrEqualTo(Duration.ofNanos(4 * Simulation.LEASE).toMillis());
    assertNull(cluster.checker.violation());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theTimeWithoutALeaderCountsWhileNoNodeRuns(boolean killed) {
    for (SimulatedNode node : List.of(other, leader)) {
      if (killed) {
        node.kill();
      } else {
        node.close();
        cluster.runFor(Simulation.LEASE);
      }
    }
    cluster.runFor(50 * Simulation.LEASE);
    leader.start(); // The same node, and nothing else knows when it led.
    leader.campaign("ledger", Candidacy.plain());
    cluster.runFor(3 * Simulation.LEASE);

    assertThat(leader.election("ledger").leadership()).isPresent();
    ElectionView view = leader.election("ledger").view().orElseThrow();
    long gap = view.transitions().getLast().gapMillis().orElseThrow();
    long leases = Duration.ofMillis(gap).toNanos() / Simulation.LEASE;
    assertThat(leases).as(leases + " leases").isGreaterThanOrEqualTo(49).isLessThanOrEqualTo(54);
  }

  @Test
  void leaderAndCandidatesKnowEachOtherWithoutTheStore() {
    cluster.runFor(Simulation.LEASE);
    for (String name : List.of("n1", "n2")) {
      for (SimulatedNode node : List.of(leader, other)) {
        NodeView view = node.process.watched(name).orElseThrow();
        assertTrue(view.open(), name);
        long age = node.machine.time().wallMillis() - view.renewedAt().orElseThrow();
        assertThat(age)
            .isGreaterThanOrEqualTo(0)
            .isLessThan(Duration.ofNanos(Simulation.LEASE).toMillis());
      }
    }
    assertEquals(Optional.empty(), desk.process.watched("n1"));
  }

  @Test
  void refusedWritesAreVisibleToOthers() {
    leader.election("ledger").reportRefusedWrite();
    leader.election("ledger").reportRefusedWrite();
    cluster.runFor(Simulation.LEASE);
    assertEquals(2, leader.election("ledger").refusedWrites());
    assertEquals(Map.of("ledger", 2L), refusedWrites("n1"));
    assertEquals(Map.of(), refusedWrites("n2"));
  }

  @Test
  void aRequestThatWasTakenBackHasNoEffectLater() {
    SimulatedNode patient =
        node("patient", Timing.ofLease(Duration.ofNanos(20 * Simulation.LEASE)));
    patient.campaign("reports", Candidacy.plain());
    cluster.runFor(Simulation.LEASE);
    other.campaign("reports", Candidacy.plain());
    cluster.runFor(Simulation.LEASE);
    other.machine.pause(7 * Simulation.LEASE);
    CompletableFuture<HandoverOutcome> asked = new CompletableFuture<>();
    desk.process.operations().handOver("reports", "n2", ALICE).thenAccept(asked::complete);
    cluster.runFor(6 * Simulation.LEASE);
    assertEquals(HandoverOutcome.NO_ANSWER, asked.getNow(null));

    cluster.runFor(12 * Simulation.LEASE);
    assertThat(patient.election("reports").leadership()).isPresent();
    assertEquals(
        HandoverOutcome.HANDED_OVER,
        outcome(desk.process.operations().handOver("reports", "n2", ALICE)),
        "the next request is accepted");
  }

  @Test
  void aHandoverThatHasBegunContinuesAfterTheRequestWasTakenBack() {
    SimulatedNode patient =
        node("patient", Timing.ofLease(Duration.ofNanos(20 * Simulation.LEASE)));
    patient.campaign("reports", Candidacy.plain());
    cluster.runFor(Simulation.LEASE);
    other.campaign("reports", Candidacy.plain());
    cluster.runFor(Simulation.LEASE);
    CompletableFuture<HandoverOutcome> asked = new CompletableFuture<>();
    desk.process.operations().handOver("reports", "n2", ALICE).thenAccept(asked::complete);
    while (patient.contenders.get("reports").active
        && cluster.scheduler.now() < 100 * Simulation.LEASE) {
      cluster.scheduler.step(cluster.scheduler.now() + Simulation.LEASE);
    }
    patient.link.cutOff = true;
    cluster.runFor(8 * Simulation.LEASE);
    patient.link.cutOff = false;

    HandoverOutcome outcome = asked.getNow(null);
    assertEquals(HandoverOutcome.NO_ANSWER, outcome);
    assertThat(outcome.sentence()).endsWith("may still complete");
    cluster.runFor(8 * Simulation.LEASE);
    assertThat(other.election("reports").leadership()).isPresent();
  }

  @Test
  void aTargetWithALongerLeaseTakesOver() {
    SimulatedNode slow = node("slow", Timing.ofLease(Duration.ofNanos(20 * Simulation.LEASE)));
    slow.campaign("ledger", Candidacy.plain());
    cluster.runFor(12 * Simulation.LEASE);
    CompletableFuture<HandoverOutcome> asked = new CompletableFuture<>();
    leader.election("ledger").handOver("slow").thenAccept(asked::complete);

    cluster.runFor(8 * Simulation.LEASE);

    assertEquals(HandoverOutcome.HANDED_OVER, asked.getNow(null));
    assertThat(slow.election("ledger").leadership()).isPresent();
  }

  @Test
  void aChangeIsCompleteWhenItIsStoredDuringACoolDown() {
    Duration coolDown = Duration.ofNanos(50 * Simulation.LEASE);
    assertEquals(
        HandoverOutcome.HANDED_OVER,
        outcome(desk.process.operations().stepDown("ledger", true, coolDown, ALICE)));
    CompletableFuture<Void> changed = new CompletableFuture<>();
    leader
        .election("ledger")
        .change(Candidacy.plain().withPriority(7))
        .thenRun(() -> changed.complete(null));

    cluster.runFor(Simulation.LEASE);

    assertEquals(7, candidate("n1").map(ElectionView.Candidate::priority).orElseThrow());
    assertTrue(changed.isDone());
  }

  private void pause(String node, int leases) {
    Duration length = Duration.ofNanos(leases * Simulation.LEASE);
    desk.process
        .operations()
        .set(
            "ledger",
            Directive.pause(Optional.of(node), length, ALICE, desk.machine.time().wallMillis()));
    cluster.runFor(Simulation.LEASE / 2);
  }

  private HandoverOutcome handOver(String target) {
    return outcome(desk.process.operations().handOver("ledger", target, ALICE));
  }

  private boolean leads(String node) {
    return cluster
        .store
        .current(new io.primacy.election.spi.ElectionBackend.RecordKey("elections", "ledger"))
        .orElseThrow()
        .toString()
        .contains("holder node=" + node);
  }

  private Optional<ElectionView.Candidate> candidate(String node) {
    return other.election("ledger").view().orElseThrow().candidate(node);
  }

  private HandoverOutcome outcome(CompletionStage<HandoverOutcome> asked) {
    desk.election("ledger");
    CompletableFuture<HandoverOutcome> outcome = new CompletableFuture<>();
    asked.thenAccept(outcome::complete);
    cluster.runFor(LONG_ENOUGH);
    return outcome.getNow(null);
  }

  private Map<String, Long> refusedWrites(String node) {
    CompletableFuture<NodeView> asked = new CompletableFuture<>();
    desk.process.operations().node(node).thenAccept(asked::complete);
    cluster.runFor(Simulation.LEASE);
    return asked.join().refusedWrites();
  }

  private SimulatedNode node(String name) {
    return node(name, TIMING);
  }

  private SimulatedNode node(String name, Timing timing) {
    return cluster.start(name, timing, 1);
  }
}
