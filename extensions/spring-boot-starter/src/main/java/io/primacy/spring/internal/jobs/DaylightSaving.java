package io.primacy.spring.internal.jobs;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.scheduling.support.CronTrigger;

/**
 * The due times of a cron expression in a zone whose clocks change. Spring would skip a job at
 * 02:30 when the clocks jump from 02:00 to 03:00, and run it twice when they go back.
 *
 * <p>Here, a skipped time is due at the jump, and a repeated time only when it first comes. The
 * exception is an <i>hourly</i> time, which the expression also matches an hour earlier and an hour
 * later. Such a job keeps its interval, as in Spring.
 */
record DaylightSaving(CronExpression cron, ZoneId zone) {

  /** No change of the clocks repeats more time than this. */
  private static final Duration LONGEST_SHIFT = Duration.ofDays(1);

  /**
   * Returns the times of a trigger; empty if its zone is a fixed offset, or if it is an
   * application's subclass, which may have times of its own.
   *
   * @param schedulerZone applies if the trigger has no zone
   */
  static Optional<DaylightSaving> of(CronTrigger trigger, ZoneId schedulerZone) {
    if (trigger.getClass().getNestHost() != CronTrigger.class) {
      return Optional.empty();
    }
    // A trigger does not expose its zone, but equals compares it.
    String expression = trigger.getExpression();
    Optional<ZoneId> zone =
        trigger.equals(new CronTrigger(expression))
            ? Optional.of(schedulerZone)
            : ZoneId.getAvailableZoneIds().stream()
                .map(ZoneId::of)
                .filter(each -> trigger.equals(new CronTrigger(expression, each)))
                .findAny();
    return zone.filter(each -> !each.getRules().isFixedOffset())
        .map(each -> new DaylightSaving(CronExpression.parse(expression), each));
  }

  /** Returns the first due time after the given one, or null if there is none. */
  @Nullable Instant next(Instant after) {
    Instant first = nextFirstOccurrence(after);
    if (first == null) {
      return null;
    }
    ZoneRules rules = zone.getRules();
    for (ZoneOffsetTransition change = rules.nextTransition(after.minus(LONGEST_SHIFT));
        change != null && change.getInstant().isBefore(first);
        change = rules.nextTransition(change.getInstant())) {
      Instant repeated = change.isOverlap() ? nextRepetition(change, after) : null;
      if (repeated != null) {
        return repeated;
      }
    }
    return first;
  }

  private @Nullable Instant nextFirstOccurrence(Instant after) {
    for (LocalDateTime time = cron.next(LocalDateTime.ofInstant(after, zone));
        time != null;
        time = cron.next(time)) {
      ZoneOffsetTransition change = zone.getRules().getTransition(time);
      if (change == null || change.isOverlap()) {
        Instant due = time.atZone(zone).toInstant(); // Takes the first of two occurrences.
        if (due.isAfter(after)) {
          return due;
        }
      } else if (!isHourly(time)) {
        return change.getInstant();
      }
    }
    return null;
  }

  /** Returns the next hourly time among those that come again after the clocks have gone back. */
  private @Nullable Instant nextRepetition(ZoneOffsetTransition change, Instant after) {
    LocalDateTime from =
        after.isBefore(change.getInstant())
            ? change.getDateTimeAfter().minusNanos(1)
            : LocalDateTime.ofInstant(after, change.getOffsetAfter());
    LocalDateTime time = cron.next(from);
    return time != null && time.isBefore(change.getDateTimeBefore()) && isHourly(time)
        ? time.toInstant(change.getOffsetAfter())
        : null;
  }

  private boolean isHourly(LocalDateTime time) {
    return matches(time.minusHours(1)) && matches(time.plusHours(1));
  }

  private boolean matches(LocalDateTime time) {
    return time.equals(cron.next(time.minusSeconds(1)));
  }
}
