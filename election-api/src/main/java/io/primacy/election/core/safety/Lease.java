package io.primacy.election.core.safety;

import io.primacy.election.Renewals;
import io.primacy.election.core.safety.Lease.Moment;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The time until which this process may rely on its session.
 *
 * <p>The event loop extends the lease, and any thread may read it. Once any thread has seen it
 * expired, it stays expired: a renewal that is confirmed too late extends nothing, so no leadership
 * ever resumes.
 *
 * <p>The lease counts from the moment when the last confirmed renewal was sent, on the monotonic
 * clock, which can stop while a machine is suspended. The wall clock, which is cheap to read,
 * reveals that this may have happened. The machine's uptime then shows how long it was suspended,
 * and the lease is shortened by that time. If the uptime is unknown, the lease ends as soon as it
 * has expired on either clock. Neither the wall clock nor the uptime can extend a lease.
 */
public final class Lease {

  /** Two healthy clocks can differ by this much, because the wall clock is rounded and slewed. */
  private static final long CLOCK_TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** How far {@link TimeSource#uptimeNanos} can lag behind the real uptime. */
  private static final long UPTIME_RESOLUTION_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * A moment on the clocks of this machine.
   *
   * @param nanos on the monotonic clock; compare by difference only, because it may overflow
   * @param wallMillis on the wall clock
   * @param suspended a lower bound for the uptime minus the monotonic clock, in nanoseconds. It
   *     grows while the machine is suspended. Empty if the uptime is not known
   */
  public record Moment(long nanos, long wallMillis, OptionalLong suspended) {

    public static Moment now(TimeSource time) {
      // The uptime is read first, so that the difference is never overestimated.
      OptionalLong uptime = time.uptimeNanos();
      long nanos = time.nanoTime();
      return new Moment(
          nanos,
          time.wallMillis(),
          uptime.isPresent() ? OptionalLong.of(uptime.getAsLong() - nanos) : uptime);
    }

    /** Returns a later moment, assuming that the machine is not suspended in between. */
    private Moment plus(long length) {
      return new Moment(
          nanos + length, wallMillis + TimeUnit.NANOSECONDS.toMillis(length), suspended);
    }

    /**
     * Returns how long the machine has been suspended since this moment, rounded up to be safe.
     * Empty if that is not known.
     */
    OptionalLong suspendedNanosSince(TimeSource time) {
      // The monotonic clock is read first, so that the result is never underestimated.
      long now = time.nanoTime();
      OptionalLong uptime = time.uptimeNanos();
      if (suspended.isEmpty() || uptime.isEmpty()) {
        return OptionalLong.empty();
      }
      long length = uptime.getAsLong() + UPTIME_RESOLUTION_NANOS - now - suspended.getAsLong();
      // A negative result means that the uptime comes from another machine.
      return length < 0 ? OptionalLong.empty() : OptionalLong.of(length);
    }
  }

  private final TimeSource time;
  private final Runnable onClockJump;
  private final AtomicReference<@Nullable Moment> expiry; // Null when the lease has expired.
  private volatile Statistics statistics; // Written by the event loop.
  private volatile Renewal lastRenewal; // Written by the event loop.

  /** The last confirmed renewal: when it was sent, and the lease that it contains. */
  public record Renewal(Moment sent, long lengthNanos) {}

  /**
   * Starts a lease for a write that the store has confirmed.
   *
   * @param onClockJump called on any thread, when the wall clock was set or the machine was
   *     suspended. A hypervisor that stops all clocks also sets the wall clock later, so only a
   *     renewal can show that no other node leads
   */
  public Lease(TimeSource time, long lengthNanos, Moment start, Runnable onClockJump) {
    this.time = time;
    this.onClockJump = onClockJump;
    this.lastRenewal = new Renewal(start, lengthNanos);
    this.expiry = new AtomicReference<>(start.plus(lengthNanos));
    this.statistics = new Statistics(0, 0, 0, lengthNanos, lengthNanos);
  }

  /** Returns whether the lease is valid at the time of the call. Allocates no memory. */
  public boolean holds() {
    return remainingNanos() > 0;
  }

  /** Returns the remaining time on whichever clock leaves less, or 0 if the lease has ended. */
  public long remainingNanos() {
    while (true) {
      Moment until = expiry.get();
      if (until == null) {
        return 0;
      }
      long monotonic = until.nanos() - time.nanoTime();
      long wall = TimeUnit.MILLISECONDS.toNanos(until.wallMillis() - time.wallMillis());
      // If the wall clock has run ahead, the machine may have been suspended.
      if (monotonic > 0
          && monotonic - wall > CLOCK_TOLERANCE_NANOS
          && correctForSuspension(until)) {
        continue;
      }
      long left = Math.min(monotonic, wall);
      if (left > 0) {
        return left;
      }
      if (expiry.compareAndSet(until, null)) {
        return 0;
      }
    }
  }

  /**
   * Call this when the two clocks disagree. Shortens the lease by the time that the machine was
   * suspended, and restates its end on the wall clock. Returns false if that time is not known.
   */
  private boolean correctForSuspension(Moment until) {
    OptionalLong suspended = until.suspendedNanosSince(time);
    if (suspended.isEmpty()) {
      return false;
    }
    long length = suspended.getAsLong();
    long nanos = until.nanos() - length;
    long left = nanos - time.nanoTime();
    Moment corrected =
        new Moment(
            nanos,
            time.wallMillis() + TimeUnit.NANOSECONDS.toMillis(left),
            OptionalLong.of(until.suspended().orElseThrow() + length));
    if (expiry.compareAndSet(
        until, corrected)) { // Otherwise another thread has changed the expiry.
      onClockJump.run();
    }
    return true;
  }

  /** Returns the last confirmed renewal, even after the lease has ended. */
  public Renewal lastRenewal() {
    return lastRenewal;
  }

  /**
   * Extends the lease after a later renewal was confirmed. Returns false if it had expired.
   *
   * @param lengthNanos the lease in this renewal
   */
  public boolean extend(Moment sent, long lengthNanos) {
    Moment later = sent.plus(lengthNanos);
    while (true) {
      long headroom = remainingNanos();
      Moment until = expiry.get();
      if (until == null || headroom == 0) {
        return false;
      }
      if (sent.nanos() - lastRenewal.sent().nanos() <= 0) {
        return true; // This renewal has already been counted.
      }
      // A shorter lease never moves the expiry to an earlier time.
      Moment end = later.nanos() - until.nanos() < 0 ? until : later;
      if (expiry.compareAndSet(until, end)) {
        long growth = Math.max(0, lengthNanos - lastRenewal.lengthNanos());
        lastRenewal = new Renewal(sent, lengthNanos);
        statistics = statistics.withRenewal(time.nanoTime() - sent.nanos(), headroom, growth);
        return true;
      }
    }
  }

  public void end() {
    expiry.set(null);
  }

  public Renewals renewals() {
    return statistics.view();
  }

  /**
   * Statistics on the renewals of one session. A renewal's headroom is the lease time that was left
   * when it was confirmed. The minimum headroom is kept for the current and the previous period of
   * {@link Renewals#REMEMBERED} renewals.
   */
  private record Statistics(
      long count, long totalNanos, long lastNanos, long minHeadroom, long previousMinHeadroom) {

    /**
     * Adds a renewal. If the lease has grown, earlier headrooms are raised by the same amount, to
     * stay comparable.
     */
    Statistics withRenewal(long latencyNanos, long headroomNanos, long growthNanos) {
      boolean newPeriod = count > 0 && count % Renewals.REMEMBERED == 0;
      return new Statistics(
          count + 1,
          totalNanos + latencyNanos,
          latencyNanos,
          growthNanos + (newPeriod ? headroomNanos : Math.min(minHeadroom, headroomNanos)),
          growthNanos + (newPeriod ? minHeadroom : previousMinHeadroom));
    }

    Renewals view() {
      return new Renewals(
          count,
          Duration.ofNanos(totalNanos),
          Duration.ofNanos(lastNanos),
          Duration.ofNanos(Math.min(minHeadroom, previousMinHeadroom)));
    }
  }
}
