package io.primacy.election.service.health.internal;

import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Checks that the wall clock has kept pace with the monotonic clock during a sliding window.
 *
 * <p>A wall clock that was set, or a virtual machine that was suspended, fails the check until the
 * jump has left the window. The check does not verify the time of day: a wrong but steady clock is
 * healthy.
 */
final class ClockCheck implements HealthCheck {

  private static final Setting<Duration> DRIFT =
      Setting.duration("drift", "how far the clocks may drift apart within the window")
          .withDefault(Duration.ofMillis(500));
  private static final Setting<Duration> WINDOW =
      Setting.duration("window", "how far to look back").withDefault(Duration.ofMinutes(1));

  static final CheckConfig.Type TYPE =
      new CheckConfig.Type(
          "clock",
          List.of(DRIFT, WINDOW),
          Schedule.DEFAULT,
          settings ->
              new ClockCheck(
                  Environment.system().time(), settings.get(DRIFT), settings.get(WINDOW)));

  /* Bounds memory use: readings closer together than window / MAX_READINGS are merged. */
  private static final int MAX_READINGS = 1000;

  /**
   * The time span of one or more readings, and their lowest and highest offset. An offset is the
   * wall clock minus the monotonic clock, in milliseconds.
   */
  private record Readings(long firstNanos, long lastNanos, long minOffset, long maxOffset) {

    Readings merge(long nanos, long offset) {
      return new Readings(
          firstNanos, nanos, Math.min(minOffset, offset), Math.max(maxOffset, offset));
    }
  }

  private final TimeSource time;
  private final long drift;
  private final long window;
  // Used only by check(), which one thread calls at a time.
  private final ArrayDeque<Readings> readings = new ArrayDeque<>();

  ClockCheck(TimeSource time, Duration drift, Duration window) {
    this.time = time;
    this.drift = drift.toMillis();
    this.window = window.toNanos();
  }

  @Override
  public HealthCheck.Result check(Duration timeout) {
    long now = time.nanoTime();
    long offset = time.wallMillis() - now / 1_000_000;
    while (!readings.isEmpty() && now - readings.getFirst().lastNanos() > window) {
      readings.removeFirst();
    }
    boolean merges =
        !readings.isEmpty() && now - readings.getLast().firstNanos() < window / MAX_READINGS;
    readings.addLast(
        merges ? readings.removeLast().merge(now, offset) : new Readings(now, now, offset, offset));
    long minOffset = offset;
    long maxOffset = offset;
    for (Readings bucket : readings) {
      minOffset = Math.min(minOffset, bucket.minOffset());
      maxOffset = Math.max(maxOffset, bucket.maxOffset());
    }
    long largestJump =
        offset - minOffset >= maxOffset - offset ? offset - minOffset : offset - maxOffset;
    if (Math.abs(largestJump) <= drift) {
      return HealthCheck.Result.healthy("parted by " + Math.abs(largestJump) + " ms at most");
    }
    return HealthCheck.Result.unhealthy(
        "the wall clock went "
            + Math.abs(largestJump)
            + " ms "
            + (largestJump > 0 ? "ahead of" : "behind")
            + " the monotonic clock, allowed "
            + drift
            + " ms");
  }
}
