package io.primacy.spring.internal.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.JobRun;
import io.primacy.election.JobRun.Result;
import io.primacy.election.Timing;
import io.primacy.spring.internal.jobs.JobRules.Decision;
import io.primacy.spring.internal.jobs.JobRules.Memory;
import io.primacy.spring.internal.jobs.JobRules.Moment;
import io.primacy.spring.internal.jobs.JobSchedule.Cron;
import io.primacy.spring.internal.jobs.JobSchedule.Every;
import io.primacy.spring.internal.methods.JobCall.Outcome;
import io.primacy.testing.Seeds;
import io.primacy.testing.ShiftInFailures;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.scheduling.support.CronTrigger;

/** Which jobs run, and which runs are missed, whatever happens to the leaders. */
@ExtendWith(ShiftInFailures.class)
final class JobRulesTest {

  private static final long SECOND = 1_000;
  private static final long HOUR = 3_600 * SECOND;
  private static final long DAY = 24 * HOUR;
  private static final long START = Instant.parse("2026-03-01T12:00:00Z").toEpochMilli();
  private static final long THREE = START + 15 * HOUR;
  private static final long FAILOVER =
      JobRunner.failover(Timing.ofLease(Duration.ofSeconds(10))).toMillis();

  private static JobRules every(Duration period, Duration initialDelay) {
    return new JobRules(Every.of(period, false, initialDelay), false, false);
  }

  private static JobRules cron(String expression, boolean makesUpMissed) {
    CronTrigger trigger = new CronTrigger(expression, ZoneId.of("UTC"));
    return new JobRules(Cron.of(trigger, ZoneId.of("UTC")), makesUpMissed, false);
  }

  private static Moment moment(
      String node, long token, long now, long leadingFor, long startedFor, boolean unrecorded) {
    return new Moment(
        node, token, now, leadingFor, startedFor, unrecorded, FAILOVER, Optional.empty());
  }

  private static Moment afterRecovery(long recoveredAt, long now, long leadingFor) {
    return new Moment(
        "n9",
        9,
        now,
        leadingFor,
        leadingFor,
        false,
        FAILOVER,
        Optional.of(Instant.ofEpochMilli(recoveredAt)));
  }

  private static Decision decide(JobRules rules, Moment moment, Optional<JobRun> last) {
    return rules.decide(moment, last, Optional.empty());
  }

  /** An instance that has just begun to lead, as its application started. */
  private static Moment leads(long token, long now) {
    return moment("n" + token, token, now, 0, 0, false);
  }

  private static JobRun run(long token, long at, Result result) {
    return new JobRun("n" + token, token, at, result, 0, 0, at);
  }

  private static String notices(Decision decision) {
    return decision.notices().stream()
        .map(JobRules.Notice::text)
        .collect(Collectors.joining(" | "));
  }

  @Test
  void aJobThatHasNeverRunRunsAtOnceAndThenAfterItsPeriodOnWhateverInstance() {
    JobRules rules = every(Duration.ofDays(1), Duration.ZERO);
    Decision first = decide(rules, leads(1, START), Optional.empty());
    assertTrue(first.runs());
    assertEquals("", notices(first));
    JobRun ended = rules.ended(first.last().orElseThrow(), Outcome.SUCCEEDED, 70, START + 70);
    Decision soon = decide(rules, leads(2, START + HOUR), Optional.of(ended));
    assertFalse(soon.runs());
    assertEquals(START + DAY, soon.nextAt());
    assertEquals(Optional.of(ended), soon.last());
    Decision late = decide(rules, leads(3, START + 3 * DAY + HOUR), Optional.of(ended));
    assertTrue(late.runs());
    assertEquals(2, late.last().orElseThrow().missed());
    assertThat(notices(late)).contains("due at 2026-03-02T12:00:00Z");
    assertThat(notices(late)).contains("missed 2 more");
  }

  @Test
  void anInitialDelayHoldsAfterEachStartUnlessItIsAWholePeriod() {
    JobRules shortDelay = every(Duration.ofDays(1), Duration.ofMinutes(5));
    JobRun old = run(1, START - 2 * DAY, Result.SUCCEEDED);
    for (Optional<JobRun> last : List.of(Optional.<JobRun>empty(), Optional.of(old))) {
      Decision decision = decide(shortDelay, leads(2, START), last);
      assertFalse(decision.runs());
      assertEquals(START + 300 * SECOND, decision.nextAt());
      JobRun recorded = decision.last().orElseThrow();
      if (last.isPresent()) {
        assertEquals(old, recorded);
      } else {
        assertEquals(Result.WAITING, recorded.result());
        assertEquals(START + 300 * SECOND, shortDelay.nextAfter(recorded));
      }
      Moment later = moment("n2", 2, START + 300 * SECOND, 300 * SECOND, 300 * SECOND, false);
      assertTrue(decide(shortDelay, later, decision.last()).runs());
    }
    JobRules whole = every(Duration.ofDays(1), Duration.ofDays(3));
    Decision first = decide(whole, leads(2, START), Optional.empty());
    assertFalse(first.runs());
    assertEquals(START + 3 * DAY, first.nextAt());
    // Other instances take over each day.
    assertEquals(START + 3 * DAY, decide(whole, leads(3, START + DAY), first.last()).nextAt());
    assertFalse(decide(whole, leads(4, START + 2 * DAY), first.last()).runs());
    assertTrue(decide(whole, leads(5, START + 3 * DAY), first.last()).runs());
  }

  @Test
  void aJobThatAnEarlierVersionMayHaveRunWaitsForAWholePeriod() {
    Moment updated = moment("n5", 5, START, 0, 3 * DAY, true);
    for (Duration delay : List.of(Duration.ZERO, Duration.ofMinutes(5), Duration.ofDays(2))) {
      JobRules rules = every(Duration.ofDays(1), delay);
      Decision found = decide(rules, updated, Optional.empty());
      assertFalse(found.runs());
      assertEquals(START + DAY, found.nextAt());
      assertThat(notices(found)).contains("at 2026-03-02T12:00:00Z, and not now");
      assertFalse(decide(rules, leads(6, START + HOUR), found.last()).runs());
      Moment next = moment("n7", 7, START + DAY, HOUR, DAY, false);
      Decision first = decide(every(Duration.ofDays(1), Duration.ZERO), next, found.last());
      assertTrue(first.runs());
      assertEquals("", notices(first));
    }
  }

  @Test
  void aRunThatDidNotEndIsReportedAndRepeatedOnceIfThatIsWanted() {
    Optional<JobRun> begun = Optional.of(run(1, START, Result.RUNNING));
    Decision reported =
        decide(every(Duration.ofDays(1), Duration.ZERO), leads(2, START + HOUR), begun);
    assertFalse(reported.runs());
    assertEquals(Result.UNFINISHED, reported.last().orElseThrow().result());
    assertEquals(START + DAY, reported.nextAt());
    assertThat(notices(reported)).contains("n1 did not end");

    JobRules repeats =
        new JobRules(Every.of(Duration.ofDays(1), false, Duration.ZERO), false, true);
    Decision repeated = decide(repeats, leads(2, START + HOUR), begun);
    assertTrue(repeated.runs());
    assertEquals(Result.REPEATING, repeated.last().orElseThrow().result());
    Decision again = decide(repeats, leads(3, START + 2 * HOUR), repeated.last());
    assertFalse(again.runs());
    assertEquals(Result.UNFINISHED, again.last().orElseThrow().result());
    assertEquals(START + HOUR + DAY, again.nextAt());
  }

  @Test
  void cronJobsKeepTheirTimesAndMissedRunsAreReportedOrMadeUpOnce() {
    JobRules keeps = cron("0 0 3 * * *", false);
    Decision found = decide(keeps, leads(1, START), Optional.empty());
    assertFalse(found.runs());
    assertEquals(START + 15 * HOUR, found.nextAt());
    long now = START + 3 * DAY;
    Decision missed = decide(keeps, leads(2, now), found.last());
    assertFalse(missed.runs());
    assertEquals(3, missed.last().orElseThrow().missed());
    assertEquals(now + 15 * HOUR, missed.nextAt());
    assertThat(notices(missed)).contains("3 times since 2026-03-02T03:00:00Z");
    assertEquals("", notices(decide(keeps, leads(3, now + HOUR), missed.last())));

    Decision madeUp = decide(cron("0 0 3 * * *", true), leads(2, now), found.last());
    assertTrue(madeUp.runs());
    assertEquals(2, madeUp.last().orElseThrow().missed());
  }

  @Test
  void anotherClockThatIsAheadDelaysAJobByOnePeriodAtMost() {
    JobRules rules = every(Duration.ofDays(1), Duration.ZERO);
    Optional<JobRun> future = Optional.of(run(1, START + 400 * DAY, Result.SUCCEEDED));
    Decision corrected = decide(rules, leads(2, START), future);
    assertFalse(corrected.runs());
    assertEquals(START + DAY, corrected.nextAt());
    assertThat(notices(corrected)).contains("clock");
    // Also if another instance leads each hour.
    assertEquals(START + DAY, decide(rules, leads(3, START + HOUR), corrected.last()).nextAt());
    Decision daily = decide(cron("0 0 3 * * *", false), leads(2, START), future);
    assertEquals(START + 15 * HOUR, daily.nextAt());
  }

  @Test
  void aCronRunThatAFastClockHasBegunIsNotRepeated() {
    JobRules rules = cron("0 0 3 * * *", false);
    Optional<JobRun> early = Optional.of(run(1, THREE + 20, Result.SUCCEEDED));
    for (long skew : List.of(100 * SECOND, 23 * HOUR)) {
      Decision decision = decide(rules, leads(2, THREE - skew), early);
      assertEquals(THREE + DAY, decision.nextAt());
      assertThat(notices(decision)).contains("the clock of this instance or of n1 is wrong");
      assertFalse(decide(rules, moment("n2", 2, THREE, skew, skew, false), decision.last()).runs());
    }
  }

  @Test
  void aLongerPeriodIsRecordedAtOnce() {
    JobRules hourly = every(Duration.ofHours(1), Duration.ZERO);
    JobRun begun = decide(hourly, leads(1, START), Optional.empty()).last().orElseThrow();
    Optional<JobRun> ended = Optional.of(hourly.ended(begun, Outcome.SUCCEEDED, 70, START + 70));
    JobRules daily = every(Duration.ofDays(1), Duration.ZERO);

    JobRun recorded = decide(daily, leads(2, START + SECOND), ended).last().orElseThrow();

    assertEquals(START + DAY, daily.nextAfter(recorded));
    assertEquals(START + DAY, hourly.nextAfter(recorded), "on a standby with the old period");
    Decision rolledBack = decide(hourly, leads(3, START + 2 * SECOND), Optional.of(recorded));
    assertEquals(START + HOUR, hourly.nextAfter(rolledBack.last().orElseThrow()));
  }

  @Test
  void aStartThatWasRecordedTooLateIsUsedByTheSameLeader() {
    JobRules rules = every(Duration.ofDays(1), Duration.ZERO);
    Optional<JobRun> recorded = Optional.of(run(7, START, Result.RUNNING));
    Decision decision = decide(rules, moment("n7", 7, START + 9, 9, 9, false), recorded);
    assertTrue(decision.runs());
    assertEquals("", notices(decision));
  }

  @Test
  void onlySchedulesWithoutShortGapsAreRemembered() {
    assertFalse(Every.of(Duration.ofMillis(59_999), true, Duration.ZERO).hasLongPeriod());
    assertTrue(Every.of(Duration.ofMinutes(1), true, Duration.ZERO).hasLongPeriod());
    for (String rare : List.of("0 * * * * *", "59 0 3 * * *", "@daily", "0 0 0 29 2 *")) {
      assertTrue(cron(rare, false).schedule().hasLongPeriod(), rare);
    }
    for (String frequent : List.of("* * * * * *", "*/30 * * * * *", "0,1 0 3 * * *")) {
      assertFalse(cron(frequent, false).schedule().hasLongPeriod(), frequent);
    }
    assertFalse(cron("0 0 0 31 2 *", false).schedule().hasLongPeriod(), "never runs");
    Every longest = Every.of(Duration.ofSeconds(Long.MAX_VALUE), false, Duration.ZERO);
    assertThat(longest.next(START)).isGreaterThan(START);
  }

  /** The record of a job that an instance found at the start, before its first run. */
  private static Optional<JobRun> found(JobRules rules) {
    return decide(rules, leads(1, START), Optional.empty()).last();
  }

  @Test
  void aCronJobThatFallsDueDuringAFailoverRunsLateAndOnlyOnce() {
    assertEquals(32_700, FAILOVER, "the figure in the manual");
    JobRules rules = cron("0 0 3 * * *", false);
    Decision late = decide(rules, leads(2, THREE + FAILOVER), found(rules));
    assertTrue(late.runs());
    assertEquals(0, late.last().orElseThrow().missed());
    assertFalse(decide(rules, leads(2, THREE + FAILOVER + 1), found(rules)).runs());
    assertFalse(decide(rules, leads(2, THREE + SECOND), Optional.empty()).runs(), "no record");

    // The clock of the next leader is behind, so it reaches three o'clock again.
    Decision behind = decide(rules, leads(3, THREE - 5 * SECOND), late.last());
    assertFalse(behind.runs());
    assertEquals(THREE + DAY, behind.nextAt());
  }

  @Test
  void anInterruptedRunIsUnfinishedAndIsRepeatedOnlyOnce() {
    JobRules rules = new JobRules(Every.of(Duration.ofDays(1), true, Duration.ZERO), false, true);
    JobRun cut = rules.ended(found(rules).orElseThrow(), Outcome.INTERRUPTED, 9, START + 9);
    Decision repeated = decide(rules, leads(2, START + SECOND), Optional.of(cut));
    assertTrue(repeated.runs());
    assertThat(notices(repeated)).contains("it was interrupted", "It is repeated now");
    cut = rules.ended(repeated.last().orElseThrow(), Outcome.INTERRUPTED, 9, START + HOUR);
    Decision again = decide(rules, leads(3, START + HOUR), Optional.of(cut));
    assertFalse(again.runs());
    assertThat(notices(again)).contains("it was interrupted", "is not repeated");
  }

  @Test
  void aChangedScheduleInventsNoMissedRun() {
    Optional<JobRun> atThree = found(cron("0 0 3 * * *", true));
    JobRules inTokyo =
        new JobRules(Cron.of(new CronTrigger("0 0 3 * * *"), ZoneId.of("Asia/Tokyo")), true, false);
    for (JobRules changed : List.of(cron("0 0 14 * * *", true), cron("@hourly", true), inTokyo)) {
      Decision decision = decide(changed, leads(2, START + 7 * HOUR + SECOND), atThree);
      assertFalse(decision.runs());
      assertEquals(0, decision.last().orElseThrow().missed());
      assertEquals("Its schedule has changed.", notices(decision));
      assertEquals(THREE, changed.nextAfter(atThree.orElseThrow()), "as a standby shows it");
    }
    Optional<JobRun> daily =
        Optional.of(
            every(Duration.ofDays(1), Duration.ZERO)
                .ended(
                    found(every(Duration.ofDays(1), Duration.ZERO)).orElseThrow(),
                    Outcome.SUCCEEDED,
                    1,
                    START));
    Decision hourly = decide(every(Duration.ofHours(1), Duration.ZERO), leads(2, THREE), daily);
    assertTrue(hourly.runs());
    assertEquals(0, hourly.last().orElseThrow().missed());
  }

  @Test
  void aChangedScheduleLosesNoRunSilently() {
    Optional<JobRun> atThree = found(cron("0 0 3 * * *", false));
    assertTrue(decide(cron("0 0 3,15 * * *", false), leads(2, THREE + SECOND), atThree).runs());
    Decision dropped = decide(cron("0 0 4 * * *", true), leads(2, THREE + SECOND), atThree);
    assertFalse(dropped.runs());
    assertThat(notices(dropped)).contains("former schedule had a run at 2026-03-02T03:00:00Z");
  }

  @Test
  void aLineWithoutAScheduleMeansThatItIsUnchanged() {
    JobRules rules = cron("0 0 3 * * *", true);
    Optional<JobRun> old = Optional.of(run(1, START, Result.SUCCEEDED));
    assertTrue(decide(rules, leads(2, THREE + HOUR), old).runs());
    Decision early = decide(rules, leads(2, START + HOUR), old);
    assertEquals("", notices(early));
    assertEquals(rules.schedule().id(), early.last().orElseThrow().schedule());
  }

  @Test
  void runsDueOrUnfinishedBeforeARecoveryAreReportedAndSkipped() {
    JobRules daily = new JobRules(Every.of(Duration.ofDays(1), false, Duration.ZERO), true, true);
    JobRules nightly = new JobRules(cron("0 0 3 * * *", true).schedule(), true, true);
    long recovered = START + DAY + HOUR;
    for (JobRules rules : List.of(daily, nightly)) {
      for (Result result : List.of(Result.SUCCEEDED, Result.RUNNING)) {
        Decision decision =
            decide(
                rules, afterRecovery(recovered, recovered, 0), Optional.of(run(1, START, result)));
        assertFalse(decision.runs());
        assertThat(notices(decision)).contains("may have run", "recovered at 2026-03-02T13:00:00Z");
        assertEquals(result == Result.RUNNING, notices(decision).contains("It is not repeated"));
        assertEquals(rules.equals(daily) ? recovered + DAY : THREE + DAY, decision.nextAt());
        // The next leader neither reports it again nor holds back the next run.
        Decision next =
            decide(rules, afterRecovery(recovered, decision.nextAt(), 0), decision.last());
        assertTrue(next.runs());
        assertThat(notices(next)).doesNotContain("recovered");
      }
    }
    Decision unknown = decide(daily, afterRecovery(recovered, recovered, 0), Optional.empty());
    assertEquals(recovered + DAY, unknown.nextAt());
    assertFalse(unknown.runs());
    assertTrue(decide(daily, afterRecovery(START, START + 2 * DAY, 0), Optional.empty()).runs());
  }

  @Test
  void aRememberedRunOverridesAnOlderRecordInARecoveredStore() {
    JobRules rules = new JobRules(Every.of(Duration.ofDays(1), false, Duration.ZERO), false, true);
    JobRun mine = run(2, START + DAY, Result.SUCCEEDED);
    long recovered = START + DAY + HOUR;
    for (JobRun stored :
        List.of(run(1, START, Result.SUCCEEDED), run(2, START + DAY, Result.RUNNING))) {
      Decision decision =
          rules.decide(
              afterRecovery(recovered, recovered, 0),
              Optional.of(stored),
              Optional.of(new Memory(2, mine)));
      assertEquals(new Decision(Optional.of(mine), false, START + 2 * DAY, List.of()), decision);
    }
    // It has led since before the run was due, so nobody else can have begun it.
    Moment leadsOn = afterRecovery(recovered, recovered, 2 * HOUR);
    assertTrue(decide(rules, leadsOn, Optional.of(run(1, START, Result.SUCCEEDED))).runs());
    // Another leader has run the job since this one did.
    Optional<JobRun> later = Optional.of(run(3, START + 2 * DAY, Result.FAILED));
    assertEquals(
        later,
        rules
            .decide(leads(4, START + 2 * DAY + HOUR), later, Optional.of(new Memory(2, mine)))
            .last());
  }

  private static JobRules repeating(JobRules rules) {
    return new JobRules(rules.schedule(), rules.makesUpMissed(), true);
  }

  private static JobRun succeeded(JobRules rules, Decision begun) {
    return rules.ended(begun.last().orElseThrow(), Outcome.SUCCEEDED, 0, begun.nextAt());
  }

  @Test
  void aRepetitionNeitherSwallowsNorInventsACronRun() {
    JobRules rules = repeating(cron("0 0 3 * * *", false));
    Optional<JobRun> begun = decide(rules, leads(1, THREE), found(rules)).last();
    for (long now : List.of(THREE - 5 * SECOND, THREE + SECOND, THREE + HOUR)) {
      JobRun repeated = succeeded(rules, decide(rules, leads(2, now), begun));
      assertEquals(
          new Decision(Optional.of(repeated), false, THREE + DAY, List.of()),
          decide(rules, leads(2, now), Optional.of(repeated)));
    }

    Moment later = leads(2, THREE + 2 * DAY + SECOND);
    JobRun repeated = succeeded(rules, decide(rules, later, begun));
    assertEquals(1, repeated.missed());
    assertTrue(decide(rules, later, Optional.of(repeated)).runs(), "the run that is on time");

    JobRules atFour = repeating(cron("0 0 4 * * *", false));
    Decision changed = decide(atFour, leads(2, THREE + HOUR + SECOND), begun);
    assertEquals(THREE + HOUR + DAY, atFour.nextAfter(succeeded(atFour, changed)));
  }

  @Test
  void aChangedScheduleRepeatsNoRunOnASlowClockAndInventsNoneAfterARecovery() {
    JobRules old = cron("0 0 3 * * *", true);
    JobRun ran = succeeded(old, decide(old, leads(1, THREE), found(old)));
    JobRules hourly = cron("@hourly", true);
    assertEquals(THREE + HOUR, decide(hourly, leads(2, THREE - SECOND), Optional.of(ran)).nextAt());

    Decision recovered = decide(hourly, afterRecovery(START + HOUR, THREE - HOUR, 0), found(old));
    assertFalse(recovered.runs());
    assertEquals(0, recovered.last().orElseThrow().missed());
  }

  @Test
  void aFastClockPostponesTheNextRunOnlyIfItHasBegunIt() {
    JobRules rules = cron("0 0 3 * * *", false);
    Optional<JobRun> punctual = Optional.of(run(1, THREE, Result.SUCCEEDED));
    assertEquals(THREE + DAY, decide(rules, leads(2, START), punctual).nextAt());
    Optional<JobRun> missed = decide(rules, leads(1, THREE + HOUR), found(rules)).last();
    assertEquals(THREE, decide(rules, leads(2, START), missed).nextAt());

    JobRules daily = every(Duration.ofDays(1), Duration.ZERO);
    assertEquals(THREE + DAY, decide(daily, leads(2, THREE - 60 * SECOND), punctual).nextAt());
  }

  @Test
  void aRecoveryAffectsOnlyTheRunsUpToTenSecondsAfterIt() {
    JobRules rules = repeating(cron("0 0 3 * * *", true));
    long recovered = THREE - 10 * SECOND;
    for (Result result : List.of(Result.SUCCEEDED, Result.RUNNING)) {
      Optional<JobRun> last =
          Optional.of(run(1, result == Result.RUNNING ? THREE : START - DAY, result));
      assertFalse(decide(rules, afterRecovery(recovered, THREE + SECOND, 0), last).runs());
      assertTrue(decide(rules, afterRecovery(recovered - 1, THREE + SECOND, 0), last).runs());
    }
  }

  @Test
  void onlyAStartThatThisLeadershipHasStoredAndNotActedOnIsResumed() {
    JobRules rules = cron("0 0 3 * * *", false);
    Moment moment = moment("n7", 7, THREE + HOUR, HOUR, HOUR, false);
    JobRun stored = run(7, THREE, Result.REPEATING);
    Optional<Memory> earlier = Optional.of(new Memory(6, run(6, START, Result.SUCCEEDED)));
    Decision resumed = rules.decide(moment, Optional.of(stored), earlier);
    assertTrue(resumed.runs());
    assertEquals(Result.REPEATING, resumed.last().orElseThrow().result());
    assertEquals(THREE, resumed.last().orElseThrow().settledAt());

    for (Optional<JobRun> seen : List.of(Optional.of(stored), Optional.<JobRun>empty())) {
      Decision running = rules.decide(moment, seen, Optional.of(new Memory(7, stored)));
      assertFalse(running.runs());
      assertEquals(Result.REPEATING, running.last().orElseThrow().result());
    }
    JobRun interrupted = rules.ended(stored, Outcome.INTERRUPTED, 0, THREE);
    for (JobRun other :
        List.of(
            new JobRun("n7", 6, THREE, Result.RUNNING, 0, 0, THREE),
            run(8, THREE, Result.RUNNING),
            interrupted,
            JobRules.withoutNextRun(interrupted))) {
      Decision decision = decide(rules, moment, Optional.of(other));
      assertFalse(decision.runs());
      assertEquals(Result.UNFINISHED, decision.last().orElseThrow().result());
    }
  }

  @Test
  void theMemoryOfAnEarlierLeadershipDoesNotOverrideALaterRecord() {
    JobRules rules = repeating(every(Duration.ofDays(1), Duration.ZERO));
    Optional<Memory> memory = Optional.of(new Memory(2, run(2, START, Result.RUNNING)));
    for (JobRun stored :
        List.of(
            run(3, START, Result.REPEATING),
            run(2, START + SECOND, Result.REPEATING),
            run(2, START, Result.UNFINISHED))) {
      assertFalse(rules.decide(leads(4, START + HOUR), Optional.of(stored), memory).runs());
    }
  }

  @Test
  void anInitialDelayAlsoHoldsForARepetitionAndAfterUnrecordedLeaders() {
    JobRules rules = repeating(every(Duration.ofDays(1), Duration.ofHours(1)));
    Decision waits = decide(rules, leads(2, THREE), Optional.of(run(1, START, Result.RUNNING)));
    assertEquals(THREE + HOUR, waits.nextAt());
    assertTrue(decide(rules, moment("n2", 2, THREE + HOUR, 0, HOUR, false), waits.last()).runs());

    Moment updated = moment("n2", 2, START, 0, 0, true);
    JobRules slow = every(Duration.ofDays(1), Duration.ofDays(2));
    assertEquals(START + 2 * DAY, decide(slow, updated, Optional.empty()).nextAt());
    JobRules whole = every(Duration.ofDays(1), Duration.ofDays(1));
    assertTrue(decide(whole, leads(2, START + DAY), found(whole)).runs());
  }

  @Test
  void aRunThatBeginsLessThanASecondLateKeepsTheRhythm() {
    JobRules rules = every(Duration.ofDays(1), Duration.ZERO);
    Optional<JobRun> last = Optional.of(run(1, START, Result.SUCCEEDED));
    Decision late = decide(rules, leads(2, START + DAY + SECOND), last);
    assertEquals(START + 2 * DAY, rules.nextAfter(succeeded(rules, late)));
  }

  @Test
  void aOneOffJobIsSkippedIfARecoveryMayHaveLostItsRun() {
    JobRules once = every(Duration.ofMillis(Long.MAX_VALUE), Duration.ZERO);
    assertFalse(decide(once, afterRecovery(START, START + 400 * DAY, 0), Optional.empty()).runs());
  }

  /** Leaders of random length, whose clocks differ, run a job and crash at any moment. */
  private static final class History {

    private static final long END = START + 40 * DAY;

    final Random random;
    final JobRules rules;
    final long skew;
    final List<Long> starts = new ArrayList<>(); // True time.
    final List<Long> leaderships = new ArrayList<>();
    Optional<JobRun> last = Optional.empty();
    long now = START;

    History(long seed, JobRules rules, long skew) {
      this.random = new Random(Seeds.shifted(seed));
      this.rules = rules;
      this.skew = skew;
    }

    long upTo(long most) {
      return (long) (random.nextDouble() * most);
    }

    void run(long longestLeadership, long longestRun) {
      for (int token = 1; now < END; token++) {
        lead(token, now + upTo(longestLeadership), longestRun);
        now += random.nextInt(4) == 0 ? upTo(3 * DAY) : upTo(5 * SECOND); // Nobody leads.
      }
    }

    private void lead(int token, long until, long longestRun) {
      long clock = upTo(2 * skew) - skew;
      long since = now;
      leaderships.add(since);
      while (now < until) {
        Moment moment = moment("n" + token, token, now + clock, now - since, now - since, false);
        Decision decision = decide(rules, moment, last);
        last = decision.last();
        if (!decision.runs()) {
          assertThat(decision.nextAt())
              .as("it would be asked again at once")
              .isGreaterThan(moment.now());
          now = Math.min(until, decision.nextAt() - clock);
          continue;
        }
        starts.add(now);
        now += upTo(longestRun);
        if (now < until) { // Otherwise the leader crashed before it recorded the end.
          last =
              Optional.of(
                  rules.ended(
                      last.orElseThrow(),
                      random.nextBoolean() ? Outcome.SUCCEEDED : Outcome.FAILED,
                      1,
                      now + clock));
        }
      }
    }
  }

  @Test
  void noPeriodContainsTwoRunsAndNoLeaderWaitsLonger() {
    for (long seed = 0; seed < 1_000; seed++) {
      Duration period =
          Duration.ofMinutes(1 + new Random(Seeds.shifted(seed)).nextInt(3 * 24 * 60));
      boolean afterEnd = seed % 2 == 0;
      JobRules rules = new JobRules(Every.of(period, afterEnd, Duration.ZERO), false, false);
      History history = new History(seed, rules, 20 * SECOND);
      history.run(2 * DAY, period.toMillis() / 4);
      List<Long> starts = history.starts;
      assertEquals(START, starts.get(0), "seed " + seed);
      for (int i = 1; i < starts.size(); i++) {
        long between = starts.get(i) - starts.get(i - 1);
        // The rhythm of a fixed rate goes on if a run begins up to a second late.
        assertThat(between)
            .as("seed " + seed + ": " + between)
            .isGreaterThanOrEqualTo(period.toMillis() - 41 * SECOND);
        long last = starts.get(i - 1);
        long at = starts.get(i);
        long due = last + period.toMillis() * 5 / 4 + 41 * SECOND;
        boolean ledBefore =
            history.leaderships.stream().anyMatch(since -> since > due && since < at);
        assertFalse(ledBefore, "seed " + seed + ": an overdue job waited for another leader");
      }
    }
  }

  @Test
  void eachTimeOfACronJobIsRunOrCountedAsMissed() {
    for (long seed = 0; seed < 200; seed++) {
      JobRules rules = cron(seed % 2 == 0 ? "0 0 3 * * *" : "0 0/20 8-17 * * *", seed % 3 == 0);
      History history = new History(seed, rules, 0);
      history.run(DAY, 0);
      long times = 0;
      JobRun last = history.last.orElseThrow();
      long at = rules.schedule().next(START);
      while (at <= last.settledAt()) {
        times++;
        at = rules.schedule().next(at);
      }
      assertEquals(times, history.starts.size() + last.missed(), "seed " + seed);
    }
  }
}
