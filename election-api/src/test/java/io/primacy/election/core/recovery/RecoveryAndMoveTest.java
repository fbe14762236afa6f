package io.primacy.election.core.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Actor;
import io.primacy.election.Timing;
import io.primacy.election.core.move.MoveRules;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.record.RecoveryProgress;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.core.recovery.RecoveryRules.Decision;
import io.primacy.election.core.recovery.RecoveryRules.Obstacle;
import io.primacy.election.core.safety.RecoverySafety;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery.Findings;
import io.primacy.election.spi.StoreRecovery.Policy;
import io.primacy.election.spi.StoreRecovery.Rewrite;
import io.primacy.election.spi.StoreRecovery.Servers;
import io.primacy.election.spi.StoreRecovery.VersionClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The recovery of a store into which, or out of which, elections move or have moved. */
class RecoveryAndMoveTest {

  private static final long BASE = 1L << 44;
  private static final long FLOOR = 1_000_000;
  private static final VersionClock CLOCK =
      new VersionClock(Instant.ofEpochMilli(10_000), Instant.EPOCH, 100);
  private static final StoreState OLD = StoreState.inUse("a", "shop");
  private static final StoreState ARRIVING = StoreState.reserved("b", OLD, "old");
  private static final StoreState LEAVING = OLD.leaving(ARRIVING, BASE, "new");

  private final Map<String, StoredRecord> records = new TreeMap<>();
  private Policy policy = Policy.ALWAYS;
  private Optional<Actor> acceptance = Optional.empty();
  private RecoveryProgress progress =
      new RecoveryProgress(
          "r",
          "s2",
          "db2",
          Set.of("db1"),
          "promoted",
          0,
          Optional.empty(),
          Optional.empty(),
          false);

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

  private void put(String path, byte[] value) {
    records.put(path, new StoredRecord(10, value));
  }

  private static byte[] withEpoch(long epoch) {
    return ElectionRecord.EMPTY.recovered(epoch, 1).encode();
  }

  private static long epoch(Optional<byte[]> value) throws UnreadableRecordException {
    return ElectionRecord.decode(value.orElseThrow()).epoch();
  }

  private Map<String, Optional<byte[]>> raise() {
    progress =
        progress.withEvidence("accepted").withFloor(new RecoveryProgress.Floor(FLOOR, 10_000));
    Map<String, Optional<byte[]>> values = new TreeMap<>();
    for (Rewrite rewrite : ((Decision.Raise) decide()).records()) {
      values.put(rewrite.path(), rewrite.value());
    }
    return values;
  }

  private Decision decide() {
    Servers servers = new Servers("s2", "db2", Set.of("db1"), Set.of(), List.of(), false);
    Optional<String> cause = Optional.of("promoted");
    Findings found =
        new Findings(
            "A database",
            cause,
            Optional.of(progress.encode()),
            servers,
            records,
            0,
            CLOCK,
            Optional.empty(),
            true);
    SuspectRecords suspect = SuspectRecords.of(records);
    return new RecoveryRules(
            Timing.ofLease(Duration.ofSeconds(1)),
            RecoverySafety.CHECKS,
            policy,
            "run",
            acceptance,
            found,
            Optional.empty(),
            Optional.empty(),
            suspect,
            MoveRules.needsOperatorForRecovery(suspect.states(), "shop"))
        .next(cause, Duration.ZERO, "new");
  }
}
