package io.primacy.election.service;

import io.primacy.election.ConfigurationException;
import io.primacy.election.internal.admin.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Limits for starting and stopping components: section {@code primacy.lifecycle}.
 *
 * @param startLimit how long one component may take to start
 * @param stopLimit how long one component may take to stop, or to abort its start
 * @param whenStuck what happens if a component takes longer to stop
 */
public record LifecycleSettings(Duration startLimit, Duration stopLimit, WhenStuck whenStuck) {

  /** Creates the settings. A limit of more than 100 years is shortened to that. */
  public LifecycleSettings {
    startLimit = Durations.capped(startLimit);
    stopLimit = Durations.capped(stopLimit);
  }

  /** What happens if a component does not stop in time. */
  public enum WhenStuck {
    /**
     * The component is reported. Until it has stopped, a planned handover waits, and this node does
     * not lead the election again.
     */
    REPORT,
    /**
     * The process halts immediately, without closing anything, before another node can take over.
     * All components together therefore have nine tenths of the drain limit to stop, and never
     * longer than the lease. If the leadership was lost, they have {@code timing.margin}.
     *
     * <p>A blocked log delays the halt: Primacy waits 250 ms for its event loop, 500 ms for the
     * log, and 100 ms for its last line. A log that is only slow can take 500 ms for each line.
     */
    HALT
  }

  /**
   * Checks that all components of an election can stop one after the other while the leadership is
   * still held. If the stop limit is at least the drain limit, the drain limit applies to all
   * components together, and there is nothing to check.
   *
   * @param components the number of components for each election
   * @throws ConfigurationException listing every election whose components could take too long
   */
  void requireTimeToStop(Duration drainLimit, Map<String, Integer> components) {
    if (stopLimit.compareTo(drainLimit) >= 0) {
      return;
    }
    List<String> problems = new ArrayList<>();
    new TreeMap<>(components)
        .forEach((election, count) -> {
          Duration total = stopLimit.multipliedBy(count);
          if (total.compareTo(drainLimit) > 0) {
            problems.add(
                "primacy.lifecycle.stop-limit = "
                    + stopLimit.toMillis()
                    + (count == 1
                        ? "ms for the only component"
                        : "ms for each of the " + count + " components")
                    + " of '"
                    + election
                    + "' is "
                    + total.toMillis()
                    + "ms, longer than primacy.election.timing.drain-limit ("
                    + drainLimit.toMillis()
                    + "ms), after which the leadership is over. Shorten it, or"
                    + " lengthen the drain limit.");
          }
        });
    if (!problems.isEmpty()) {
      throw new ConfigurationException(problems);
    }
  }

  /**
   * Returns the defaults: one minute to start, the drain limit to stop, and {@link
   * WhenStuck#REPORT}.
   */
  public static LifecycleSettings defaults(Duration drainLimit) {
    return new LifecycleSettings(Duration.ofMinutes(1), drainLimit, WhenStuck.REPORT);
  }
}
