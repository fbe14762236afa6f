package io.primacy.election.core.record;

import io.primacy.election.LastRecovery;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;

/**
 * The record of the last recovery of the store. A recovery writes it into each namespace before any
 * node can lead again.
 */
public final class RecoveryRecord {

  public static final RecordKey KEY = new RecordKey(RecordKinds.RECOVERY, "last");

  public static final RecordFormat<LastRecovery> FORMAT =
      new RecordFormat<>(RecoveryRecord::encode, RecoveryRecord::decode, recovery -> false);

  private static final String LINE_KEYWORD = "recovered";

  private RecoveryRecord() {}

  public static byte[] encode(LastRecovery recovery) {
    return write(recovery).toBytes();
  }

  static Line.Writer write(LastRecovery recovery) {
    return new Line.Writer()
        .line(LINE_KEYWORD)
        .put("at", recovery.wallMillis())
        .put("floor", recovery.floor())
        .put("cause", recovery.cause())
        .put("evidence", recovery.evidence());
  }

  public static LastRecovery decode(byte[] bytes) throws UnreadableRecordException {
    for (Line line : Line.decode(bytes)) {
      if (line.word().equals(LINE_KEYWORD)) {
        LineReader values = new LineReader(line);
        return new LastRecovery(
            values.count("at"), values.get("cause"), values.get("evidence"), values.count("floor"));
      }
    }
    throw new UnreadableRecordException("it has no line '" + LINE_KEYWORD + "'");
  }
}
