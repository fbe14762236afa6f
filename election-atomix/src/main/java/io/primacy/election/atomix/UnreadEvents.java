package io.primacy.election.atomix;

import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A short-lived cache of the records that Atomix's change events carry. Each event causes a hint,
 * and {@link RecordMap} serves the one read that follows the hint from this cache. Entries expire,
 * because a watcher may skip that read, and a disconnected client would get no event to replace
 * them. Confined to the event loop.
 */
final class UnreadEvents {

  private static final Duration MAX_AGE = Duration.ofMillis(100);

  private record Event(StoredRecord record, long receivedAt) {}

  private final TimeSource time;
  private final Map<String, Event> byPath = new HashMap<>();

  UnreadEvents(TimeSource time) {
    this.time = time;
  }

  void put(String path, StoredRecord record) {
    byPath.put(path, new Event(record, time.nanoTime()));
  }

  /** Removes a record, and returns it unless it has expired. */
  Optional<StoredRecord> take(String path) {
    return Optional.ofNullable(byPath.remove(path))
        .filter(event -> !hasExpired(event))
        .map(Event::record);
  }

  void remove(String path) {
    byPath.remove(path);
  }

  void removeExpired() {
    byPath.values().removeIf(this::hasExpired);
  }

  void clear() {
    byPath.clear();
  }

  private boolean hasExpired(Event event) {
    return time.nanoTime() - event.receivedAt() >= MAX_AGE.toNanos();
  }
}
