package io.primacy.spring.internal.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.spring.internal.jobs.JobSchedule.Cron;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.TriggerContext;
import org.springframework.scheduling.support.CronTrigger;

/** A cron job runs once at a time that a change of the clocks skips or repeats. */
final class DaylightSavingTest {

  private static final ZoneId ZURICH = ZoneId.of("Europe/Zurich");

  private static Cron cron(String expression, ZoneId zone) {
    return Cron.of(new CronTrigger(expression, zone), ZoneOffset.UTC);
  }

  private static long millis(String time) {
    return OffsetDateTime.parse(time).toInstant().toEpochMilli();
  }

  private static List<Instant> timesIn2021(Cron cron, ZoneId zone) {
    long start = LocalDate.of(2021, 1, 1).atStartOfDay(zone).toInstant().toEpochMilli();
    long end = LocalDate.of(2022, 1, 1).atStartOfDay(zone).toInstant().toEpochMilli();
    return LongStream.iterate(cron.next(start - 1), time -> time < end, cron::next)
        .mapToObj(Instant::ofEpochMilli)
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 30 2 * * *   | 2021-03-27T02:30+01:00 | 2021-03-28T03:00+02:00
          0 30 2 * * *   | 2021-03-28T03:00+02:00 | 2021-03-29T02:30+02:00
          0 30 2 * * SUN | 2021-03-22T00:00+01:00 | 2021-03-28T03:00+02:00
          0 0 2,3 * * *  | 2021-03-28T03:00+02:00 | 2021-03-29T02:00+02:00
          0 30 2 * * *   | 2021-10-30T02:30+02:00 | 2021-10-31T02:30+02:00
          0 30 2 * * *   | 2021-10-31T02:30+02:00 | 2021-11-01T02:30+01:00
          0 30 2 * * *   | 2021-10-31T02:10+01:00 | 2021-11-01T02:30+01:00
          0 30 * * * *   | 2021-03-28T01:30+01:00 | 2021-03-28T03:30+02:00
          0 30 * * * *   | 2021-10-31T02:30+02:00 | 2021-10-31T02:30+01:00
          """)
  void theNextTimeInZurich(String expression, String after, String next) {
    assertThat(cron(expression, ZURICH).next(millis(after))).isEqualTo(millis(next));
    assertThat(Cron.of(new CronTrigger(expression), ZURICH).next(millis(after)))
        .as("in the zone of the scheduler")
        .isEqualTo(millis(next));
  }

  /* These zones change at 02:00, at midnight, by half an hour, by two hours, and never. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "America/New_York",
        "America/Santiago",
        "America/Havana",
        "Australia/Lord_Howe",
        "Antarctica/Troll",
        "GMT+03:00"
      })
  void aDailyJobRunsOnceOnEachDay(String name) {
    ZoneId zone = ZoneId.of(name);
    for (String time : List.of("0 0", "30 0", "45 1", "0 2", "15 2", "0 3", "0 12", "30 23")) {
      assertThat(timesIn2021(cron("0 " + time + " * * *", zone), zone))
          .as(time)
          .map(at -> LocalDate.ofInstant(at, zone))
          .isEqualTo(LocalDate.of(2021, 1, 1).datesUntil(LocalDate.of(2022, 1, 1)).toList());
    }
  }

  @Test
  void aFrequentJobKeepsItsInterval() {
    List<Instant> times = timesIn2021(cron("0 0/30 * * * *", ZURICH), ZURICH);

    assertThat(times).hasSize(365 * 48);
    for (int i = 1; i < times.size(); i++) {
      assertThat(Duration.between(times.get(i - 1), times.get(i))).hasMinutes(30);
    }
  }

  /* A different id would count as a changed schedule after an upgrade. */
  @Test
  void theStoredIdComesFromSpringsTimes() {
    Cron inTheGap = cron("0 30 2 29 3 *", ZURICH); // The clocks jumped on that day in 2020.
    long springs = millis("2021-03-29T02:30+02:00");
    Cron plain = new Cron(inTheGap.trigger(), ZURICH, Optional.empty(), "");

    assertThat(plain.next(millis("2020-01-01T00:00Z"))).isEqualTo(springs);
    assertThat(inTheGap.id())
        .isEqualTo("cron-%08x".formatted(("0 30 2 29 3 *" + List.of(springs, springs)).hashCode()));
  }

  @Test
  void aSubclassKeepsItsOwnTimes() {
    CronTrigger own =
        new CronTrigger("0 30 2 * * *", ZURICH) {
          @Override
          public Instant nextExecution(TriggerContext context) {
            return context.getClock().instant().plusSeconds(4711);
          }
        };

    assertThat(Cron.of(own, ZURICH).next(0)).isEqualTo(4_711_000);
  }
}
