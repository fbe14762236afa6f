package io.primacy.election.core.record;

import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.function.IntFunction;

/** Shortens a record that ends with a list of optional entries. */
final class RecordSize {

  private RecordSize() {}

  /**
   * Encodes the record with roughly as many entries as fit into the maximum record size.
   *
   * @param encoder encodes the record with the given number of entries
   */
  static byte[] encodeToFit(int entryCount, IntFunction<byte[]> encoder) {
    int count = entryCount;
    byte[] bytes = encoder.apply(count);
    while (bytes.length > StoredRecord.MAX_BYTES && count > 0) {
      // Entries vary in length, so a proportional cut may need several rounds.
      count = (int) ((long) count * StoredRecord.MAX_BYTES / bytes.length);
      bytes = encoder.apply(count);
    }
    return bytes;
  }
}
