package io.primacy.election.core.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.sim.ManualRecovery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks that the core sees only one store, whose versions rise; see docs/internals/audit.md. */
class StorePremisesTest extends StoresFixture {

  StorePremisesTest() {
    backend = open(false);
  }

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
    store.recovery = Optional.of(new ManualRecovery(loop));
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
    MoveContext context = context(clientOnly);
    return new SingleStoreBackend(tracked(store, context), context);
  }

  private void restartAfterDeletingTheState() {
    read();
    store.delete(StoreState.KEY);
    loop.run();
    backend = open(false);
  }
}
