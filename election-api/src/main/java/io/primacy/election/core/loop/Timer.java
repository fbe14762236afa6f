package io.primacy.election.core.loop;

import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A resettable one-shot timer on the event loop. Setting it again replaces the earlier time.
 * Confined to the loop.
 */
public final class Timer {

  /** A time that never comes. */
  public static final long NEVER = Long.MAX_VALUE;

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final EventLoop loop;
  private final TimeSource time;
  private final Runnable action;
  private @Nullable Registration pending;
  private long dueNanos;

  public Timer(EventLoop loop, TimeSource time, Runnable action) {
    this.loop = loop;
    this.time = time;
    this.action = action;
  }

  /** Returns the earlier of two times, each of which can be {@link #NEVER}. */
  public static long earlier(long one, long other) {
    if (one == NEVER || other == NEVER) {
      return one == NEVER ? other : one;
    }
    // Compare by subtraction, because the monotonic clock can overflow.
    return one - other < 0 ? one : other;
  }

  /** Sets the timer to a time on the monotonic clock; {@link #NEVER} turns it off. */
  public void set(long nanos) {
    if (pending != null) {
      if (dueNanos == nanos) {
        return;
      }
      pending.close();
      pending = null;
    }
    if (nanos == NEVER) {
      return;
    }
    dueNanos = nanos;
    Duration delay = Duration.ofNanos(Math.max(0, nanos - time.nanoTime()));
    pending = loop.schedule(delay, this::run);
  }

  /** Sets the timer if it is off or set to a later time. */
  public void setNoLaterThan(long nanos) {
    if (pending == null || nanos - dueNanos < 0) {
      set(nanos);
    }
  }

  /** Returns the time for which the timer was last scheduled. */
  public long dueAt() {
    return dueNanos;
  }

  private void run() {
    pending = null;
    boolean returned = false;
    try {
      action.run();
      returned = true;
    } finally {
      if (!returned) {
        setNoLaterThan(time.nanoTime() + RETRY_NANOS); // The action threw, so it is retried.
      }
    }
  }
}
