package io.primacy.election.core.record;

import io.primacy.election.LastRecovery;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Until when the jobs of each election may have had runs that the store has lost. It is part of the
 * {@link RecoveryRecord}. Releases that do not know it take the time of the recovery for all jobs.
 *
 * @param intact the elections that lost nothing in this recovery, each with the time of the last
 *     recovery in which it may have; 0 if there was none
 */
public record JobUncertainty(LastRecovery recovery, Map<String, Long> intact) {

  public static final RecordFormat<JobUncertainty> FORMAT =
      new RecordFormat<>(JobUncertainty::encode, JobUncertainty::decode, record -> false);

  private static final String INTACT = "intact";

  /** The time of the last recovery that may have lost a run of this election's jobs. */
  public Optional<Instant> until(String election) {
    return Optional.of(intact.getOrDefault(election, recovery.wallMillis()))
        .filter(millis -> millis > 0)
        .map(Instant::ofEpochMilli);
  }

  /** If the record would be too long, the last elections are omitted, and so count as uncertain. */
  public byte[] encode() {
    return RecordSize.fitting(intact.size(), this::encode);
  }

  private byte[] encode(int mostElections) {
    Line.Writer text = RecoveryRecord.write(recovery);
    intact.entrySet().stream()
        .limit(mostElections)
        .forEach(
            each -> text.line(INTACT).put("election", each.getKey()).put("since", each.getValue()));
    return text.toBytes();
  }

  public static JobUncertainty decode(byte[] bytes) throws UnreadableRecordException {
    Map<String, Long> intact = new LinkedHashMap<>();
    for (Line line : Line.decode(bytes)) {
      if (line.word().equals(INTACT)) {
        LineReader values = new LineReader(line);
        intact.put(values.get("election"), values.count("since"));
      }
    }
    return new JobUncertainty(RecoveryRecord.decode(bytes), intact);
  }
}
