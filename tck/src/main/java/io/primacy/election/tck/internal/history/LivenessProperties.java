package io.primacy.election.tck.internal.history;

import io.primacy.election.tck.internal.history.Event.Kind;
import io.primacy.election.tck.internal.history.Timeline.Interval;
import io.primacy.election.tck.internal.history.Timeline.Intervals;
import io.primacy.election.tck.internal.history.Timeline.Term;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks the time-bound properties of one election's history. Except for S10, they apply only
 * during quiet time, as defined by {@link Bounds}. Ids such as L1 and S10, which also prefix the
 * method names, refer to {@code docs/internals/testing.md}.
 */
final class LivenessProperties {

  private static final Set<String> ORDERLY_END_REASONS =
      Set.of("WITHDRAWN", "CLOSED", "HANDED_OVER", "NOT_ELIGIBLE");
  private static final Set<String> LOSS_REASONS =
      Set.of("LEASE_EXPIRED", "FENCED", "SUPERSEDED", "RECORD_LOST");

  private final Bounds bounds;
  private final Timeline timeline;
  private final Intervals quietPeriods;
  private final List<Violation> violations;

  LivenessProperties(Bounds bounds, Timeline timeline, List<Violation> violations) {
    this.bounds = bounds;
    this.timeline = timeline;
    this.quietPeriods = timeline.quietPeriods(bounds.settle().toNanos());
    this.violations = violations;
  }

  void check() {
    l1ACandidateLeads();
    s10OnlyEligibleCandidatesAreGranted();
    l4HandoversArrive();
    l7NoLeadershipIsLost();
    quietPeriods.list().forEach(this::l5AllMembersSeeTheLeader);
  }

  private void addViolation(String property, String message, Event... evidence) {
    violations.add(timeline.violation(property, message, List.of(evidence)));
  }

  /** Returns the quiet times without a leader in which there was an eligible candidate. */
  Intervals leaderlessPeriods() {
    Intervals withLeader = Intervals.union(timeline.terms().stream().map(Term::interval).toList());
    return withLeader
        .complementWithin(timeline.whole())
        .intersect(Intervals.union(timeline.candidacies()))
        .intersect(quietPeriods);
  }

  /*
   * Reports periods without a leader that last too long: as L2 after an orderly end of a
   * leadership, as L9 if there was only one candidate, and otherwise as L1.
   */
  private void l1ACandidateLeads() {
    Intervals singleCandidate = Intervals.covered(timeline.candidacies(), 1, 1);
    Map<Long, Event> orderlyEnds = new HashMap<>();
    timeline.of(Kind.REVOKED).stream()
        .filter(end -> ORDERLY_END_REASONS.contains(end.detail()))
        .forEach(end -> orderlyEnds.put(end.begin(), end));
    long failover = bounds.failover().toNanos();
    for (Interval gap : leaderlessPeriods().list()) {
      long millis = gap.length() / 1_000_000;
      Event end = orderlyEnds.get(gap.from());
      if (end != null && gap.length() > bounds.release().toNanos()) {
        String message = "no candidate led for %d ms after %s left";
        addGapViolation("L2", message.formatted(millis, end.member()), gap);
      } else if (gap.length() > failover) {
        boolean single =
            new Intervals(List.of(gap))
                .intersect(singleCandidate).list().stream()
                    .anyMatch(time -> time.length() > failover);
        String message = single ? "the only candidate did not lead" : "no candidate led";
        addGapViolation(single ? "L9" : "L1", message + " for " + millis + " ms", gap);
      }
    }
  }

  /*
   * Reports a period without a leader. The evidence is the last event before the gap and the first
   * one after it.
   */
  private void addGapViolation(String property, String message, Interval gap) {
    List<Event> events = timeline.of(Kind.GRANTED, Kind.REVOKED, Kind.CAMPAIGNED);
    List<Event> evidence = new ArrayList<>();
    events.stream()
        .filter(event -> event.begin() <= gap.from())
        .max(Comparator.comparingLong(Event::begin))
        .ifPresent(evidence::add);
    events.stream().filter(e -> e.begin() >= gap.to()).findFirst().ifPresent(evidence::add);
    violations.add(timeline.violation(property, message, evidence));
  }

  private void s10OnlyEligibleCandidatesAreGranted() {
    Map<String, Event> notEligible = new HashMap<>();
    for (Event event : timeline.of(Kind.ELIGIBLE, Kind.NOT_ELIGIBLE, Kind.GRANTED)) {
      switch (event.kind()) {
        case NOT_ELIGIBLE -> notEligible.put(event.member(), event);
        case ELIGIBLE -> notEligible.remove(event.member());
        default -> {
          Event since = notEligible.get(event.member());
          if (since != null && event.begin() - since.end() > bounds.eligibility().toNanos()) {
            String message = "%s was granted token %d while it was not eligible";
            addViolation("S10", message.formatted(event.member(), event.token()), since, event);
          }
        }
      }
    }
  }

  private void l4HandoversArrive() {
    TreeMap<Long, Event> grants = new TreeMap<>();
    timeline.of(Kind.GRANTED).forEach(grant -> grants.putIfAbsent(grant.token(), grant));
    for (Event handover : timeline.of(Kind.HANDED_OVER)) {
      long deadline = handover.end() + bounds.release().toNanos();
      Interval needed = new Interval(handover.begin(), deadline);
      Map.Entry<Long, Event> next = grants.higherEntry(handover.token());
      boolean late = next == null || next.getValue().begin() > deadline;
      if (late && quietPeriods.list().stream().anyMatch(window -> window.contains(needed))) {
        String message = "%s handed over to %s, which did not become leader";
        addViolation("L4", message.formatted(handover.member(), handover.detail()), handover);
      }
    }
  }

  private void l7NoLeadershipIsLost() {
    Iterator<Interval> windows = quietPeriods.list().iterator();
    Interval window = new Interval(Long.MIN_VALUE, Long.MIN_VALUE);
    for (Event end : timeline.of(Kind.REVOKED)) {
      while (window.to() <= end.begin() && windows.hasNext()) {
        window = windows.next();
      }
      // A loss early in a quiet period may still be the effect of the preceding fault.
      long stableFrom = window.from() + bounds.failover().toNanos();
      if (stableFrom < end.begin()
          && end.begin() < window.to()
          && LOSS_REASONS.contains(end.detail())) {
        String message = "%s lost token %d without a fault: %s";
        addViolation("L7", message.formatted(end.member(), end.token(), end.detail()), end);
      }
    }
  }

  /*
   * Checks each live member's last view in a quiet period, if the leader has been stable for long
   * enough.
   */
  private void l5AllMembersSeeTheLeader(Interval window) {
    Interval finalPeriod = new Interval(window.to() - bounds.convergence().toNanos(), window.to());
    Optional<Event> leader =
        timeline.terms().stream()
            .filter(term -> term.interval().contains(finalPeriod))
            .map(Term::grant)
            .findFirst();
    if (!window.contains(finalPeriod) || leader.isEmpty()) {
      return;
    }
    Map<String, Event> lastViews = new HashMap<>();
    Set<String> ended = new HashSet<>();
    for (Event event : timeline.of(Kind.SAW, Kind.CLOSED, Kind.DIED)) {
      if (event.begin() > window.to()) {
        break;
      }
      if (event.kind() == Kind.SAW) {
        lastViews.put(event.member(), event);
      } else {
        ended.add(event.member());
      }
    }
    lastViews.keySet().removeAll(ended);
    for (Event view : lastViews.values()) {
      if (!view.detail().equals(leader.get().node())) {
        String shown = view.detail().isEmpty() ? "no leader" : "the leader " + view.detail();
        String message = "%s still sees %s while %s leads";
        addViolation(
            "L5",
            message.formatted(view.member(), shown, leader.get().member()),
            leader.get(),
            view);
      }
    }
  }
}
