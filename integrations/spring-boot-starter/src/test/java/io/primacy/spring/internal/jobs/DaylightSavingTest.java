package io.primacy.spring.internal.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.support.CronExpression;

/** A cron time that a change of the clocks skips or repeats is reported in advance. */
final class DaylightSavingTest {

  private static Optional<String> warning(String cron, String zone) {
    return DaylightSaving.warning(
        CronExpression.parse(cron), ZoneId.of(zone), Instant.parse("2021-01-01T00:00:00Z"));
  }

  @Test
  void namesTheDaysOnWhichANightlyJobIsSkippedAndRepeated() {
    assertThat(warning("0 30 2 * * *", "Europe/Zurich"))
        .hasValue(
            "It will not run at 2021-03-28T02:30 and will run twice at 2021-10-31T02:30, because"
                + " the clocks change in Europe/Zurich. Choose another time of day, or set zone ="
                + " \"UTC\" in @Scheduled.");
  }

  @Test
  void knowsTheHoursOfEachZone() {
    assertThat(warning("0 0 1 * * *", "America/New_York").orElseThrow())
        .startsWith("It will run twice at 2021-11-07T01:00, because");
    assertThat(warning("@midnight", "America/Santiago").orElseThrow())
        .startsWith("It will not run at 2021-09-05T00:00, because");
  }

  @Test
  void saysNothingAboutJobsThatAreNotAffected() {
    assertThat(warning("0 30 2 * * *", "UTC")).isEmpty();
    assertThat(warning("0 0 3 * * *", "Europe/Zurich")).isEmpty();
    assertThat(warning("0 30 2 * * MON-FRI", "Europe/Zurich")).isEmpty();
    assertThat(warning("0 */5 * * * *", "Europe/Zurich")).isEmpty();
    assertThat(warning("0 0 2 30 2 *", "Europe/Zurich")).isEmpty();
  }
}
