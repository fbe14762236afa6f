package io.primacy.lab.torture;

import io.primacy.lab.cluster.Check;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of a run.
 *
 * @param store its title
 * @param leases the leader's lease at the start of each window
 * @param longestQuietGap the longest time without an accepted append in periods without faults
 * @param longestRecovery the longest time from the end of a fault until a node leads, including the
 *     start of processes
 * @param failure why the run ended early; empty if it did not
 */
record TortureResult(
    String store,
    FaultSchedule schedule,
    List<Duration> leases,
    Map<String, Effect> faults,
    Figures figures,
    Duration longestQuietGap,
    Duration longestRecovery,
    List<Check> checks,
    Optional<String> failure,
    Duration duration) {

  boolean held() {
    return failure.isEmpty() && checks.stream().allMatch(Check::held);
  }

  /**
   * The effect of one kind of fault.
   *
   * @param longestGap the longest time without an accepted append, from the start of the fault
   *     until a node leads after its repair; empty if it never occurred alone
   */
  record Effect(int times, Optional<Duration> longestGap) {

    static final Effect NONE = new Effect(0, Optional.empty());

    Effect add(Optional<Duration> gap) {
      return new Effect(
          times + 1, Stream.concat(longestGap.stream(), gap.stream()).max(Duration::compareTo));
    }
  }

  /**
   * The append statistics up to a certain time.
   *
   * @param lease the leader's lease
   * @param leaders the number of leaderships that have appended
   */
  record Figures(
      String leader, Duration lease, int leaders, long highestToken, long accepted, long refused) {}
}
