package io.primacy.election.core.locks;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.primacy.election.core.record.LockRecord;
import io.primacy.election.core.record.TurnRecord;
import io.primacy.election.core.rules.LockPace;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.RecordClient;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A node that is far from the store loses every conditional write to a busy node that is near it.
 * It then asks the others to leave that bucket alone for a moment. This is only advice, and safety
 * does not depend on it. Confined to the event loop.
 */
final class LockTurns implements RecordClient.Listener<TurnRecord> {

  private static final long UNSEEN = -1;

  private final CoreContext context;
  private final RecordClient<TurnRecord> record;
  private final Map<Integer, Long> quietUntil = new HashMap<>(); // By bucket.
  private long version = UNSEEN;

  LockTurns(String set, CoreContext context) {
    this.context = context;
    this.record = new RecordClient<>(TurnRecord.key(set), TurnRecord.FORMAT, context, false, this);
  }

  void follow() {
    if (!record.isFollowed()) {
      record.follow();
    }
  }

  /** A write of a bucket has ended, after this many conflicts in a row. */
  void wrote(int bucket, int conflicts, long roundTripNanos) {
    OptionalLong pause = LockPace.turnNanos(conflicts, roundTripNanos);
    if (pause.isPresent() && version != UNSEEN && !record.isWriting()) {
      record.write(version, new TurnRecord(bucket, NANOSECONDS.toMicros(pause.getAsLong())));
    }
  }

  /** When this node may write a bucket. */
  long readyAt(int bucket, int conflicts) {
    long now = context.now();
    return LockPace.isStarving(conflicts) ? now : quietUntil.getOrDefault(bucket, now);
  }

  void close() {
    record.close();
  }

  @Override
  public void recordSeen(long newVersion, Optional<TurnRecord> content) {
    if (version != UNSEEN && newVersion != version) {
      content.filter(turn -> turn.bucket() < LockRecord.BUCKETS).ifPresent(this::pause);
    }
    version = newVersion;
  }

  private void pause(TurnRecord turn) {
    long nanos = Math.min(MICROSECONDS.toNanos(turn.micros()), context.retryNanos());
    quietUntil.put((int) turn.bucket(), context.now() + nanos);
  }

  @Override
  public void outcomeUnknown(long expectedVersion) {} // The node asks again if it keeps losing.

  @Override
  public void unreadable() {} // The format accepts everything.

  @Override
  public void decide() {}
}
