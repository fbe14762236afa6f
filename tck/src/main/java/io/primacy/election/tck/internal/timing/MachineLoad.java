package io.primacy.election.tck.internal.timing;

import io.primacy.election.internal.text.Plural;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Locale;

/**
 * How busy this machine is. If many threads wait for a processor, a correct store answers late, and
 * a node loses its lease.
 *
 * @param slowdown how many times slower threads run than on a free processor; 0 if not known
 * @param average the system load average of the last minute; negative if not known
 */
public record MachineLoad(double slowdown, double average, int processors) {

  public static final MachineLoad NONE = new MachineLoad(1, 0, 1);

  /*
   * The slowdown from which the machine counts as busy. The kit itself causes a slowdown of about
   * 2.
   */
  private static final double BUSY_SLOWDOWN = 4;

  /*
   * The largest stretch factor, so that a rule still ends before its timeout.
   */
  private static final double MAX_STRETCH = 5;

  /** Combines the given slowdown with the current load average. */
  static MachineLoad now(double slowdown) {
    return new MachineLoad(
        slowdown,
        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
        Runtime.getRuntime().availableProcessors());
  }

  private double loadPerProcessor() {
    return average / processors;
  }

  /** Returns whether the load could make a correct store answer too late. */
  public boolean isTooHigh() {
    return (slowdown > 0 ? slowdown : loadPerProcessor()) >= BUSY_SLOWDOWN;
  }

  /**
   * Stretches a duration in proportion to the current or recent load, in whole milliseconds.
   * Stretching begins at half of {@code BUSY_SLOWDOWN}.
   */
  public Duration stretch(Duration duration) {
    double factor = 2 * Math.max(slowdown, loadPerProcessor()) / BUSY_SLOWDOWN;
    return Duration.ofMillis(
        (long) (duration.toMillis() * Math.min(MAX_STRETCH, Math.max(1, factor))));
  }

  /** Describes the load for messages. */
  @Override
  public String toString() {
    String measured =
        slowdown > 0
            ? String.format(
                Locale.ROOT, "threads ran %.1f times slower than on a free processor, ", slowdown)
            : "";
    return measured
        + String.format(
            Locale.ROOT, "load average %.1f with %s", average, Plural.of(processors, "processor"));
  }
}
