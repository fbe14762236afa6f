package io.primacy.election.core.record;

import io.primacy.election.LastRecovery;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tells, for each election, up to what time the store may have lost the records of job runs. It is
 * stored as part of the {@link RecoveryRecord}. Releases that do not know these lines assume the
 * time of the recovery for all elections.
 *
 * @param intact the elections that lost nothing in this recovery. Each maps to the time, in epoch
 *     milliseconds, of the last recovery in which it may have lost a run, or to 0 if there was none
 */
public record JobUncertainty(LastRecovery recovery, Map<String, Long> intact) {

  public static final RecordFormat<JobUncertainty> FORMAT =
      new RecordFormat<>(JobUncertainty::encode, JobUncertainty::decode, record -> false);

  private static final String INTACT = "intact";

  /** Returns the time of the last recovery that may have lost a run of this election's jobs. */
  public Optional<Instant> uncertainUntil(String election) {
    return Optional.of(intact.getOrDefault(election, recovery.wallMillis()))
        .filter(millis -> millis > 0)
        .map(Instant::ofEpochMilli);
  }

  /**
   * Encodes the record. If it would be too long, the last elections are omitted, and so count as
   * uncertain.
   */
  public byte[] encode() {
    return RecordSize.encodeToFit(intact.size(), this::encode);
  }

  private byte[] encode(int maxElections) {
    Line.Writer text = RecoveryRecord.write(recovery);
    intact.entrySet().stream()
        .limit(maxElections)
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
