package io.primacy.election.core.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.Actor;
import io.primacy.election.Timing;
import io.primacy.election.core.move.MoveRules;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.JobUncertainty;
import io.primacy.election.core.record.RecoveryProgress;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.core.recovery.RecoveryRules.Decision;
import io.primacy.election.core.safety.RecoverySafety;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery.Findings;
import io.primacy.election.spi.StoreRecovery.Policy;
import io.primacy.election.spi.StoreRecovery.Rewrite;
import io.primacy.election.spi.StoreRecovery.Servers;
import io.primacy.election.spi.StoreRecovery.VersionClock;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** One inspection of the server db2, which has replaced db1 and whose recovery "r" has begun. */
abstract class RecoveryFixture {

  /** The version that corresponds to the time of the server. */
  static final long FLOOR = 1_000_000;

  static final VersionClock CLOCK =
      new VersionClock(Instant.ofEpochMilli(10_000), Instant.EPOCH, 100);
  static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(1));

  final Map<String, StoredRecord> records = new TreeMap<>();
  Policy policy = Policy.WHEN_SAFE;
  Optional<Actor> acceptance = Optional.empty();
  Servers servers = new Servers("s2", "db2", Set.of("db1"), Set.of(), List.of(), false);
  RecoveryProgress progress = begunAfter("db1");
  VersionClock clock = CLOCK;
  long remembered;
  Optional<Map<String, Long>> lostWrites = Optional.empty();
  Optional<Instant> raisedAt = Optional.empty();
  Optional<String> missingPermission = Optional.empty();
  Duration quietTime = Duration.ZERO;

  static RecoveryProgress begunAfter(String... previous) {
    return new RecoveryProgress(
        "r",
        "s2",
        "db2",
        Set.of(previous),
        "promoted",
        0,
        Optional.empty(),
        Optional.empty(),
        false);
  }

  static SessionRecord session(String run) {
    return new SessionRecord(5, 1, run, 7, 1000, true);
  }

  static byte[] withEpoch(long epoch) {
    return ElectionRecord.EMPTY.recovered(epoch, 1).encode();
  }

  static long epoch(Optional<byte[]> value) throws UnreadableRecordException {
    return ElectionRecord.decode(value.orElseThrow()).epoch();
  }

  void put(String path, byte[] value) {
    records.put(path, new StoredRecord(10, value));
  }

  void putLeaderThatMissesNothing() {
    put("shop/sessions/n1", session("x").withCheckIn("r").withNothingMissing("r").encode());
    String election =
        "primacy/1\nelection epoch=5 reborn=0ms\nholder node=n1 incarnation=5 lease=1000ms\n";
    put("shop/elections/ledger", election.getBytes(UTF_8));
  }

  /** Skips to the raise, and returns the new contents in the order in which they are written. */
  Map<String, Optional<byte[]>> raise() {
    progress =
        progress.withEvidence("accepted").withFloor(new RecoveryProgress.Floor(FLOOR, 10_000));
    Map<String, Optional<byte[]>> values = new LinkedHashMap<>();
    for (Rewrite rewrite : ((Decision.Raise) decide()).records()) {
      values.put(rewrite.path(), rewrite.value());
    }
    return values;
  }

  JobUncertainty outcome() throws UnreadableRecordException {
    return JobUncertainty.decode(raise().get("shop/recovery/last").orElseThrow());
  }

  RecoveryProgress saved() {
    return ((Decision.Save) decide()).progress();
  }

  Decision decide() {
    return rules(Optional.of(progress.encode())).next(Optional.of("promoted"), quietTime, "new");
  }

  RecoveryRules rules(Optional<byte[]> storedProgress) {
    Findings found =
        new Findings(
            "A database",
            Optional.of("promoted"),
            storedProgress,
            servers,
            records,
            remembered,
            clock,
            missingPermission);
    SuspectRecords suspect = SuspectRecords.of(records);
    return new RecoveryRules(
        TIMING,
        RecoverySafety.CHECKS,
        policy,
        "run",
        acceptance,
        found,
        lostWrites,
        raisedAt,
        suspect,
        MoveRules.needsOperatorForRecovery(suspect.states(), "shop"));
  }
}
