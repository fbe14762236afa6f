package io.primacy.election.tck.internal.history;

import io.primacy.election.tck.internal.history.Event.Kind;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks the safety properties of one election's history. Ids such as S1, which also prefix the
 * method names, refer to {@code docs/internals/testing.md}.
 */
final class SafetyProperties {

  private final Timeline timeline;
  private final List<Violation> violations;

  SafetyProperties(Timeline timeline, List<Violation> violations) {
    this.timeline = timeline;
    this.violations = violations;
  }

  void check() {
    s1EachTokenIsGrantedOnce();
    s2OnlyOneLeadershipIsHeld();
    s3TokensIncrease();
    s4TokensOfOneMemberIncrease();
    s5HeldLeadershipsHaveTimeLeft();
    s5NoneIsHeldAfterASuccessorWasGranted();
    s6ResourceAcceptsNoSmallerToken();
    s6ResourceRefusesOnlySmallerTokens();
    s7CallbacksAreOrdered();
    s8LostLeadershipsStayLost();
    s8NoLeadershipAfterTheEnd();
    s9ViewsNeverGoBackwards();
    s9EachTokenHasOneLeader();
    s11ViewsShowOnlyCandidates();
    s12OnlyCandidatesLead();
    s14HandoversReachTheirTarget();
    s15CallsDoNotWaitForCallbacks();
  }

  private void addViolation(String property, String message, Event... evidence) {
    violations.add(timeline.violation(property, message, List.of(evidence)));
  }

  private void s1EachTokenIsGrantedOnce() {
    Map<Long, Event> first = new HashMap<>();
    for (Event grant : timeline.of(Kind.GRANTED)) {
      Event before = first.putIfAbsent(grant.token(), grant);
      if (before != null) {
        String message = "token %d was granted twice, the second time to %s";
        addViolation("S1", message.formatted(grant.token(), grant.member()), before, grant);
      }
    }
  }

  /**
   * The period in which a leadership was provably held: from the end of the first {@code isHeld()}
   * that returned true to the beginning of the last.
   */
  private record HeldTime(Event first, Event last) {
    long from() {
      return first.end();
    }

    long to() {
      return last.begin();
    }
  }

  private void s2OnlyOneLeadershipIsHeld() {
    Map<String, HeldTime> times = new LinkedHashMap<>();
    for (Event held : timeline.of(Kind.HELD)) {
      times.merge(
          leadershipKey(held),
          new HeldTime(held, held),
          (time, again) -> new HeldTime(earlier(time.first, held), held));
    }
    List<HeldTime> inOrder =
        times.values().stream()
            .filter(time -> time.from() < time.to())
            .sorted(Comparator.comparingLong(HeldTime::from))
            .toList();
    HeldTime lastToEnd = null;
    for (HeldTime time : inOrder) {
      if (lastToEnd != null && time.from() < lastToEnd.to()) {
        long micros = (Math.min(lastToEnd.to(), time.to()) - time.from()) / 1_000;
        String message =
            "%s with token %d and %s with token %d both led for %d us"
                .formatted(
                    lastToEnd.first.member(),
                    lastToEnd.first.token(),
                    time.first.member(),
                    time.first.token(),
                    micros);
        addViolation("S2", message, lastToEnd.first, time.first, lastToEnd.last, time.last);
      }
      lastToEnd = lastToEnd == null || time.to() > lastToEnd.to() ? time : lastToEnd;
    }
  }

  private static Event earlier(Event one, Event other) {
    return other.end() < one.end() ? other : one;
  }

  private static String leadershipKey(Event event) {
    return event.member() + "/" + event.token();
  }

  /**
   * Checks that tokens increase from grant to grant. A violation is reported as S13 if a fault was
   * repaired between the two grants.
   *
   * <p>The callback {@code granted} is also called for a leadership that has already ended. Such a
   * grant has no remaining time ({@code number} is 0), and is exempt because it does not show when
   * the leadership began.
   */
  private void s3TokensIncrease() {
    Event highest = null;
    for (Event grant : timeline.of(Kind.GRANTED)) {
      if (highest != null && grant.token() < highest.token() && grant.number() != 0) {
        String message =
            "%s was granted token %d after %d"
                .formatted(grant.member(), grant.token(), highest.token());
        addViolation(wasRepairedBetween(highest, grant) ? "S13" : "S3", message, highest, grant);
      }
      highest = highest == null || grant.token() > highest.token() ? grant : highest;
    }
  }

  private boolean wasRepairedBetween(Event before, Event after) {
    return timeline.faults().stream()
        .filter(fault -> fault.kind() == Kind.FAULT_ENDED)
        .anyMatch(end -> before.begin() < end.begin() && end.begin() < after.begin());
  }

  private void s4TokensOfOneMemberIncrease() {
    Map<String, Event> last = new HashMap<>();
    for (Event grant : timeline.of(Kind.GRANTED)) {
      Event before = last.put(grant.member(), grant);
      if (before != null && grant.token() < before.token()) {
        String message = "%s led with token %d, then with %d";
        addViolation(
            "S4", message.formatted(grant.member(), before.token(), grant.token()), before, grant);
      }
    }
  }

  private void s5HeldLeadershipsHaveTimeLeft() {
    for (Event held : timeline.of(Kind.HELD)) {
      // The number of a HELD event is the remaining lease.
      if (held.number() == 0) {
        String message = "%s held token %d with no time left";
        addViolation("S5", message.formatted(held.member(), held.token()), held);
      }
    }
  }

  private void s5NoneIsHeldAfterASuccessorWasGranted() {
    Event successor = null;
    Set<String> reported = new HashSet<>();
    for (Event event : timeline.of(Kind.GRANTED, Kind.HELD)) {
      if (event.kind() == Kind.GRANTED) {
        successor = successor == null || event.token() > successor.token() ? event : successor;
      } else if (successor != null
          && event.token() < successor.token()
          && reported.add(leadershipKey(event))) {
        String message = "%s still held token %d after %d had been granted";
        addViolation(
            "S5",
            message.formatted(event.member(), event.token(), successor.token()),
            successor,
            event);
      }
    }
  }

  private void s6ResourceAcceptsNoSmallerToken() {
    Event highest = null;
    // The number of an ACCEPTED event is its position in the resource's order of writes.
    for (Event write : acceptedWritesSortedBy(Comparator.comparingLong(Event::number))) {
      if (highest != null && write.token() < highest.token()) {
        String message = "%s wrote with token %d after %d";
        addViolation(
            "S6",
            message.formatted(write.member(), write.token(), highest.token()),
            highest,
            write);
      }
      highest = highest == null || write.token() > highest.token() ? write : highest;
    }
  }

  private void s6ResourceRefusesOnlySmallerTokens() {
    List<Event> accepted = acceptedWritesSortedBy(Comparator.comparingLong(Event::begin));
    List<Event> refused =
        timeline.of(Kind.REFUSED).stream().sorted(Comparator.comparingLong(Event::end)).toList();
    int next = 0;
    long highest = 0;
    for (Event write : refused) {
      for (; next < accepted.size() && accepted.get(next).begin() < write.end(); next++) {
        highest = Math.max(highest, accepted.get(next).token());
      }
      if (write.token() >= highest) {
        String message = "%s was refused with token %d although no larger token was accepted";
        addViolation("S6", message.formatted(write.member(), write.token()), write);
      }
    }
  }

  private List<Event> acceptedWritesSortedBy(Comparator<Event> order) {
    return timeline.of(Kind.ACCEPTED).stream().sorted(order.thenComparingLong(Event::end)).toList();
  }

  /*
   * Checks that each member cycles through GRANTED, GRANTED_RETURNED, REVOKED and REVOKED_RETURNED,
   * with one token per cycle.
   */
  private void s7CallbacksAreOrdered() {
    Map<String, Event> last = new HashMap<>();
    for (Event event : timeline.events()) {
      Kind expected = callbackBefore(event.kind());
      if (expected == event.kind()) {
        continue;
      }
      Event previous = last.put(event.member(), event);
      boolean startsCycle = event.kind() == Kind.GRANTED;
      if (previous == null) {
        if (!startsCycle) {
          String message = "%s: %s %d came after nothing";
          addViolation("S7", message.formatted(event.member(), event.kind(), event.token()), event);
        }
      } else if (previous.kind() != expected
          || !(startsCycle || previous.token() == event.token())) {
        String message =
            "%s: %s %d came after %s %d"
                .formatted(
                    event.member(), event.kind(), event.token(), previous.kind(), previous.token());
        addViolation("S7", message, previous, event);
      }
    }
  }

  /**
   * Returns the callback event that must precede this one; the kind itself if it is not a callback
   * event.
   */
  private static Kind callbackBefore(Kind kind) {
    return switch (kind) {
      case GRANTED -> Kind.REVOKED_RETURNED;
      case GRANTED_RETURNED -> Kind.GRANTED;
      case REVOKED -> Kind.GRANTED_RETURNED;
      case REVOKED_RETURNED -> Kind.REVOKED;
      default -> kind;
    };
  }

  private void s8LostLeadershipsStayLost() {
    Map<String, Event> lost = new HashMap<>();
    for (Event event : timeline.of(Kind.NOT_HELD)) {
      lost.merge(leadershipKey(event), event, SafetyProperties::earlier);
    }
    Set<String> reported = new HashSet<>();
    for (Event held : timeline.of(Kind.HELD)) {
      Event before = lost.get(leadershipKey(held));
      if (before != null && before.end() < held.begin() && reported.add(leadershipKey(held))) {
        String message = "%s held token %d again after losing it";
        addViolation("S8", message.formatted(held.member(), held.token()), before, held);
      }
    }
  }

  private void s8NoLeadershipAfterTheEnd() {
    Map<String, Event> ended = new HashMap<>();
    Set<String> reported = new HashSet<>();
    for (Event event : timeline.events()) {
      switch (event.kind()) {
        case WITHDRAWN, CLOSED, DIED -> ended.put(event.member(), event);
        // A new campaign undoes a withdrawal, but closing and dying are final.
        case CAMPAIGNED ->
            ended.computeIfPresent(
                event.member(), (member, end) -> end.kind() == Kind.WITHDRAWN ? null : end);
        case GRANTED, HELD -> {
          Event end = ended.get(event.member());
          if (end != null && reported.add(leadershipKey(event))) {
            String message =
                "%s: %s %d after %s"
                    .formatted(event.member(), event.kind(), event.token(), end.kind());
            addViolation("S8", message, end, event);
          }
        }
        default -> {}
      }
    }
  }

  private void s9ViewsNeverGoBackwards() {
    Map<String, Event> last = new HashMap<>();
    for (Event seen : timeline.of(Kind.SAW)) {
      Event before = last.put(seen.member(), seen);
      if (before != null && seen.token() < before.token()) {
        String message = "%s saw token %d, then %d";
        addViolation(
            "S9", message.formatted(seen.member(), before.token(), seen.token()), before, seen);
      }
    }
  }

  private void s9EachTokenHasOneLeader() {
    Map<Long, Event> first = new HashMap<>();
    for (Event event : timeline.of(Kind.GRANTED, Kind.SAW)) {
      String leader = leader(event);
      Event before = leader.isEmpty() ? null : first.putIfAbsent(event.token(), event);
      if (before != null && !leader(before).equals(leader)) {
        String message = "token %d belongs to %s according to one member and to %s to another";
        addViolation("S9", message.formatted(event.token(), leader(before), leader), before, event);
      }
    }
  }

  private static String leader(Event event) {
    return event.kind() == Kind.GRANTED ? event.node() : event.detail();
  }

  private void s11ViewsShowOnlyCandidates() {
    Set<String> candidates = new HashSet<>();
    timeline.of(Kind.CAMPAIGNED).forEach(event -> candidates.add(event.node()));
    for (Event seen : timeline.of(Kind.SAW)) {
      // add() succeeds only for an unknown node, so each such node is reported once.
      if (!seen.detail().isEmpty() && candidates.add(seen.detail())) {
        String message = "%s saw the leader %s, which was never a candidate of this election";
        addViolation("S11", message.formatted(seen.member(), seen.detail()), seen);
      }
    }
  }

  private void s12OnlyCandidatesLead() {
    Set<String> candidates = new HashSet<>();
    for (Event event : timeline.of(Kind.CAMPAIGNED, Kind.GRANTED)) {
      // add() succeeds only for a member's first event, which must not be a grant.
      if (candidates.add(event.member()) && event.kind() == Kind.GRANTED) {
        String message = "%s was granted token %d and was never a candidate";
        addViolation("S12", message.formatted(event.member(), event.token()), event);
      }
    }
  }

  /*
   * Checks that the target of a handover is the next leader. Another leader is a violation only if
   * it has the very next token, which was meant for the target, or was granted before the handover
   * completed.
   */
  private void s14HandoversReachTheirTarget() {
    TreeMap<Long, Event> grants = new TreeMap<>();
    timeline.of(Kind.GRANTED).forEach(grant -> grants.putIfAbsent(grant.token(), grant));
    for (Event handover : timeline.of(Kind.HANDED_OVER)) {
      Map.Entry<Long, Event> next = grants.higherEntry(handover.token());
      if (next == null || next.getValue().node().equals(handover.detail())) {
        continue;
      }
      Event grant = next.getValue();
      if (grant.token() == handover.token() + 1 || grant.begin() <= handover.end()) {
        String message = "%s handed over to %s, but %s was the next leader";
        addViolation(
            "S14",
            message.formatted(handover.member(), handover.detail(), grant.member()),
            handover,
            grant);
      }
    }
  }

  /* Reports calls that exceed their time limit: as S15 during a callback, and otherwise as L6. */
  private void s15CallsDoNotWaitForCallbacks() {
    Map<String, Event> running = new HashMap<>();
    for (Event event : timeline.events()) {
      switch (event.kind()) {
        case GRANTED, REVOKED -> running.put(event.member(), event);
        case GRANTED_RETURNED, REVOKED_RETURNED -> running.remove(event.member());
        case CALLED -> {
          long nanos = event.end() - event.begin();
          // The number of a CALLED event is the call's time limit in nanoseconds.
          if (event.number() == Event.NONE || nanos <= event.number()) {
            continue;
          }
          String message =
              "%s: %s took %d ms, more than %d"
                  .formatted(
                      event.member(),
                      event.detail(),
                      nanos / 1_000_000,
                      event.number() / 1_000_000);
          Event callback = running.get(event.member());
          if (callback == null) {
            addViolation("L6", message, event);
          } else {
            addViolation("S15", message + ", during a callback", callback, event);
          }
        }
        default -> {}
      }
    }
  }
}
