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

  private final long stallTimeoutNanos;
  private final long startTimeoutNanos;
  private final long maxCheckGapNanos;

  // All guarded by this.
  private long timerStart; // The last heartbeat, or the last reset of the timer.
  private long lastCheck;
  private long timeoutNanos;

  /** Monitors a process that starts now. */
  HeartbeatMonitor(WatchdogConfig config, long now) {
    this.stallTimeoutNanos = config.stallLimit().toNanos();
    this.startTimeoutNanos = config.startLimit().toNanos();
    this.maxCheckGapNanos = stallTimeoutNanos / 2;
    this.timerStart = now;
    this.lastCheck = now;
    this.timeoutNanos = startTimeoutNanos;
  }

  /** Records a heartbeat. */
  synchronized void onHeartbeat(long now) {
    timerStart = now;
    timeoutNanos = stallTimeoutNanos;
  }

  /** Records that the process has closed its elections, and must exit soon. */
  synchronized void onClosed(long now) {
    timerStart = now;
    timeoutNanos = EXIT_TIMEOUT.toNanos();
  }

  /** Returns the time since the last heartbeat if it exceeds the timeout, otherwise zero. */
  synchronized Duration stalledFor(long now) {
    // A long gap between two checks means that the supervisor itself was paused.
    if (now - lastCheck > maxCheckGapNanos) {
      timerStart = now;
    }
    lastCheck = now;
    return now - timerStart >= timeoutNanos ? Duration.ofNanos(now - timerStart) : Duration.ZERO;
  }
}
