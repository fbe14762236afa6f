package io.primacy.election.tck.internal.history;

import io.primacy.election.tck.internal.history.Event.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks recorded events against the properties in {@code docs/internals/testing.md}, in O(n log
 * n).
 *
 * <p>Each violation is proven by recorded events. Events that were not recorded never cause a
 * violation.
 */
public final class HistoryChecker {

  private HistoryChecker() {}

  /** Returns the violations of safety properties, which must hold even during faults. */
  public static List<Violation> check(List<Event> events) {
    List<Violation> violations = new ArrayList<>();
    timelines(events).forEach(timeline -> new SafetyProperties(timeline, violations).check());
    return violations;
  }

  /**
   * Returns the violations of safety properties, and of liveness properties in times without
   * faults.
   */
  public static List<Violation> check(List<Event> events, Bounds bounds) {
    List<Violation> violations = check(events);
    timelines(events)
        .forEach(timeline -> new LivenessProperties(bounds, timeline, violations).check());
    return violations;
  }

  /**
   * Returns the longest time without a leader, over all elections, in which there was an eligible
   * candidate and no fault.
   */
  public static Duration longestWithoutLeader(List<Event> events, Bounds bounds) {
    return timelines(events).stream()
        .flatMap(timeline ->
            new LivenessProperties(bounds, timeline, new ArrayList<>())
                .leaderlessPeriods().list().stream())
        .map(interval -> Duration.ofNanos(interval.length()))
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  private static List<Timeline> timelines(List<Event> events) {
    List<Event> faults = new ArrayList<>();
    Map<String, List<Event>> elections = new TreeMap<>();
    events.stream()
        .sorted(Comparator.comparingLong(Event::begin))
        .forEach(event -> {
          if (event.kind() == Kind.FAULT_BEGAN || event.kind() == Kind.FAULT_ENDED) {
            faults.add(event);
          } else {
            elections.computeIfAbsent(event.election(), _ -> new ArrayList<>()).add(event);
          }
        });
    return elections.values().stream()
        .map(electionEvents -> Timeline.of(electionEvents, faults))
        .toList();
  }
}
