package io.primacy.election.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.HeldLock;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.core.record.Line;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.core.session.LeaseRules.Choice;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.ManagedElection;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.sim.TestProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * Checks that a node executes its decisions as the safety argument assumes; see
 * docs/internals/audit.md. While only {@code loop} advances, the contender's calls do not run.
 */
class NodePremisesTest extends ManualNodeFixture {

  private static final RecordKey LEDGER = new RecordKey("elections", "ledger");
  private static final RecordKey SESSION = new RecordKey("sessions", "n1");

  private final LeaderElection ledger = node.election("ledger");
  private final List<Leadership> granted = new ArrayList<>();
  private final List<EndReason> revoked = new ArrayList<>();
  private final Contender contender =
      new Callbacks(granted::add, (ended, reason) -> revoked.add(reason));

  @Test
  void anEpochThatIsBeingPassedOnIsNotLed() {
    ledger.campaign(Candidacy.plain().withEligible(false), contender);
    pass(200);
    store.ignoresWrites = true;
    putLeader("n1", node.session().incarnation());
    pass(50);
    assertEquals(1, store.unansweredWrites.size());

    ledger.eligible(true);
    pass(50);

    assertEquals(List.of(), granted);
  }

  @Test
  void aLateAnswerCountsFromItsOwnAttempt() {
    Leadership leadership = lead();
    store.ignoresWrites = true;
    pass(2_800); // The renewal is sent after 1 s, and again after 2.5 s.
    assertEquals(2, store.unansweredWrites.size());

    store.unansweredWrites.get(0).complete(new WriteOutcome.Committed(store.lastVersion() + 1));
    loop.run();

    assertEquals(Duration.ofMillis(1_000 + 4_000 - 2_900), leadership.remaining());
  }

  @Test
  void anUnknownOutcomeExtendsNoLease() {
    Leadership leadership = lead();
    store.writeFailure = new BackendException("thrown by a test");
    pass(3_900);
    assertEnded(leadership, EndReason.LEASE_EXPIRED);
  }

  @Test
  void aFrozenLeaderKnowsAtOnceThatItsLeaseIsOver() {
    Leadership leadership = lead();
    loop.block(Duration.ofMillis(3_900));
    assertFalse(leadership.isHeld());
  }

  @Test
  void aClosedSessionIsNotRenewed() {
    Leadership leadership = lead();
    store.put(SESSION, text(SESSION).replace("state=open", "state=closed"));
    pass(1_000);
    assertEnded(leadership, EndReason.FENCED);
  }

  @Test
  void anOldCopyDoesNotReopenAClosedSession() {
    Leadership leadership = lead();
    String copy = text(SESSION);
    pass(1_000);
    store.put(SESSION, text(SESSION).replace("state=open", "state=closed"));
    store.put(SESSION, copy);
    pass(1_000);
    assertEnded(leadership, EndReason.FENCED);
  }

  @Test
  void aSessionContainsTheTimeFromWhichARecoveryComputesItsFloor() {
    long sent = loop.wallMillis();
    lead();
    assertTrue(text(SESSION).contains(" at=" + sent), text(SESSION));
  }

  @Test
  void noSessionFollowsTheLargestIncarnation() {
    putSession("n1", "closed");
    store.put(SESSION, text(SESSION).replace("incarnation=3", "incarnation=" + Line.MAX_COUNT));
    ledger.campaign(Candidacy.plain(), contender);
    pass(200);
    assertEquals(List.of(), granted);
    assertFalse(store.writes.containsKey(SESSION));
  }

  @Test
  void noLeaderFollowsTheLargestToken() {
    store.put(LEDGER, "primacy/1\nelection epoch=" + (Line.MAX_COUNT - 1) + " reborn=0ms\n");
    ledger.campaign(Candidacy.plain(), contender);
    pass(200);
    assertEquals(List.of(), granted);
  }

  @Test
  void aClaimWithAnUnknownOutcomeCannotTakeEffectAfterAWithdrawal() {
    node.election("orders").campaign(Candidacy.plain(), nobody);
    store.put(LEDGER, "primacy/1\nelection epoch=9 reborn=0ms\n");
    long expectedByClaim = store.get(LEDGER).version();
    pass(50);
    store.writeFailure = new BackendException("thrown by a test");
    ledger.campaign(Candidacy.plain(), contender);
    pass(50);
    CompletableFuture<Void> out = ledger.withdraw().toCompletableFuture();
    pass(50);
    assertFalse(out.isDone());

    store.writeFailure = null;
    pass(200);
    assertTrue(out.isDone());
    assertTrue(store.get(LEDGER).version() > expectedByClaim);
  }

  @Test
  void anUnreadableRecordEndsTheLeadershipAndIsNotOverwritten() {
    Leadership leadership = lead();
    int writes = store.writes.get(LEDGER);
    store.put(LEDGER, "damaged");
    pass(1_500);
    assertEnded(leadership, EndReason.RECORD_LOST);
    assertEquals(writes, store.writes.get(LEDGER));
  }

  @Test
  void aDeletionWhoseHintArrivesDuringAWriteIsNoticed() {
    Leadership leadership = lead();
    store.afterWrites.add(() -> store.delete(LEDGER));
    ledger.change(Candidacy.plain().withPriority(7));
    pass(50);
    assertEnded(leadership, EndReason.RECORD_LOST);
  }

  @Test
  void aRaisedFloorReplacesTheToken() {
    Leadership leadership = lead();
    ledger.raiseAbove(new FencingToken(500));
    pass(50);
    assertEnded(leadership, EndReason.SUPERSEDED);
    assertEquals(new FencingToken(501), granted.get(1).token());
  }

  @Test
  void aLeaderLetsGoOnlyAfterItsWorkHasStopped() {
    Leadership leadership = lead();
    node.closeAsync();
    loop.pass(3_000);
    assertTrue(leadership.isHeld());
    assertTrue(text(LEDGER).contains("holder node=n1"), text(LEDGER));
    assertTrue(text(SESSION).contains("state=open"), text(SESSION));

    List<Boolean> heldAtWrite = new ArrayList<>();
    store.beforeWrites.add(() -> heldAtWrite.add(leadership.isHeld()));
    pass(50);

    assertEquals(List.of(false), heldAtWrite);
    assertEnded(leadership, EndReason.CLOSED);
    assertTrue(text(SESSION).contains("state=closed"), text(SESSION));
  }

  @Test
  void theDrainLimitEndsALeadership() {
    Leadership leadership = lead();
    ledger.withdraw();
    loop.pass(3_990);
    assertTrue(leadership.isHeld());
    loop.pass(300);
    assertFalse(leadership.isHeld());
  }

  @Test
  void theDrainOfAnEarlierLeadershipDoesNotCutALaterOneShort() {
    lead();
    ledger.eligible(false);
    loop.pass(2_000);
    ledger.eligible(true);
    ManagedElection managed = Internals.election(node, "ledger").orElseThrow();
    managed.reportHealth(false); // Otherwise, the next leadership would wait for the earlier work.
    ledger.raiseAbove(new FencingToken(500));
    managed.reportHealth(true);
    loop.run();
    Leadership later = ledger.leadership().orElseThrow();

    ledger.withdraw();
    threads.run(); // The earlier work stops, and the later one starts.
    loop.pass(3_000);

    assertTrue(later.isHeld());
  }

  @Test
  void aDrainAlsoWaitsForTheWorkOfAnEarlierLeadership() {
    lead();
    ledger.raiseAbove(new FencingToken(500));
    loop.run();
    ledger.withdraw();
    loop.pass(3_000);
    assertTrue(text(LEDGER).contains("holder node=n1"), text(LEDGER));
  }

  @Test
  void workDoesNotStartAfterItsLeadershipHasEnded() {
    ledger.campaign(Candidacy.plain(), contender);
    loop.pass(100);
    assertTrue(ledger.leadership().isPresent());
    putLeader("n2", 3);
    pass(50);
    assertEquals(List.of(), granted);
    assertEquals(List.of(), revoked);
  }

  @Test
  void workDoesNotStartAfterTheLeaseEvenIfTheLoopHangs() {
    ledger.campaign(Candidacy.plain(), contender);
    loop.pass(100);
    Leadership expired = ledger.leadership().orElseThrow();
    loop.block(Duration.ofMillis(3_900));
    threads.run();
    assertEquals(List.of(), granted);

    pass(500);
    assertEquals(EndReason.LEASE_EXPIRED, expired.ended().toCompletableFuture().getNow(null));
    assertEquals(List.of(), revoked);
    assertTrue(granted.get(0).isHeld());
  }

  @Test
  void aClaimThatWasNotSeenPreventsAnother() {
    ledger.campaign(Candidacy.plain().withEligible(false), contender);
    pass(100);
    putSession("n2", "open");
    store.beforeWrites.add(() -> putLeader("n2", 3));
    ledger.eligible(true);
    pass(200);
    assertEquals(List.of(), granted);
    assertTrue(text(LEDGER).contains("holder node=n2"), text(LEDGER));
  }

  @Test
  void aSuccessorWaitsUntilTheOldWorkHasStopped() {
    Leadership leadership = lead();
    LeaderElection successor = open("n2").election("ledger");
    successor.campaign(Candidacy.plain(), nobody);
    loop.pass(1_100);
    ledger.withdraw();
    loop.pass(3_000);
    assertEquals(Optional.empty(), successor.leadership());

    pass(50);
    assertEnded(leadership, EndReason.WITHDRAWN);
    assertTrue(successor.leadership().orElseThrow().token().value() > leadership.token().value());
  }

  @Test
  void aRenewalThatWasNotSeenPreventsTheTakeover() {
    RecordKey other = new RecordKey("sessions", "n2");
    putSession("n2", "open");
    putLeader("n2", 3);
    ledger.campaign(Candidacy.plain(), contender);
    pass(4_000);

    store.putWithoutHint(other, text(other).replace("sequence=1", "sequence=2"));
    pass(4_000);
    assertEquals(List.of(), granted);

    pass(500);
    assertEquals(1, granted.size());
  }

  @Test
  void anOlderVersionIsIgnored() {
    ledger.campaign(Candidacy.plain().withEligible(false), contender);
    pass(100);
    StoredRecord vacant = store.get(LEDGER);
    putLeader("n2", 3);
    pass(50);
    int writes = store.writes.get(LEDGER);

    store.stale.put(LEDGER, vacant);
    store.hint(LEDGER, store.lastVersion() + 1);
    pass(50);

    assertEquals(writes, store.writes.get(LEDGER));
    assertEquals(Optional.of(new FencingToken(9)), ledger.view().orElseThrow().token());
  }

  @Test
  void theWorkIsToldWhenTheLeaseEndsEvenIfNothingElseHappens() {
    Leadership leadership = lead();
    store.silent = true;
    loop.suspend(Duration.ofMillis(250)); // Now no retry is due at the end of the lease.
    pass(3_650);
    assertEnded(leadership, EndReason.LEASE_EXPIRED);
  }

  @Test
  void theWorkLearnsOfAnOrderlyEndWhileItIsStillTheLeader() {
    Leadership leadership = lead();
    ledger.withdraw();
    loop.run();
    threads.run();
    assertEquals(EndReason.WITHDRAWN, leadership.ending().toCompletableFuture().getNow(null));
    assertTrue(leadership.isHeld());
  }

  @Test
  void aStopThatWasOvertakenLeavesTheNextLeadershipAlone() {
    lead();
    pass(400); // The store is idle, so the stop waits for a renewal, which gets no answer.
    store.beforeWrites.add(() -> store.ignoresWrites = true);
    store.beforeWrites.add(() -> store.ignoresWrites = false);
    ledger.eligible(false);
    pass(10);
    ledger.eligible(true);
    ledger.raiseAbove(new FencingToken(500));
    pass(500);
    assertTrue(granted.get(1).isHeld());
    assertEquals(List.of(EndReason.SUPERSEDED), revoked);
  }

  @Test
  void aWithdrawalIsNotConfirmedWhileTheWorkRuns() {
    lead();
    CompletableFuture<Void> out = ledger.withdraw().toCompletableFuture();
    List<Boolean> heldWhenOut = new ArrayList<>();
    out.thenRun(() -> heldWhenOut.add(granted.get(0).isHeld()));
    pass(50);
    assertEquals(List.of(false), heldWhenOut);
  }

  @Test
  void aShutdownThatTakesTooLongEndsTheLeadershipBeforeTheSession() {
    Leadership leadership = lead();
    pass(400);
    store.ignoresWrites = true;
    node.closeAsync(); // Allows the elections 5.25 s.
    loop.run().block(Duration.ofSeconds(2)); // So the drain begins late, and would end after 6 s.
    store.ignoresWrites = false;
    loop.pass(3_240);
    assertTrue(leadership.isHeld());

    store.ignoresWrites = true; // The session may be closed without an answer.
    loop.pass(10);
    assertFalse(leadership.isHeld());
  }

  @Test
  void aShutdownWaitsForALockAndEndsItBeforeTheSession() {
    CompletableFuture<Optional<HeldLock>> request =
        node.locks("coins")
            .tryLockAsync(Set.of("42"), "a test", Duration.ofSeconds(1))
            .toCompletableFuture();
    pass(100);
    HeldLock lock = request.getNow(Optional.empty()).orElseThrow();
    node.closeAsync();
    loop.pass(5_240);
    assertTrue(lock.isHeld());
    store.ignoresWrites = true; // The session may be closed without an answer.
    loop.pass(10);
    assertFalse(lock.isHeld());
  }

  @Test
  void aSupervisorClosesOnlyTheSessionOfItsOwnProcess() {
    RecordKey other = new RecordKey("sessions", "n2");
    putSession("n2", "open");
    node.operations().reap("n2", "earlier");
    pass(50);
    assertTrue(text(other).contains("state=open"), text(other));
    node.operations().reap("n2", "n2");
    pass(50);
    assertTrue(text(other).contains("state=closed"), text(other));
  }

  @Test
  void anErrorOnTheLoopEndsEveryLeadershipBeforeAnyContenderIsCalled() {
    Leadership first = lead();
    node.election("orders").campaign(Candidacy.plain(), contender);
    pass(50);
    List<Boolean> anyHeld = new ArrayList<>();
    granted.forEach(
        each -> each.ended().thenRun(() -> anyHeld.add(first.isHeld() || granted.get(1).isHeld())));
    atOnce = true;
    store.beforeWrites.add(() -> {
      throw new InternalError("thrown by a test");
    });
    pass(1_000);
    assertEquals(List.of(false, false), anyHeld);
  }

  @Test
  void aRenewalWithAShorterLeaseKeepsTheEarlierPromise() {
    AtomicLong wanted = new AtomicLong(4_000);
    ElectionsConfig config =
        ElectionsConfig.builder().node("n2").provider(new TestProvider(store)).build();
    Node changing =
        Node.open(
            config,
            loop.environment(threadsThatStay),
            Safety.CHECKS,
            state -> new Choice(wanted.get(), Duration.ofMillis(500).toNanos(), "a test wants it"));
    changing.election("ledger").campaign(Candidacy.plain(), contender);
    pass(100);
    wanted.set(1_000);
    pass(450);
    String session = text(new RecordKey("sessions", "n2"));
    assertTrue(session.contains(" lease=3500ms"), session);
  }

  @Test
  void aNodeAsksTheStoreAtOnceIfItsClocksMayHaveStopped() {
    loop.reportUptime();
    Leadership leadership = lead();
    store.put(SESSION, text(SESSION).replace("state=open", "state=closed"));
    loop.stepWallClock(Duration.ofMinutes(1));
    assertTrue(leadership.isHeld());
    pass(10);
    assertEnded(leadership, EndReason.FENCED);
  }

  /** Leads with a lease that has 3.9 s left. */
  private Leadership lead() {
    ledger.campaign(Candidacy.plain(), contender);
    pass(100);
    assertEquals(Duration.ofMillis(3_900), granted.get(0).remaining());
    return granted.get(0);
  }

  private void putLeader(String name, long incarnation) {
    store.put(
        LEDGER,
        "primacy/1\nelection epoch=9 reborn=0ms\nholder node=%s incarnation=%d lease=4000ms\n"
            .formatted(name, incarnation));
  }

  private void assertEnded(Leadership leadership, EndReason reason) {
    assertFalse(leadership.isHeld());
    assertEquals(Duration.ZERO, leadership.remaining());
    assertEquals(List.of(reason), revoked);
    assertEquals(reason, leadership.ending().toCompletableFuture().getNow(null));
    assertEquals(reason, leadership.ended().toCompletableFuture().getNow(null));
  }
}
