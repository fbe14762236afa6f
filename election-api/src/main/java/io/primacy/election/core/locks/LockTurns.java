package io.primacy.election.core.locks;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.RecordClient;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps a node that is far from the store from starving. Such a node loses every conditional write
 * of a {@link LockBucket} to a busy node near the store. It then requests a <em>turn</em>: it
 * writes a {@link TurnRecord}, which asks the other nodes to pause their writes to that bucket. The
 * pause is advisory, and safety does not depend on it. Confined to the event loop.
 */
final class LockTurns implements RecordClient.Listener<TurnRecord> {

  private static final long UNSEEN = -1;

  private final CoreContext context;
  private final RecordClient<TurnRecord> record;
  private final Map<Integer, Long> pausedUntil = new HashMap<>(); // By bucket.
  // This node's pause requests that have not yet appeared in the store, by bucket.
  private final Map<Integer, TurnRecord> pendingPauseRequests = new HashMap<>();
  private long version = UNSEEN;
  // When the current run of closely spaced pause requests began; see LockPace.mayRequestTurn.
  private long runStartedAt;
  private long lastRequestAt; // When any node last requested a pause.

  LockTurns(String set, CoreContext context) {
    this.context = context;
    this.record =
        new RecordClient<>(
            TurnRecord.key(set), TurnRecord.FORMAT, context, /* urgent= */ false, this);
    this.runStartedAt = context.now();
    this.lastRequestAt = runStartedAt - context.timing().callTimeout().toNanos();
  }

  void follow() {
    if (!record.isFollowed()) {
      record.follow();
    }
  }

  /** Requests a pause if the writes to a bucket have had too many consecutive conflicts. */
  void onWriteEnded(int bucket, int conflicts, long roundTripNanos) {
    if (!LockPace.isStarving(conflicts)) {
      pendingPauseRequests.remove(bucket);
      return;
    }
    LockPace.turnNanos(conflicts, roundTripNanos)
        .ifPresent(pause ->
            pendingPauseRequests.put(bucket, new TurnRecord(bucket, NANOSECONDS.toMicros(pause))));
    TurnRecord request = pendingPauseRequests.get(bucket);
    long now = context.now();
    if (request != null
        && version != UNSEEN
        && !record.isWriting()
        && LockPace.mayRequestTurn(
            context.timing(),
            conflicts * roundTripNanos,
            now - runStartedAt,
            now - lastRequestAt)) {
      record.write(version, request);
    }
  }

  /** Returns the earliest time at which this node may write the bucket. */
  long readyAt(int bucket, int conflicts) {
    long now = context.now();
    return LockPace.isStarving(conflicts) ? now : pausedUntil.getOrDefault(bucket, now);
  }

  void close() {
    record.close();
  }

  @Override
  public void recordSeen(long newVersion, Optional<TurnRecord> content) {
    if (version != UNSEEN && newVersion != version) {
      if (LockPace.endsRun(context.timing(), context.now() - lastRequestAt)) {
        runStartedAt = context.now();
      }
      lastRequestAt = context.now();
      content.filter(turn -> turn.bucket() < LockRecord.BUCKETS).ifPresent(this::pause);
    }
    version = newVersion;
  }

  /*
   * Pauses writes to the requested bucket. The distant node needs more than two round trips: one to
   * learn the latest version, and one to write. The pause is capped at a call timeout, which leaves
   * this node's lock requests half of their store timeout.
   */
  private void pause(TurnRecord turn) {
    long maxPauseNanos = context.timing().callTimeout().toNanos();
    long nanos = Math.min(MICROSECONDS.toNanos(turn.micros()), maxPauseNanos);
    pendingPauseRequests.remove((int) turn.bucket(), turn);
    // A near node's short pause must not end the long one of a distant node.
    pausedUntil.merge(
        (int) turn.bucket(), context.now() + nanos, (old, next) -> next - old > 0 ? next : old);
  }

  @Override
  public void outcomeUnknown(long expectedVersion) {} // The node asks again if it keeps losing.

  @Override
  public void unreadable() {} // The format accepts everything.

  @Override
  public void decide() {}
}
