package io.primacy.election.raft;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.Optional;

/**
 * Lets an operator command find out how full the store is, by reading a virtual record that the
 * voter generates on request instead of storing it.
 */
final class StorageUsage {

  private static final String PATH_SUFFIX = "/storage.usage/percent";
  private static final int WARN_FROM_PERCENT = 80;

  private StorageUsage() {}

  static String path(String namespace) {
    return namespace + PATH_SUFFIX;
  }

  static boolean isPath(String path) {
    return path.endsWith(PATH_SUFFIX);
  }

  /**
   * Returns the virtual record, which holds a whole percentage as text and always has version 1.
   *
   * @param used the fraction of the storage limit that the records use
   */
  static StoredRecord toRecord(double used) {
    return new StoredRecord(1, Integer.toString((int) (used * 100)).getBytes(US_ASCII));
  }

  static Optional<String> warning(Optional<StoredRecord> record) {
    return record
        .map(found -> new String(found.value(), US_ASCII))
        .filter(text -> text.matches("\\d{1,9}") && Integer.parseInt(text) >= WARN_FROM_PERCENT)
        .map(percent ->
            "The records use "
                + percent
                + " % of primacy.election.raft.storage-limit. At 100 %, nodes with a new name get no"
                + " session. Every node name that was ever used keeps a record, so reuse names,"
                + " and raise the limit on all voters.");
  }
}
