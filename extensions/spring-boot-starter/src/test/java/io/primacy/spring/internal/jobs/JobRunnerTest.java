package io.primacy.spring.internal.jobs;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.FencingToken;
import io.primacy.election.JobHistory;
import io.primacy.election.JobRun;
import io.primacy.election.JobRun.Result;
import io.primacy.election.LastRecovery;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.core.record.RecoveryRecord;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.internal.JobSnapshot;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.TimeSource;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.LeadershipEvent;
import io.primacy.spring.internal.jobs.JobSchedule.Every;
import io.primacy.spring.internal.methods.JobCall;
import io.primacy.spring.internal.methods.LeaderMethods;
import io.primacy.spring.internal.methods.LeaderSequence;
import io.primacy.spring.internal.methods.ManualLeadership;
import io.primacy.testing.Fields;
import io.primacy.testing.LogCapture;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Delayed;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.logging.Level;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.test.util.ReflectionTestUtils;

/** Runs a daily job on a clock that the test controls. The store answers in real time. */
final class JobRunnerTest {

  private static final Instant START = Instant.parse("2026-03-01T12:00:00Z");
  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final RecordKey JOBS = new RecordKey("jobs", "ledger");

  private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final ElectionBackend tool =
      store.open(
          ElectionsConfig.builder()
              .node("tool")
              .provider(store)
              .build()
              .backendContext(Environment.system()));
  private final Agenda agenda = new Agenda();
  private final List<Instant> runs = new ArrayList<>();
  private Runnable during = () -> {};
  private boolean damaged;
  private JobSchedule schedule = Every.of(DAY, false, Duration.ZERO);
  private Duration startTakes = Duration.ZERO;
  private Duration stopTakes = Duration.ZERO;

  @AfterEach
  void close() {
    tool.close();
    store.close();
  }

  /** The scheduler of the application. Its tasks run on the thread of the test. */
  private static final class Agenda extends SimpleAsyncTaskScheduler implements TimeSource {

    private static final long serialVersionUID = 1L;

    private final transient Queue<Entry> entries = new ConcurrentLinkedQueue<>();
    private volatile Instant now = START;

    private static final class Entry extends FutureTask<Void> implements ScheduledFuture<Void> {

      final Runnable task; // Runs even after a cancellation, like one that has just been taken.

      Entry(Runnable task) {
        super(task, null);
        this.task = task;
      }

      @Override
      public long getDelay(TimeUnit unit) {
        return 0;
      }

      @Override
      public int compareTo(Delayed other) {
        return 0;
      }
    }

    @Override
    public long nanoTime() {
      return Duration.between(START, now).toNanos();
    }

    @Override
    public long wallMillis() {
      return now.toEpochMilli();
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, Instant at) {
      Entry entry = new Entry(task);
      entries.add(entry);
      return entry;
    }
  }

  /** An instance that leads and has the job. */
  private final class Leader implements AutoCloseable {

    private final Elections elections;
    private final ElectionService service;
    private final JobRunner runner;
    private TaskHandle handle; // Of the job that was added last.

    Leader(String node) throws InterruptedException {
      this(node, List.of("daily"));
    }

    Leader(String node, List<String> jobs) throws InterruptedException {
      this(node, jobs, new LeaderMethods("ledger"));
    }

    Leader(String node, List<String> jobs, LeaderMethods methods) throws InterruptedException {
      elections = store.elections(node);
      runner = new JobRunner(methods, elections, agenda);
      service =
          ElectionService.builder(elections)
              .candidate("ledger", Candidacy.plain())
              .components(
                  "ledger",
                  new LeaderSequence(methods, JobRunnerTest.this::onEvent, elections),
                  runner)
              .extension(runner)
              .build();
      jobs.forEach(this::add);
      service.start();
      await("the first read")
          .until(() -> jobs.stream().allMatch(job -> runner.situation(job, 0).isPresent()));
    }

    void add(String job) {
      handle = runner.add(job, new JobRules(schedule, false, false), task(agenda));
    }

    UnreliableHistory interceptHistory() throws ReflectiveOperationException {
      UnreliableHistory history = new UnreliableHistory(runner.history());
      Fields.set(runner, "history", history);
      return history;
    }

    /** Begins a new leadership, and returns when that has asked for the last runs. */
    void leadAgain(UnreliableHistory history) {
      LeaderElection election = elections.election("ledger");
      election.raiseAbove(
          new FencingToken(election.leadership().orElseThrow().token().value() + 1));
      await("a new read").until(() -> history.wasRead);
    }

    void awaitRead() {
      await("the read").until(() -> runner.situation("daily", 0).isPresent());
    }

    /** Takes the task that a check has submitted. */
    Agenda.Entry submitted() throws Exception {
      runner.checkNow().get();
      await("a task").until(() -> !agenda.entries.isEmpty());
      return agenda.entries.remove();
    }

    /** The job as operators see it. */
    JobSnapshot shown(Instant at) throws Exception {
      JobRun run =
          Internals.administration(elections)
              .jobs("ledger")
              .toCompletableFuture()
              .get()
              .get("daily");
      return new JobSnapshot("daily", run, Optional.empty(), false, at);
    }

    /** Lets the time pass in steps of an hour. */
    void passUntil(Instant end) throws Exception {
      while (true) {
        runner.checkNow().get();
        for (Runnable task = agenda.entries.poll(); task != null; task = agenda.entries.poll()) {
          task.run();
        }
        await("the end").until(() -> runner.status("daily").result() != Result.RUNNING || damaged);
        if (!agenda.now.isBefore(end)) {
          return;
        }
        agenda.now = agenda.now.plus(HOUR);
      }
    }

    JobRun last() {
      return runner.status().get(0).stored().orElseThrow();
    }

    @Override
    public void close() {
      service.close();
    }
  }

  /** Writes to the store, but lets a test replace the answers. */
  private static final class UnreliableHistory implements JobHistory {

    private final JobHistory stored;
    volatile JobRun seen;
    volatile CompletableFuture<Optional<Instant>> read;
    volatile boolean wasRead;
    volatile UnaryOperator<CompletableFuture<JobRun>> answer = UnaryOperator.identity();

    UnreliableHistory(JobHistory stored) {
      this.stored = stored;
    }

    @Override
    public Optional<Map<String, JobRun>> latest() {
      return seen == null ? stored.latest() : Optional.of(Map.of("daily", seen));
    }

    @Override
    public CompletionStage<Optional<Instant>> refresh() {
      wasRead = true;
      return read == null ? stored.refresh() : read;
    }

    @Override
    public CompletionStage<JobRun> replace(
        Leadership leadership, String job, Optional<JobRun> expected, JobRun next) {
      return answer.apply(stored.replace(leadership, job, expected, next).toCompletableFuture());
    }
  }

  private void onEvent(Object event) {
    Duration takes = event instanceof LeadershipEvent.Granted ? startTakes : stopTakes;
    agenda.now = agenda.now.plus(takes);
  }

  private SpringTask task(TaskScheduler scheduler) {
    return new SpringTask(scheduler, this::work, Clock.systemUTC(), null);
  }

  private void work() {
    runs.add(agenda.now);
    during.run();
  }

  private void damage() {
    damaged = true;
    put(JOBS, "damaged".getBytes(StandardCharsets.UTF_8));
  }

  private void put(RecordKey key, byte[] text) {
    try {
      long version =
          tool.read(key).toCompletableFuture().get().map(StoredRecord::version).orElse(0L);
      tool.write(key, version, text).toCompletableFuture().get();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void aCronRunThatIsDueDuringASlowStartIsNotLost() throws Exception {
    schedule = JobSchedule.Cron.of(new CronTrigger("0 1 12 * * *"), ZoneOffset.UTC);
    startTakes = HOUR;
    try (Leader leader = new Leader("n1")) {
      leader.passUntil(START.plus(HOUR));
      assertEquals(List.of(START.plus(HOUR)), runs);
      Contender other = Contender.withoutWork();
      assertThat(leader.runner.wrap("reports", other)).as("another election").isSameAs(other);
    }
  }

  @Test
  void aFastClockIsReportedOnceAndItsCronRunIsNotRepeated() throws Exception {
    schedule = JobSchedule.Cron.of(new CronTrigger("0 0 15 * * *"), ZoneOffset.UTC);
    try (Leader fast = new Leader("n1")) {
      fast.passUntil(START.plus(HOUR.multipliedBy(3)));
    }
    agenda.now = START;
    try (LogCapture log = LogCapture.of(Level.WARNING, "io.primacy.spring.JobRunner");
        Leader exact = new Leader("n2")) {
      exact.passUntil(START.plus(HOUR.multipliedBy(5)));
      assertEquals(1, runs.size());
      assertThat(log.messages()).filteredOn(line -> line.contains("not started again")).hasSize(1);
    }
  }

  @Test
  void aFixedRateKeepsItsRhythmOnEachLeader() throws Exception {
    try (Leader first = new Leader("n1")) {
      first.passUntil(START.plus(HOUR.multipliedBy(49)));
      Instant begin = runs.get(0);
      assertEquals(List.of(begin, begin.plus(DAY), begin.plus(DAY.multipliedBy(2))), runs);
      assertEquals(Result.SUCCEEDED, first.last().result());
    }
    try (Leader second = new Leader("n2")) {
      second.passUntil(START.plus(HOUR.multipliedBy(73)));
      assertEquals(4, runs.size());
      assertEquals(runs.get(0).plus(DAY.multipliedBy(3)), runs.get(3));
      assertEquals("n2", second.last().node());
    }
  }

  @Test
  void afterLeadersThatRecordedNoRunsTheFirstPeriodBeginsAnew() throws Exception {
    try (Elections earlier = store.elections("n1")) {
      earlier.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork());
      earlier.election("ledger").awaitLeadership(Duration.ofSeconds(30));
    }
    Instant updated = agenda.now;
    try (Leader first = new Leader("n2")) {
      first.passUntil(updated);
      first.add("later"); // The record of a job that waits is no sign of a leader that records.
      first.passUntil(updated.plus(HOUR.multipliedBy(23)));
      assertEquals(List.of(), runs);
      assertEquals(Result.WAITING, first.last().result());
    }
    try (Leader second = new Leader("n3")) {
      second.passUntil(updated.plus(HOUR.multipliedBy(25)));
      assertEquals(1, runs.size());
      assertEquals(Result.SUCCEEDED, second.last().result());
    }
  }

  /* A record without earlier transitions, and a repaired one that no longer names its leader. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "holder node=n0 incarnation=1 lease=1ms",
        "transition token=1 node=- cause=repair at=1"
      })
  void anyTraceOfALeaderThatRecordedNoRunsDelaysTheFirstRun(String trace) throws Exception {
    String election = "primacy/1\nelection epoch=1 reborn=0ms\n" + trace + "\n";
    put(new RecordKey("elections", "ledger"), election.getBytes(StandardCharsets.UTF_8));
    try (Leader leader = new Leader("n1")) {
      leader.passUntil(START.plus(DAY));

      assertEquals(List.of(START.plus(DAY)), runs);
    }
  }

  @Test
  void aRunThatEndsTogetherWithItsLeaseIsNotRepeatedByTheSameInstance() throws Exception {
    try (Leader leader = new Leader("n1", List.of())) {
      var _ = leader.runner.add("daily", new JobRules(schedule, false, true), task(agenda));
      leader.awaitRead();
      Object job = Fields.get(leader.runner, "jobs", List.class).get(0);
      ManualLeadership expired = new ManualLeadership("ledger", 1);
      expired.expire(); // Nothing has interrupted the run yet.
      during =
          () ->
              ReflectionTestUtils.setField(
                  ReflectionTestUtils.getField(job, "lastRun"), "leadership", expired);
      leader.submitted().run();

      leader.leadAgain(leader.interceptHistory());
      leader.awaitRead();
      leader.passUntil(START.plus(HOUR));

      assertEquals(List.of(START), runs);
      assertEquals(Result.SUCCEEDED, leader.last().result());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFullRecordKeepsEveryJobOfTheApplication(boolean isReopened) throws Exception {
    StringBuilder full = new StringBuilder("primacy/1\n");
    for (int i = 0; i < JobHistory.MOST_JOBS; i++) {
      long at = START.minus(HOUR).toEpochMilli() + i; // The daily job has run least recently.
      full.append(
          "job name=%s node=n0 token=0 at=%d result=succeeded took=0ms missed=0 settled=%d\n"
              .formatted(i == 0 ? "daily" : "removed" + i, at, at));
    }
    put(JOBS, full.toString().getBytes(StandardCharsets.UTF_8));
    try (Leader leader = new Leader("n1")) {
      leader.add("new");
      if (isReopened) {
        leader.runner.reopened();
      }
      leader.submitted().run();

      assertThat(leader.runner.history().latest().orElseThrow()).containsKeys("daily", "new");
    }
  }

  /* An instance can lead before Spring has scheduled its jobs. */
  @Test
  void aNewLeaderWaitsBeforeItLooksForRemovedJobs() throws Exception {
    try (Leader first = new Leader("n1")) {
      first.passUntil(START);
    }
    try (Leader starting = new Leader("n2", List.of())) {
      await("its checks begin")
          .until(() -> Fields.get(starting.runner, "term", Object.class) != null);
      agenda.now = START.plusSeconds(19);
      starting.runner.checkNow().get();

      assertThat(starting.runner).extracting("term.removed.attempt").isNull();
      assertThat(starting.shown(START).isRemoved()).isFalse();
    }
  }

  @Test
  void aJobRunsAlthoughTheSchedulerDropsItsTask() throws Exception {
    try (Leader leader = new Leader("n1")) {
      leader.runner.checkNow().get();
      agenda.entries.remove().cancel(false);
      leader.passUntil(START);
      assertEquals(List.of(START), runs);
    }
  }

  @Test
  void aRunThatStillWaitsForAThreadIsLeftToTheNextLeader() throws Exception {
    try (Leader first = new Leader("n1")) {
      first.passUntil(START);
      agenda.now = START.plus(DAY);
      first.runner.checkNow().get();
    }
    agenda.entries.remove().run();
    assertEquals(List.of(START), runs);
    try (Leader second = new Leader("n2")) {
      second.passUntil(agenda.now);
      assertEquals(List.of(START, START.plus(DAY)), runs);
    }
  }

  @Test
  void aRunThatARecoveredStoreHasLostDoesNotHappenAgain() throws Exception {
    byte[] backup;
    try (Leader first = new Leader("n1")) {
      first.passUntil(START);
      backup = tool.read(JOBS).toCompletableFuture().get().orElseThrow().value();
      first.passUntil(START.plus(HOUR.multipliedBy(25)));
    }
    put(JOBS, backup);
    put(
        RecoveryRecord.KEY,
        RecoveryRecord.encode(new LastRecovery(agenda.wallMillis(), "restored", "a test", 1)));
    try (Leader second = new Leader("n2")) {
      second.passUntil(START.plus(HOUR.multipliedBy(49)));
      assertEquals(List.of(START, START.plus(DAY), START.plus(HOUR.multipliedBy(49))), runs);
      assertEquals(1, second.last().missed());
    }
  }

  /* The write of a former leader can land after the first read of the next one. */
  @Test
  void aRunThatTheLeaderHasNotSeenInTheStoreDoesNotHappenAgain() throws Exception {
    JobRun outdated;
    try (Leader first = new Leader("n1")) {
      first.passUntil(START);
      await("the end is stored").until(() -> first.last().result() == Result.SUCCEEDED);
      outdated = first.last();
      first.passUntil(START.plus(DAY));
    }
    try (Leader second = new Leader("n2")) {
      second.interceptHistory().seen = outdated;

      second.passUntil(START.plus(DAY));

      assertEquals(List.of(START, START.plus(DAY)), runs);
    }
  }

  @Test
  void noJobRunsUntilEachLeadershipHasReadTheLastRuns() throws Exception {
    try (Leader leader = new Leader("n1")) {
      leader.passUntil(START);
      UnreliableHistory history = leader.interceptHistory();
      CompletableFuture<Optional<Instant>> read = new CompletableFuture<>();
      history.read = read;
      leader.leadAgain(history);
      leader.passUntil(START.plus(DAY));
      read.completeExceptionally(new IllegalStateException("thrown by a test"));
      leader.passUntil(START.plus(DAY).plus(HOUR));
      assertEquals(List.of(START), runs);

      history.read = null;
      agenda.now = agenda.now.plus(HOUR);
      leader.awaitRead();
      leader.passUntil(agenda.now);
      assertEquals(2, runs.size());
    }
  }

  /* An older view may not show the earlier leaders, which may have run the job without a record. */
  @Test
  void noJobRunsUntilTheViewShowsThisLeadership() throws Exception {
    try (Leader leader = new Leader("n1")) {
      LeaderElection election = leader.elections.election("ledger");
      LeaderElection lagging = answering(election, "view", election.view());
      leader.leadAgain(leader.interceptHistory());
      leader.awaitRead();

      Fields.set(leader.runner, "elections", answering(leader.elections, "election", lagging));

      assertThat(leader.runner.situation("daily", 0)).isEmpty();
    }
  }

  @SuppressWarnings("unchecked") // The proxy has the interfaces of its target.
  private static <T> T answering(T target, String method, Object answer) {
    ProxyFactory proxy = new ProxyFactory(target);
    proxy.addAdvice(
        (MethodInterceptor)
            call -> call.getMethod().getName().equals(method) ? answer : call.proceed());
    return (T) proxy.getProxy();
  }

  @Test
  void aCronTimeFromBeforeTheLeadershipOrTheJobIsNotMadeUp() throws Exception {
    schedule = JobSchedule.Cron.of(new CronTrigger("0 0 15 * * *"), ZoneOffset.UTC);
    try (Leader leader = new Leader("n1")) {
      leader.passUntil(START);
      stopTakes = HOUR.multipliedBy(5);
      leader.leadAgain(leader.interceptHistory());
      leader.awaitRead();
      leader.passUntil(agenda.now);
      assertEquals(1, leader.last().missed());

      agenda.now = agenda.now.plus(DAY);
      leader.add("later");
      leader.passUntil(agenda.now);
      assertThat(runs).as("only the job that existed when it was due").hasSize(1);
    }
  }

  @Test
  void aNewJobRunsAtOnceBesideOneThatWaitsAndOneThatCannotBeScheduled() throws Exception {
    try (Leader first = new Leader("n1")) {
      schedule = Every.of(DAY, false, DAY);
      first.add("waiting");
      first.passUntil(START);
    }
    try (Leader second = new Leader("n2")) {
      schedule = Every.of(DAY, false, Duration.ZERO);
      var _ = second.runner.add("broken", new JobRules(schedule, false, false), task(null));
      second.add("new");
      second.passUntil(START);
      assertEquals(List.of(START, START), runs);
    }
  }

  static List<Exception> lostAnswers() {
    return List.of(
        new ExecutionException(new IllegalStateException("thrown by a test")),
        new TimeoutException(),
        new InterruptedException());
  }

  @ParameterizedTest
  @MethodSource("lostAnswers")
  void aRunWhoseStartWasStoredWithoutAnAnswerHappensLaterAndOnce(Exception lost) throws Exception {
    try (Leader leader = new Leader("n1")) {
      UnreliableHistory history = leader.interceptHistory();
      history.answer =
          stored ->
              new CompletableFuture<>() {
                @Override
                public JobRun get(long timeout, TimeUnit unit)
                    throws ExecutionException, InterruptedException, TimeoutException {
                  stored.join();
                  if (lost instanceof ExecutionException failure) {
                    throw failure;
                  } else if (lost instanceof TimeoutException late) {
                    throw late;
                  }
                  throw (InterruptedException) lost;
                }
              };
      leader.submitted().run();
      assertEquals(lost instanceof InterruptedException, Thread.interrupted());
      assertEquals(List.of(), runs);

      history.answer = UnaryOperator.identity();
      await("the start is seen").until(() -> leader.runner.status("daily").stored().isPresent());
      agenda.now = START.plus(HOUR);
      leader.passUntil(START.plus(HOUR.multipliedBy(3)));
      assertEquals(List.of(START.plus(HOUR)), runs);
    }
  }

  @Test
  void aRunIsSubmittedOnceAndDoesNotBeginAfterItsCancellation() throws Exception {
    try (Leader leader = new Leader("n1")) {
      Agenda.Entry queued = leader.submitted();
      leader.runner.checkNow().get();
      assertThat(agenda.entries).isEmpty();

      leader.handle.cancel(false);
      queued.task.run();

      assertThat(queued.isCancelled()).isTrue();
      assertEquals(List.of(), runs);
    }
  }

  @Test
  void aSecondCallOfTheSchedulerBeginsNoRunBesideTheFirst() throws Exception {
    try (Leader leader = new Leader("n1")) {
      Runnable task = leader.submitted().task;
      during =
          () -> {
            during = () -> {};
            agenda.now = START.plus(DAY);
            task.run();
          };
      task.run();
      assertEquals(List.of(START), runs);
    }
  }

  @Test
  void theEndOfARunDoesNotReplaceTheRecordOfALaterOne() throws Exception {
    List<CompletableFuture<Boolean>> results = new ArrayList<>();
    during =
        () -> { // What the proxy does when a method returns a future.
          results.add(new CompletableFuture<>());
          Object call = ReflectionTestUtils.invokeMethod(JobCall.class, "take");
          ReflectionTestUtils.invokeMethod(call, "include", results.getLast());
        };
    try (Leader leader = new Leader("n1")) {
      leader.submitted().run();
      agenda.now = START.plus(DAY);
      leader.submitted().run();
      leader.interceptHistory().answer = stored -> CompletableFuture.completedFuture(stored.join());

      results.get(0).complete(true);

      assertEquals(agenda.wallMillis(), leader.last().startedAt());
      results.get(1).complete(true);
    }
  }

  @Test
  void aFixedDelayCountsFromTheEndOfARunThatFails() throws Exception {
    schedule = Every.of(DAY, true, Duration.ZERO);
    during =
        () -> {
          agenda.now = agenda.now.plus(HOUR);
          throw new IllegalStateException("thrown by a test");
        };
    try (Leader leader = new Leader("n1")) {
      leader.passUntil(START.plus(HOUR.multipliedBy(26)));
      assertEquals(List.of(START, START.plus(HOUR.multipliedBy(25))), runs);
    }
  }

  @Test
  void aPostponedOneTimeTaskRunsOnceUnlessItIsCancelled() throws Exception {
    LeaderMethods methods = new LeaderMethods("ledger");
    List<OneTimeRun> postponed = new ArrayList<>();
    List<TaskHandle> handles = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      handles.add(new OneTimeRun(task(agenda), DAY, methods, postponed::add).schedule(HOUR));
      agenda.entries.remove().run();
    }
    during =
        () -> {
          throw new IllegalStateException("thrown by a test");
        };
    try (Leader leader = new Leader("n1", List.of(), methods)) {
      await("the gate opens").until(() -> methods.runScheduled("a probe", leadership -> {}));
      leader.runner.postpone(postponed.get(0));
      Runnable cancelled = leader.submitted().task;
      handles.get(0).cancel(false);
      cancelled.run();
      assertEquals(List.of(), runs);

      leader.runner.postpone(postponed.get(1));
      Agenda.Entry failing = leader.submitted();
      failing.run();
      failing.task.run();
      assertEquals(List.of(START), runs);
    }
  }

  @Test
  void anInitialDelayCountsFromTheStartOfTheInstanceNotOfItsLeadership() throws Exception {
    schedule = Every.of(DAY, false, HOUR);
    startTakes = HOUR;
    try (Leader leader = new Leader("n1")) {
      leader.passUntil(START.plus(HOUR));
      assertEquals(List.of(START.plus(HOUR)), runs);
    }
  }

  @Test
  void aRunDoesNotBeginIfTheStoreKeepsAnEarlierRecordOfTheSameLeadership() throws Exception {
    try (Leader leader = new Leader("n1")) {
      leader.passUntil(START);
      JobRun earlier = leader.last();
      leader.interceptHistory().answer = stored -> CompletableFuture.completedFuture(earlier);
      agenda.now = START.plus(DAY);
      leader.submitted().run();
      assertEquals(List.of(START), runs);
    }
  }

  @Test
  void aJobThatFailsRunsAgainAtItsNextTime() throws Exception {
    during =
        () -> {
          throw new IllegalStateException("thrown by a test");
        };
    try (Leader leader = new Leader("n1")) {
      leader.passUntil(START.plus(HOUR.multipliedBy(25)));
      assertEquals(2, runs.size());
      assertEquals(Result.FAILED, leader.last().result());
    }
  }

  @Test
  void withoutARecordOfItsStartAJobDoesNotBegin() throws Exception {
    damage();
    try (LogCapture log = LogCapture.of(Level.INFO, "io.primacy.spring.JobRunner");
        Leader leader = new Leader("n1")) {
      leader.passUntil(START.plus(HOUR));
      assertEquals(List.of(), runs);
      assertThat(log.messages()).hasSize(1);
      String report = "Job daily of ledger is due and does not begin, because ";
      assertThat(log.messages().get(0)).startsWith(report);
      store.deleteRecord("default", JOBS);
      leader.passUntil(START.plus(HOUR.multipliedBy(5)));
      assertEquals(1, runs.size());
      assertEquals("n1", leader.last().node());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJobWhoseEndIsNotRecordedDoesNotRunAgainOnTheSameLeader(boolean isRecreated)
      throws Exception {
    during = this::damage;
    try (Leader leader = new Leader("n1")) {
      leader.passUntil(START.plus(HOUR));
      assertEquals(1, runs.size());
      if (isRecreated) {
        leader.handle.cancel(false);
        leader.add("daily");
        assertEquals(List.of("daily"), leader.runner.names());
      }
      store.deleteRecord("default", JOBS);
      during = () -> {};
      leader.passUntil(START.plus(HOUR.multipliedBy(5)));
      assertEquals(Result.SUCCEEDED, leader.last().result());
      assertEquals(1, runs.size());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRemovedJobIsNoProblemAndKeepsItsRhythmAfterARollback(boolean isRenamed) throws Exception {
    during =
        () -> {
          throw new IllegalStateException("thrown by a test");
        };
    Instant muchLater = START.plus(DAY.multipliedBy(9));
    JobRun last;
    try (Leader first = new Leader("n1")) {
      first.passUntil(START);
      last = first.last();
      assertThat(first.shown(muchLater).problem()).contains("is overdue");
    }
    try (Leader release = new Leader("n2", isRenamed ? List.of("nightly") : List.of())) {
      await("the job is removed")
          .until(() -> {
            agenda.now = agenda.now.plusSeconds(10);
            return release.shown(muchLater).isRemoved();
          });
      assertThat(release.shown(muchLater).problem()).isEmpty();
      assertThat(release.shown(muchLater).lastRun()).contains(START);
    }
    agenda.now = START.plus(HOUR.multipliedBy(12));
    try (Leader rollback = new Leader("n3")) {
      rollback.passUntil(agenda.now.plus(HOUR));
      assertEquals(last, rollback.last());
      rollback.passUntil(START.plus(DAY));
      assertEquals(List.of(START, START.plus(DAY)), runs);
    }
  }
}
