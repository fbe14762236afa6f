package io.primacy.election;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Which lease suits the observed interruptions. */
class InterruptionsTest {

  private static final Duration WEEK = Duration.ofDays(7);

  @Test
  void aLeaseIsThreeTimesTheLongestInterruptionOfAWeek() {
    assertEquals(Duration.ofMillis(3_600), after(WEEK, 1_200).lease());
    assertEquals(Duration.ofMillis(3_600), after(WEEK.multipliedBy(2), 1_200).lease());
  }

  @Test
  void theLeaseIsLongerUntilAWeekWasObserved() {
    assertEquals(Duration.ofSeconds(10), Interruptions.NONE.lease());
    assertEquals(Duration.ofMillis(3_889), after(Duration.ofHours(1), 100).lease());
    assertEquals(Duration.ofMillis(1_588), after(Duration.ofHours(6), 100).lease());
    assertEquals(Duration.ofSeconds(1), after(WEEK, 100).lease());
  }

  @Test
  void theLeaseStaysWithinItsBounds() {
    assertEquals(Duration.ofSeconds(10), after(WEEK, 7_000).lease());
    assertEquals(Duration.ofSeconds(1), after(WEEK, 0).lease());
    Duration two = Duration.ofSeconds(2);
    Duration four = Duration.ofSeconds(4);
    assertEquals(two, after(WEEK, 0).lease(two, four));
    assertEquals(four, after(WEEK, 7_000).lease(two, four));
  }

  /** The interruption that ended a leadership is recorded by its former leader. */
  @Test
  void anInterruptionOfOneNodeCountsForAll() {
    assertEquals(after(WEEK, 900), after(WEEK, 20).and(after(Duration.ofHours(1), 900)));
  }

  private static Interruptions after(Duration observed, long longestMillis) {
    return new Interruptions(Duration.ofMillis(longestMillis), observed);
  }
}
