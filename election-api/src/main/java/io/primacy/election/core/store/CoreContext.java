package io.primacy.election.core.store;

import io.primacy.election.Timing;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.internal.text.Advice;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.TimeSource;
import java.util.concurrent.Executor;

/**
 * What all parts of a node share: the event loop with its timers, the threads for user code, the
 * store, and the settings.
 *
 * @param store the client of the store, which is confined to the event loop
 * @param callbacks runs user code
 * @param guardLoop a watchdog loop that reports the end of a lease if the event loop hangs; its
 *     tasks neither log nor block
 * @param log logs on behalf of the threads that run user code
 */
public record CoreContext(
    StoreClient store,
    EventLoop loop,
    TimeSource time,
    Timing timing,
    Safety safety,
    Executor callbacks,
    EventLoop guardLoop,
    LogWriter log) {

  /**
   * Returns a copy of this context with another view of the event loop, such as the view for urgent
   * tasks.
   */
  public CoreContext withLoop(EventLoop other) {
    return new CoreContext(store, other, time, timing, safety, callbacks, guardLoop, log);
  }

  /** Returns the {@link Advice} to apply to every message that suggests a command. */
  public Advice advice() {
    return store.advice();
  }

  /** Returns the time on the monotonic clock, in nanoseconds. */
  public long now() {
    return time.nanoTime();
  }

  public Timer timer(Runnable action) {
    return new Timer(loop, time, action);
  }

  /**
   * Returns when another node may close a session record that has not changed since it was first
   * seen.
   */
  public long expiresAt(long firstSeen, long leaseMillis) {
    return safety.expiresAt(firstSeen, leaseMillis, timing);
  }

  public long leaseMillis() {
    return timing.lease().toMillis();
  }

  public long renewNanos() {
    return timing.renewEvery().toNanos();
  }

  /** Returns how long an orderly end of leadership waits for one more renewal of the session. */
  public long renewalWaitNanos() {
    return renewNanos() / 4;
  }

  /** Returns the delay before retrying a call that the store did not answer. */
  public long retryNanos() {
    return renewNanos() / 8;
  }

  /**
   * Returns how long a gap between two responses must be to prove an outage of the store. The next
   * read is due within a renewal interval, and a working store answers it within the call timeout.
   */
  public long outageNanos() {
    return timing.renewEvery().multipliedBy(2).plus(timing.callTimeout()).toNanos();
  }
}
