package io.primacy.election.core.locks;

import io.primacy.election.core.record.Line;
import io.primacy.election.core.record.LineReader;
import io.primacy.election.core.record.RecordFormat;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;

/**
 * A request to all nodes to pause their writes to one bucket of a set of locks, so that a node far
 * from the store can win a conditional write. See {@link LockTurns}.
 *
 * @param micros the length of the pause
 */
record TurnRecord(long bucket, long micros) {

  static final String SUFFIX = ".turn";

  static final RecordFormat<TurnRecord> FORMAT =
      new RecordFormat<>(TurnRecord::encode, TurnRecord::decode, record -> false);

  private static final TurnRecord NO_REQUEST = new TurnRecord(0, 0);
  private static final String LINE_KEYWORD = "turn";

  static RecordKey key(String set) {
    return new RecordKey(RecordKinds.LOCKS, set + SUFFIX);
  }

  private byte[] encode() {
    return new Line.Writer()
        .line(LINE_KEYWORD)
        .put("bucket", bucket)
        .put("micros", micros)
        .toBytes();
  }

  /**
   * Decodes the record. It is only advisory, so damaged content is treated as no request, and the
   * next request overwrites it.
   */
  private static TurnRecord decode(byte[] bytes) {
    try {
      for (Line line : Line.decode(bytes)) {
        if (line.word().equals(LINE_KEYWORD)) {
          LineReader in = new LineReader(line);
          return new TurnRecord(in.count("bucket"), in.count("micros"));
        }
      }
      return NO_REQUEST;
    } catch (UnreadableRecordException _) {
      return NO_REQUEST;
    }
  }
}
