package io.primacy.election.core.node;

import static io.primacy.testing.Await.await;
import static java.lang.Thread.State.BLOCKED;
import static java.lang.Thread.State.WAITING;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.primacy.election.HeldLock;
import io.primacy.election.HeldLock.Pin;
import io.primacy.election.LastRecovery;
import io.primacy.election.Locks;
import io.primacy.election.core.locks.LockRecord;
import io.primacy.election.core.locks.LockRecord.Claim;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.RecoveryRecord;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.testing.Fields;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The premises of the proof for locks, where two events meet. The test plays the node n2. */
class LockPremisesTest extends ManualNodeFixture {

  // Keys in three ascending buckets, and a second key in the lowest one.
  private static final String LOW = "b";
  private static final String MIDDLE = "c";
  private static final String HIGH = "a";
  private static final String BESIDE_LOW = LockWorkload.keysIn(LockRecord.bucketOf(LOW), 1).get(0);

  private static final long SESSION_OF_N2 = 3;
  private static final Duration WAIT = Duration.ofMinutes(1);

  private final Locks coins = node.locks("coins");

  @BeforeEach
  void openSessionOfN2() {
    putSession("n2", "open");
  }

  @Test
  void aClaimThatIsBeingWithdrawnIsNeverGranted() {
    release(lock(HIGH));
    put(LOW, claimOfN2(LOW));
    var request = request(LOW, HIGH);
    while (record(HIGH).claims().isEmpty()) {
      loop.step();
    }
    store.ignoresWritesTo.add(bucket(HIGH)); // The withdrawal can take effect at any time.
    pass(100);
    releaseByN2(LOW);
    assertThat(request).isNotDone();

    store.ignoresWritesTo.clear();
    assertIsStored(granted(request));
  }

  @ParameterizedTest
  @ValueSource(strings = {LOW, HIGH})
  void aWaitingRequestClaimsAgainInANewGeneration(String busy) {
    Pin pin = lock(MIDDLE).pin().orElseThrow();
    put(busy, claimOfN2(busy));
    var request = request(LOW, HIGH);
    pass(100);
    pin.abandon();
    pass(100);
    releaseByN2(busy);

    assertIsStored(granted(request));
  }

  @Test
  void aHeldLockKeepsItsClaimInANewGeneration() {
    HeldLock lock = lock(LOW);
    lock(HIGH).pin().orElseThrow().abandon();

    assertIsStored(lock);
  }

  @Test
  void aRequestThatHasWaitedStillNamesTheLostHoldersOfItsFirstBucket() {
    store.put(bucket(LOW), "primacy/1\nlost node=n3 generation=7\n");
    release(lock(LOW));
    put(MIDDLE, claimOfN2(MIDDLE));
    var request = request(LOW, MIDDLE, HIGH);
    pass(100);
    releaseByN2(MIDDLE);

    assertThat(granted(request).holder().lost()).containsExactly(entry("n3", 7L));
  }

  @ParameterizedTest
  @ValueSource(strings = {"deleted", "damaged", "overtaken"})
  void aLockThatLosesOneBucketIsFencedOffInTheOthers(String fate) {
    HeldLock lock = lock(LOW, HIGH);
    switch (fate) {
      case "deleted" -> store.delete(bucket(LOW));
      case "damaged" -> store.put(bucket(LOW), "?");
      default -> put(LOW, claimOfN2(LOW), record(LOW).claims().get(0));
    }
    passUntil(() -> record(HIGH).claims().isEmpty());

    assertThat(lock.isHeld()).isFalse();
    assertThat(record(HIGH).lost()).containsExactly(entry("n1", lock.holder().generation()));
  }

  @Test
  void aWaitingRequestThatLosesItsFirstBucketQueuesThereAgain() {
    put(HIGH, claimOfN2(HIGH));
    var request = request(LOW, HIGH);
    pass(100);
    put(LOW, claimOfN2(LOW));
    pass(1_500);
    releaseByN2(HIGH);
    assertThat(request).isNotDone();

    releaseByN2(LOW);
    assertIsStored(granted(request));
  }

  @Test
  void aRequestThatHasJustStartedOverIsNotGrantedItsFormerClaim() {
    put(LOW, claimOfN2(LOW));
    lock(BESIDE_LOW);
    var request = request(LOW);
    pass(100);
    // One change puts the request first and costs the other lock, which ends the generation.
    put(LOW, record(LOW).claims().get(2));

    assertIsStored(granted(request));
  }

  @Test
  void theEndOfASessionFreesNoKeyOfTheNodesNextSession() {
    put(LOW, claimOfN2(BESIDE_LOW, SESSION_OF_N2 - 1), claimOfN2(LOW));
    var request = request(LOW);

    assertThat(lock(BESIDE_LOW).holder().lost()).containsExactly(entry("n2", SESSION_OF_N2 - 1));
    assertThat(request).isNotDone();
  }

  /* Otherwise the claim could appear later, and block its key for as long as the session lasts. */
  @Test
  void aClaimInDoubtIsMadeVoidAlthoughItsRequestHasGone() {
    release(lock(LOW));
    long expected = store.get(bucket(LOW)).version();
    store.ignoresWritesTo.add(bucket(LOW));
    var request = request(LOW);
    pass(100);
    request.cancel(true);
    store.ignoresWritesTo.clear();
    pass(3_000);

    assertThat(store.get(bucket(LOW)).version()).isGreaterThan(expected);
    assertThat(record(LOW)).isEqualTo(LockRecord.EMPTY);
  }

  @Test
  void aLockEndsWithItsLeaseEvenIfTheLoopHangs() {
    HeldLock lock = lock(LOW);
    loop.block(Duration.ofSeconds(4));

    assertThat(lock.isHeld()).isFalse();
    assertThat(lock.pin()).isEmpty();
    lock.close();
    var ended = lock.ended();
    pass(100);
    assertThat(ended).isCompletedWithValue(HeldLock.End.LOST);
  }

  @Test
  void aReleaseEndsTheLockAtOnceAndCompletesWithItsLastBucket() {
    HeldLock lock = lock(LOW, HIGH);
    store.ignoresWritesTo.add(bucket(HIGH));
    var released = lock.release().toCompletableFuture();
    assertThat(lock.isHeld()).isFalse();
    pass(100);
    assertThat(released).isNotDone();

    store.ignoresWritesTo.clear();
    store.unansweredWrites.get(0).complete(new WriteOutcome.Unknown(new Exception("a test")));
    passUntil(released::isDone);
    assertThat(record(HIGH)).isEqualTo(LockRecord.EMPTY);
    var again = lock.release();
    pass(100);
    assertThat(again).isCompleted();
  }

  @Test
  void theKeysStayClaimedUntilTheLockAndAllItsPinsAreClosed() {
    HeldLock lock = lock(LOW);
    lock.pin().orElseThrow().close();
    pass(100);
    Pin first = lock.pin().orElseThrow();
    Pin second = lock.pin().orElseThrow();
    lock.close();
    first.close();
    first.close();
    pass(100);
    assertIsStored(lock);

    second.close();
    pass(100);
    assertThat(record(LOW)).isEqualTo(LockRecord.EMPTY);
  }

  @Test
  void aPinThatIsAbandonedAfterTheReleaseIsFencedOffAlthoughAnotherOneCloses() {
    HeldLock lock = lock(LOW);
    Pin doubtful = lock.pin().orElseThrow();
    Pin committed = lock.pin().orElseThrow();
    release(lock);
    doubtful.abandon();
    committed.close();
    pass(100);

    assertThat(record(LOW).lost()).containsExactly(entry("n1", lock.holder().generation()));
  }

  @Test
  void aPinThatRacesWithTheReleaseIsRefused() throws Exception {
    HeldLock lock = lock(LOW);
    Caller<Optional<Pin>> pinning;
    synchronized (lock) {
      pinning = new Caller<>(BLOCKED, lock::pin);
      lock.close();
    }

    assertThat(pinning.call.get()).isEmpty();
  }

  /* Two objects would number their requests alike, and remove each other's claims. */
  @Test
  void twoThreadsThatCreateASetGetTheSameOne() throws Exception {
    Caller<Locks> other;
    Locks accounts;
    synchronized (Fields.get(Fields.get(node, "locks", Object.class), "sets", Object.class)) {
      other = new Caller<>(BLOCKED, () -> node.locks("accounts"));
      accounts = node.locks("accounts");
    }

    assertThat(other.call.get()).isSameAs(accounts);
  }

  /* The next session's incarnation is only known to exceed that version. */
  @Test
  void aGenerationNeverExceedsTheVersionOfTheSession() {
    for (int i = 0; i < 5; i++) {
      HeldLock lock = lock(LOW);
      assertThat(lock.holder().generation())
          .isLessThanOrEqualTo(store.get(new RecordKey("sessions", "n1")).version());
      lock.pin().orElseThrow().abandon();
    }
  }

  @Test
  void theFloorComesNeitherFromAStaleReadNorFromAFailedOneNorFromAnEarlierSession() {
    store.stale.put(RecoveryRecord.KEY, null);
    store.ignoresWritesTo.add(RecoveryRecord.KEY);
    var request = request(LOW);
    pass(100);
    long session = node.session().incarnation();
    LastRecovery recovery = new LastRecovery(loop.wallMillis(), "restored", "a test", 2);
    store.put(RecoveryRecord.KEY, new String(RecoveryRecord.encode(recovery), UTF_8));
    loop.stepWallClock(Duration.ofDays(1)); // Ends the lease.
    assertThat(node.session().remaining()).isZero();
    passUntil(() -> node.session().incarnation() > session);
    store.unansweredWrites.get(0).complete(new WriteOutcome.Conflict(Optional.empty()));
    pass(10_000);
    store.ignoresWritesTo.clear();

    assertThat(granted(request).holder().floor()).isEqualTo(2);
  }

  @Test
  void closingWaitsForTheLocksOfEverySetAndEndsThem() {
    node.locks("accounts");
    HeldLock lock = lock(LOW);
    var ended = lock.ended();
    node.closeAsync();
    pass(1_000);
    assertThat(lock.isHeld()).isTrue();

    passUntil(() -> !lock.isHeld());
    pass(100);
    assertThat(ended).isCompletedWithValue(HeldLock.End.LOST);
  }

  @Test
  void aCallerThatIsInterruptedAtAnyStepLeavesNoLock() throws Exception {
    release(lock(LOW));
    boolean wasGranted = false;
    for (int steps = 0; !wasGranted; steps++) {
      var caller = new Caller<>(WAITING, () -> coins.tryLock(Set.of(LOW), "flow", WAIT));
      for (int i = 0; i < steps; i++) {
        loop.step();
      }
      caller.thread.interrupt();
      caller.thread.join();
      wasGranted = caller.succeeded();
      pass(100);

      assertThat(record(LOW).claims()).hasSize(wasGranted ? 1 : 0);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("no-pit")
  void aThreadWaitsForItsLockHoweverLongThatTakes(boolean interruptibly) throws Exception {
    HeldLock first = lock(LOW);
    Lock lock = coins.asLock(LOW);
    var caller =
        new Caller<>(
            WAITING,
            () -> {
              if (interruptibly) {
                lock.lockInterruptibly();
              } else {
                lock.lock();
              }
              return true;
            });
    loop.pass(Duration.ofMinutes(2));
    release(first);
    caller.thread.join();

    assertThat(record(LOW).claims()).hasSize(1);
  }

  /** A call on its own thread, which has gone as far as it can. */
  private static final class Caller<T> {
    final FutureTask<T> call;
    final Thread thread;

    Caller(Thread.State until, Callable<T> blocking) {
      call = new FutureTask<>(blocking);
      thread = new Thread(call);
      thread.setDaemon(true);
      thread.start();
      await().until(() -> thread.getState() == until || call.isDone());
    }

    boolean succeeded() throws InterruptedException {
      try {
        call.get();
        return true;
      } catch (ExecutionException e) {
        assertThat(e).hasCauseInstanceOf(InterruptedException.class);
        return false;
      }
    }
  }

  private CompletableFuture<Optional<HeldLock>> request(String... keys) {
    return coins.tryLockAsync(Set.of(keys), "flow", WAIT).toCompletableFuture();
  }

  private HeldLock granted(CompletableFuture<Optional<HeldLock>> request) {
    passUntil(request::isDone);
    return request.join().orElseThrow();
  }

  private HeldLock lock(String... keys) {
    return granted(request(keys));
  }

  private void release(HeldLock lock) {
    lock.close();
    pass(100);
  }

  private void passUntil(BooleanSupplier condition) {
    for (int i = 0; i < 1_000 && !condition.getAsBoolean(); i++) {
      pass(10);
    }
    assertThat(condition.getAsBoolean()).as("the condition after 10 s").isTrue();
  }

  /** Asserts that each key's first claim has the lock's token and generation, and stays. */
  private void assertIsStored(HeldLock lock) {
    pass(100);
    for (String key : lock.keys()) {
      assertThat(record(key).claims())
          .filteredOn(claim -> claim.key().equals(key))
          .first()
          .extracting(Claim::token, Claim::generation)
          .containsExactly(lock.token(key).value(), lock.holder().generation());
    }
  }

  private static RecordKey bucket(String key) {
    return LockRecord.key("coins", LockRecord.bucketOf(key));
  }

  private LockRecord record(String key) {
    try {
      return LockRecord.decode(store.get(bucket(key)).value());
    } catch (UnreadableRecordException e) {
      throw new AssertionError(e);
    }
  }

  private void put(String key, Claim... claims) {
    put(key, List.of(claims));
  }

  private void put(String key, List<Claim> claims) {
    store.put(bucket(key), new String(new LockRecord(claims, Map.of(), List.of()).encode(), UTF_8));
  }

  private void releaseByN2(String key) {
    put(key, record(key).claims().stream().filter(claim -> !claim.equals(claimOfN2(key))).toList());
    pass(100);
  }

  private static Claim claimOfN2(String key) {
    return claimOfN2(key, SESSION_OF_N2);
  }

  private static Claim claimOfN2(String key, long session) {
    return new Claim(key, new Holder("n2", session, 4_000), session, 1, 1, 0, "flow", Map.of());
  }
}
