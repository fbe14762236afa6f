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
import io.primacy.election.core.record.ElectionRecord;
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

/** What an operator asks from a process that does not stand, in virtual time. */
class OperatorTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofNanos(Simulation.LEASE));
  private static final Actor ALICE = new Actor("alice", "a reason");
  private static final long LONG_ENOUGH = 8 * Simulation.LEASE;

  private final SimAgenda agenda = new SimAgenda(1);
  private final SimStore store = new SimStore(agenda, Mutations.NONE);
  private final SimJudge judge = new SimJudge(agenda, true);
  private final SimNode leader = node("n1");
  private final SimNode other = node("n2");
  private final SimNode desk = node("desk");

  @BeforeEach
  void oneNodeLeadsAndTheOtherIsACandidate() {
    leader.campaign("ledger", Candidacy.plain());
    run(Simulation.LEASE);
    other.campaign("ledger", Candidacy.plain());
    run(Simulation.LEASE);
    assertThat(leader.election("ledger").leadership()).isPresent();
  }

  @Test
  void aRequestIsDoneWhenTheTargetHasConfirmed() {
    assertEquals(HandoverOutcome.HANDED_OVER, handOver("n2"));
    ElectionView view = desk.election("ledger").view().orElseThrow();
    assertEquals("n2", view.leader().orElseThrow().node());
    assertTrue(view.confirmed());
    assertEquals(Optional.empty(), view.request());
    assertNull(judge.violation());
  }

  @Test
  void aLeaderThatIsSilentGivesNoAnswerAndTheRequestIsTakenBack() {
    leader.cutOff[0] = true;
    other.cutOff[0] = true;

    assertEquals(HandoverOutcome.NO_ANSWER, handOver("n2"));
    assertEquals(Optional.empty(), desk.election("ledger").view().orElseThrow().request());
  }

  @Test
  void aRequestThatCannotBeTakenBackIsNotReportedAsWithoutEffect() {
    leader.cutOff[0] = true;
    other.cutOff[0] = true;
    CompletableFuture<HandoverOutcome> asked =
        desk.process.operations().handOver("ledger", "n2", ALICE).toCompletableFuture();
    run(Simulation.LEASE);
    desk.cutOff[0] = true;
    run(2 * LONG_ENOUGH);

    CompletionException failed = assertThrows(CompletionException.class, asked::join);
    assertThat(failed.getMessage()).contains("may still take effect");
  }

  @Test
  void aReadWithoutAnAnswerIsNotReportedAsAChange() {
    desk.cutOff[0] = true;
    CompletableFuture<ElectionView> asked =
        desk.process.operations().election("ledger").toCompletableFuture();
    run(2 * LONG_ENOUGH);

    Throwable failed = assertThrows(CompletionException.class, asked::join).getCause();
    String start = "The store did not answer when asked to read elections/ledger within ";
    assertThat(failed.getMessage()).startsWith(start);
  }

  @Test
  void simultaneousRequestsGetTheirOwnAnswers() {
    CompletionStage<HandoverOutcome> first =
        desk.process.operations().handOver("ledger", "n2", ALICE);
    run(Simulation.LEASE / 50);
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
    while (!leads("n2") && agenda.now() < 100 * Simulation.LEASE) {
      agenda.step(agenda.now() + Simulation.LEASE);
    }
    other.kill();

    assertEquals(HandoverOutcome.TARGET_DID_NOT_CONFIRM, outcome(asked));
    run(TIMING.worstCaseFailover(0).toNanos());
    assertThat(leader.election("ledger").leadership()).isPresent();
    assertNull(judge.violation());
  }

  @Test
  void aSingleCandidateDoesNotStepDown() {
    other.kill();
    run(3 * Simulation.LEASE);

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
    SimNode third = node("n3");
    third.campaign("ledger", Candidacy.plain());
    other.election("ledger").change(Candidacy.plain().withPriority(5));
    run(2 * Simulation.LEASE);
    other.kill();

    assertEquals(
        HandoverOutcome.HANDED_OVER,
        outcome(desk.process.operations().stepDown("ledger", true, Duration.ZERO, ALICE)));
    assertThat(third.election("ledger").leadership()).isPresent();
  }

  @Test
  void aNodeThatIsAskedToWithdrawIsNoCandidate() {
    assertEquals(
        HandoverOutcome.HANDED_OVER,
        outcome(desk.process.operations().stepDown("ledger", false, Duration.ZERO, ALICE)));
    run(Simulation.LEASE);
    ElectionView view = desk.election("ledger").view().orElseThrow();
    assertEquals(Optional.empty(), view.candidate("n1"));
    assertEquals("n2", view.leader().orElseThrow().node());
  }

  @Test
  void aChangedCandidacyDoesNotRevokeAWithdrawal() {
    leader.election("ledger").change(Candidacy.plain().withPriority(7));
    run(Simulation.LEASE);
    assertEquals(7, candidate("n1").map(ElectionView.Candidate::priority).orElseThrow());
    var unused = outcome(desk.process.operations().stepDown("ledger", false, Duration.ZERO, ALICE));

    leader.election("ledger").change(Candidacy.plain().withPriority(8));
    run(Simulation.LEASE);

    assertEquals(Optional.empty(), candidate("n1"));
  }

  @Test
  void aLeaderStopsWhenAnOperatorClosesItsSession() {
    CompletableFuture<NodeView> fenced = new CompletableFuture<>();
    desk.process.operations().fence("n1", ALICE).thenAccept(fenced::complete);
    run(2 * Simulation.LEASE);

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
    run(Simulation.LEASE);
    Actor bob = new Actor("bob", "over");
    laid.forEach(
        directive ->
            desk.process.operations().clear("ledger", directive.kind(), directive.node(), bob));
    run(Simulation.LEASE);
    desk.process.operations().clear("ledger", Directive.Kind.PAUSE, Optional.empty(), bob);
    run(Simulation.LEASE);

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
    run(2 * Simulation.LEASE);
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
    run(20 * Simulation.LEASE);
    ElectionView.Transition moved = lastChange();
    assertEquals("failback", moved.cause());
    assertEquals(Optional.of(bob), moved.by());
    assertNull(judge.violation());
  }

  private ElectionView.Transition lastChange() {
    var all = leader.election("ledger").view().orElseThrow().transitions();
    return all.get(all.size() - 1);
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
    run(Simulation.LEASE / 2);
    assertEquals(1, laid.getNow(null).directives().all().size());
    leader.kill();

    run(2 * Simulation.LEASE);
    assertThat(other.election("ledger").leadership()).isEmpty();
    run(4 * Simulation.LEASE);
    assertThat(other.election("ledger").leadership()).isPresent();
  }

  @Test
  void aCandidateSaysOnceThatNobodyLeadsBecauseOfAPause() {
    LoggedLines lines = new LoggedLines(PausedElections.class, Level.WARNING);
    lines.begin();
    try {
      pause("n1", 20);
      run(3 * Simulation.LEASE);
      assertEquals(List.of(), lines.lines());

      leader.kill();
      run(3 * Simulation.LEASE);
      assertEquals(1, lines.lines().size());
      String line = lines.lines().get(0);
      assertThat(line)
          .matches(
              "Nobody leads ledger, and no node takes over before \\S+Z, because alice has paused"
                  + " changes from and to node n1 \\(a reason\\)\\. End the pause with 'primacy resume"
                  + " ledger --node n1'\\.");

      run(10 * Simulation.LEASE);
      assertEquals(1, lines.lines().size());
    } finally {
      lines.end();
    }
  }

  @Test
  void aLeaderDoesNotStepDownForAPausedCandidate() {
    other.election("ledger").change(Candidacy.plain().withPriority(5));
    pause("n2", 20);

    assertEquals(
        HandoverOutcome.NOBODY_ELSE,
        outcome(desk.process.operations().stepDown("ledger", true, Duration.ZERO, ALICE)));
    SimNode third = node("n3");
    third.campaign("ledger", Candidacy.plain());
    run(2 * Simulation.LEASE);
    assertEquals(
        HandoverOutcome.HANDED_OVER,
        outcome(desk.process.operations().stepDown("ledger", true, Duration.ZERO, ALICE)));
    assertThat(third.election("ledger").leadership()).isPresent();
  }

  @Test
  void noNodeTakesOverFromAPausedLeaderThatHasLeft() {
    pause("n1", 5);
    leader.close();

    run(3 * Simulation.LEASE);
    assertThat(other.election("ledger").leadership()).isEmpty();
    run(4 * Simulation.LEASE);
    assertThat(other.election("ledger").leadership()).isPresent();
    ElectionView view = other.election("ledger").view().orElseThrow();
    long gap = view.transitions().get(view.transitions().size() - 1).gapMillis().orElseThrow();
    assertThat(gap).isGreaterThanOrEqualTo(Duration.ofNanos(4 * Simulation.LEASE).toMillis());
    assertNull(judge.violation());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theTimeWithoutALeaderCountsWhileNoNodeRuns(boolean killed) {
    for (SimNode node : List.of(other, leader)) {
      if (killed) {
        node.kill();
      } else {
        node.close();
        run(Simulation.LEASE);
      }
    }
    run(50 * Simulation.LEASE);
    leader.start(); // The same node, and nothing else knows when it led.
    leader.campaign("ledger", Candidacy.plain());
    run(3 * Simulation.LEASE);

    assertThat(leader.election("ledger").leadership()).isPresent();
    ElectionView view = leader.election("ledger").view().orElseThrow();
    long gap = view.transitions().get(view.transitions().size() - 1).gapMillis().orElseThrow();
    long leases = Duration.ofMillis(gap).toNanos() / Simulation.LEASE;
    assertThat(leases).as(leases + " leases").isGreaterThanOrEqualTo(49).isLessThanOrEqualTo(54);
  }

  @Test
  void leaderAndCandidatesKnowEachOtherWithoutTheStore() {
    run(Simulation.LEASE);
    for (String name : List.of("n1", "n2")) {
      for (SimNode node : List.of(leader, other)) {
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
    run(Simulation.LEASE);
    assertEquals(2, leader.election("ledger").refusedWrites());
    assertEquals(Map.of("ledger", 2L), refusedWrites("n1"));
    assertEquals(Map.of(), refusedWrites("n2"));
  }

  @Test
  void aRequestThatWasTakenBackHasNoEffectLater() {
    SimNode patient = node("patient", Timing.ofLease(Duration.ofNanos(20 * Simulation.LEASE)));
    patient.campaign("reports", Candidacy.plain());
    run(Simulation.LEASE);
    other.campaign("reports", Candidacy.plain());
    run(Simulation.LEASE);
    other.machine.pause(7 * Simulation.LEASE);
    CompletableFuture<HandoverOutcome> asked = new CompletableFuture<>();
    desk.process.operations().handOver("reports", "n2", ALICE).thenAccept(asked::complete);
    run(6 * Simulation.LEASE);
    assertEquals(HandoverOutcome.NO_ANSWER, asked.getNow(null));

    run(12 * Simulation.LEASE);
    assertThat(patient.election("reports").leadership()).isPresent();
    assertEquals(
        HandoverOutcome.HANDED_OVER,
        outcome(desk.process.operations().handOver("reports", "n2", ALICE)),
        "the next request is accepted");
  }

  @Test
  void aHandoverThatHasBegunContinuesAfterTheRequestWasTakenBack() {
    SimNode patient = node("patient", Timing.ofLease(Duration.ofNanos(20 * Simulation.LEASE)));
    patient.campaign("reports", Candidacy.plain());
    run(Simulation.LEASE);
    other.campaign("reports", Candidacy.plain());
    run(Simulation.LEASE);
    CompletableFuture<HandoverOutcome> asked = new CompletableFuture<>();
    desk.process.operations().handOver("reports", "n2", ALICE).thenAccept(asked::complete);
    while (patient.contenders.get("reports").active && agenda.now() < 100 * Simulation.LEASE) {
      agenda.step(agenda.now() + Simulation.LEASE);
    }
    patient.cutOff[0] = true;
    run(8 * Simulation.LEASE);
    patient.cutOff[0] = false;

    HandoverOutcome outcome = asked.getNow(null);
    assertEquals(HandoverOutcome.NO_ANSWER, outcome);
    assertThat(outcome.sentence()).endsWith("may still complete");
    run(8 * Simulation.LEASE);
    assertThat(other.election("reports").leadership()).isPresent();
  }

  @Test
  void aTargetWithALongerLeaseTakesOver() {
    SimNode slow = node("slow", Timing.ofLease(Duration.ofNanos(20 * Simulation.LEASE)));
    slow.campaign("ledger", Candidacy.plain());
    run(12 * Simulation.LEASE);
    CompletableFuture<HandoverOutcome> asked = new CompletableFuture<>();
    leader.election("ledger").handOver("slow").thenAccept(asked::complete);

    run(8 * Simulation.LEASE);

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

    run(Simulation.LEASE);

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
    run(Simulation.LEASE / 2);
  }

  private HandoverOutcome handOver(String target) {
    return outcome(desk.process.operations().handOver("ledger", target, ALICE));
  }

  private boolean leads(String node) {
    return store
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
    run(LONG_ENOUGH);
    return outcome.getNow(null);
  }

  private Map<String, Long> refusedWrites(String node) {
    CompletableFuture<NodeView> asked = new CompletableFuture<>();
    desk.process.operations().node(node).thenAccept(asked::complete);
    run(Simulation.LEASE);
    return asked.join().refusedWrites();
  }

  private SimNode node(String name) {
    return node(name, TIMING);
  }

  private SimNode node(String name, Timing timing) {
    return new SimNode(name, timing, 1, agenda, store, judge, new SimLedger(), Mutations.NONE);
  }

  private void run(long time) {
    long until = agenda.now() + time;
    while (agenda.step(until)) {
      judge.check();
    }
  }
}
