package io.primacy.election.core.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Actor;
import io.primacy.election.LastRecovery;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.JobUncertainty;
import io.primacy.election.core.record.RecoveryProgress;
import io.primacy.election.core.record.RecoveryProgress.Floor;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.core.recovery.RecoveryRules.Decision;
import io.primacy.election.core.recovery.RecoveryRules.Obstacle;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery.Servers;
import io.primacy.election.spi.StoreRecovery.VersionClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The steps of "Why a recovery is safe" in docs/internals/proofs.md, one inspection at a time. */
class RecoveryRulesTest extends RecoveryFixture {

  private static final String N1 = "shop/sessions/n1";
  private static final String ACCEPTED = RecoveryProgress.acceptedBy(new Actor("ann", "restored"));
  private static final byte[] DAMAGED = {42};
  private static final Optional<Map<String, Long>> A_LOSS = Optional.of(Map.of(N1, 11L));

  // ---- The mark

  @Test
  void aRecoveryOnTheNextServerKeepsWhatWasKnownButNothingThatWasAchieved() {
    progress =
        progress
            .withLoss()
            .withRememberedVersion(70)
            .withEvidence(ACCEPTED)
            .withFloor(new Floor(FLOOR, 10_000));
    servers = new Servers("s3", "db3", Set.of(), Set.of(), List.of(), false);
    remembered = 60;
    assertThat(saved())
        .isEqualTo(
            new RecoveryProgress(
                "new",
                "s3",
                "db3",
                Set.of("db1", "db2"),
                "promoted",
                70,
                Optional.empty(),
                Optional.empty(),
                true));

    remembered = 80;
    assertThat(saved().rememberedVersion()).isEqualTo(80);
  }

  @Test
  void aRecoveryBeginsAgainIfItsFloorIsOldOrThisProcessKnowsMore() {
    progress = progress.withRememberedVersion(FLOOR).withEvidence(ACCEPTED);
    progress = progress.withFloor(new Floor(FLOOR, 10_000));
    clock = new VersionClock(CLOCK.now().plus(Duration.ofMinutes(5)), Instant.EPOCH, 100);
    assertThat(saved().id()).isEqualTo("new");

    clock = CLOCK;
    remembered = FLOOR + 1;
    assertThat(saved().id()).isEqualTo("new");

    remembered = FLOOR;
    assertThat(decide()).isEqualTo(new Decision.Finish(FLOOR));

    servers = new Servers("s2", "db2", Set.of("db1", "db3"), Set.of(), List.of(), false);
    assertThat(saved().previousServers()).containsExactly("db1", "db3");
  }

  @Test
  void aServerWithoutANameOrFromDamagedProgressCountsAsAPreviousOne() {
    Decision begun = rules(Optional.of(DAMAGED)).next(Optional.of("promoted"), quietTime, "new");
    assertThat(((Decision.Save) begun).progress().previousServers())
        .contains(RecoveryProgress.UNKNOWN_SERVER);

    servers = new Servers("s2", "db2", Set.of(""), Set.of(), List.of(), false);
    assertThat(saved().previousServers()).contains(RecoveryProgress.UNKNOWN_SERVER);
  }

  @Test
  void aPossibleReplicaIsMarkedOnlyIfAllPreviousServersAreReadOnlyOrAnOperatorSaysSo() {
    servers = new Servers("s3", "db3", Set.of("db1"), Set.of("db1", "db2"), List.of(), true);
    assertThat(saved().server()).isEqualTo("s3");

    servers = new Servers("s3", "db3", Set.of("db1"), Set.of("db1"), List.of(), true);
    assertBlocked(Obstacle.MAY_BE_REPLICA);

    acceptance = Optional.of(new Actor("ann", "db2 is off"));
    assertThat(saved().server()).isEqualTo("s3");
  }

  @Test
  void anotherPrimaryStopsARecoveryAtAnyStep() {
    progress = progress.withEvidence(ACCEPTED).withFloor(new Floor(FLOOR, 10_000));
    servers = new Servers("s2", "db2", Set.of("db1"), Set.of(), List.of("db1"), false);
    assertBlocked(Obstacle.OTHER_PRIMARIES, "db1");
  }

  // ---- The evidence

  @Test
  void theEvidenceMustCoverEveryServerThatAnyProcessHasReported() {
    progress = begunAfter("db0", "db1");
    put(N1, session("x").encode());
    for (Set<String> known : List.of(Set.<String>of(), Set.of("db1"))) {
      servers = new Servers("s2", "db2", known, Set.of("db1"), List.of(), false);
      assertBlocked(Obstacle.MISSING_NODES, N1);
    }

    servers = new Servers("s2", "db2", Set.of(), Set.of("db0", "db1"), List.of(), false);
    assertThat(saved().evidence()).contains("the previous server is read-only");
  }

  @Test
  void aSessionThatIsDamagedOrCheckedInForAnotherRecoveryIsWaitedFor() {
    put(N1, session("x").withCheckIn("earlier").encode());
    put("shop/sessions/n2", DAMAGED);
    put("shop/sessions/n3", session("y").withCheckIn("r").encode());
    put("shop/sessions/n4", session("z").closedFor(5).encode());
    assertBlocked(Obstacle.MISSING_NODES, N1, "shop/sessions/n2");
  }

  @Test
  void aProcessSavesWhatItRemembersBeforeItChecksIn() throws UnreadableRecordException {
    put(N1, session("run").encode());
    lostWrites = A_LOSS;
    progress = saved();
    assertThat(progress.hasLoss()).isTrue();

    progress = progress.withRememberedVersion(FLOOR);
    remembered = FLOOR + 1;
    progress = saved();
    assertThat(progress).isEqualTo(begunAfter("db1").withRememberedVersion(FLOOR + 1).withLoss());
    assertThat(checkIn().hasCheckedIn("r")).isTrue();
  }

  @Test
  void aCheckInSaysThatNothingIsMissingOnlyIfTheBackendKnowsThat() throws Exception {
    put(N1, session("run").encode());
    assertThat(checkIn().missesNothing("r")).isFalse();
    lostWrites = Optional.of(Map.of());
    assertThat(checkIn().missesNothing("r")).isTrue();
    lostWrites = A_LOSS;
    progress = progress.withLoss();
    assertThat(checkIn().missesNothing("r")).isFalse();
  }

  // ---- The wait and the floor

  @Test
  void theWaitCoversTheLongestLeaseWithDriftAndMargin() {
    put(N1, new SessionRecord(5, 1, "x", 7, 60_000, true).encode());
    progress = progress.withEvidence(ACCEPTED);
    Duration wait = TIMING.patience(Duration.ofMinutes(1));
    quietTime = wait.minusNanos(1);
    assertThat(decide()).isEqualTo(new Decision.Wait(wait));
    quietTime = wait;
    assertThat(saved().floor()).contains(new Floor(FLOOR, 10_000));

    missingPermission = Optional.of("Grant it.");
    assertBlocked(Obstacle.MISSING_PERMISSION);
  }

  @Test
  void theFloorIsASecondAboveWhatAnyProcessRemembers() {
    progress = progress.withRememberedVersion(5 * FLOOR);
    assertThat(floor()).isEqualTo(5 * FLOOR + 100_000);
  }

  /* The lost writes may have kept the lead over the clock that the last stored write had. */
  @Test
  void theFloorIsAsFarAheadOfTheClockAsTheStoredVersionsWere() {
    records.put("shop/jobs/ledger", new StoredRecord(5 * FLOOR, DAMAGED));
    put(N1, session("x").closedFor(5).withNote(SessionRecord.AT, "4000").encode());
    put("shop/sessions/n2", session("y").withNote(SessionRecord.AT, "3000").encode());
    assertThat(floor()).isEqualTo(5 * FLOOR + 600_000);

    raisedAt = Optional.of(Instant.ofEpochMilli(5_000));
    assertThat(floor()).isEqualTo(5 * FLOOR + 500_000);

    put("shop/recovery/last", finished(6_000, ACCEPTED, Map.of()));
    assertThat(floor()).isEqualTo(5 * FLOOR + 400_000);

    raisedAt = Optional.of(Instant.ofEpochMilli(20_000));
    assertThat(floor()).isEqualTo(5 * FLOOR + 100_000);
  }

  /* With a smaller lead, a second restore of the same backup could grant lower tokens. */
  @Test
  void aLiftedEpochKeepsItsLeadIfItIsRaisedAfterTheRecoveryRecord()
      throws UnreadableRecordException {
    put(N1, session("x").withNote(SessionRecord.AT, "4000").encode());
    put("shop/elections/ledger", withEpoch(5 * FLOOR));
    long floor = floor();
    progress = progress.withFloor(new RecoveryProgress.Floor(floor, 10_000));
    records.put(
        "shop/recovery/last", new StoredRecord(floor + 1, finished(10_000, ACCEPTED, Map.of())));

    var election = ((Decision.Raise) decide()).records().get(0);

    assertThat(epoch(election.value())).isEqualTo(5 * FLOOR + 600_000);
    assertThat(floor).as("the floor of the other elections").isEqualTo(FLOOR);
  }

  // ---- The raise

  @Test
  void theRaiseBeginsWithItsOwnRecordAndIncludesVersionsAtTheFloor() {
    records.put("shop/jobs/above", new StoredRecord(FLOOR + 1, DAMAGED));
    records.put("shop/jobs/at", new StoredRecord(FLOOR, DAMAGED));
    records.put("shop/recovery/last", new StoredRecord(FLOOR, DAMAGED));
    assertThat(raise().keySet()).containsExactly("shop/recovery/last", "shop/jobs/at");
  }

  @Test
  void theRaiseEndsEveryLeadershipAndKeepsOnlyCheckedInSessionsOpen() throws Exception {
    putLeaderThatMissesNothing();
    put("shop/sessions/n2", new SessionRecord(2 * FLOOR, 1, "y", 7, 1000, true).encode());
    put("shop/sessions/n3", session("z").withCheckIn("r").closedFor(5).encode());

    Map<String, Optional<byte[]>> raised = raise();

    assertThat(ElectionRecord.decode(raised.get("shop/elections/ledger").orElseThrow()).holder())
        .isEmpty();
    // No renewal has the sequence number 0.
    assertThat(raised.get(N1)).contains(new SessionRecord(FLOOR, 1, "x", 0, 1000, true).encode());
    assertThat(raised.get("shop/sessions/n2"))
        .contains(new SessionRecord(2 * FLOOR, 1, "y", 0, 1000, false).encode());
    assertThat(raised.get("shop/sessions/n3"))
        .contains(new SessionRecord(FLOOR, 1, "z", 0, 1000, false).encode());
  }

  // ---- Jobs

  @Test
  void jobsAreIntactOnlyIfNoProcessMissesAWriteOrIsSilent() throws UnreadableRecordException {
    putLeaderThatMissesNothing();
    put("shop/sessions/n2", session("y").closedFor(5).encode());
    for (String namespace : List.of("shoe", "shot")) {
      records.put(namespace + "/elections/other", records.get("shop/elections/ledger"));
    }
    assertThat(outcome().intact()).containsOnlyKeys("ledger");
    assertThat(outcome().uncertainUntil("ledger")).isEmpty();

    lostWrites = A_LOSS; // This process has arrived after the floor was chosen.
    assertThat(outcome().intact()).isEmpty();

    lostWrites = Optional.empty();
    put("shop/sessions/n2", session("y").withCheckIn("r").withNothingMissing("earlier").encode());
    assertThat(outcome().intact()).isEmpty();

    records.remove("shop/sessions/n2");
    progress = progress.withLoss();
    assertThat(outcome().intact()).isEmpty();
  }

  @Test
  void onlyTheOpenSessionOfTheLeaderVouchesForItsJobs() throws UnreadableRecordException {
    putLeaderThatMissesNothing();
    put(N1, new SessionRecord(6, 1, "restarted", 1, 1000, true).withNothingMissing("r").encode());
    assertThat(outcome().intact()).isEmpty();
    put(N1, session("x").closedFor(5).encode());
    assertThat(outcome().intact()).isEmpty();
  }

  @Test
  void theDoubtsOfAnEarlierRecoveryStayEvenIfItsRecordIsDamaged() throws Exception {
    putLeaderThatMissesNothing();
    put("shop/recovery/last", finished(6_000, ACCEPTED, Map.of()));
    assertThat(outcome().uncertainUntil("ledger")).contains(Instant.ofEpochMilli(6_000));
    put("shop/recovery/last", DAMAGED);
    assertThat(outcome().uncertainUntil("ledger")).contains(Instant.ofEpochMilli(10_000));
  }

  // ---- accept --force

  @Test
  void onlyANewAcceptedRecoveryThatAssumesALossSatisfiesAForcedAcceptance() {
    put("shop/recovery/last", finished(6_000, ACCEPTED, Map.of()));
    RecoveryProgress fromBackup =
        progress.withEvidence(ACCEPTED).withLoss().withFloor(new Floor(FLOOR, 9_000));
    assertThat(ForcedRecovery.of(inProgress(fromBackup)).hasBegun()).isFalse();
    ForcedRecovery forced = ForcedRecovery.of(rules(Optional.empty()));
    assertThat(forced.hasBegun()).isFalse();

    forced = forced.afterInspection(inProgress(progress.withEvidence(ACCEPTED).withLoss()));
    assertThat(forced.hasBegun()).isTrue();
    assertThat(forced.afterInspection(inProgress(progress.withEvidence(ACCEPTED))).hasBegun())
        .isFalse();
    assertThat(forced.afterInspection(inProgress(progress.withEvidence("x").withLoss())).hasBegun())
        .isFalse();

    put("shop/recovery/last", finished(7_000, "x", Map.of()));
    assertThat(forced.afterInspection(rules(Optional.empty())).hasBegun()).isFalse();
    put("shop/recovery/last", finished(7_000, ACCEPTED, Map.of("ledger", 0L)));
    assertThat(forced.afterInspection(rules(Optional.empty())).hasBegun()).isFalse();
  }

  private RecoveryRules inProgress(RecoveryProgress stored) {
    return rules(Optional.of(stored.encode()));
  }

  private static byte[] finished(long wallMillis, String evidence, Map<String, Long> intact) {
    return new JobUncertainty(new LastRecovery(wallMillis, "x", evidence, 9), intact).encode();
  }

  private long floor() {
    progress = progress.withEvidence(ACCEPTED);
    quietTime = Duration.ofMinutes(1);
    return saved().floor().orElseThrow().version();
  }

  private SessionRecord checkIn() throws UnreadableRecordException {
    return SessionRecord.decode(((Decision.CheckIn) decide()).session().value().orElseThrow());
  }

  private void assertBlocked(Obstacle obstacle, String... names) {
    assertThat(decide()).isEqualTo(new Decision.Blocked(obstacle, List.of(names)));
  }
}
