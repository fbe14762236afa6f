package io.primacy.election.node.http;

import io.primacy.election.SessionView;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Detects a hung event loop. The loop marks a session as closed when its lease expires, so a
 * session that stays open afterwards means that the loop is not running. A process that resumes
 * after a pause briefly looks the same, so it takes two observations, one lease apart.
 */
final class LoopMonitor {

  private final LongSupplier nanoClock;
  private final long lease;

  // All guarded by this.
  private boolean suspected;
  private long incarnation;
  private long suspectedSince;

  LoopMonitor(LongSupplier nanoClock, Duration lease) {
    this.nanoClock = nanoClock;
    this.lease = lease.toNanos();
  }

  /** Observes the session once more. Returns false if the event loop hangs. */
  synchronized boolean checkLoopIsRunning(SessionView session) {
    boolean overdue = session.state() == SessionView.State.OPEN && session.remaining().isZero();
    long now = nanoClock.getAsLong();
    if (!overdue) {
      suspected = false;
    } else if (!suspected || session.incarnation() != incarnation) {
      suspected = true;
      incarnation = session.incarnation();
      suspectedSince = now;
    }
    return !suspected || now - suspectedSince < lease;
  }
}
