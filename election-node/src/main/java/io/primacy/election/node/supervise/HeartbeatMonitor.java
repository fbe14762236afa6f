package io.primacy.election.node.supervise;

import io.primacy.election.node.config.WatchdogConfig;
import java.time.Duration;

/**
 * Decides from the last heartbeat whether a process hangs. All times come from the same monotonic
 * clock. Thread-safe.
 *
 * <p>If the supervisor itself was paused, the process gets the full timeout again.
 */
final class HeartbeatMonitor {

  /** The time that a process has to exit after it has closed its elections. */
  static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);

  private final long stallNanos;
  private final long startNanos;
  private final long longestGap;

  // All guarded by this.
  private long since; // The last heartbeat, or the last reset of the timer.
  private long lookedAt;
  private long limit;

  /** Monitors a process that starts now. */
  HeartbeatMonitor(WatchdogConfig config, long now) {
    this.stallNanos = config.stallLimit().toNanos();
    this.startNanos = config.startLimit().toNanos();
    this.longestGap = stallNanos / 2;
    this.since = now;
    this.lookedAt = now;
    this.limit = startNanos;
  }

  /** Records a heartbeat. */
  synchronized void beat(long now) {
    since = now;
    limit = stallNanos;
  }

  /** Records that the process has closed its elections, and must exit soon. */
  synchronized void closed(long now) {
    since = now;
    limit = EXIT_TIMEOUT.toNanos();
  }

  /** Returns the time since the last heartbeat if it exceeds the timeout, otherwise zero. */
  synchronized Duration silentTooLong(long now) {
    // A long gap between two checks means that the supervisor itself was paused.
    if (now - lookedAt > longestGap) {
      since = now;
    }
    lookedAt = now;
    return now - since >= limit ? Duration.ofNanos(now - since) : Duration.ZERO;
  }
}
