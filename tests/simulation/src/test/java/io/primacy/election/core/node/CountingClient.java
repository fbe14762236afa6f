package io.primacy.election.core.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Increments counters, one at a time, and checks that the backend behaves like a single store. An
 * election can hide a lost write or a version that goes back, but a counter cannot.
 */
final class CountingClient {

  private final ElectionBackend backend;
  private final MoveChecker checker;
  private final Map<RecordKey, Long> versions = new HashMap<>();

  CountingClient(ElectionBackend backend, MoveChecker checker) {
    this.backend = backend;
    this.checker = checker;
  }

  void increment(RecordKey key, Runnable then) {
    backend
        .read(key)
        .whenComplete((found, failure) -> {
          if (failure == null) {
            write(key, found, then);
          } else {
            then.run();
          }
        });
  }

  private void write(RecordKey key, Optional<StoredRecord> found, Runnable then) {
    long expected = saw(key, found);
    long next = value(found) + 1;
    long confirmed = checker.counter(key);
    byte[] bytes = Long.toString(next).getBytes(UTF_8);
    backend
        .write(key, expected, bytes)
        .thenAccept(outcome -> {
          if (outcome instanceof WriteOutcome.Committed committed) {
            saw(key, Optional.of(new StoredRecord(committed.version(), bytes)));
            checker.incremented(key, next);
          } else if (outcome instanceof WriteOutcome.Conflict conflict) {
            saw(key, conflict.current());
            checker.require(value(conflict.current()) >= confirmed, "LOST WRITE in " + key);
          }
          then.run();
        });
  }

  private long saw(RecordKey key, Optional<StoredRecord> found) {
    long version = found.map(StoredRecord::version).orElse(0L);
    long before = versions.getOrDefault(key, 0L);
    checker.require(version >= before, "VERSION of " + key + ": " + version + " after " + before);
    versions.put(key, version);
    return version;
  }

  private static long value(Optional<StoredRecord> found) {
    return found.map(record -> Long.parseLong(new String(record.value(), UTF_8))).orElse(0L);
  }
}
