package io.primacy.election.core.locks;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.RecordClient;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A node that is far from the store loses every conditional write to a busy node that is near it.
 * It then asks the others to leave that bucket alone for a moment. This is only advice, and safety
 * does not depend on it. Confined to the event loop.
 */
final class LockTurns implements RecordClient.Listener<TurnRecord> {

  private static final long UNSEEN = -1;

  private final CoreContext context;
  private final RecordClient<TurnRecord> record;
  private final Map<Integer, Long> pausedUntil = new HashMap<>(); // By bucket.
  // Own requests, by bucket.
  private final Map<Integer, TurnRecord> pendingPauseRequests = new HashMap<>();
  private long version = UNSEEN;
  private long runBegan;
  private long lastRequest; // Of any node.

  LockTurns(String set, CoreContext context) {
    this.context = context;
    this.record = new RecordClient<>(TurnRecord.key(set), TurnRecord.FORMAT, context, false, this);
    this.runBegan = context.now();
    this.lastRequest = runBegan - context.timing().callTimeout().toNanos();
  }

  void follow() {
    if (!record.isFollowed()) {
      record.follow();
    }
  }

  /** A write of a bucket has ended, after this many conflicts in a row. */
  void onWriteEnded(int bucket, int conflicts, long roundTripNanos) {
    if (!LockPace.isStarving(conflicts)) {
      pendingPauseRequests.remove(bucket);
      return;
    }
    LockPace.turnNanos(conflicts, roundTripNanos)
        .ifPresent(
            pause ->
                pendingPauseRequests.put(
                    bucket, new TurnRecord(bucket, NANOSECONDS.toMicros(pause))));
    TurnRecord request = pendingPauseRequests.get(bucket);
    long now = context.now();
    if (request != null
        && version != UNSEEN
        && !record.isWriting()
        && LockPace.mayAsk(
            context.timing(), conflicts * roundTripNanos, now - runBegan, now - lastRequest)) {
      record.write(version, request);
    }
  }

  /** When this node may write a bucket. */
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
      if (LockPace.endsRun(context.timing(), context.now() - lastRequest)) {
        runBegan = context.now();
      }
      lastRequest = context.now();
      content.filter(turn -> turn.bucket() < LockRecord.BUCKETS).ifPresent(this::pause);
    }
    version = newVersion;
  }

  /*
   * The distant node needs more than two of its round trips: one to learn the last version, and one
   * to write. The limit leaves a request of this node half of its time for the store.
   */
  private void pause(TurnRecord turn) {
    long longest = context.timing().callTimeout().toNanos();
    long nanos = Math.min(MICROSECONDS.toNanos(turn.micros()), longest);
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
