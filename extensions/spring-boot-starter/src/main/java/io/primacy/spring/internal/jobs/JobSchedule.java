package io.primacy.spring.internal.jobs;

import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** When a periodic job runs. All times are milliseconds since 1970-01-01 UTC. */
public sealed interface JobSchedule {

  /**
   * Runs with a shorter period are not recorded, because the writes would cost more than a missed
   * run.
   */
  Duration MIN_RECORDED_PERIOD = Duration.ofMinutes(1);

  /** The due time of a job that has no next run. */
  long NEVER = Long.MAX_VALUE;

  /**
   * Returns the first due time after {@code settledAt}, the time up to which all due runs were
   * started or counted as missed.
   */
  long next(long settledAt);

  /** Returns whether the period is long enough for the runs to be recorded in the store. */
  boolean hasLongPeriod();

  /** Returns a short identifier for the store, which changes when the schedule does. */
  String id();

  /**
   * A fixed rate or delay.
   *
   * @param afterEnd whether the period begins at the end of a run
   * @param initialDelay how long the first run waits after the start of the application
   */
  record Every(long period, boolean afterEnd, long initialDelay) implements JobSchedule {

    /** Longer than any application runs, but short enough not to overflow. */
    private static final Duration MAX_DURATION = Duration.ofDays(365_000);

    private static final Duration DECADE = Duration.ofDays(3_650);

    static Every of(Duration period, boolean afterEnd, Duration initialDelay) {
      return new Every(millis(period), afterEnd, millis(initialDelay));
    }

    private static long millis(Duration duration) {
      return duration.isNegative()
          ? 0
          : (duration.compareTo(MAX_DURATION) > 0 ? MAX_DURATION : duration).toMillis();
    }

    /**
     * Returns whether the period is practically infinite, which was the idiom for a one-time task
     * before Spring supported such tasks.
     */
    boolean isEndless() {
      return meansNever(period);
    }

    /**
     * Returns whether the initial delay is practically infinite. Applications disable a fixed rate
     * or delay that way, because Spring can disable only cron schedules.
     */
    boolean isDisabled() {
      return meansNever(initialDelay);
    }

    /* Integer.MAX_VALUE milliseconds are only 25 days, but whoever writes that means "never". */
    private static boolean meansNever(long millis) {
      return millis >= DECADE.toMillis() || millis == Integer.MAX_VALUE;
    }

    @Override
    public long next(long settledAt) {
      return settledAt + period;
    }

    @Override
    public boolean hasLongPeriod() {
      return period >= MIN_RECORDED_PERIOD.toMillis();
    }

    @Override
    public String id() {
      return (afterEnd ? "delay-" : "rate-") + period + "ms";
    }
  }

  /**
   * A cron schedule.
   *
   * @param zone the scheduler's time zone, which applies if the trigger has none
   * @param local replaces the trigger's own times, if the clocks of its zone change
   */
  record Cron(CronTrigger trigger, ZoneId zone, Optional<DaylightSaving> local, String id)
      implements JobSchedule {

    /**
     * Creates a schedule and derives its id. A trigger does not expose its time zone, so the id
     * includes its due times in a past winter and summer. The id is a hash, because the expressions
     * of up to 150 jobs would not fit into the record.
     */
    static Cron of(CronTrigger trigger, ZoneId zone) {
      Cron times = new Cron(trigger, zone, Optional.empty(), "");
      String text =
          trigger.getExpression()
              + Stream.of("2020-01-01T00:00:00Z", "2020-07-01T00:00:00Z")
                  .map(time -> times.next(Instant.parse(time).toEpochMilli()))
                  .toList();
      String id = "cron-" + HexFormat.of().toHexDigits(text.hashCode());
      return new Cron(trigger, zone, DaylightSaving.of(trigger, zone), id);
    }

    @Override
    public long next(long settledAt) {
      Instant after = Instant.ofEpochMilli(settledAt);
      SimpleTriggerContext context = new SimpleTriggerContext(Clock.fixed(after, zone));
      context.update(after, after, after);
      try {
        Instant next = local.isPresent() ? local.get().next(after) : trigger.nextExecution(context);
        return next == null ? NEVER : next.toEpochMilli();
      } catch (DateTimeException | ArithmeticException _) {
        return NEVER; // Beyond the last year that Java knows.
      }
    }

    /**
     * Checking one minute is enough, because a cron expression matches the same seconds in every
     * minute that it matches.
     */
    @Override
    public boolean hasLongPeriod() {
      long minute = MIN_RECORDED_PERIOD.toMillis();
      long anyDueTime = next(0);
      if (anyDueTime == NEVER) {
        return false;
      }
      long first = next(anyDueTime / minute * minute - 1);
      return next(first) >= first / minute * minute + minute;
    }
  }
}
