package io.primacy.election.core.recovery;

import io.primacy.election.core.record.RaiseRecord;
import io.primacy.election.core.record.RaiseRecord.Gap;
import io.primacy.election.core.safety.RecoverySafety;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery.VersionClock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides how to <em>raise</em> the record versions on a new database server that should have every
 * commit, such as a promoted standby after synchronous replication. Nothing proves that no commit
 * was lost, so all versions, and with them future tokens, jump above a <em>floor</em>: a bound on
 * any lost version, chosen as in a {@linkplain RecoveryRules recovery}. Unlike a recovery, a raise
 * changes no content and waits for nothing. A pure function.
 *
 * @param lastRaise the stored record of earlier raises
 * @param recoveries a number that changes with each recovery of the store
 * @param isRecovering whether a recovery is under way
 */
public record RaiseRules(
    RecoverySafety safety, Optional<RaiseRecord> lastRaise, long recoveries, boolean isRecovering) {

  /**
   * How many raises are remembered. A process that misses more raises cannot notice a lost write.
   */
  private static final int MAX_GAPS = 100;

  /** Reads the stored record. A missing or damaged one counts as no raise. */
  public static RaiseRules of(
      RecoverySafety safety, byte[] stored, long recoveries, boolean isRecovering) {
    return new RaiseRules(
        safety, SuspectRecords.decode(stored, RaiseRecord::decode), recoveries, isRecovering);
  }

  /**
   * Returns the last raise, unless a recovery has finished since. A recovery by any release deals
   * with all earlier losses.
   */
  private Optional<RaiseRecord> sinceLastRecovery() {
    return lastRaise.filter(raise -> isRecovering || raise.recoveries() == recoveries);
  }

  /** Returns the time of the last raise, on the clock of the server. */
  public Optional<Instant> raisedAt() {
    return lastRaise.map(raise -> Instant.ofEpochMilli(raise.wallMillis()));
  }

  /** Returns whether the versions have been raised on this server. */
  public boolean isRaisedOn(String server) {
    return sinceLastRecovery().filter(raise -> raise.server().equals(server)).isPresent();
  }

  /** Returns the remembered versions, by path, that the store lacked when it was raised. */
  public Map<String, Long> hiddenLosses(Map<String, Long> remembered) {
    Map<String, Long> lost = new TreeMap<>(remembered);
    lost.entrySet()
        .removeIf(each ->
            sinceLastRecovery()
                .filter(raise -> wasMissingAtRaise(raise, each.getKey(), each.getValue()))
                .isEmpty());
    return lost;
  }

  private boolean wasMissingAtRaise(RaiseRecord raise, String path, long remembered) {
    Long before = raise.versions().get(path);
    return (before != null && safety.wasSkipped(remembered, before, raise.floor()))
        || raise.gaps().stream()
            .anyMatch(gap -> safety.wasSkipped(remembered, gap.highest(), gap.floor()));
  }

  /** Returns whether {@link #next} uses the content of a record, and not only its version. */
  public static boolean needsContent(String path) {
    return SuspectRecords.isDecoded(path);
  }

  /**
   * Returns the record of a raise that takes place now.
   *
   * @param stored all records, by path
   * @return empty if tokens would reach 2^53, beyond which JSON numbers lose precision
   */
  public Optional<RaiseRecord> next(
      String server, Map<String, StoredRecord> stored, VersionClock clock) {
    SuspectRecords records = SuspectRecords.of(stored);
    long now = clock.now().toEpochMilli();
    long storedAt = records.lastWriteMillis(now, raisedAt());
    long highest = records.highestVersion();
    long floor =
        safety.above(safety.highestCounter(highest, highestEpoch(records)), storedAt, clock);
    if (floor + records.highestBase() >= RecoveryRules.TOKEN_LIMIT) {
      return Optional.empty();
    }
    List<Gap> gaps = new ArrayList<>(sinceLastRecovery().map(RaiseRecord::gaps).orElse(List.of()));
    gaps.add(new Gap(highest, floor));
    List<Gap> latest = gaps.subList(Math.max(0, gaps.size() - MAX_GAPS), gaps.size());
    return Optional.of(new RaiseRecord(server, recoveries, now, latest, versions(records)));
  }

  /**
   * Returns the highest plausible epoch. A corrupt epoch is ignored, because raising above it would
   * exhaust the versions of all other elections.
   */
  private static long highestEpoch(SuspectRecords records) {
    return records.elections().entrySet().stream()
        .mapToLong(each -> each.getValue().epoch() - records.stateAt(each.getKey()).base())
        .filter(epoch -> epoch + records.highestBase() < RecoveryRules.TOKEN_LIMIT / 2)
        .max()
        .orElse(0);
  }

  /**
   * Returns the version of each record. The highest version alone is not enough, because in MySQL
   * each record counts its own writes. Open sessions come first in case the list is truncated,
   * because almost every loss includes a renewal.
   */
  private static Map<String, Long> versions(SuspectRecords records) {
    Set<String> open = records.renewals().keySet();
    Map<String, Long> versions = new LinkedHashMap<>();
    records.stored().entrySet().stream()
        .sorted(Comparator.comparing(each -> !open.contains(each.getKey())))
        .forEachOrdered(each -> versions.put(each.getKey(), each.getValue().version()));
    return versions;
  }
}
