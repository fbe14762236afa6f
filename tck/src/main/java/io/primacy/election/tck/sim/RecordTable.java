package io.primacy.election.tck.sim;

import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Versioned records in memory, with compare-and-set. All records share one sequence of versions, so
 * the version of a record also increases across a deletion. Thread-safe.
 *
 * @param <K> the key of a record
 */
final class RecordTable<K> {

  private final Map<K, StoredRecord> records = new HashMap<>();
  private long lastVersion;

  synchronized Optional<StoredRecord> read(K key) {
    return Optional.ofNullable(records.get(key))
        .map(found -> new StoredRecord(found.version(), found.value().clone()));
  }

  /** Writes a record if it has the expected version, which is 0 for an absent one. */
  synchronized WriteOutcome write(K key, long expectedVersion, byte[] value) {
    StoredRecord current = records.get(key);
    if ((current == null ? 0 : current.version()) != expectedVersion) {
      return new WriteOutcome.Conflict(read(key));
    }
    return new WriteOutcome.Committed(put(key, value));
  }

  /** Writes a record unconditionally, and returns its new version. */
  synchronized long put(K key, byte[] value) {
    records.put(key, new StoredRecord(++lastVersion, value.clone()));
    return lastVersion;
  }

  /** Returns whether the record existed. */
  synchronized boolean delete(K key) {
    return records.remove(key) != null;
  }
}
