package io.primacy.election.core.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.core.record.RaiseRecord;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.core.safety.RecoverySafety;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery.Policy;
import io.primacy.election.spi.StoreRecovery.VersionClock;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RaiseRulesTest {

  private static final VersionClock CLOCK =
      new VersionClock(Instant.ofEpochSecond(1000), Instant.EPOCH, 100);
  private static final RaiseRules FIRST =
      RaiseRules.of(RecoverySafety.CHECKS, new byte[0], 0, false);

  private final Map<String, StoredRecord> records =
      new HashMap<>(Map.of("a/jobs/low", at(10), "a/jobs/high", at(50)));

  private static StoredRecord at(long version) {
    return new StoredRecord(version, new byte[0]);
  }

  private RaiseRules afterRaise(long recoveries, boolean isRecovering) {
    byte[] note = FIRST.next("new", records, CLOCK).orElseThrow().encode();
    assertThat(note.length).isLessThanOrEqualTo(StoredRecord.MAX_BYTES);
    return RaiseRules.of(RecoverySafety.CHECKS, note, recoveries, isRecovering);
  }

  @ParameterizedTest
  @CsvSource({
    "low, 10, 0",
    "low, 11, 1",
    "deleted, 50, 0",
    "missing, 51, 1",
    "low, 100000000, 1",
    "low, 100000001, 0"
  })
  void onlyAVersionThatTheRaiseSkippedIsLost(String name, long version, int lost) {
    assertThat(afterRaise(0, false).hiddenLosses(Map.of("a/jobs/" + name, version))).hasSize(lost);
  }

  @Test
  void aLossCountsUntilARecoveryHasFinished() {
    Map<String, Long> remembered = Map.of("a/jobs/missing", 51L);
    assertThat(afterRaise(1, true).hiddenLosses(remembered)).isEqualTo(remembered);
    assertThat(afterRaise(2, false).hiddenLosses(remembered)).isEmpty();
  }

  @Test
  void thePolicyManualAllowsNoRaise() {
    assertThat(Policy.values())
        .filteredOn(RecoverySafety.CHECKS::trustsPromotion)
        .containsExactly(Policy.WHEN_SAFE, Policy.ALWAYS);
  }

  @Test
  void theFloorKeepsTheLeadThatTheVersionsHadOverTheClockAtTheLastRaise() {
    records.put(
        "a/sessions/n1",
        new StoredRecord(1, RecoveryFixture.session("x").withNote(SessionRecord.AT, "1").encode()));
    RaiseRules raised = afterRaise(0, false);
    records.put("a/jobs/high", at(500_000_000));
    VersionClock later = new VersionClock(CLOCK.now().plusSeconds(60), Instant.EPOCH, 100);
    assertThat(raised.next("newer", records, later).orElseThrow().floor()).isEqualTo(506_000_000);
  }

  @Test
  void aRaiseCountsOnlyOnItsServerAndUntilARecoveryHasFinished() {
    assertThat(afterRaise(0, false).isRaisedOn("new")).isTrue();
    assertThat(afterRaise(0, false).isRaisedOn("newer")).isFalse();
    assertThat(afterRaise(1, false).isRaisedOn("new")).isFalse();
  }

  @Test
  void eachRaiseHasAHigherFloorAndRemembersWhatTheOneBeforeItSkipped() {
    RaiseRules rules = FIRST;
    long floor = 0;
    for (int raise = 0; raise < 102; raise++) {
      Map<String, StoredRecord> stored = Map.of("a/jobs/low", at(floor + 1));
      RaiseRecord next = rules.next("server-" + raise, stored, CLOCK).orElseThrow();
      rules = RaiseRules.of(RecoverySafety.CHECKS, next.encode(), 0, false);
      assertThat(next.floor()).isGreaterThan(floor + 1);
      assertThat(rules.hiddenLosses(Map.of("a/jobs/low", floor))).hasSize(raise == 0 ? 0 : 1);
      floor = next.floor();
    }
  }

  @Test
  void theFloorIsAboveTheHighestEpochUnlessThatIsCorrupt() {
    long base = 1L << 44;
    records.put("a/moves/store", new StoredRecord(1, StoreState.NONE.home(base).encode()));
    for (long epoch : List.of(base + 1, base + 500_000_000, RecoveryRules.TOKEN_LIMIT / 2)) {
      records.put("a/elections/e" + epoch, new StoredRecord(1, RecoveryFixture.withEpoch(epoch)));
    }
    assertThat(FIRST.next("new", records, CLOCK).orElseThrow().floor()).isEqualTo(500_100_000);
  }

  /* A backend leaves out the content of the other records. */
  @Test
  void theContentIsNeededOfAllRecordsThatTheFloorDependsOn() {
    assertThat(List.of("a/sessions/n1", "a/elections/e", "a/recovery/last", "a/moves/store"))
        .allMatch(RaiseRules::needsContent);
    assertThat(RaiseRules.needsContent("a/jobs/e")).isFalse();
  }

  @Test
  void theVersionsOfOpenSessionsAreKeptAmongThousandsOfRecords() {
    for (int i = 0; i < 5000; i++) {
      records.put("a/jobs/shard-" + i, at(20));
    }
    records.put(
        "a/sessions/n1",
        new StoredRecord(5, new SessionRecord(1, 1, "run", 1, 1000, true).encode()));
    assertThat(afterRaise(0, false).hiddenLosses(Map.of("a/sessions/n1", 6L))).hasSize(1);
  }

  @Test
  void noFloorReachesTheLimitOfExactNumbers() {
    records.put("a/jobs/huge", at(RecoveryRules.TOKEN_LIMIT - 1));
    assertThat(FIRST.next("new", records, CLOCK)).isEmpty();
  }
}
