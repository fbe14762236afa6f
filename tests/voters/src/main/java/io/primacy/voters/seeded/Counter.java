package io.primacy.voters.seeded;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.voters.LocalVoters;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;

/** A record that clients raise by one. A number that is acknowledged twice proves a lost write. */
final class Counter {

  /** Large enough to fill the log, so that voters need snapshots. */
  private static final int BYTES = 6000;

  private static final String NAME = "counter";

  private final Trace trace;
  private final NavigableSet<Long> acknowledged = new ConcurrentSkipListSet<>(Set.of(0L));
  private final Map<String, String> outcomes = new ConcurrentHashMap<>();

  Counter(Trace trace) {
    this.trace = trace;
  }

  /** Tries once, and returns whether the write was acknowledged. */
  boolean raise(String voter, ElectionBackend backend) {
    long before = acknowledged.last();
    try {
      Optional<StoredRecord> found = LocalVoters.read(backend, NAME);
      long next = found.map(record -> ByteBuffer.wrap(record.value()).getLong()).orElse(0L) + 1;
      byte[] value = ByteBuffer.allocate(BYTES).putLong(next).array();
      WriteOutcome outcome =
          backend
              .write(LocalVoters.key(NAME), found.map(StoredRecord::version).orElse(0L), value)
              .toCompletableFuture()
              .join();
      outcomes.put(
          voter, outcome instanceof WriteOutcome.Conflict ? "conflict" : outcome.toString());
      boolean committed = outcome instanceof WriteOutcome.Committed;
      if (committed && (!acknowledged.add(next) || next <= before)) {
        trace.violated("%s acknowledged %d after %d".formatted(voter, next, acknowledged.last()));
      }
      return committed;
    } catch (CompletionException | IllegalStateException e) {
      outcomes.put(voter, e.toString());
      return false;
    }
  }

  long value() {
    return acknowledged.last();
  }

  @Override
  public String toString() {
    return "the counter is at " + acknowledged.last() + ", and the last outcomes are " + outcomes;
  }
}
