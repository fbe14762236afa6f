package io.primacy.election.tck.sim;

import io.primacy.election.spi.TimeSource;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** The clocks of one machine, and the ways in which they deviate from the true time. */
final class MachineClock implements TimeSource {

  private static final long UPTIME_AT_START = 5_000_000_000L;

  /** Linux reports the uptime in hundredths of a second. */
  private static final long UPTIME_RESOLUTION = 10_000_000;

  /** Whether the operating system reports an uptime that includes suspensions. */
  boolean reportsUptime;

  /** A defect: all clocks stop during a suspension, so a node cannot notice it. */
  boolean hidesSuspensions;

  private final LongSupplier trueTime;
  private final double rate;
  private final long origin;
  private long suspended;
  private long wallStep;

  /**
   * @param trueTime nanoseconds since the start
   * @param rate the speed of the monotonic clock and the uptime; 1 is exact
   * @param origin the first value of the monotonic clock
   */
  MachineClock(LongSupplier trueTime, double rate, long origin) {
    this.trueTime = trueTime;
    this.rate = rate;
    this.origin = origin;
  }

  /** The monotonic clock misses this much of the true time. */
  void suspend(long nanos) {
    suspended += nanos;
  }

  void stepWallClock(long nanos) {
    wallStep += nanos;
  }

  @Override
  public long nanoTime() {
    return origin + (long) ((trueTime.getAsLong() - suspended) * rate);
  }

  @Override
  public long wallMillis() {
    return EventQueue.WALL_START_MILLIS + (elapsed() + wallStep) / 1_000_000;
  }

  @Override
  public OptionalLong uptimeNanos() {
    if (!reportsUptime) {
      return OptionalLong.empty();
    }
    long exact = UPTIME_AT_START + (long) (elapsed() * rate);
    return OptionalLong.of(exact - Math.floorMod(exact, UPTIME_RESOLUTION));
  }

  private long elapsed() {
    return trueTime.getAsLong() - (hidesSuspensions ? suspended : 0);
  }
}
