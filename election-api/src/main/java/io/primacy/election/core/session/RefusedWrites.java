package io.primacy.election.core.session;

import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/**
 * Counts the writes of this process that fenced resources refused, by election. The counts are
 * published to operators, because they show that a former leader tried to write. Thread-safe.
 */
public final class RefusedWrites {

  /** The session record has a limited size, so it lists at most this many elections. */
  private static final int MAX_LISTED = 20;

  private final ConcurrentMap<String, LongAdder> counts = new ConcurrentHashMap<>();

  public void add(String election) {
    counts.computeIfAbsent(election, name -> new LongAdder()).increment();
  }

  public long count(String election) {
    LongAdder count = counts.get(election);
    return count == null ? 0 : count.sum();
  }

  /** Returns the counts of the elections with the most refused writes. */
  Map<String, Long> highestCounts() {
    if (counts.isEmpty()) {
      return Map.of();
    }
    return counts.entrySet().stream()
        .map(entry -> Map.entry(entry.getKey(), entry.getValue().sum()))
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .limit(MAX_LISTED)
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }
}
