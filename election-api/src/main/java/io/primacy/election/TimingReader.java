package io.primacy.election;

import static io.primacy.election.ConfigSections.PREFIX;
import static io.primacy.election.internal.admin.GeneralSettings.AUTO;
import static io.primacy.election.internal.admin.GeneralSettings.CALL_TIMEOUT;
import static io.primacy.election.internal.admin.GeneralSettings.CLOCK_DRIFT;
import static io.primacy.election.internal.admin.GeneralSettings.DRAIN_LIMIT;
import static io.primacy.election.internal.admin.GeneralSettings.LEASE;
import static io.primacy.election.internal.admin.GeneralSettings.LONGEST_LEASE;
import static io.primacy.election.internal.admin.GeneralSettings.MARGIN;
import static io.primacy.election.internal.admin.GeneralSettings.RENEW_EVERY;
import static io.primacy.election.internal.admin.GeneralSettings.SHORTEST_LEASE;
import static io.primacy.election.internal.admin.GeneralSettings.STAGGER;

import io.primacy.election.ConfigurationException.Problem;
import io.primacy.election.internal.admin.GeneralSettings;
import io.primacy.election.spi.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads the settings below {@code primacy.election.timing}. The lease is either fixed, or adapts
 * between two bounds if it is {@code auto}. The other durations have defaults that are derived from
 * the lease, or from its upper bound.
 */
final class TimingReader {

  private static final String SECTION = "timing.";

  private final Settings general;
  private final Set<String> keys;
  private final boolean isAdaptive;

  /**
   * Whether every timing setting was understood. After {@code lease = 1 minit}, the lease has its
   * default, and comparing the other durations with that would report problems that do not exist.
   */
  private final boolean allParsed;

  private final Duration lease;
  private final Duration renewEvery;
  private final Duration callTimeout;
  private final double drift;
  private final Duration margin;
  private final Duration stagger;
  private final Duration drainLimit;

  /**
   * @param keys the general settings that the user has written
   * @param earlierProblems what was found while those settings were parsed
   */
  TimingReader(Settings general, Set<String> keys, List<Problem> earlierProblems) {
    this.general = general;
    this.keys = keys;
    this.isAdaptive = general.get(LEASE).equals(AUTO);
    this.allParsed =
        earlierProblems.stream()
            .noneMatch(each -> GeneralSettings.fullKey(each.key()).startsWith(PREFIX + SECTION));
    this.lease = general.get(isAdaptive ? LONGEST_LEASE : LEASE);
    Timing defaults = Timing.ofLease(Timing.isValidLease(lease) ? lease : Duration.ofSeconds(10));
    this.renewEvery = general.find(RENEW_EVERY).orElse(defaults.renewEvery());
    this.callTimeout = general.find(CALL_TIMEOUT).orElse(defaults.callTimeout());
    this.drift = general.find(CLOCK_DRIFT).orElse(defaults.clockDrift());
    this.margin = general.find(MARGIN).orElse(defaults.margin());
    this.stagger = general.find(STAGGER).orElse(defaults.stagger());
    this.drainLimit = general.find(DRAIN_LIMIT).orElse(defaults.drainLimit());
  }

  /** Returns the configured timing. Call this only if the configuration has no problems. */
  Timing timing() {
    return new Timing(lease, renewEvery, callTimeout, drift, margin, stagger, drainLimit);
  }

  /** Returns the lower bound of an adaptive lease, or empty for a fixed lease. */
  Optional<Duration> shortestLease() {
    return isAdaptive ? Optional.of(general.get(SHORTEST_LEASE)) : Optional.empty();
  }

  /** Returns the values that are out of bounds, or that contradict each other. */
  List<Problem> problems() {
    List<Problem> problems = new ArrayList<>();
    if (allParsed) {
      problems.addAll(isAdaptive ? adaptiveLeaseProblems() : fixedLeaseProblems());
    }
    List<Problem> ofDurations =
        Timing.outOfBounds(lease, renewEvery, callTimeout, drift, margin, stagger, drainLimit);
    if (ofDurations.isEmpty() && allParsed) {
      ofDurations = Timing.contradictions(lease, renewEvery, callTimeout);
    }
    ofDurations.forEach(each -> problems.add(isAdaptive ? restateForLongestLease(each) : each));
    return problems;
  }

  /** Returns a problem for each timing key, for a program that sets the timing in its code. */
  List<Problem> rejectAllKeys() {
    String complaint = " is set, but the program already sets the timing: remove one of the two.";
    return keys.stream()
        .filter(key -> key.startsWith(SECTION))
        .map(key -> problem(key, complaint))
        .toList();
  }

  private List<Problem> adaptiveLeaseProblems() {
    if (!Timing.isValidLease(lease)) {
      return List.of(); // It is reported as out of bounds.
    }
    Duration shortest = general.get(SHORTEST_LEASE);
    if (keys.contains(SHORTEST_LEASE.name())) {
      return Timing.shortestLeaseProblems(shortest, lease);
    }
    if (lease.compareTo(shortest) >= 0) {
      return List.of();
    }
    // The user has written only the longest lease, so the message names that key.
    String complaint =
        " = %s is below the shortest lease, which is %s: write a longer one, or set %s."
            .formatted(Timing.text(lease), Timing.text(shortest), PREFIX + SHORTEST_LEASE.name());
    return List.of(problem(LONGEST_LEASE.name(), complaint));
  }

  private List<Problem> fixedLeaseProblems() {
    String complaint =
        " has no effect on a fixed lease: remove it, or set primacy.election.timing.lease = auto.";
    return Stream.of(SHORTEST_LEASE.name(), LONGEST_LEASE.name())
        .filter(keys::contains)
        .map(key -> problem(key, complaint))
        .toList();
  }

  private static Problem problem(String key, String complaint) {
    return new Problem(GeneralSettings.shortKey(PREFIX + key), PREFIX + key + complaint);
  }

  /**
   * Restates a problem of {@code lease} for {@code longest-lease}, which replaces it if the lease
   * is adaptive.
   */
  static Problem restateForLongestLease(Problem problem) {
    String lease = LEASE.name();
    String longest = LONGEST_LEASE.name();
    return new Problem(
        problem.key().replace(lease, longest), problem.sentence().replace(lease, longest));
  }
}
