package io.primacy.election.core.recovery;

import io.primacy.election.core.record.JobUncertainty;
import io.primacy.election.core.record.RecoveryProgress;
import io.primacy.election.core.record.RecoveryProgress.Floor;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Tracks whether a recovery that satisfies the command {@code accept --force} has begun. A recovery
 * stores <em>evidence</em> that the previous database server is out of use, and then raises all
 * versions above a <em>floor</em>. Nodes can finish or restart a recovery between any two
 * inspections of the store, so each inspection decides anew. A pure function.
 *
 * <p>A recovery satisfies the command, whoever began it, if:
 *
 * <ul>
 *   <li>its floor is chosen after the command's first inspection. An earlier floor may come from
 *       the backup, and tokens above it may have been granted since;
 *   <li>its evidence is an operator's acceptance, without which a namespace that has lost writes of
 *       a move stays blocked;
 *   <li>it assumes that writes were lost, because reports that nothing is missing may be outdated.
 * </ul>
 *
 * @param earlierFloorTimes the timestamps of the floors that the first inspection found. Floors are
 *     identified by timestamp because their values differ between namespaces
 * @param hasBegun whether the latest recovery satisfies the command. If not, the command must begin
 *     one
 */
record ForcedRecovery(Set<Long> earlierFloorTimes, boolean hasBegun) {

  /** Returns the state after the command's first inspection. */
  static ForcedRecovery of(RecoveryRules first) {
    Set<Long> floors = new HashSet<>();
    first.records().recoveries().values().forEach(last -> floors.add(last.wallMillis()));
    first
        .storedProgress()
        .flatMap(RecoveryProgress::floor)
        .map(Floor::wallMillis)
        .ifPresent(floors::add);
    return new ForcedRecovery(floors, /* hasBegun= */ false).afterInspection(first);
  }

  /** Returns the state after a further inspection. */
  ForcedRecovery afterInspection(RecoveryRules inspected) {
    if (inspected.findings().progress().isPresent()) {
      return new ForcedRecovery(
          earlierFloorTimes, inspected.progress().filter(this::satisfiesCommand).isPresent());
    }
    List<StoredRecord> recoveryRecords = newRecoveryRecords(inspected.records());
    // A finished recovery leaves one record in each namespace, and so none in an empty store.
    // Without a new record, the previous verdict therefore stands.
    return recoveryRecords.isEmpty()
        ? this
        : new ForcedRecovery(
            earlierFloorTimes,
            recoveryRecords.stream().allMatch(ForcedRecovery::hasSatisfiedCommand));
  }

  private boolean satisfiesCommand(RecoveryProgress progress) {
    return progress.floor().map(Floor::wallMillis).filter(earlierFloorTimes::contains).isEmpty()
        && progress.evidence().filter(RecoveryProgress::isAcceptance).isPresent()
        && progress.hasLoss();
  }

  private List<StoredRecord> newRecoveryRecords(SuspectRecords records) {
    return records.recoveries().entrySet().stream()
        .filter(each -> !earlierFloorTimes.contains(each.getValue().wallMillis()))
        .flatMap(each -> Optional.ofNullable(records.stored().get(each.getKey())).stream())
        .toList();
  }

  private static boolean hasSatisfiedCommand(StoredRecord recoveryRecord) {
    return SuspectRecords.decode(recoveryRecord.value(), JobUncertainty::decode)
        .filter(ended -> RecoveryProgress.isAcceptance(ended.recovery().evidence()))
        // A recovery that assumes a loss declares no election's job history intact.
        .filter(ended -> ended.intact().isEmpty())
        .isPresent();
  }
}
