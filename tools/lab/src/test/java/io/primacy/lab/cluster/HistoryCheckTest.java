package io.primacy.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.tck.internal.history.Bounds;
import io.primacy.election.tck.internal.history.Event;
import io.primacy.election.tck.internal.history.Event.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The checks of a recorded history. The tests of HistoryChecker cover each property. */
class HistoryCheckTest {

  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final List<Event> events = new ArrayList<>();

  @Test
  void aCompleteLeadershipPasses() {
    add(0, Kind.CAMPAIGNED, "n1#1", 0).add(1, Kind.GRANTED, "n1#1", 1).add(2, Kind.HELD, "n1#1", 1);
    add(3, Kind.GRANTED_RETURNED, "n1#1", 1).add(4, Kind.HELD, "n1#1", 1);

    assertEquals(List.of(), failed());
  }

  @Test
  void anEmptyHistoryFails() {
    assertEquals(2, failed().size());
  }

  @Test
  void twoLeadersAtOnceViolateSafety() {
    add(0, Kind.CAMPAIGNED, "n1#1", 0).add(0, Kind.CAMPAIGNED, "n2#1", 0);
    add(1, Kind.HELD, "n1#1", 1).add(2, Kind.HELD, "n2#1", 2);
    add(3, Kind.HELD, "n1#1", 1).add(4, Kind.HELD, "n2#1", 2);

    List<Check> failed = failed();

    assertEquals(1, failed.size());
    assertThat(failed.get(0).claim()).as(failed::toString).contains("safety");
    assertThat(failed.get(0).found())
        .as(failed::toString)
        .contains("S2: n1#1 with token 1 and n2#1");
  }

  @Test
  void aLongTimeWithoutALeaderViolatesLiveness() {
    add(0, Kind.CAMPAIGNED, "n1#1", 0).add(1, Kind.GRANTED, "n1#1", 1).add(2, Kind.HELD, "n1#1", 1);
    add(3, Kind.GRANTED_RETURNED, "n1#1", 1).add(4, Kind.DIED, "n1#1", 0);
    add(5, Kind.CAMPAIGNED, "n2#1", 0).add(30 * SECOND, Kind.GRANTED, "n2#1", 2);

    List<Check> failed = failed();

    assertEquals(1, failed.size());
    assertThat(failed.get(0).claim()).as(failed::toString).contains("liveness");
    assertThat(failed.get(0).found()).as(failed::toString).contains("L9");
  }

  private List<Check> failed() {
    return Check.ofHistory(events, Bounds.ofLease(Duration.ofSeconds(1))).stream()
        .filter(check -> !check.held())
        .toList();
  }

  private HistoryCheckTest add(long at, Kind kind, String member, long token) {
    events.add(Event.at(at, member, "ledger", kind, token, ""));
    return this;
  }
}
