package io.primacy.election.core.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Timing;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.core.safety.Lease;
import io.primacy.election.core.safety.Lease.Moment;
import io.primacy.election.core.safety.Peer;
import io.primacy.election.core.safety.Peer.Status;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.core.session.SessionRules.Decision;
import io.primacy.election.core.session.SessionRules.Finding;
import io.primacy.election.core.session.SessionRules.OpenSession;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.StoreClient;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.tck.sim.ManualLoop;
import io.primacy.election.tck.sim.ManualStore;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the safety argument assumes of sessions and their leases; see docs/internals/audit.md. */
class SessionPremisesTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(4));
  private static final Holder LEADER = new Holder("n2", 5, 8_000);

  /** The leader's lease, plus the drift and the margin. */
  private static final long PATIENCE = 8_000 + 80 + 40;

  private final ManualLoop clock = new ManualLoop(Duration.ofHours(1).toNanos());
  private final StoreClient store =
      new StoreClient(new ManualStore(), clock, clock, clock, TIMING.callTimeout());
  private final SentWrites writes = new SentWrites(TIMING.lease());
  private final SessionLease own =
      new SessionLease(
          new CoreContext(
              store,
              clock,
              clock,
              TIMING,
              Safety.CHECKS,
              Runnable::run,
              new ManualLoop(),
              new LogWriter()),
          writes);
  private Peer seen = Peer.UNSEEN;
  private Optional<OtherProcess> other = Optional.empty();
  private long version = 20;

  // ---- The session of another process

  @Test
  void eachRenewalRestartsTheWaitForLeaseDriftAndMargin() {
    see(foreign(5, 2, 8_000, true));
    clock.pass(5_000);
    see(foreign(5, 2, 8_000, true));
    assertMayLeadFor(PATIENCE);
    assertEquals(new Status.Expired(version, foreign(5, 2, 8_000, false)), status());
  }

  @Test
  void aStaleReadProvesNothing() {
    seen = seen.after(0, Optional.empty(), clock.nanoTime());
    assertMayLeadFor(PATIENCE);
    see(foreign(4, 2, 1_000, false));
    assertMayLeadFor(PATIENCE);
    assertEquals(new Status.Expired(version, foreign(5, 2, 1_000, false)), status());
  }

  @Test
  void eachVersionGetsItsOwnLease() {
    see(foreign(5, 2, 1_000, true));
    assertMayLeadFor(1_000 + 10 + 40);
    assertInstanceOf(Status.Expired.class, status());
    see(foreign(5, 2, 8_000, true));
    assertMayLeadFor(PATIENCE);
  }

  @Test
  void aScanTellsARenewalFromTheWriteBefore() {
    StoredRecord before = new StoredRecord(7, new byte[] {1});
    assertTrue(Safety.CHECKS.isSameWrite(before, new StoredRecord(7, new byte[] {1})));
    assertFalse(Safety.CHECKS.isSameWrite(before, new StoredRecord(8, new byte[] {1})));
    assertFalse(Safety.CHECKS.isSameWrite(before, new StoredRecord(7, new byte[] {2})));
  }

  @Test
  void anotherIncarnationWithALongerLeaseIsNotClosedEarly() {
    see(foreign(4, 2, 16_000, true));
    assertMayLeadFor(16_000);
  }

  @Test
  void aLeaderKeepsItsLeaseIfItsSessionWasDeleted() {
    see(foreign(5, 2, 8_000, true));
    clock.pass(5_000);
    see(foreign(7, 7, 1_000, true));
    assertMayLeadFor(PATIENCE);
    assertEquals(new Status.Gone(), status());
  }

  @Test
  void anUnreadableSessionNeverExpires() {
    see(foreign(5, 2, 8_000, true));
    seen = seen.withDamage();
    assertMayLeadFor(60_000);
  }

  @Test
  void closingAMissingSessionProvesNothingAboutOtherIncarnations() {
    Optional<SessionRecord> closed = Optional.of(SessionRecord.fresh(1_000).closedFor(5));
    assertFalse(Safety.CHECKS.isGone(closed, 4));
    assertTrue(Safety.CHECKS.isGone(closed, 5));
    assertFalse(Safety.CHECKS.isGone(closed, 6));
  }

  @Test
  void aSupervisorBelievesOnlyInTheDeathOfItsOwnSilentProcess() {
    assertFalse(Safety.CHECKS.isOfDeadProcess(foreign(5, 2, 8_000, true), "mine"));
    assertFalse(Safety.CHECKS.isAliveAfter(1));
    assertTrue(Safety.CHECKS.isAliveAfter(2));
  }

  @Test
  void aRecordIsReadAsWrittenOrNotAtAll() throws UnreadableRecordException {
    SessionRecord open = foreign(5, 2, 8_000, true);
    assertEquals(open, SessionRecord.decode(open.encode()));
    String ambiguous =
        new String(open.encode(), UTF_8)
            + "session incarnation=5 floor=2 run=other sequence=1 lease=8000ms state=closed\n";
    assertThrows(
        UnreadableRecordException.class, () -> SessionRecord.decode(ambiguous.getBytes(UTF_8)));
  }

  // ---- Opening a session

  @Test
  void aRestartedNodeWaitsForTheLeaseOfItsPredecessor() {
    see(foreign(5, 2, 8_000, true));
    clock.pass(PATIENCE - 1);
    assertEquals(new Decision.Read(), decide());
    clock.pass(1);
    assertInstanceOf(Decision.Open.class, decide());
  }

  @Test
  void aProcessThatIsKnownToBeAliveKeepsItsLeaseIfItsSessionWasDeleted() {
    long now = clock.nanoTime();
    other =
        Optional.of(new OtherProcess("other", now, true, 2, foreign(5, 2, 8_000, true), now, now));
    clock.pass(1_000);
    see(SessionRecord.fresh(4_000));
    clock.pass(PATIENCE - 1);
    assertEquals(new Decision.Read(), decide());
  }

  @Test
  void aLivingProcessHasLeftOnlyIfItClosedItsSessionItself() {
    OtherProcess alive = new OtherProcess("other", 0, true, 2, foreign(5, 2, 8_000, true), 0, 0);
    see(new SessionRecord(5, 2, "other", 2, 8_000, true));
    assertFalse(alive.hasLeft(seen));
    see(new SessionRecord(5, 2, "third", 2, 8_000, false));
    assertFalse(alive.hasLeft(seen));
    see(new SessionRecord(5, 2, "other", 1, 8_000, false));
    assertFalse(alive.hasLeft(seen));
    see(new SessionRecord(5, 2, "other", 2, 8_000, false));
    assertTrue(alive.hasLeft(seen));
  }

  @Test
  void aThirdProcessGetsItsOwnLease() {
    other = Optional.of(new OtherProcess("earlier", 0, true, 2, foreign(4, 2, 1_000, true), 0, 0));
    see(foreign(5, 2, 8_000, true));
    other = assertInstanceOf(Finding.NoSession.class, find(seen.session().orElseThrow())).other();
    clock.pass(PATIENCE - 1);
    assertEquals(new Decision.Read(), decide());
  }

  @Test
  void aLivingProcessGetsTheLeaseOfItsLatestRenewal() {
    other = Optional.of(new OtherProcess("other", 0, true, 2, foreign(5, 2, 1_000, true), 0, 0));
    see(foreign(5, 2, 8_000, true));
    other = assertInstanceOf(Finding.NoSession.class, find(seen.session().orElseThrow())).other();
    clock.pass(PATIENCE - 1);
    assertEquals(new Decision.Read(), decide());
  }

  @Test
  void anIncarnationExceedsTheVersionAndTheLastOne() {
    see(foreign(5, 2, 8_000, false));
    assertEquals(new OpenSession(version + 1, 2), opening());
    see(foreign(100, 2, 8_000, false));
    assertEquals(new OpenSession(101, 2), opening());
  }

  @Test
  void aNewRecordSaysNothingAboutEarlierIncarnations() {
    see(SessionRecord.fresh(4_000));
    assertEquals(new OpenSession(version + 1, version + 1), opening());
  }

  // ---- The session of this process

  @Test
  void onlyItsOwnWriteConfirmsASession() {
    SessionRecord sent = send(4_000);
    own.start(sent, () -> {});
    assertEquals(new Finding.Confirmed(sent), find(sent));
    assertEquals(new Finding.Replaced(), find(foreign(5, 2, 4_000, true)));
    assertEquals(new Finding.Replaced(), find(sent.closedFor(5)));
    assertEquals(new Finding.Replaced(), find(new SessionRecord(4, 2, "mine", 1, 4_000, true)));
    assertEquals(new Finding.Replaced(), find(new SessionRecord(5, 2, "mine", 2, 4_000, true)));
  }

  @Test
  void aLostSessionIsNeverUsedAgain() {
    Lease lease = own.start(send(4_000), () -> {});
    SessionRecord late = send(4_000);
    own.abandon();
    assertFalse(lease.holds());
    assertInstanceOf(Finding.NoSession.class, find(late));
  }

  @Test
  void aSessionThatIsConfirmedTooLateIsNotUsed() {
    SessionRecord sent = send(4_000);
    clock.pass(4_000);
    own.start(sent, () -> {});
    assertEquals(Optional.empty(), own.self("n1"));
    assertEquals(new Decision.Expire(), decide());
  }

  @Test
  void aRenewalCountsForItsOwnLease() {
    own.start(send(1_000), () -> {});
    clock.pass(100);
    SessionRecord renewal = send(2_000);
    send(3_000);
    own.extend(renewal);
    assertEquals(MILLISECONDS.toNanos(2_000), own.remainingNanos());
  }

  @Test
  void electionsRecordTheLongestLease() {
    own.start(send(1_000), () -> {});
    assertEquals(4_000, own.self("n1").orElseThrow().leaseMillis());
  }

  @Test
  void noLeaseEndsBeforeAnEarlierOne() {
    own.start(send(2_000), () -> {});
    send(4_000);
    send(3_000);
    clock.pass(Duration.ofMillis(500).plusNanos(1));
    assertEquals(3_500, assertInstanceOf(Decision.Renew.class, decide()).leaseMillis());
  }

  private static SessionRecord foreign(long incarnation, long first, long lease, boolean open) {
    return new SessionRecord(incarnation, first, "other", 1, lease, open);
  }

  private void see(SessionRecord session) {
    seen = seen.after(++version, Optional.of(session), clock.nanoTime());
  }

  private Status status() {
    return seen.status(LEADER, Safety.CHECKS, TIMING, clock.nanoTime());
  }

  private void assertMayLeadFor(long millis) {
    clock.pass(millis - 1);
    assertInstanceOf(Status.PossiblyLeading.class, status());
    clock.pass(1);
  }

  private SessionRecord send(long leaseMillis) {
    writes.add(Moment.now(clock), leaseMillis);
    return new SessionRecord(5, 2, "mine", writes.latestSequence(), leaseMillis, true);
  }

  private OpenSession opening() {
    return assertInstanceOf(Decision.Open.class, decide()).session();
  }

  private Decision decide() {
    return rules().next(state());
  }

  private Finding find(SessionRecord content) {
    return rules().find(state(), Optional.of(content), true, writes.sequences());
  }

  private SessionRules rules() {
    return new SessionRules(TIMING, Safety.CHECKS, "mine", false, Long.MAX_VALUE, clock.nanoTime());
  }

  /** Everything is due, and the node would like a lease of one second. */
  private SessionRules.State state() {
    long now = clock.nanoTime();
    return new SessionRules.State(
        SessionRules.Goal.SESSION,
        own.openSession(),
        own.remainingNanos(),
        own.lostIncarnation(),
        seen,
        other,
        false,
        false,
        false,
        now,
        now,
        now,
        1_000,
        writes.promisedUntil().orElse(now) - now);
  }
}
