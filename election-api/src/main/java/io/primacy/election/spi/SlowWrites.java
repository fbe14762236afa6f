package io.primacy.election.spi;

import io.primacy.election.spi.BlockingBackend.Write;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Keeps other writes from delaying the renewals of the session, when all share one slow connection.
 * Confined to the thread that writes.
 *
 * <p>On a slow store, the next renewal is due as soon as the last one is confirmed. If another
 * write slips in between, two renewals span three batches, which is the whole lease if a batch
 * takes a third. So other writes wait a moment, and share the batch of the renewal.
 */
final class SlowWrites {

  private final String sessions;
  private final long leaseNanos;
  // From the last batch that changed sessions.
  private Map<String, Long> sessionVersions = Map.of();
  private long tookNanos; // The duration of the last batch that changed a record.
  private long endedAt;

  SlowWrites(String namespace, Duration lease) {
    this.sessions = namespace + "/sessions/";
    this.leaseNanos = lease.toNanos();
  }

  /**
   * @param committed the new versions by path; a batch of conflicts says nothing about the speed
   */
  void batchEnded(Map<String, Long> committed, long began, long now) {
    endedAt = now;
    if (!committed.isEmpty()) {
      tookNanos = now - began;
    }
    if (committed.keySet().stream().anyMatch(this::isSession)) {
      sessionVersions =
          committed.entrySet().stream()
              .filter(each -> isSession(each.getKey()))
              .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
  }

  /** How much longer these writes wait for the next renewal; not positive if they can start now. */
  long delayNanos(Collection<Write> waiting, long now) {
    boolean isSlow = tookNanos > leaseNanos / 8 && !sessionVersions.isEmpty();
    return isSlow && !waiting.isEmpty() && waiting.stream().noneMatch(this::isRenewal)
        ? endedAt + leaseNanos / 32 - now
        : 0;
  }

  /**
   * Whether the next batch should contain only writes of sessions. After a batch that has used up
   * half the lease, there is no time for another one like it.
   */
  boolean sessionsGoFirst(Collection<Write> waiting) {
    return tookNanos > leaseNanos / 2
        && waiting.stream().anyMatch(write -> isSession(write.path()));
  }

  boolean isSession(String path) {
    return path.startsWith(sessions);
  }

  private boolean isRenewal(Write write) {
    return Long.valueOf(write.expectedVersion()).equals(sessionVersions.get(write.path()));
  }
}
