package io.primacy.election.service.internal;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Follows the calls that read one snapshot, to tell reading from waiting for a store that is down.
 *
 * <p>The total duration cannot tell them apart, because a call is repeated until the store is back:
 * a read of 17 s can be thousands of records, or five records and an outage. But in the first case
 * answers arrive all the time, and in the second there is one long gap. Thread-safe.
 */
final class ReadProgress implements SnapshotReader.Calls {

  /** A working store answers within this time. The rest of a longer gap counts as waiting. */
  private static final long MAX_ANSWER_NANOS = Duration.ofMillis(250).toNanos();

  private final LongSupplier nanoClock;
  private final long startNanos;

  // All guarded by this.
  private int openCalls;
  private long lastEventNanos;
  private long readingNanos;
  private long longestSilenceNanos;

  ReadProgress(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.startNanos = nanoClock.getAsLong();
    this.lastEventNanos = startNanos;
  }

  @Override
  public <T> CompletionStage<T> call(String description, Supplier<CompletionStage<T>> read) {
    addOpenCalls(1);
    return read.get().whenComplete((_, _) -> addOpenCalls(-1));
  }

  private synchronized void addOpenCalls(int change) {
    longestSilenceNanos = Math.max(longestSilenceNanos, silence().toNanos());
    readingNanos = readingTime().toNanos();
    lastEventNanos = nanoClock.getAsLong();
    openCalls += change;
  }

  long startNanos() {
    return startNanos;
  }

  /** Returns for how long the store has answered none of the open calls; zero if none is open. */
  synchronized Duration silence() {
    return Duration.ofNanos(openCalls == 0 ? 0 : nanoClock.getAsLong() - lastEventNanos);
  }

  /** Returns the longest {@link #silence} that has ended. */
  synchronized Duration longestSilence() {
    return Duration.ofNanos(longestSilenceNanos);
  }

  /** Returns the time since the start, without the outages. */
  synchronized Duration readingTime() {
    long gapNanos = nanoClock.getAsLong() - lastEventNanos;
    return Duration.ofNanos(readingNanos + Math.min(gapNanos, MAX_ANSWER_NANOS));
  }
}
