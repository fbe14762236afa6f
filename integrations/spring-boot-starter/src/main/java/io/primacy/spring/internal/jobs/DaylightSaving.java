package io.primacy.spring.internal.jobs;

import io.primacy.spring.internal.jobs.JobSchedule.Cron;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TimeZone;
import java.util.stream.Stream;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.scheduling.support.CronTrigger;

/**
 * Finds cron times that a daylight saving change skips or repeats. Spring would silently skip such
 * a job, or run it twice.
 */
final class DaylightSaving {

  private static final Duration LOOK_AHEAD = Duration.ofDays(366);

  private DaylightSaving() {}

  /**
   * Returns the warning for one of a method's schedules. A trigger does not expose its time zone,
   * so this tries the zones of the annotations and of the scheduler until one gives the same times.
   */
  static Optional<String> warning(Cron cron, Method method, Environment properties, Instant now) {
    String expression = cron.trigger().getExpression();
    Stream<ZoneId> annotated =
        AnnotatedElementUtils.getMergedRepeatableAnnotations(
                method, Scheduled.class, Schedules.class)
            .stream()
            .map(schedule -> properties.resolvePlaceholders(schedule.zone()))
            .filter(zone -> !zone.isBlank())
            .map(zone -> TimeZone.getTimeZone(zone).toZoneId());
    return Stream.concat(annotated, Stream.of(cron.zone()))
        .filter(zone -> Cron.of(new CronTrigger(expression, zone), zone).id().equals(cron.id()))
        .findFirst()
        .flatMap(zone -> warning(CronExpression.parse(expression), zone, now));
  }

  /**
   * Describes the runs that are skipped or repeated within the next year; empty if there are none.
   */
  static Optional<String> warning(CronExpression cron, ZoneId zone, Instant now) {
    List<String> effects = new ArrayList<>();
    for (ZoneOffsetTransition change = zone.getRules().nextTransition(now);
        change != null && change.getInstant().isBefore(now.plus(LOOK_AHEAD));
        change = zone.getRules().nextTransition(change.getInstant())) {
      effect(cron, zone, change).ifPresent(effects::add);
    }
    return effects.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "It "
                + String.join(" and ", effects)
                + ", because the clocks change in "
                + zone
                + ". Choose another time of day, or set zone = \"UTC\" in @Scheduled.");
  }

  /** Describes the run that one clock change skips or repeats; empty if there is none. */
  private static Optional<String> effect(
      CronExpression cron, ZoneId zone, ZoneOffsetTransition change) {
    Duration shift = change.getDuration().abs();
    LocalDateTime from = change.isGap() ? change.getDateTimeBefore() : change.getDateTimeAfter();
    LocalDateTime time = cron.next(from.minusSeconds(1));
    if (time == null || !time.isBefore(from.plus(shift))) {
      return Optional.empty();
    }
    if (matches(cron, time.minusHours(1)) && matches(cron, time.plusHours(1))) {
      return Optional.empty(); // An hourly job keeps its interval.
    }
    if (change.isGap()) {
      return Optional.of("will not run at " + time);
    }
    ZonedDateTime second = time.atZone(zone).withLaterOffsetAtOverlap();
    return second.equals(cron.next(second.minusSeconds(1)))
        ? Optional.of("will run twice at " + time)
        : Optional.empty();
  }

  private static boolean matches(CronExpression cron, LocalDateTime time) {
    return time.equals(cron.next(time.minusSeconds(1)));
  }
}
