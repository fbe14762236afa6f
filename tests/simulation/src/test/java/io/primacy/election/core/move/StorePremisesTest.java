package io.primacy.election.core.move;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.core.safety.MoveSafety;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Settings;
import io.primacy.election.spi.StoreRecovery;
import io.primacy.election.tck.sim.ManualLoop;
import io.primacy.election.tck.sim.ManualStore;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Checks that the core sees only one store, whose versions rise; see docs/internals/audit.md. */
class StorePremisesTest {

  private static final RecordKey LEDGER = new RecordKey("elections", "ledger");
  private static final byte[] VALUE = "mine".getBytes(UTF_8);
  private static final long BASE = 1_000;
  private static final StoreState FIRST = StoreState.inUse("first", "space");
  private static final StoreState ARRIVING =
      StoreState.reserved("second", FIRST, "the first store");
  private static final StoreState ARRIVED = ARRIVING.home(BASE);

  private final ManualLoop loop = new ManualLoop();
  private final ManualStore store = new ManualStore();
  private SingleStoreBackend backend = open(false);

  @Test
  void versionsContinueAboveThoseOfAnEarlierStore() {
    put(ARRIVED);
    long version = BASE + store.putWithoutHint(LEDGER, "other");
    assertThat(read()).isCompletedWithValue(other(version));
    assertEquals(new WriteOutcome.Conflict(other(version)), write(0));
    assertEquals(new WriteOutcome.Committed(version + 1), write(version));
  }

  @Test
  void aVersionOfAnEarlierStoreMatchesNothing() {
    put(ARRIVED);
    assertEquals(new WriteOutcome.Conflict(Optional.empty()), write(BASE));
    long own = store.putWithoutHint(LEDGER, "other");
    assertEquals(new WriteOutcome.Conflict(other(BASE + own)), write(own));
  }

  /* Otherwise, a fence would keep the tokens of the old and the new leader in different rows. */
  @Test
  void aMoveDoesNotChangeTheNamespaceThatFencesUse() {
    assertEquals("space", backend.originalNamespace());
    put(
        StoreState.reserved("second", StoreState.inUse("first", "earlier"), "the first store")
            .home(BASE));
    read();
    assertEquals("earlier", backend.originalNamespace());
  }

  @Test
  void aPlaceholderIsReplacedOnlyIfNobodyElseHasReplacedIt() {
    store.put(LEDGER, text(MoveMark.placeholder("1").encode()));
    assertThat(read()).isCompletedWithValue(Optional.empty());
    store.beforeWrites.add(() -> {}); // The first attempt finds the placeholder.
    store.beforeWrites.add(() -> store.put(LEDGER, "other"));
    assertEquals(new WriteOutcome.Conflict(other(store.lastVersion() + 1)), write(0));
  }

  @Test
  void hintsNameTheVersionsThatTheCoreSees() {
    List<Long> hints = new ArrayList<>();
    put(ARRIVED);
    backend.watch(LEDGER, hints::add);
    store.hint(LEDGER, 7);
    read();
    store.hint(LEDGER, 8);
    store.delete(LEDGER);
    assertEquals(List.of(Hint.UNKNOWN, BASE + 8, Hint.UNKNOWN), hints);
  }

  @Test
  void aNodeDoesNotBeginWithAStaleState() {
    put(ARRIVED);
    store.stale.put(StoreState.KEY, null);
    store.writeFailure = new BackendException("thrown by a test");
    long version = BASE + store.putWithoutHint(LEDGER, "other");
    assertThat(read()).isCompletedExceptionally();
    store.writeFailure = null;
    assertThat(read()).isCompletedWithValue(other(version));
  }

  @Test
  void aCommandDoesNotWriteWithAStaleState() {
    backend = open(true);
    put(ARRIVED);
    store.stale.put(StoreState.KEY, null);
    assertThat(read()).isCompletedWithValue(Optional.empty());
    assertEquals(new WriteOutcome.Committed(BASE + store.lastVersion() + 1), write(0));
  }

  @Test
  void aStoreThatLacksRecordsIsNotUsed() {
    put(ARRIVING);
    assertRefused();
  }

  @Test
  void aStoreWithAnUnreadableStateIsNotUsed() {
    store.put(StoreState.KEY, "damaged");
    assertRefused();
  }

  @Test
  void aStoreThatWasLeftIsNeverUsedAgain() {
    read();
    put(FIRST.left());
    assertRefused();
    put(FIRST);
    assertRefused();
  }

  @Test
  void theStateIsReadAgainAfterEveryFailure() {
    read();
    store.readFailure = new BackendException("thrown by a test");
    put(FIRST.left());
    loop.pass(1_000);
    store.readFailure = null;
    loop.pass(1_000);
    assertRefused();
  }

  @Test
  void aRecordThatHasMovedAwayDoesNotCountAsAbsent() {
    read();
    store.putWithoutHint(StoreState.KEY, text(FIRST.left().encode()));
    store.put(LEDGER, text(MoveMark.forwarding("1", VALUE).encode()));
    assertRefused();
    loop.run();
    store.delete(LEDGER);
    assertRefused();
  }

  @Test
  void theBaseOutlastsTheDeletionOfTheState() {
    put(ARRIVED);
    restartAfterDeletingTheState();
    assertEquals(new WriteOutcome.Committed(BASE + store.lastVersion() + 1), write(0));
  }

  @Test
  void aDepartureOutlastsTheDeletionOfTheState() {
    put(FIRST.left());
    restartAfterDeletingTheState();
    assertRefused();
  }

  @Test
  void nothingIsCreatedAfterARecoveryHasUndoneTheMove() {
    store.recovery = Optional.of(unusedRecovery());
    put(ARRIVED);
    read();
    store.putWithoutHint(StoreState.KEY, text(ARRIVING.encode()));
    assertRefused();
  }

  @Test
  void onlyAnOperatorRecoversAStoreThatMayHaveBeenLeft() {
    read();
    assertFalse(backend.needsOperatorForRecovery(Map.of()));
    assertTrue(backend.needsOperatorForRecovery(Map.of("space", FIRST.left())));
    put(FIRST.left());
    assertTrue(backend.needsOperatorForRecovery(Map.of()));
  }

  private SingleStoreBackend open(boolean clientOnly) {
    BackendContext limits =
        new BackendContext(
            "space",
            "n1",
            Settings.check("test.", List.of(), Map.of(), new ArrayList<>()),
            Duration.ofSeconds(1),
            Duration.ofSeconds(4),
            loop.environment(Runnable::run),
            clientOnly);
    MoveContext context = new MoveContext(limits, MoveSafety.CHECKS, loop);
    return new SingleStoreBackend(
        new TrackedStore(new RawStore(store, "space", () -> "the store"), context), context);
  }

  private static StoreRecovery unusedRecovery() {
    return (StoreRecovery)
        Proxy.newProxyInstance(
            StoreRecovery.class.getClassLoader(),
            new Class<?>[] {StoreRecovery.class},
            (proxy, method, arguments) -> {
              throw new AssertionError("Unexpected call of " + method);
            });
  }

  private void restartAfterDeletingTheState() {
    read();
    store.delete(StoreState.KEY);
    loop.run();
    backend = open(false);
  }

  private void put(StoreState state) {
    store.put(StoreState.KEY, text(state.encode()));
    loop.run();
  }

  private CompletableFuture<Optional<StoredRecord>> read() {
    return backend.read(LEDGER).toCompletableFuture();
  }

  private WriteOutcome write(long expectedVersion) {
    return backend.write(LEDGER, expectedVersion, VALUE).toCompletableFuture().getNow(null);
  }

  private void assertRefused() {
    Optional<StoredRecord> before = store.find(LEDGER);
    assertTrue(Call.isRefusal(assertInstanceOf(WriteOutcome.Unknown.class, write(0)).cause()));
    assertEquals(before, store.find(LEDGER));
    assertThat(read()).isCompletedExceptionally();
  }

  private static Optional<StoredRecord> other(long version) {
    return Optional.of(new StoredRecord(version, "other".getBytes(UTF_8)));
  }

  private static String text(byte[] bytes) {
    return new String(bytes, UTF_8);
  }
}
