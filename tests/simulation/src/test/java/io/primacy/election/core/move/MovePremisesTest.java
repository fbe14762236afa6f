package io.primacy.election.core.move;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.primacy.election.Actor;
import io.primacy.election.LastRecovery;
import io.primacy.election.core.record.ElectionNames;
import io.primacy.election.core.record.KeyList;
import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.record.RecoveryProgress;
import io.primacy.election.core.record.RecoveryRecord;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.SharedSessions;
import io.primacy.election.spi.StoreRecovery;
import io.primacy.election.spi.StoreRecovery.Policy;
import io.primacy.election.tck.sim.ManualRecovery;
import io.primacy.election.tck.sim.ManualStore;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the steps of docs/internals/moves.md while another process or a fault interferes. */
class MovePremisesTest extends StoresFixture {

  private static final Actor ANN = new Actor("ann", "CHG-17");
  private static final RecordKey JOBS = new RecordKey("jobs", "ledger");
  private static final RecordKey SESSION = new RecordKey("sessions", "n2");
  private static final RecordKey LIST = KeyList.listKeyFor(LEDGER);
  private static final StoreState LEAVING = FIRST.leaving(ARRIVING, BASE, "the second store");
  private static final StoreState THIRD = StoreState.reserved("third", ARRIVED, "the second store");

  /** The base of an old store that the elections were moved into earlier. */
  private static final long EARLIER_BASE = 1L << 44;

  private final ManualStore old = new ManualStore();
  private final Exception outage = new BackendException("thrown by a test");

  MovePremisesTest() {
    set(old, FIRST);
    set(store, ARRIVING);
    backend = open(false);
  }

  // ---- A node before the move

  @ParameterizedTest
  @ValueSource(strings = {"read", "conflict", "commit"})
  void aVersionIsShownOnlyOnceItsKeyIsListedAndTheCeilingIsAboveIt(String response) {
    long version = EARLIER_BASE + old.putWithoutHint(LEDGER, "other");
    StoreState home = FIRST.home(EARLIER_BASE).withCeiling(version);
    set(old, home);
    old.beforeChange.put(LIST, () -> list(LIST, JOBS));
    old.beforeChange.put(StoreState.KEY, () -> set(old, home));

    switch (response) {
      case "read" -> assertThat(read()).isCompletedWithValue(other(version));
      case "conflict" -> assertThat(write(0)).isEqualTo(new WriteOutcome.Conflict(other(version)));
      default ->
          assertThat(write(version))
              .isEqualTo(new WriteOutcome.Committed(EARLIER_BASE + old.get(LEDGER).version()));
    }

    assertThat(KeyList.decode(old.find(LIST)).keys()).contains("elections/ledger", "jobs/ledger");
    assertThat(state(old).ceiling()).isGreaterThan(EARLIER_BASE + old.lastVersion());
    assertThat(state(old).base()).isEqualTo(EARLIER_BASE);
  }

  @Test
  void aKeyIsListedBeforeItsRecordIsCreated() {
    old.beforeChange.put(LIST, () -> list(LIST, JOBS));
    old.beforeChange.put(LEDGER, () -> old.outageAfterWrite = outage);
    assertUnknown(write(0));
    assertThat(old.contains(LEDGER)).isTrue();
    assertThat(KeyList.decode(old.find(LIST)).keys()).contains("elections/ledger");
  }

  @Test
  void aWriteAboveTheFinalCeilingIsNeitherConfirmedNorRefused() {
    old.beforeChange.put(LEDGER, () -> set(old, FIRST.leaving(ARRIVING, 1, "the second store")));
    assertUnknown(write(0));
    assertThat(store.get(LEDGER).value()).isEqualTo(VALUE);
  }

  @Test
  void nothingIsSentAfterTheCallTimeoutEvenIfItsTimerIsLate() {
    old.beforeChange.put(LIST, () -> loop.block(Duration.ofSeconds(1)));
    assertUnknown(write(0));
    assertThat(old.contains(LEDGER)).isFalse();
  }

  @Test
  void hintsNameOnlyVersionsThatTheCoreMaySee() {
    List<Long> hints = new ArrayList<>();
    set(old, FIRST.home(100).withCeiling(108));
    read();
    backend.watch(LEDGER, hints::add);
    old.hint(LEDGER, 7);
    old.hint(LEDGER, 8);
    store.hint(LEDGER, 7);
    put(ARRIVED);
    old.hint(LEDGER, 7);
    store.hint(LEDGER, 9);
    assertThat(hints).containsExactly(107L, Hint.UNKNOWN, Hint.UNKNOWN, Hint.UNKNOWN, BASE + 9);
  }

  // ---- A node during the move

  @Test
  void aNodeThatFindsItsKeyListClosedUsesTheNewStore() {
    read();
    set(old, LEAVING);
    old.put(LIST, text(KeyList.EMPTY.close().encode()));
    assertThat(write(0)).isEqualTo(new WriteOutcome.Committed(versionInNewStore()));
    assertThat(MoveMark.forwardingIn(old.find(LEDGER))).isPresent();
  }

  @Test
  void aWriteThatFindsAForwardingMarkContinuesInTheNewStore() {
    long version = assertInstanceOf(WriteOutcome.Committed.class, write(0)).version();
    set(old, LEAVING);
    forward("1");
    assertThat(write(version)).isEqualTo(new WriteOutcome.Conflict(other(versionInNewStore())));
  }

  @Test
  void aWriteThatOvertakesTheForwardingMarkIsCarriedAlong() {
    set(old, LEAVING);
    old.put(LEDGER, "earlier");
    old.beforeChange.put(LEDGER, () -> old.put(LEDGER, "other"));
    assertThat(read()).isCompletedWithValue(other(versionInNewStore()));

    // The new store does not know its base yet.
    put(ARRIVING);
    assertThat(read()).isCompletedWithValue(other(versionInNewStore()));
  }

  @Test
  void aRecordWhoseTransferFailedDoesNotCountAsAbsent() {
    set(old, LEAVING);
    old.put(LEDGER, "other");
    store.beforeChange.put(LEDGER, () -> store.writeFailure = outage);
    assertUnknown(write(0));
    store.writeFailure = null;
    assertThat(write(0)).isEqualTo(new WriteOutcome.Conflict(other(versionInNewStore())));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPlaceholderIsFilledAlthoughAReadMissesItAndARecoveryRaisesIt(boolean showsEarlierOne) {
    set(old, LEAVING);
    forward("1");
    makeReadsStale(showsEarlierOne);
    store.beforeChange.put(LEDGER, () -> forward("1"));
    assertThat(write(0)).isEqualTo(new WriteOutcome.Conflict(other(versionInNewStore())));
  }

  @Test
  void aLateCopyRevivesNoRecordThatWasDeleted() {
    set(old, LEAVING);
    forward("2");
    assertThat(read()).isCompletedWithValue(Optional.empty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStaleReadDoesNotHideARecordThatHasJustArrived(boolean showsPlaceholder) {
    set(store, ARRIVED);
    store.put(LEDGER, "other");
    makeReadsStale(showsPlaceholder);
    assertThat(read()).isCompletedWithValue(other(versionInNewStore()));
  }

  @Test
  void aLateResponseDoesNotBringBackAnEarlierState() {
    read();
    StoredRecord earlier = store.get(StoreState.KEY);
    put(ARRIVING.withId("renewed"));
    store.stale.put(StoreState.KEY, earlier);
    put(ARRIVING.withId("renewed"));
    assertThat(backend.readyFor()).contains("renewed");
  }

  /* The sessions move one by one, so neither store has all of them. */
  @Test
  void noSessionsAreSweptWhileRecordsMove() {
    old.sharedSessions = Optional.of(unusedSessions());
    store.sharedSessions = Optional.of(unusedSessions());
    read();
    assertThat(backend.sharedSessions()).isSameAs(old.sharedSessions);
    old.put(StoreState.KEY, text(LEAVING.encode()));
    loop.run();
    assertThat(backend.sharedSessions()).isEmpty();
    put(ARRIVED);
    assertThat(backend.sharedSessions()).isSameAs(store.sharedSessions);
  }

  // ---- The wrong stores

  @Test
  void aMarkIsNotFollowedIntoAnotherStoreThatWasReservedForTheSameMove() {
    set(old, FIRST.leaving(THIRD, BASE, "the third store"));
    forward("1");
    assertRefused();
  }

  @Test
  void aReservedStoreIsNotUsedAsTheOldOne() {
    set(old, ARRIVING);
    set(store, FIRST);
    assertRefused();
    assertThat(old.written).isEmpty();
  }

  @Test
  void theRecordsOfOtherNamespacesDoNotMakeAMisspelledOneLookUsed() {
    old.deleteWithoutHint(StoreState.KEY);
    old.listing = () -> Optional.of(Set.of("spice/elections/ledger", "spacex/elections/ledger"));
    assertRefused();
  }

  @Test
  void aRestoredOldStoreIsNotUsedWhileTheNewOneHasYetToAnswer() {
    set(old, StoreState.inUse("restored", "space"));
    set(store, ARRIVED);
    store.ignoresWrites = true;
    var found = read();
    store.unansweredWrites.get(0).complete(new WriteOutcome.Conflict(store.find(StoreState.KEY)));
    assertThat(found).isCompletedExceptionally();
  }

  @Test
  void aNewStoreThatTheElectionsHaveLeftAgainIsNeitherUsedNorReopened() {
    set(old, LEAVING.left());
    set(store, ARRIVED.leaving(THIRD, 2 * BASE, "the third store"));
    assertRefused();
    move();
    assertThat(state(store).isAbandoned()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"lists/elections", "sessions/n1", "jobs/other"})
  void aStoreWithOtherElectionsIsNotReserved(String path) {
    store.deleteWithoutHint(StoreState.KEY);
    store.put(key(path), "other");
    if (path.startsWith("jobs")) {
      store.listing = () -> Optional.of(Set.of("space/" + path));
    }
    assertThatThrownBy(this::move).hasMessageContaining("is or was in use");
    assertThat(store.written).isEmpty();
  }

  // ---- The command

  @Test
  void aFullListOfElectionsRefersToItsContinuation() {
    String line = "election name=ledger\n";
    byte[] full = ("primacy/1\n" + line.repeat(ElectionNames.PER_RECORD)).getBytes(UTF_8);
    assertThat(References.keysReferencedBy(ElectionNames.FIRST, full))
        .contains(key("lists/elections.2"));
    assertThat(References.keysReferencedBy(key("lists/elections.2"), full))
        .contains(key("lists/elections.3"));
  }

  @Test
  void everyRecordIsFoundAndArrivesUnchanged() {
    Map<RecordKey, String> records = new HashMap<>();
    records.put(ElectionNames.FIRST, "primacy/1\nelection name=ledger\n");
    records.put(LEDGER, "primacy/1\ncandidate node=n2\n");
    records.put(key("plans/ledger"), "primacy/1\nplan epoch=1\nowner n2 -=7\n");
    records.put(key("locks/coins.5"), "primacy/1\nclaim node=n3\n");
    for (String path :
        List.of(
            "jobs/ledger",
            "jobs/unused",
            "sessions/n2",
            "sessions/n3",
            "elections/ledger.7",
            "locks/coins.0",
            "locks/coins.63",
            "recovery/last")) {
      records.put(key(path), "Grüße from " + path);
    }
    records.forEach(old::put);
    records.keySet().forEach(key -> old.stale.put(key, null));
    list(LIST, key("locks/coins.5"));
    AtomicInteger listings = new AtomicInteger();
    old.listing =
        () -> {
          if (listings.incrementAndGet() % 2 == 1) {
            throw new BackendException("thrown by a test");
          }
          return Optional.of(Set.of("space/jobs/unused", "space/moves/store"));
        };

    move();

    records.forEach((key, content) -> assertThat(text(store.get(key).value())).isEqualTo(content));
  }

  @Test
  void aKeyThatIsListedWhileItsListIsBeingClosedGetsAMark() {
    old.beforeChange.put(LIST, () -> list(LIST, LEDGER));
    move();
    assertThat(KeyList.ALL).allMatch(list -> KeyList.decode(old.find(list)).closed());
    assertThat(MoveMark.forwardingIn(old.find(LEDGER))).isPresent();
  }

  @ParameterizedTest
  @ValueSource(strings = {"deleted record", "version", "epoch", "incarnation"})
  void theBaseIsFarAboveEveryNumberOfTheOldStore(String highestIs) {
    set(old, FIRST.home(EARLIER_BASE));
    list(LIST, LEDGER, JOBS);
    old.put(JOBS, "other");
    long highest = 2 * EARLIER_BASE;
    switch (highestIs) {
      case "deleted record" -> {
        highest = EARLIER_BASE + old.putWithoutHint(LEDGER, "other");
        old.delete(LEDGER);
      }
      case "version" -> {
        // The record is written after the probe.
        old.afterWrites.add(() -> old.put(LEDGER, "other"));
        highest = EARLIER_BASE + old.lastVersion() + 2;
      }
      default -> old.put(LEDGER, "primacy/1\nline " + highestIs + "=" + highest + "\n");
    }

    move();

    assertThat(state(store).base()).isGreaterThanOrEqualTo(highest + MoveRules.BASE_MARGIN);
    assertThat(state(old).ceiling()).isEqualTo(state(store).base());
    assertThat(state(old).base()).isEqualTo(EARLIER_BASE);
  }

  /* The note with which the previous process said that it was ready does not count. */
  @Test
  void aNodeThatRestartsUnreadyAfterTheFirstScanStopsTheMove() {
    SessionRecord ready = session("x", Map.of()).withReadinessFor(Optional.of("second"));
    list(LIST, SESSION);
    old.put(SESSION, text(ready.encode()));
    old.stale.put(SESSION, old.get(SESSION));
    store.beforeChange.put(
        SESSION, () -> old.put(SESSION, text(session("y", ready.notes()).encode())));
    assertThatThrownBy(this::move).hasMessageContaining("are not ready: n2.");
    assertThat(state(old).isAbandoned()).isFalse();
  }

  @Test
  void aMoveThatHasBegunDuringTheScansIsNotRedirected() {
    StoreState elsewhere = FIRST.leaving(THIRD, BASE, "the third store");
    read(); // The node now follows the state.
    old.afterWrites.add(() -> old.put(StoreState.KEY, text(elsewhere.encode())));
    assertThatThrownBy(() -> moveWith(backend)).hasMessageContaining("the third store");
    assertThat(state(old).to()).isEqualTo("third");
  }

  @Test
  void aRecordThatExistsInBothStoresStopsTheMove() {
    list(LIST, LEDGER);
    old.put(LEDGER, "mine");
    store.put(LEDGER, "other");
    assertThatThrownBy(this::move).hasMessageContaining("elections/ledger");
    assertThat(state(old).isAbandoned()).isFalse();
  }

  @Test
  void theMoveIsNotCompleteWhileARecordCannotBeTransferred() {
    set(old, LEAVING);
    list(LIST, LEDGER);
    old.put(LEDGER, "other");
    failEveryChangeOfLedger();
    assertThatThrownBy(this::move).hasMessageContaining("Run the command again");
    assertThat(state(store).phase()).isEqualTo(StoreState.Phase.ARRIVING);
  }

  @Test
  void anOldStoreThatHasLostTheMoveLearnsItAgain() {
    set(store, ARRIVED);
    move();
    assertThat(state(old).phase()).isEqualTo(StoreState.Phase.LEFT);
    assertThat(state(old).to()).isEqualTo("second");
    assertThat(state(old).ceiling()).isEqualTo(BASE);
  }

  // ---- Lost writes

  @ParameterizedTest
  @ValueSource(strings = {"nothing", "placeholder", "record"})
  void aRecordThatIsLostDuringTheMoveIsCopiedAgainUnlessANodeHasCreatedIt(String meanwhile) {
    set(old, LEAVING);
    list(LIST, LEDGER, SESSION);
    old.put(LEDGER, "mine");
    old.put(JOBS, "other");
    store.beforeChange.put(
        JOBS,
        () -> {
          store.delete(LEDGER);
          store.put(RecoveryRecord.KEY, recovery(RecoveryProgress.acceptedBy(ANN)));
          store.put(StoreState.KEY, text(ARRIVING.encode()));
          String created =
              meanwhile.equals("record") ? "other" : text(MoveMark.placeholder("2").encode());
          if (!meanwhile.equals("nothing")) {
            store.beforeChange.put(LEDGER, () -> store.put(LEDGER, created));
          }
        });
    read(); // Unlike a command, a node then notices each change of the state at once.
    moveWith(backend);
    assertThat(text(store.get(LEDGER).value()))
        .isEqualTo(meanwhile.equals("record") ? "other" : "mine");
    assertThat(store.contains(SESSION)).isFalse();
  }

  /* The renewal of a reservation leaves such a placeholder. */
  @Test
  void anErasedRecordOfARecoveryDoesNotExcuseTheLossOfTheMove() {
    set(old, LEAVING.left());
    store.put(RecoveryRecord.KEY, text(MoveMark.placeholder("1").encode()));
    assertThatThrownBy(this::move).hasMessageContaining("accept --force");
  }

  @Test
  void aNodeCreatesNothingAfterAnAutomaticRecoveryUntilAnOperatorAcceptsIt() {
    openWithRecoveries();
    set(old, LEAVING);
    // This recovery took place in the old store, and its record has moved.
    String earlier = recovery("it is the same server as before");
    old.put(RecoveryRecord.KEY, earlier);
    assertThat(backend.read(RecoveryRecord.KEY)).isCompleted();
    long version = assertInstanceOf(WriteOutcome.Committed.class, write(0)).version();

    store.delete(LEDGER);
    store.put(RecoveryRecord.KEY, recovery("the previous server is read-only"));
    assertThat(write(version)).isEqualTo(new WriteOutcome.Conflict(Optional.empty()));
    assertThat(write(0)).isInstanceOf(WriteOutcome.Unknown.class);
    old.put(JOBS, "other");
    assertThat(backend.read(JOBS)).isCompletedExceptionally();
    assertThat(store.find(LEDGER).or(() -> store.find(JOBS))).isEmpty();

    store.put(RecoveryRecord.KEY, recovery(RecoveryProgress.acceptedBy(ANN)));
    assertThat(write(0)).isInstanceOf(WriteOutcome.Committed.class);
  }

  @Test
  void aRecoveredReservationGetsANewIdIfTheMoveHasNotBegun() {
    openWithRecoveries();
    store.put(RecoveryRecord.KEY, recovery("the previous server is read-only"));
    store.beforeChange.put(StoreState.KEY, () -> set(store, ARRIVING));
    read();
    assertThat(backend.readyFor()).contains(state(store).id());
    assertThat(state(store).id()).isNotEqualTo("second");
    assertThat(MoveMark.recordIn(store.find(RecoveryRecord.KEY))).isEmpty();

    String renewed = state(store).id();
    store.put(RecoveryRecord.KEY, recovery("the previous server is read-only"));
    loop.pass(2_000);
    assertThat(state(store).id()).isNotIn("second", renewed);
  }

  @Test
  void theCommandDoesNotBeginWithAReservationThatWasRecoveredDuringItsScans() {
    openWithRecoveries();
    old.afterWrites.add(
        () -> store.put(RecoveryRecord.KEY, recovery("the previous server is read-only")));
    move();
    assertThat(state(old).to()).isEqualTo(state(store).id()).isNotEqualTo("second");
  }

  @Test
  void aStaleOldStoreDoesNotProveThatTheMoveHasNotBegun() {
    openWithRecoveries();
    read();
    assertThat(backend.readyFor()).contains("second");
    old.stale.put(StoreState.KEY, old.get(StoreState.KEY));
    set(old, LEAVING);
    store.put(RecoveryRecord.KEY, recovery("the previous server is read-only"));
    loop.pass(2_000);
    assertThat(backend.readyFor()).isEmpty();
    assertThat(store.written).isEmpty();
  }

  @Test
  void aReservationIsGuardedOnlyIfANodeMadeIt() {
    openWithRecoveries();
    store.deleteWithoutHint(StoreState.KEY);
    old.put(SESSION, text(session("x", Map.of()).encode()));
    list(KeyList.listKeyFor(SESSION), SESSION);
    assertThatThrownBy(this::move).hasMessageContaining("are not ready");
    assertThat(state(store).isGuarded()).as("reserved by a command").isFalse();

    store.deleteWithoutHint(StoreState.KEY);
    read();
    assertThat(state(store).isGuarded()).as("reserved by a node").isTrue();
  }

  /* The store may have lost its state, so what the process remembers counts too. */
  @Test
  void onlyAnOperatorRecoversAStoreUntilTheMoveIsComplete() {
    read();
    assertThat(backend.needsOperatorForRecovery(Map.of())).isTrue();
    put(ARRIVED);
    assertThat(backend.needsOperatorForRecovery(Map.of())).isFalse();
    assertThat(backend.needsOperatorForRecovery(Map.of("space", ARRIVING))).isTrue();
    put(ARRIVED.left());
    assertThat(backend.needsOperatorForRecovery(Map.of())).isTrue();
  }

  @Test
  void aRecoveryConcernsTheStoreThatNeedsItAndFollowsItsPolicy() {
    ManualRecovery ofOld = new ManualRecovery(loop);
    ManualRecovery ofNew = new ManualRecovery(loop);
    ofOld.server = "old";
    ofNew.server = "new";
    ofNew.policy = Policy.ALWAYS;
    old.recovery = Optional.of(ofOld);
    store.recovery = Optional.of(ofNew);
    backend = open(false);
    StoreRecovery both = backend.recovery().orElseThrow();
    assertThat(both.inspect()).as("which store is meant?").isCompletedExceptionally();

    ofNew.setNeeded(true);
    assertThat(inspect(both)).isEqualTo("new always");
    ofNew.setNeeded(false);
    ofOld.setNeeded(true);
    assertThat(inspect(both)).isEqualTo("old manual");
    ofOld.setNeeded(false);
    assertThat(inspect(both)).isEqualTo("old manual");

    both.release();
    ofOld.setNeeded(true);
    set(store, ARRIVED);
    read();
    assertThat(both.isNeeded()).isFalse();
    ofOld.setNeeded(false);
    assertThat(inspect(both)).isEqualTo("new always");
  }

  private String inspect(StoreRecovery recovery) {
    var found = recovery.inspect().toCompletableFuture();
    loop.pass(1);
    return found.getNow(null).findings().title() + " " + recovery.policy();
  }

  private MovingBackend open(boolean clientOnly) {
    MoveContext context = context(clientOnly);
    return new MovingBackend(tracked(old, context), tracked(store, context), context);
  }

  private void openWithRecoveries() {
    store.recovery = Optional.of(new ManualRecovery(loop));
    backend = open(false);
  }

  private void move() {
    moveWith(open(true));
  }

  private void moveWith(MoveAwareBackend process) {
    CompletableFuture<Void> moved = process.mover().orElseThrow().run(ANN, false, count -> {});
    loop.pass(10_000);
    assertThat(moved).isDone();
    moved.join();
  }

  /** Leaves the record as it is after the first two writes of its transfer. */
  private void forward(String placeholderInNewStore) {
    old.put(LEDGER, text(MoveMark.forwarding("1", other(1).orElseThrow().value()).encode()));
    store.put(LEDGER, text(MoveMark.placeholder(placeholderInNewStore).encode()));
  }

  private void makeReadsStale(boolean showPlaceholder) {
    byte[] placeholder = MoveMark.placeholder("2").encode();
    store.stale.put(LEDGER, showPlaceholder ? new StoredRecord(1, placeholder) : null);
  }

  private void list(RecordKey list, RecordKey... keys) {
    List<String> paths = Stream.of(keys).map(RecordKey::toString).toList();
    old.put(list, text(KeyList.EMPTY.withKeys(paths).encode()));
  }

  private void failEveryChangeOfLedger() {
    store.beforeChange.put(
        LEDGER,
        () -> {
          failEveryChangeOfLedger();
          throw new BackendException("thrown by a test");
        });
  }

  private long versionInNewStore() {
    return BASE + store.get(LEDGER).version();
  }

  private static void assertUnknown(WriteOutcome outcome) {
    assertThat(Call.isRefusal(assertInstanceOf(WriteOutcome.Unknown.class, outcome).cause()))
        .isFalse();
  }

  private static void set(ManualStore target, StoreState state) {
    target.putWithoutHint(StoreState.KEY, text(state.encode()));
  }

  private static StoreState state(ManualStore target) {
    try {
      return StoreState.decode(target.get(StoreState.KEY));
    } catch (UnreadableRecordException e) {
      throw new AssertionError(e);
    }
  }

  private static RecordKey key(String path) {
    return RawStore.parseKey(path).orElseThrow();
  }

  private static SessionRecord session(String run, Map<String, String> notes) {
    return new SessionRecord(1, 1, run, 1, 4_000, true, notes, List.of());
  }

  private String recovery(String evidence) {
    long floor = store.lastVersion();
    return text(RecoveryRecord.encode(new LastRecovery(1, "promoted", evidence, floor)));
  }

  private static SharedSessions unusedSessions() {
    return (SharedSessions)
        Proxy.newProxyInstance(
            SharedSessions.class.getClassLoader(),
            new Class<?>[] {SharedSessions.class},
            (proxy, method, arguments) -> null);
  }
}
