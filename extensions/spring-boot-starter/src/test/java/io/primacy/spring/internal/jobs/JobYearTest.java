package io.primacy.spring.internal.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.JobRun;
import io.primacy.election.JobRun.Result;
import io.primacy.spring.internal.jobs.JobRules.Decision;
import io.primacy.spring.internal.jobs.JobRules.Memory;
import io.primacy.spring.internal.jobs.JobRules.Moment;
import io.primacy.spring.internal.jobs.JobRules.Notice;
import io.primacy.spring.internal.jobs.JobSchedule.Cron;
import io.primacy.spring.internal.jobs.JobSchedule.Every;
import io.primacy.spring.internal.methods.JobCall.Outcome;
import io.primacy.testing.Seeds;
import io.primacy.testing.ShiftInFailures;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.scheduling.support.CronTrigger;

/**
 * A year of one job, with deployments, crashes, outages, clock skew and daylight saving changes.
 * Every due run happens exactly once, or is reported with the reason.
 */
@Tag("slow")
@ExtendWith(ShiftInFailures.class)
final class JobYearTest {

  private static final long SECOND = 1_000;
  private static final long DAY = 86_400 * SECOND;
  private static final long SKEW = 3 * SECOND;
  private static final long FAILOVER = 32_700;
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
  private static final long START = Instant.parse("2026-01-01T12:34:56Z").toEpochMilli();
  private static final long END = START + 365 * DAY;

  /* At half past two, Berlin skips an hour in spring and repeats one in autumn. */
  @ParameterizedTest
  @ValueSource(strings = {"0 30 2 * * *", "0 0 0/6 * * *", "0 0 9 * * MON-FRI", "0 0 0 L * *"})
  void eachCronTimeRunsOnceOrIsReported(String expression) {
    for (int seed = 0; seed < 4; seed++) {
      Year year = cron(expression, seed);
      year.pass();
      Set<Long> accounted = new TreeSet<>(year.begun);
      accounted.addAll(year.reported);
      long settled = year.stored.orElseThrow().settledAt();
      assertThat(accounted).isEqualTo(year.times.headSet(settled, true));
      assertThat(year.times.higher(settled)).isGreaterThan(year.ledUntil - 200 * SECOND);
      assertThat(year.begun.size() + year.reported.size()).isEqualTo(accounted.size());
      assertThat(year.stored.orElseThrow().missed()).isEqualTo(year.reported.size());
      assertThat(year.outages).as("missed only in an outage").containsAll(year.reported);
      assertThat(year.cuts).isPositive();
    }
  }

  @Test
  void eachPeriodHasOneRunOrIsReported() {
    for (int seed = 0; seed < 8; seed++) {
      Every daily = Every.of(Duration.ofDays(1), seed >= 4, Duration.ZERO);
      Year year = new Year(daily, seed);
      year.pass();
      for (int i = 1; i < year.starts.size(); i++) {
        Start before = year.starts.get(i - 1);
        Start run = year.starts.get(i);
        if (run.recorded().result() != Result.REPEATING) {
          long periods = 1 + run.recorded().missed() - before.recorded().missed();
          assertThat(run.at() - before.at())
              .isBetween(periods * DAY - 2 * SKEW - SECOND, (periods + 1) * DAY + 200 * SECOND);
        }
      }
      assertThat(year.starts).hasSizeGreaterThan(250);
    }
  }

  private static Year cron(String expression, int seed) {
    Year year = new Year(Cron.of(new CronTrigger(expression), BERLIN), seed);
    CronExpression times = CronExpression.parse(expression);
    LocalDateTime at = LocalDateTime.ofInstant(Instant.ofEpochMilli(START), BERLIN);
    while (year.times.isEmpty() || year.times.last() < END + 40 * DAY) {
      at = times.next(at);
      boolean isSkipped = BERLIN.getRules().getValidOffsets(at).isEmpty();
      LocalDateTime due = isSkipped ? at.toLocalDate().atTime(3, 0) : at;
      year.times.add(due.atZone(BERLIN).toInstant().toEpochMilli());
    }
    return year;
  }

  private record Start(long at, JobRun recorded) {}

  /** Three instances that lead in turn. Most leaderships end close to a run. */
  private static final class Year {

    final NavigableSet<Long> times = new TreeSet<>(); // Of a cron job.
    final List<Long> begun = new ArrayList<>();
    final List<Long> reported = new ArrayList<>();
    final Set<Long> outages = new HashSet<>();
    final List<Start> starts = new ArrayList<>();
    Optional<JobRun> stored = Optional.empty();
    int cuts;
    long ledUntil;

    private final Random random;
    private final JobRules rules;
    private final Map<Integer, Memory> memories = new HashMap<>(); // By instance.
    private long now = START;
    private Optional<Result> cut = Optional.empty(); // A run that the next leader must deal with.

    Year(JobSchedule schedule, int seed) {
      this.random = new Random(Seeds.shifted(seed));
      this.rules = new JobRules(schedule, seed % 2 == 1, seed % 4 >= 2);
    }

    void pass() {
      for (int token = 1; now < END; token++) {
        int instance = random.nextInt(3);
        boolean deployment = random.nextBoolean();
        lead(token, instance, deployment);
        ledUntil = now;
        if (deployment || random.nextBoolean()) {
          memories.remove(instance); // Otherwise it has only lost its lease.
        }
        if (random.nextInt(20) == 0) {
          long end = now + random.nextLong(3 * DAY);
          outages.addAll(times.subSet(now - SKEW, true, end + SKEW, true));
          now = end;
        } else {
          now += random.nextLong(deployment ? 11 * SECOND : 23 * SECOND);
        }
      }
    }

    private void lead(int token, int instance, boolean deployment) {
      long skew = random.nextLong(-SKEW, SKEW);
      long since = now;
      long next = stored.map(run -> rules.schedule().next(run.settledAt())).orElse(now);
      long until =
          random.nextInt(3) == 0
              ? now + 1 + random.nextLong(2 * DAY)
              : Math.max(now + 1, next + random.nextLong(-20 * SECOND, 40 * SECOND));
      while (now < until) {
        Moment moment =
            new Moment(
                "n" + instance,
                token,
                now + skew,
                now - since,
                now - since,
                false,
                FAILOVER,
                Optional.empty());
        Decision decision =
            rules.decide(moment, stored, Optional.ofNullable(memories.get(instance)));
        JobRun run = decision.last().orElseThrow();
        account(decision, run);
        if (decision.runs()) {
          long took = random.nextLong(60 * SECOND);
          now = Math.min(until, now + took);
          if (now < until) {
            run =
                rules.ended(
                    run,
                    random.nextBoolean() ? Outcome.SUCCEEDED : Outcome.FAILED,
                    took,
                    now + skew);
          } else {
            cuts++;
            cut = Optional.of(run.result());
            run = deployment ? rules.ended(run, Outcome.INTERRUPTED, took, now + skew) : run;
          }
        } else {
          assertThat(decision.nextAt()).isGreaterThan(moment.now());
          now = Math.min(until, decision.nextAt() - skew);
        }
        stored = Optional.of(run);
        memories.put(instance, new Memory(token, run));
      }
    }

    private void account(Decision decision, JobRun run) {
      String warnings =
          decision.notices().stream().filter(Notice::warning).map(Notice::text).toList().toString();
      boolean repeats = decision.runs() && run.result() == Result.REPEATING;
      assertThat(repeats)
          .isEqualTo(rules.repeatsUnfinished() && cut.equals(Optional.of(Result.RUNNING)));
      assertThat(warnings.contains("did not end")).isEqualTo(cut.isPresent());
      cut = Optional.empty();
      if (run.missed() > stored.map(JobRun::missed).orElse(0L)) {
        assertThat(warnings).containsAnyOf("no instance led", "No instance led", "did not lead");
      }
      long before = stored.map(JobRun::settledAt).orElse(run.settledAt());
      NavigableSet<Long> settled =
          new TreeSet<>(times.subSet(before, false, Math.max(before, run.settledAt()), true));
      if (decision.runs()) {
        starts.add(new Start(now, run));
        if (!repeats && !times.isEmpty()) {
          long time = times.floor(now + SKEW);
          begun.add(time);
          settled.remove(time);
        }
      }
      reported.addAll(settled);
    }
  }
}
