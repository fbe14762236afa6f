package io.primacy.election.tck.internal.history;

import io.primacy.election.tck.internal.history.Event.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The events of one election in the order of their beginning, and the time intervals derived from
 * them.
 *
 * @param events the events of the election
 * @param faults the faults of the whole history
 * @param whole the interval from the first event to the end of the last
 */
record Timeline(List<Event> events, List<Event> faults, Interval whole) {

  /** The time between the callbacks {@code granted} and {@code revoked}. */
  record Term(Event grant, long to) {
    Interval interval() {
      return new Interval(grant.begin(), to);
    }
  }

  /** Creates a timeline from events that are ordered by their beginning. */
  static Timeline of(List<Event> events, List<Event> faults) {
    long last = events.stream().mapToLong(Event::end).max().orElse(0);
    return new Timeline(events, faults, new Interval(events.get(0).begin(), last));
  }

  List<Event> of(Kind... kinds) {
    Set<Kind> wanted = EnumSet.copyOf(Arrays.asList(kinds));
    return events.stream().filter(event -> wanted.contains(event.kind())).toList();
  }

  /** Returns a violation with its evidence and the faults that were in effect at that time. */
  Violation violation(String property, String message, List<Event> evidence) {
    long from = evidence.stream().mapToLong(Event::begin).min().orElse(0);
    long to = evidence.stream().mapToLong(Event::end).max().orElse(0);
    List<Event> excerpt =
        Stream.concat(evidence.stream(), faultsBetween(from, to).stream())
            .distinct()
            .sorted(Comparator.comparingLong(Event::begin))
            .toList();
    return new Violation(property, message, excerpt);
  }

  private List<Event> faultsBetween(long from, long to) {
    List<Event> found = new ArrayList<>();
    for (Event fault : faults) {
      if (fault.begin() > to) {
        break;
      }
      if (fault.kind() == Kind.FAULT_ENDED && fault.end() < from) {
        found.removeIf(began -> began.detail().equals(fault.detail()));
      } else {
        found.add(fault);
      }
    }
    return found;
  }

  /** Returns all terms. A term also ends when its member closes or dies, or the timeline ends. */
  List<Term> terms() {
    Map<String, Event> open = new HashMap<>();
    List<Term> terms = new ArrayList<>();
    for (Event event : of(Kind.GRANTED, Kind.REVOKED, Kind.CLOSED, Kind.DIED)) {
      Event grant = open.remove(event.member());
      if (grant != null) {
        terms.add(new Term(grant, event.begin()));
      }
      if (event.kind() == Kind.GRANTED) {
        open.put(event.member(), event);
      }
    }
    open.values().forEach(grant -> terms.add(new Term(grant, whole.to())));
    return terms;
  }

  /** Returns the times during which each member was an eligible candidate. */
  List<Interval> candidacies() {
    Set<String> candidates = new HashSet<>();
    Set<String> notEligible = new HashSet<>();
    Map<String, Long> eligibleSince = new HashMap<>();
    List<Interval> found = new ArrayList<>();
    for (Event event : events) {
      String member = event.member();
      switch (event.kind()) {
        case CAMPAIGNED -> candidates.add(member);
        case WITHDRAWN, CLOSED, DIED -> candidates.remove(member);
        case NOT_ELIGIBLE -> notEligible.add(member);
        case ELIGIBLE -> notEligible.remove(member);
        default -> {
          continue;
        }
      }
      if (candidates.contains(member) && !notEligible.contains(member)) {
        eligibleSince.putIfAbsent(member, event.end());
      } else if (eligibleSince.containsKey(member)) {
        found.add(new Interval(eligibleSince.remove(member), event.begin()));
      }
    }
    eligibleSince.values().forEach(from -> found.add(new Interval(from, whole.to())));
    return found;
  }

  /** Returns the times without a fault. Each begins {@code settleNanos} after the last repair. */
  Intervals quietPeriods(long settleNanos) {
    List<Interval> disturbed = new ArrayList<>();
    Map<String, List<Event>> open = new HashMap<>();
    for (Event fault : faults) {
      List<Event> openWithSameDetail =
          open.computeIfAbsent(fault.detail(), detail -> new ArrayList<>());
      if (fault.kind() == Kind.FAULT_BEGAN) {
        openWithSameDetail.add(fault);
      } else if (!openWithSameDetail.isEmpty()) {
        long to = fault.end() + settleNanos;
        disturbed.add(
            new Interval(openWithSameDetail.remove(openWithSameDetail.size() - 1).begin(), to));
      }
    }
    long end = Math.max(whole.to(), whole.from() + 1);
    open.values()
        .forEach(
            unrepaired -> unrepaired.forEach(f -> disturbed.add(new Interval(f.begin(), end))));
    return Intervals.union(disturbed).complementWithin(whole);
  }

  /** A time interval that includes its beginning and excludes its end. */
  record Interval(long from, long to) {
    long length() {
      return to - from;
    }

    boolean contains(Interval other) {
      return from <= other.from && other.to <= to;
    }
  }

  /** Disjoint intervals in ascending order. */
  record Intervals(List<Interval> list) {

    /** The start ({@code step} is 1) or the end ({@code step} is -1) of an interval. */
    private record Edge(long at, int step) {}

    /**
     * Returns the times covered by at least {@code minCount} and at most {@code maxCount} of the
     * intervals.
     */
    static Intervals covered(List<Interval> intervals, int minCount, int maxCount) {
      List<Edge> edges = new ArrayList<>();
      for (Interval interval : intervals) {
        if (interval.from < interval.to) {
          edges.add(new Edge(interval.from, 1));
          edges.add(new Edge(interval.to, -1));
        }
      }
      edges.sort(Comparator.comparingLong(Edge::at));
      List<Interval> found = new ArrayList<>();
      int count = 0;
      long from = 0;
      for (int i = 0; i < edges.size(); ) {
        long at = edges.get(i).at;
        boolean wasInRange = minCount <= count && count <= maxCount;
        for (; i < edges.size() && edges.get(i).at == at; i++) {
          count += edges.get(i).step;
        }
        boolean isInRange = minCount <= count && count <= maxCount;
        if (isInRange && !wasInRange) {
          from = at;
        } else if (wasInRange && !isInRange) {
          found.add(new Interval(from, at));
        }
      }
      return new Intervals(found);
    }

    static Intervals union(List<Interval> intervals) {
      return covered(intervals, 1, Integer.MAX_VALUE);
    }

    /** Returns the parts of the given interval that none of these intervals covers. */
    Intervals complementWithin(Interval whole) {
      List<Interval> found = new ArrayList<>();
      long from = whole.from;
      for (Interval interval : list) {
        if (interval.from > from) {
          found.add(new Interval(from, Math.min(interval.from, whole.to)));
        }
        from = Math.max(from, interval.to);
      }
      if (from < whole.to) {
        found.add(new Interval(from, whole.to));
      }
      return new Intervals(found.stream().filter(interval -> interval.length() > 0).toList());
    }

    Intervals intersect(Intervals other) {
      List<Interval> found = new ArrayList<>();
      int i = 0;
      int j = 0;
      while (i < list.size() && j < other.list.size()) {
        Interval first = list.get(i);
        Interval second = other.list.get(j);
        long from = Math.max(first.from, second.from);
        long to = Math.min(first.to, second.to);
        if (from < to) {
          found.add(new Interval(from, to));
        }
        if (first.to < second.to) {
          i++;
        } else {
          j++;
        }
      }
      return new Intervals(found);
    }
  }
}
