package io.primacy.election.core.election;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.LeaderElection;
import io.primacy.election.Timing;
import io.primacy.election.core.election.ElectionRules.Decision;
import io.primacy.election.core.node.Node;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.ElectionRecord.Candidate;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Lease;
import io.primacy.election.core.safety.Peer;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.core.session.Self;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.tck.sim.ManualLoop;
import io.primacy.election.tck.sim.ManualStore;
import io.primacy.election.tck.sim.TestProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/**
 * The decisions about an election that the safety argument relies on; see docs/internals/audit.md.
 */
class ElectionPremisesTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(4));
  private static final Holder ME = new Holder("n1", 5, 4_000);
  private static final Holder OTHER = new Holder("n2", 3, 8_000);

  /** The other node's lease, plus the drift and the margin. */
  private static final long PATIENCE = 8_000 + 80 + 40;

  private static final ElectionRecord VACANT =
      ElectionRecord.EMPTY.withCandidate(
          new Candidate("n1", 5, 4_000, Candidacy.plain().priority(), true, 0, Map.of()));

  private long now = Duration.ofHours(1).toNanos();
  private long version = 20;
  private Optional<Self> self = Optional.of(new Self("n1", 5, 3, now, 4_000));
  private Peer other = Peer.UNSEEN;
  private ElectionState state = ElectionState.INITIAL.withCandidacy(Optional.of(Candidacy.plain()));

  @Test
  void aClaimNeedsAClosedSession() {
    see(ledBy(OTHER, 9));
    assertWaitsFor(60_000);
    other = other.after(7, Optional.of(new SessionRecord(3, 2, "run", 1, 8_000, true)), now);
    assertWaitsFor(PATIENCE);

    Peer.Status.Expired expired = assertInstanceOf(Decision.CloseSession.class, decide()).expired();
    assertEquals(7, expired.version());

    other = other.after(8, Optional.of(expired.closed()), now);
    assertEquals(Optional.of(ME), written().holder());
  }

  @Test
  void aLaterProcessOfThisNodeIsNeverReplaced() {
    see(ledBy(new Holder("n1", 6, 4_000), 9));
    assertWaitsFor(60_000);
  }

  @Test
  void anEarlierProcessOfThisNodeKeepsItsLeaseIfItsSessionWasDeleted() {
    see(ledBy(new Holder("n1", 2, 8_000), 9));
    assertWaitsFor(PATIENCE);
    assertEquals(Optional.of(ME), written().holder());
  }

  @Test
  void theEpochOfAnotherSessionIsNotLed() {
    see(ledBy(new Holder("n2", 5, 4_000), 9));
    assertWaitsFor(1);
    see(ledBy(new Holder("n1", 4, 4_000), 10));
    assertEquals(version + 1, written().epoch());
  }

  @Test
  void aTokenExceedsTheVersionTheEpochAndTheFloor() {
    see(VACANT);
    assertEquals(version + 1, written().epoch());
    see(VACANT.with(draft -> draft.epoch = 100));
    assertEquals(101, written().epoch());
    state = state.withFloor(200).withFloor(150);
    assertEquals(201, written().epoch());
  }

  @Test
  void anEpochIsLedOnce() {
    lead();
    state = state.ended(now).withUsedEpoch(0);
    assertEquals(version + 1, written().epoch());
  }

  @Test
  void anEpochAtTheFloorIsNotLed() {
    see(ledBy(ME, 9));
    state = state.withFloor(9);
    assertEquals(version + 1, written().epoch());
  }

  @Test
  void aLeadershipEndsWithItsSession() {
    lead();
    self = Optional.empty();
    assertEquals(new Decision.End(EndReason.LEASE_EXPIRED), decide());
    self = Optional.of(new Self("n1", 6, 3, now, 4_000));
    assertEquals(new Decision.End(EndReason.LEASE_EXPIRED), decide());
  }

  @Test
  void aLeadershipEndsWithItsRecord() {
    lead();
    see(ledBy(OTHER, 9));
    assertEquals(new Decision.End(EndReason.SUPERSEDED), decide());
    see(ledBy(ME, 10));
    assertEquals(new Decision.End(EndReason.SUPERSEDED), decide());
    seeDeletion();
    assertEquals(new Decision.End(EndReason.RECORD_LOST), decide());
  }

  @Test
  void aLeadershipEndsWhenTheFloorReachesItsToken() {
    lead();
    state = state.withFloor(9);
    assertEquals(new Decision.End(EndReason.SUPERSEDED), decide());
  }

  @Test
  void aLeaderIsNotOutUntilItsLeadershipHasEnded() {
    lead();
    see(ElectionRecord.EMPTY);
    assertFalse(rules().hasLeft(state));
    assertTrue(rules().hasLeft(state.ended(now)));
  }

  @Test
  void aNodeIsNotOutWhileAWriteMayStillNameIt() {
    see(ElectionRecord.EMPTY);
    state = state.with(draft -> draft.pendingWrite = OptionalLong.of(version));
    assertFalse(rules().hasLeft(state.withRecord(version, state.record(), now)));
    see(ElectionRecord.EMPTY);
    assertTrue(rules().hasLeft(state));
  }

  @Test
  void aDeletedRecordIsClaimedOnlyAfterTheLongestLease() {
    see(ledBy(OTHER, 100));
    seeDeletion();
    see(written());
    assertWaitsFor(PATIENCE);
    assertEquals(101, written().epoch());
  }

  @Test
  void anOldCopyIsClaimedOnlyAfterTheLongestLease() {
    see(ledBy(OTHER, 100));
    see(VACANT);
    see(written());
    assertWaitsFor(PATIENCE);
    assertEquals(101, written().epoch());
  }

  @Test
  void aNodeThatAnOldCopyNamesPassesNothingOn() {
    see(ledBy(OTHER, 100));
    state = state.withCandidacy(Optional.empty());
    see(ledBy(ME, 9));
    assertEquals(8_000, written().recreationWaitMillis());
  }

  @Test
  void aSecondDeletionRestartsTheWait() {
    see(ledBy(OTHER, 9).recreated(4_000));
    assertWaitsFor(5_000);
    seeDeletion();
    see(written());
    assertWaitsFor(PATIENCE);
  }

  @Test
  void aLeaderThatCameAndWentUnseenRestartsTheWait() {
    see(ledBy(OTHER, 9).recreated(4_000));
    assertWaitsFor(5_000);
    see(ledBy(OTHER, 10).recreated(4_000));
    assertWaitsFor(PATIENCE);
  }

  @Test
  void theWaitAfterADeletionCoversEveryNodeThatMayHaveLed() {
    ElectionRecord record =
        VACANT.withCandidate(new Candidate("n2", 3, 8_000, 0, true, 0, Map.of()));
    assertEquals(8_000, record.recreated(4_000).recreationWaitMillis());
    assertEquals(9_000, record.recreated(9_000).recreationWaitMillis());
  }

  @Test
  void theHeadStartOfAnotherCandidateDoesNotShortenThatWait() {
    see(VACANT.withCandidate(new Candidate("n2", 3, 8_000, 9, true, 0, Map.of())).recreated(4_000));
    assertWaitsFor(PATIENCE);
  }

  @Test
  void aTransferNamesTheSuccessorWithItsOwnLeaseAndANewToken() {
    Optional<SessionRecord> open = Optional.of(new SessionRecord(3, 2, "run", 1, 8_000, true));
    other = other.after(7, open, now).after(8, open, now);
    see(ledBy(ME, 9).withCandidate(new Candidate("n2", 3, 8_000, 0, true, 0, Map.of())));
    state = state.withCandidacy(Optional.empty());
    assertEquals(Optional.of(new Holder("n2", 3, 8_000, false)), written().holder());
    assertEquals(version + 1, written().epoch());
  }

  @Test
  void aLeaderStopsWhenItMayNoLongerLead() {
    lead();
    state = state.withCandidacy(Optional.of(Candidacy.plain().withEligible(false)));
    assertEquals(new Decision.Stop(EndReason.NOT_ELIGIBLE), decide());
    state = state.endingWith(EndReason.HANDED_OVER, Optional.empty());
    assertEquals(new Decision.Stop(EndReason.HANDED_OVER), decide());
  }

  @Test
  void workWhoseDrainWasSkippedNeverStarts() {
    ManualLoop clock = new ManualLoop();
    Lease lease = new Lease(clock, TIMING.lease().toNanos(), Lease.Moment.now(clock), () -> {});
    HeldLeadership leadership =
        new HeldLeadership("ledger", 9, lease, new Work(Contender.withoutWork()));
    List<Boolean> starts = new ArrayList<>();
    assertTrue(leadership.tryTakeGrant());
    new ContenderCalls(Runnable::run, new LogWriter(), (_, _) -> {}).grant(leadership, starts::add);
    assertEquals(List.of(), starts);
  }

  @Test
  void workThatStartsJustAsItsStuckNodeGivesUpIsDrained() {
    ManualLoop loop = new ManualLoop();
    ElectionsConfig config =
        ElectionsConfig.builder()
            .node("n1")
            .timing(TIMING)
            .provider(new TestProvider(new ManualStore()))
            .build();
    LeaderElection ledger = Node.open(config, loop.environment(neverRun -> {})).election("ledger");
    ledger.campaign(Candidacy.plain(), Contender.withoutWork());
    loop.pass(100);
    ledger.raiseAbove(new FencingToken(500));
    loop.run();
    HeldLeadership later = (HeldLeadership) ledger.leadership().orElseThrow();
    assertTrue(later.tryTakeGrant()); // As the contender's thread does if it wins the race.
    loop.pass(TIMING.lease().plus(TIMING.drainLimit()).minusMillis(1));
    assertTrue(later.isHeld());
    loop.pass(300);
    assertFalse(later.isHeld());
  }

  private static ElectionRecord ledBy(Holder holder, long epoch) {
    return VACANT.with(draft -> {
      draft.holder = Optional.of(holder);
      draft.epoch = epoch;
    });
  }

  private void lead() {
    see(ledBy(ME, 9));
    assertEquals(new Decision.Lead(9), decide());
    state = state.leading(9, ME.incarnation(), now);
    assertWaitsFor(1);
  }

  private void see(ElectionRecord record) {
    state = state.withRecord(++version, Optional.of(record), now);
  }

  private void seeDeletion() {
    state = state.withRecord(0, Optional.empty(), now);
  }

  private ElectionRules rules() {
    return new ElectionRules(TIMING, Safety.CHECKS, node -> other, self, false, now, 1);
  }

  private Decision decide() {
    if (rules().next(state) instanceof Decision.Continue next) {
      state = next.state();
    }
    return rules().next(state);
  }

  private ElectionRecord written() {
    Decision.Write write = assertInstanceOf(Decision.Write.class, decide());
    assertEquals(state.version(), write.expectedVersion());
    return write.content();
  }

  /** Lets this time pass, and checks its first and its last nanosecond. */
  private void assertWaitsFor(long millis) {
    assertInstanceOf(Decision.Wait.class, decide());
    now += MILLISECONDS.toNanos(millis) - 1;
    assertInstanceOf(Decision.Wait.class, decide());
    now++;
  }
}
