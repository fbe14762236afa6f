package io.primacy.election.core.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.primacy.election.core.node.Mutations;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Safety;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Searches all states of one session whose lease changes with each write: writes take effect late
 * or never, answers are lost, and another node closes the session as soon as it may. The session is
 * never closed while its process relies on it.
 *
 * <p>Time passes in ticks of a millisecond.
 */
class ChangingLeasesTest {

  private static final int LONGEST = 6;
  private static final int MOST_UNDER_WAY = 3;

  /** A write that the store has not executed yet. */
  private record Write(int lease, int age) {}

  /**
   * A session and its record.
   *
   * @param relies how long the process still relies on the session; 0 after the end
   * @param promised until the latest end of a lease in any write
   * @param latest the lease in the latest write
   * @param lease in the record
   * @param age since the write in the record was sent
   * @param waited for how long another node can have seen this version
   * @param known whether the process knows this version. If not, its writes have no effect
   * @param underWay the writes that expect this version
   */
  private record State(
      int relies,
      int promised,
      int latest,
      int lease,
      int age,
      int waited,
      boolean known,
      List<Write> underWay) {

    private State with(int newRelies, boolean isKnown) {
      return new State(newRelies, promised, latest, lease, age, waited, isKnown, underWay);
    }
  }

  @Test
  void noSessionIsClosedWhileItsProcessReliesOnIt() {
    assertEquals(Optional.empty(), search(new Safety()));
  }

  @Test
  void eachWrongRuleClosesASessionTooEarly() {
    assertNotEquals(Optional.empty(), search(new Mutations.ShortensAtOnce()));
    assertNotEquals(Optional.empty(), search(new Mutations.LongestLeaseCounts()));
    assertNotEquals(Optional.empty(), search(new Mutations.LatestLeaseCounts()));
  }

  /** Returns a state in which another node closes the session too early. */
  private static Optional<State> search(Safety safety) {
    State first = new State(LONGEST, LONGEST, LONGEST, LONGEST, 0, 0, true, List.of());
    Set<State> found = new HashSet<>(Set.of(first));
    ArrayDeque<State> open = new ArrayDeque<>(found);
    while (!open.isEmpty()) {
      State state = open.remove();
      if (state.relies > 0 && state.waited >= state.lease) {
        return Optional.of(state);
      }
      next(state, safety).stream().filter(found::add).forEach(open::add);
    }
    assertThat(found.size()).as(found.size() + " states").isGreaterThan(10_000);
    return Optional.empty();
  }

  private static List<State> next(State state, Safety safety) {
    List<State> all = new ArrayList<>(List.of(tick(state)));
    if (state.relies == 0) {
      return all;
    }
    for (int wanted = 1; wanted <= LONGEST; wanted++) {
      all.add(send(state, (int) safety.leaseMillis(wanted, state.promised * 1_000_000L)));
    }
    for (Write write : state.underWay) { // The others expect the version before it.
      all.add(
          new State(
              state.relies,
              state.promised,
              state.latest,
              write.lease,
              write.age,
              0,
              false,
              List.of()));
    }
    if (!state.known) {
      SessionRecord confirmed = new SessionRecord(1, 1, "run", 1, state.lease, true);
      int length = (int) safety.confirmedMillis(confirmed, LONGEST, state.latest);
      all.add(state.with(Math.max(state.relies, length - state.age), true));
    }
    return all;
  }

  private static State send(State state, int lease) {
    List<Write> underWay = new ArrayList<>(state.underWay);
    if (state.known && underWay.size() < MOST_UNDER_WAY) {
      underWay.add(new Write(lease, 0));
    }
    return new State(
        state.relies,
        Math.max(state.promised, lease),
        lease,
        state.lease,
        state.age,
        state.waited,
        state.known,
        underWay);
  }

  private static State tick(State state) {
    return new State(
        Math.max(0, state.relies - 1),
        Math.max(0, state.promised - 1),
        state.latest,
        state.lease,
        Math.min(LONGEST, state.age + 1),
        Math.min(LONGEST, state.waited + 1),
        state.known,
        state.underWay.stream()
            .map(write -> new Write(write.lease, Math.min(LONGEST, write.age + 1)))
            .toList());
  }
}
