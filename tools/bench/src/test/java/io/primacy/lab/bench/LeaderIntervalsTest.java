package io.primacy.lab.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.lab.bench.LibraryParticipant.Interval;
import io.primacy.lab.bench.LibraryParticipant.LeaderIntervals;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderIntervalsTest {

  private static final long PAUSE = LeaderIntervals.PAUSE_NANOS;

  private final List<Interval> intervals = new ArrayList<>();
  private final LeaderIntervals answers = new LeaderIntervals(intervals::add);

  @Test
  void anIntervalIsFromTheReturnOfTheFirstYesToTheCallOfTheLastYes() {
    answers.add(0, 5, false);
    answers.add(10, 15, true);
    answers.add(20, 25, true);
    answers.add(30, 35, true);
    answers.add(40, 45, false);
    answers.end();

    assertEquals(List.of(new Interval(15, 30)), intervals);
  }

  @Test
  void aSingleAnswerDoesNotFormAnInterval() {
    answers.add(10, 15, true);
    answers.add(20, 25, false);

    assertEquals(List.of(), intervals);
  }

  @Test
  void aPauseOfTheProcessEndsAnInterval() {
    answers.add(10, 15, true);
    answers.add(20, 25, true);
    answers.add(21 + PAUSE, 22 + PAUSE, true);
    answers.add(30 + PAUSE, 31 + PAUSE, true);
    answers.end();

    assertEquals(List.of(new Interval(15, 20), new Interval(22 + PAUSE, 30 + PAUSE)), intervals);
  }

  @Test
  void sharedTimeIsTheOverlapOfBothLists() {
    List<Interval> some = List.of(new Interval(0, 10), new Interval(20, 30));
    List<Interval> others = List.of(new Interval(5, 22), new Interval(29, 40));

    assertEquals(5 + 2 + 1, Interval.shared(some, others));
    assertEquals(0, Interval.shared(some, List.of(new Interval(10, 20))));
  }
}
