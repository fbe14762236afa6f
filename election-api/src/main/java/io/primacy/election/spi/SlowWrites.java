package io.primacy.election.spi;

import io.primacy.election.spi.BlockingBackend.Write;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the batches of a connection so that other writes do not delay the renewals of the
 * session, even if the store is slow. Confined to the thread that writes.
 *
 * <p>On a slow store, the next renewal is due as soon as the last one is confirmed. If another
 * write slips in between, two renewals span three batches, which is the whole lease if a batch
 * takes a third. So other writes wait a moment, and share the batch of the renewal.
 *
 * <p>Sharing does not help if each row is slow, for example because of a trigger. A first batch of
 * two rows reveals that. Writes then go one at a time, with two renewals after every other write:
 * the first has waited behind that write, and only the second leaves time for another one.
 */
final class SlowWrites {

  /** What a slow store spends its time on. */
  private enum Cost {
    UNKNOWN,
    PER_BATCH,
    PER_ROW
  }

  private static final int RENEWALS_BETWEEN_SLOW_ROWS = 2;

  private final String sessions;
  private final String ownSession;
  private final long leaseNanos;
  // From the last batch that changed sessions.
  private Map<String, Long> sessionVersions = Map.of();
  private long tookNanos; // The duration of the last batch that changed a record.
  private long endedAt;
  private Cost cost = Cost.UNKNOWN;
  private int renewalsOwed;
  private boolean hasSharedBatchFailed;

  SlowWrites(String namespace, String node, Duration lease) {
    this.sessions = namespace + "/sessions/";
    this.ownSession = sessions + node;
    this.leaseNanos = lease.toNanos();
  }

  /** The writes to execute now, at most one of each record. Those of sessions come first. */
  List<Write> nextBatch(Collection<Write> waiting, int limit) {
    Set<String> paths = new HashSet<>();
    List<Write> all =
        waiting.stream()
            .filter(write -> paths.add(write.path()))
            .sorted(Comparator.comparing(write -> !isSession(write.path())))
            .toList();
    if (cost == Cost.PER_ROW) {
      boolean isTurnOfRenewal = renewalsOwed > 0;
      return all.stream()
          .min(Comparator.comparing(write -> isOwnSession(write) != isTurnOfRenewal))
          .stream()
          .toList();
    }
    // After a batch that has used up half the lease, there is no time for another one like it.
    // And the write that made a batch fail, for example of a locked row, must not do so again.
    boolean onlySessions =
        (tookNanos > leaseNanos / 2 || hasSharedBatchFailed)
            && paths.stream().anyMatch(this::isSession);
    return all.stream()
        .filter(write -> !onlySessions || isSession(write.path()))
        .limit(isSlow() && cost == Cost.UNKNOWN ? 2 : limit)
        .toList();
  }

  /** How much longer these writes wait for the next renewal; not positive if they can start now. */
  long delayNanos(Collection<Write> waiting, long now) {
    boolean awaitsRenewal =
        cost == Cost.PER_ROW
            ? renewalsOwed > 0 && waiting.stream().noneMatch(this::isOwnSession)
            : isSlow() && waiting.stream().noneMatch(this::isRenewal);
    return awaitsRenewal && !waiting.isEmpty() ? endedAt + leaseNanos / 32 - now : 0;
  }

  /**
   * @param committed the new versions by path; a batch of conflicts says nothing about the speed
   */
  void batchEnded(Collection<Write> batch, Map<String, Long> committed, long began, long now) {
    endedAt = now;
    hasSharedBatchFailed &= batch.stream().noneMatch(this::isOwnSession);
    if (committed.isEmpty()) {
      return;
    }
    if (isSlow() && cost == Cost.UNKNOWN && committed.size() > 1 && isOneStatement(batch)) {
      cost = now - began > tookNanos / 2 * 3 ? Cost.PER_ROW : Cost.PER_BATCH;
    }
    tookNanos = now - began;
    if (committed.keySet().stream().anyMatch(this::isSession)) {
      sessionVersions =
          committed.entrySet().stream()
              .filter(each -> isSession(each.getKey()))
              .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
    boolean isOnlyRenewal = committed.keySet().equals(Set.of(ownSession));
    renewalsOwed = isOnlyRenewal ? Math.max(0, renewalsOwed - 1) : RENEWALS_BETWEEN_SLOW_ROWS;
    if (!isSlow()) {
      cost = Cost.UNKNOWN;
    }
  }

  void batchFailed(Collection<Write> batch, long began, long now) {
    hasSharedBatchFailed |= batch.size() > 1;
    // A client library gives up a batch of slow rows before its duration is known.
    boolean tookLonger = now - began > tookNanos;
    if (isSlow()
        && cost == Cost.UNKNOWN
        && batch.size() > 1
        && isOneStatement(batch)
        && tookLonger) {
      cost = Cost.PER_ROW;
      renewalsOwed = RENEWALS_BETWEEN_SLOW_ROWS;
    }
  }

  boolean isSlow() {
    return tookNanos > leaseNanos / 8 && !sessionVersions.isEmpty();
  }

  /* Creating some records and replacing others takes two statements. */
  private static boolean isOneStatement(Collection<Write> batch) {
    return batch.stream().map(write -> write.expectedVersion() == 0).distinct().count() == 1;
  }

  private boolean isSession(String path) {
    return path.startsWith(sessions);
  }

  private boolean isOwnSession(Write write) {
    return write.path().equals(ownSession);
  }

  private boolean isRenewal(Write write) {
    return Long.valueOf(write.expectedVersion()).equals(sessionVersions.get(write.path()));
  }
}
