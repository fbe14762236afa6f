package io.primacy.election.core.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Interruptions;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** What a session record remembers of the interruptions of its renewals. */
class InterruptionHistoryTest {

  private static final long LONGEST_LEASE = 10_000;
  private static final long DAY = Duration.ofDays(1).toMillis();

  @Test
  void theLongestInterruptionIsForgottenAfterTheNextWeek() {
    InterruptionHistory history = InterruptionHistory.NONE.afterRenewal(DAY, 900, LONGEST_LEASE);
    for (int day = 2; day < 14; day++) {
      history = history.afterRenewal(DAY, 40, LONGEST_LEASE);
      assertEquals(Duration.ofMillis(900), history.interruptions().longest(), "day " + day);
    }
    history = history.afterRenewal(DAY, 40, LONGEST_LEASE);
    assertEquals(Duration.ofMillis(40), history.interruptions().longest());
  }

  @Test
  void anInterruptionThatNoLeaseSurvivesIsIgnored() {
    InterruptionHistory history =
        InterruptionHistory.NONE
            .afterRenewal(10_000, 7_500, LONGEST_LEASE)
            .afterRenewal(10_000, 7_501, LONGEST_LEASE);
    assertEquals(Duration.ofMillis(7_500), history.interruptions().longest());
  }

  /** A short interruption between two renewals remains unseen. */
  @Test
  void rareRenewalsAddLessObservedTimeThanFrequentOnes() {
    assertEquals(Duration.ofSeconds(1), observedInTenSeconds(2_500));
    assertEquals(Duration.ofSeconds(10), observedInTenSeconds(250));
    assertEquals(Duration.ofSeconds(10), observedInTenSeconds(50));
  }

  private static Duration observedInTenSeconds(int interval) {
    InterruptionHistory history = InterruptionHistory.NONE;
    for (int at = 0; at < 10_000; at += interval) {
      history = history.afterRenewal(interval, 1, LONGEST_LEASE);
    }
    return history.interruptions().observed();
  }

  @Test
  void aRestartLosesNothing() throws UnreadableRecordException {
    InterruptionHistory history = InterruptionHistory.NONE;
    for (int day = 0; day < 10; day++) {
      history = history.afterRenewal(DAY, 900 - day, LONGEST_LEASE);
    }
    SessionRecord written = new SessionRecord(3, 2, "5eed", 17, 9, true).withInterruptions(history);

    SessionRecord read = SessionRecord.decode(written.encode());

    assertEquals(history, read.interruptions());
    assertEquals(history, history.merge(InterruptionHistory.NONE));
    String text = new String(written.encode(), UTF_8);
    assertThat(text).contains(" interruptions=893:750:900:1750:259200000");
  }

  @Test
  void malformedTextIsParsedAsAnEmptyHistory() {
    for (String text : new String[] {"", "1:2:3:4", "1:2:3:4:-5", "1:2:3:4:1000000000", "none"}) {
      assertEquals(InterruptionHistory.NONE, InterruptionHistory.parse(text), text);
    }
    assertEquals(Interruptions.NONE, InterruptionHistory.NONE.interruptions());
  }
}
