package io.primacy.election.core.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Actor;
import io.primacy.election.LastRecovery;
import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.record.RecoveryRecord;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.core.recovery.RecoveryRules.Decision;
import io.primacy.election.core.recovery.RecoveryRules.Obstacle;
import io.primacy.election.core.safety.RecoverySafety;
import io.primacy.election.spi.StoreRecovery.Policy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The recovery of a store into which, or out of which, elections move or have moved. */
class RecoveryAndMoveTest extends RecoveryFixture {

  private static final long BASE = 1L << 44;
  private static final StoreState OLD = StoreState.inUse("a", "shop");
  private static final StoreState ARRIVING = StoreState.reserved("b", OLD, "old");
  private static final StoreState LEAVING = OLD.leaving(ARRIVING, BASE, "new");

  RecoveryAndMoveTest() {
    policy = Policy.ALWAYS;
  }

  @Test
  void onlyAnOperatorRecoversAStoreDuringAMoveOrAfterItWasLeft() {
    for (StoreState state : List.of(ARRIVING, LEAVING, LEAVING.left())) {
      put("shop/moves/store", state.encode());
      acceptance = Optional.empty();
      assertThat(decide()).isEqualTo(new Decision.Blocked(Obstacle.MOVE, List.of()));

      acceptance = Optional.of(new Actor("ann", "db1 is off"));
      assertThat(decide()).isInstanceOf(Decision.Save.class);
    }
  }

  @Test
  void anotherNamespaceHoldsUpTheRecoveryOnlyUntilItsMoveIsComplete() {
    policy = Policy.WHEN_SAFE;
    put("other/sessions/n1", MoveMark.forwarding("1", new byte[0]).encode());
    put("other/moves/store", LEAVING.encode());
    assertThat(decide()).isEqualTo(new Decision.Blocked(Obstacle.MOVE, List.of()));

    put("other/moves/store", LEAVING.left().encode());

    assertThat(((Decision.Save) decide()).progress().evidence()).isPresent();
  }

  @Test
  void aGuardedReservationHoldsUpOnlyItsOwnNamespace() {
    put("other/moves/store", ARRIVING.withGuard(true).encode());
    assertThat(decide()).isInstanceOf(Decision.Save.class);

    put("shop/moves/store", ARRIVING.withGuard(true).encode());
    assertThat(decide()).isEqualTo(new Decision.Blocked(Obstacle.MOVE, List.of()));
  }

  @Test
  void aReservationHoldsUpEverybodyIfItIsUnguardedOrUsedOrComesFromTheSameStore() {
    Decision blocked = new Decision.Blocked(Obstacle.MOVE, List.of());
    put("other/moves/store", ARRIVING.encode());
    assertThat(decide()).isEqualTo(blocked);

    put("other/moves/store", ARRIVING.withGuard(true).encode());
    put("other/elections/ledger", MoveMark.placeholder("1").encode());
    assertThat(decide()).isEqualTo(blocked);

    records.remove("other/elections/ledger");
    put("source/moves/store", OLD.encode());
    assertThat(decide()).isEqualTo(blocked);
  }

  @Test
  void theBaseIsKeptAndAddedToTheFloor() throws UnreadableRecordException {
    put("shop/moves/store", ARRIVING.home(BASE).encode());
    put("shop/elections/ledger", withEpoch(BASE + 5));
    put("shop/sessions/n1", new SessionRecord(BASE + 5, 1, "x", 1, 1000, true).encode());
    put("other/elections/ledger", withEpoch(5));

    Map<String, Optional<byte[]>> raised = raise();

    assertThat(raised.get("shop/moves/store")).as("keeps its content").isEmpty();
    assertThat(epoch(raised.get("shop/elections/ledger"))).isEqualTo(BASE + FLOOR);
    assertThat(SessionRecord.decode(raised.get("shop/sessions/n1").orElseThrow()).incarnation())
        .isEqualTo(BASE + FLOOR);
    assertThat(epoch(raised.get("other/elections/ledger"))).isEqualTo(FLOOR);
  }

  @Test
  void marksAreKeptAndNoEpochPassesTheBaseOfTheNextStore() throws UnreadableRecordException {
    put("shop/moves/store", OLD.leaving(ARRIVING, FLOOR / 2, "new").encode());
    put("shop/elections/moved", MoveMark.forwarding("1", withEpoch(5)).encode());
    put("shop/elections/ledger", withEpoch(5));

    Map<String, Optional<byte[]>> raised = raise();

    assertThat(raised.get("shop/elections/moved")).as("keeps its content").isEmpty();
    assertThat(epoch(raised.get("shop/elections/ledger"))).isEqualTo(FLOOR / 2);
  }

  /* An epoch is above its record's version if a resource has reported a higher token. */
  @Test
  void aLiftedEpochGetsAFloorOfItsOwnAboveTheBase() throws UnreadableRecordException {
    put("shop/moves/store", ARRIVING.home(BASE).encode());
    put("shop/sessions/n1", session("x").withNote(SessionRecord.AT, "4000").encode());
    put("shop/elections/ledger", withEpoch(BASE + 5 * FLOOR));

    Map<String, Optional<byte[]>> raised = raise();

    assertThat(epoch(raised.get("shop/elections/ledger"))).isEqualTo(BASE + 5 * FLOOR + 600_000);
    assertThat(outcome().recovery().floor()).isEqualTo(BASE + FLOOR);
  }

  @Test
  void aMissingVersionIsANewLossOnlyAboveTheFloorOfThePreviousRecovery() {
    put("shop/moves/store", ARRIVING.home(BASE).encode());
    put("shop/recovery/last", RecoveryRecord.encode(new LastRecovery(1, "a", "b", BASE + 500)));
    lostWrites = Optional.of(Map.of("shop/jobs/ledger", 500L));
    assertThat(saved().hasLoss()).isFalse();
    lostWrites = Optional.of(Map.of("shop/jobs/ledger", 501L));
    assertThat(saved().hasLoss()).isTrue();
  }

  @Test
  void noJobsAreIntactDuringAMove() throws UnreadableRecordException {
    putLeaderThatMissesNothing();
    for (StoreState state : List.of(ARRIVING, LEAVING)) {
      put("shop/moves/store", state.encode());
      assertThat(outcome().intact()).isEmpty();
    }
  }

  @Test
  void theBaseCountsTowardsTheLimitOfTokens() {
    put("other/moves/store", ARRIVING.home(RecoveryRules.TOKEN_LIMIT - FLOOR).encode());
    progress = progress.withEvidence("accepted");
    assertThat(decide()).isEqualTo(new Decision.Blocked(Obstacle.NO_TOKENS_LEFT, List.of()));
    assertThat(
            RaiseRules.of(RecoverySafety.CHECKS, new byte[0], 0, false).next("s2", records, CLOCK))
        .isEmpty();
  }
}
