package io.primacy.spring.internal.jobs;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.JobRun;
import io.primacy.election.JobRun.Result;
import io.primacy.election.LeaderElection;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.PrimacyAutoConfiguration;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import io.primacy.testing.OwnThread;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.stereotype.Component;
import org.springframework.util.ClassUtils;

/** Periodic jobs with a long period run at their time, whichever instance leads. */
@ExtendWith(OutputCaptureExtension.class)
public final class LeaderJobsTest {

  private final SimulatedStore store = SimulatedStore.in(Environment.system());

  @AfterEach
  void close() {
    store.close();
  }

  @Configuration
  @ImportAutoConfiguration({PrimacyAutoConfiguration.class, TaskSchedulingAutoConfiguration.class})
  @EnableScheduling
  public static class Scheduling {}

  /** Counts the runs of methods. Spring creates subclasses, which share no fields. */
  public static class Runs {
    private final List<String> threads = new CopyOnWriteArrayList<>();

    void add() {
      threads.add(Thread.currentThread().getName());
    }

    public int count() {
      return threads.size();
    }

    List<String> threads() {
      return threads;
    }
  }

  @Component("reports")
  public static class Reports extends Runs {
    private final Runs often = new Runs();

    public int countOften() {
      return often.count();
    }

    @Scheduled(fixedRateString = "${reports.period:P1D}")
    @LeaderOnly
    void daily() {
      add();
    }

    @Scheduled(fixedDelay = 20)
    @LeaderOnly
    void often() {
      often.add();
    }
  }

  @Configuration
  @Import({Scheduling.class, Reports.class})
  public static class Application {}

  public static Map<String, JobRun> recorded(Instance instance) {
    return instance
        .bean(Elections.class)
        .election("payments")
        .jobs(Set.of())
        .latest()
        .orElse(Map.of());
  }

  /** Two later runs of a short job on the same thread: a job that was due has run by then. */
  private static void awaitLeaderWorks(Reports reports) throws InterruptedException {
    int before = reports.countOften();
    await("the leader works").until(() -> reports.countOften() > before + 5);
  }

  @Test
  @Tag("slow")
  void aDailyJobRunsAtTheFirstStartAndNotAgainOnTheNextLeaderOfTheSameDay() throws Exception {
    try (Instance first = Instance.start(store, "n1", Application.class)) {
      Reports reports = first.bean(Reports.class);
      await("the first run").until(() -> reports.count() == 1);
      assertThat(reports.threads().get(0))
          .as(reports.threads()::toString)
          .startsWith("scheduling-");
      await("its end is recorded")
          .until(() ->
              recorded(first).containsKey("reports.daily")
                  && recorded(first).get("reports.daily").result() == Result.SUCCEEDED);
      assertEquals(Set.of("reports.daily"), recorded(first).keySet(), "short periods are not kept");
      try (Instance second = Instance.start(store, "n2", Application.class)) {
        Reports others = second.bean(Reports.class);
        first.stop();
        second.awaitLeadership();
        awaitLeaderWorks(others);
        assertEquals(0, others.count());

        others.daily(); // A call of the application is no run of the schedule.
        assertEquals(1, others.count());
        assertEquals("n1", recorded(second).get("reports.daily").node());
      }
      assertEquals(1, reports.count());
    }
  }

  @Component("payments")
  static class Payments extends Runs {
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch mayEnd = new CountDownLatch(1);

    boolean awaitBegin() throws InterruptedException {
      return begun.await(60, TimeUnit.SECONDS);
    }

    void end() {
      mayEnd.countDown();
    }

    @Scheduled(fixedRateString = "P30D")
    @LeaderOnly
    void pay() throws InterruptedException {
      work();
    }

    void work() throws InterruptedException {
      add();
      begun.countDown();
      while (!mayEnd.await(1, TimeUnit.SECONDS)) {
        // An interrupt ends it.
      }
    }
  }

  @Component("repeated")
  static class Repeated extends Payments {
    @Scheduled(fixedRateString = "P30D")
    @LeaderOnly(repeatUnfinished = true)
    @Override
    void pay() throws InterruptedException {
      work();
    }
  }

  @Configuration
  @Import({Scheduling.class, Payments.class})
  static class WithPayments {}

  @Configuration
  @Import({Scheduling.class, Repeated.class})
  static class WithRepeated {}

  @Test
  @Tag("slow")
  void aRunThatEndsWhileItsInstanceStopsIsRecorded() throws Exception {
    try (Instance first = Instance.start(store, "n1", WithPayments.class).onceLeading();
        Instance second = Instance.start(store, "n2", WithPayments.class)) {
      Payments payments = first.bean(Payments.class);
      assertTrue(payments.awaitBegin());
      CompletableFuture<Void> closed = CompletableFuture.runAsync(first::close, OwnThread::start);
      await("it stops").until(() -> first.bean(LeaderElection.class).view().isPresent());
      Thread.sleep(200); // The job ends while the instance waits for it, also if that begins later.
      payments.end();
      closed.get(60, TimeUnit.SECONDS);
      second.awaitLeadership();
      await("the result")
          .until(() -> recorded(second).get("payments.pay").result() == Result.SUCCEEDED);
      assertEquals(0, second.bean(Payments.class).count());
    }
  }

  private ElectionsConfig otherNode() {
    return ElectionsConfig.builder().node("tool").namespace("payments").provider(store).build();
  }

  /** Writes what a leader leaves that fails during a run. */
  private void leaveUnfinished(String job) throws Exception {
    leaveUnfinished(job, System.currentTimeMillis());
  }

  private void leaveUnfinished(String job, long at) throws Exception {
    ElectionBackend tool = store.open(otherNode().backendContext(Environment.system()));
    String line =
        "primacy/1\njob name=%s node=n0 token=0 at=%d result=running took=0ms missed=0 settled=%d\n"
            .formatted(job, at, at);
    tool.write(new RecordKey("jobs", "payments"), 0, line.getBytes(StandardCharsets.UTF_8))
        .toCompletableFuture()
        .get();
    tool.close();
  }

  @Test
  void aRunWhoseInstanceFailedIsReportedAndNotRepeated(CapturedOutput output) throws Exception {
    leaveUnfinished("payments.pay");
    try (Instance instance = Instance.start(store, "n1", WithPayments.class)) {
      await("a report").until(() -> output.getAll().contains("n0 did not end"));
      await("the result")
          .until(() -> recorded(instance).get("payments.pay").result() == Result.UNFINISHED);
      assertEquals(0, instance.bean(Payments.class).count());
    }
  }

  @Test
  void aRunWhoseInstanceFailedIsRepeatedIfTheAnnotationAsksForIt() throws Exception {
    leaveUnfinished("repeated.pay");
    try (Instance instance = Instance.start(store, "n1", WithRepeated.class)) {
      assertTrue(instance.bean(Repeated.class).awaitBegin());
      assertEquals(Result.REPEATING, recorded(instance).get("repeated.pay").result());
      instance.bean(Repeated.class).end();
    }
  }

  @Component("tokyo")
  @Import(Scheduling.class)
  @LeaderOnly("payments")
  static class Tokyo {

    private static final Set<String> ran = ConcurrentHashMap.newKeySet();

    @Bean
    static TaskScheduler taskScheduler() {
      ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
      scheduler.setClock(Clock.system(ZoneId.of("Asia/Tokyo")));
      return scheduler;
    }

    @Scheduled(cron = "0 0 0 * * *")
    @LeaderOnly(value = "payments", makeUpMissed = true)
    void nightly() {
      ran.add("nightly");
    }

    @Scheduled(fixedDelayString = "P1D")
    void daily() {
      ran.add("daily");
    }

    @Scheduled(fixedDelay = 20)
    void often() {
      ran.add("often");
    }

    @Scheduled(initialDelay = 1)
    void once() {
      ran.add("once");
    }
  }

  @Test
  @Tag("slow")
  void eachTaskFollowsItsOwnElectionScheduleAndTimeZone() throws Exception {
    long day = TimeUnit.DAYS.toMillis(1);
    leaveUnfinished("tokyo.nightly", System.currentTimeMillis() - 3 * day);
    try (Elections other = Elections.open(otherNode())) {
      other.election("reports").campaign(Candidacy.plain(), Contender.withoutWork());
      other.election("reports").awaitLeadership(Duration.ofMinutes(2));
      String elections = "primacy.elections=reports,payments";
      try (Instance instance = Instance.start(store, "n1", Tokyo.class, elections)) {
        await("all tasks").until(() -> Tokyo.ran.size() == 4 && recorded(instance).size() == 2);
        Map<String, JobRun> runs = recorded(instance);
        assertEquals("delay-86400000ms", runs.get("tokyo.daily").schedule());
        assertEquals(TimeUnit.HOURS.toMillis(15), runs.get("tokyo.nightly").nextAt() % day);
      }
    }
  }

  interface Cleaning {
    void clean();
  }

  static class Cleaner extends Runs implements Cleaning {

    @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
    @Scheduled(fixedRate = 2, timeUnit = TimeUnit.DAYS)
    @Scheduled(fixedDelayString = "7d", initialDelay = 1, timeUnit = TimeUnit.MINUTES)
    @Scheduled(cron = "0 0 3 * * *")
    @Scheduled(fixedRate = 100)
    @LeaderOnly("cleaning")
    @Override
    public void clean() {
      add();
    }
  }

  static class Renamed extends Runs {

    @Scheduled(fixedRateString = "P1D")
    @LeaderOnly(job = "old-name")
    void run() {
      add();
    }
  }

  @Component("plain")
  public static class Plain extends Runs {

    @Scheduled(fixedRateString = "P1D")
    void run() {
      add();
    }

    @LeaderOnly
    public void scheduledByCode() {
      add();
    }
  }

  @Configuration
  @Import({Scheduling.class, Renamed.class, Plain.class})
  static class WithManyJobs {
    @Bean
    Cleaner north() {
      return new Cleaner();
    }

    @Bean
    Cleaner south() {
      return new Cleaner();
    }

    @Bean
    SchedulingConfigurer byCode(Plain plain) {
      return registrar -> {
        try {
          registrar.addFixedRateTask(
              new ScheduledMethodRunnable(plain, "scheduledByCode"), Duration.ofDays(1));
        } catch (NoSuchMethodException e) {
          throw new AssertionError(e);
        }
      };
    }
  }

  @Test
  @Tag("slow")
  void eachScheduleOfEachBeanIsAJobWithItsOwnName() throws Exception {
    String elections = "primacy.elections=payments,cleaning";
    try (Instance instance = Instance.start(store, "n1", WithManyJobs.class, elections)) {
      Plain plain = instance.bean(Plain.class);
      await("both schedules").until(() -> plain.count() == 2);
      await("the renamed job").until(() -> instance.bean(Renamed.class).count() == 1);
      Set<String> expected = new TreeSet<>();
      for (String bean : List.of("north", "south")) {
        Cleaner cleaner = (Cleaner) instance.context().getBean(bean);
        await("short periods stay").until(() -> cleaner.count() > 5);
        expected.addAll(List.of(bean + ".clean", bean + ".clean-2", bean + ".clean-4"));
      }
      PrimacyLifecycle lifecycle = instance.bean(PrimacyLifecycle.class);
      await("all runs are recorded")
          .until(() ->
              lifecycle.jobs("cleaning").status().stream()
                  .filter(job -> job.stored().isPresent())
                  .map(JobStatus::job)
                  .toList()
                  .containsAll(expected));
      assertEquals(8, lifecycle.jobs("cleaning").status().size());
      assertEquals(Set.of("old-name", "plain.scheduledByCode"), recorded(instance).keySet());
    }
  }

  static class Unscheduled {
    @LeaderOnly
    public void run() {}
  }

  @Configuration
  @Import(Scheduling.class)
  static class OnlyByCode {
    @Bean
    Unscheduled byCode() {
      return new Unscheduled();
    }

    @Bean
    SchedulingConfigurer schedules(Unscheduled bean) {
      Method run = ClassUtils.getMethod(Unscheduled.class, "run");
      return registrar -> {
        registrar.addFixedDelayTask(new ScheduledMethodRunnable(bean, run), Duration.ofDays(1));
        registrar.addCronTask(new ScheduledMethodRunnable(bean, run), "0 0 12 * * *");
        registrar.addTriggerTask(
            new ScheduledMethodRunnable(bean, run), new CronTrigger("0 0 18 * * *"));
      };
    }
  }

  @Test
  @Tag("slow")
  void eachKindOfTaskThatAConfigurerAddsIsAJob() {
    try (Instance instance = Instance.start(store, "n1", OnlyByCode.class)) {
      assertThat(instance.bean(PrimacyLifecycle.class).jobs("payments").names())
          .containsExactlyInAnyOrder("byCode.run", "byCode.run-2", "byCode.run-3");
    }
  }

  static class OtherCleaner extends Runs implements Cleaning {
    @Scheduled(fixedRateString = "P1D")
    @Override
    public void clean() {
      add();
    }
  }

  @Configuration
  @Import(Scheduling.class)
  static class WithInterfaces {
    @Bean
    Cleaning leaderOnly() {
      return new Cleaner();
    }

    @Bean
    Cleaning everywhere() {
      return new OtherCleaner();
    }
  }

  @Test
  @Tag("slow")
  void tasksOfAnInterfaceAreNotMistakenForThoseOfAnotherBean() throws Exception {
    try (Instance instance =
        Instance.start(
            store,
            "n1",
            WithInterfaces.class,
            "primacy.elections=cleaning",
            "spring.aop.proxy-target-class=false")) {
      OtherCleaner everywhere = (OtherCleaner) instance.context().getBean("everywhere");
      await("the task of all instances").until(() -> everywhere.count() == 1);
      assertThat(instance.bean(PrimacyLifecycle.class).jobs("cleaning").names())
          .containsExactlyInAnyOrder(
              "leaderOnly.clean", "leaderOnly.clean-2", "leaderOnly.clean-3", "leaderOnly.clean-4");
    }
  }

  @AutoConfiguration(after = PrimacyAutoConfiguration.class)
  static class Library implements SchedulingConfigurer {
    @Autowired private TaskScheduler scheduler;

    @Override
    public void configureTasks(ScheduledTaskRegistrar registrar) {
      registrar.setTaskScheduler(scheduler);
    }
  }

  @Configuration
  @Import(Application.class)
  @ImportAutoConfiguration(Library.class)
  static class WithLibrary {}

  @Test
  @Tag("slow")
  void aLibraryThatSetsTheSchedulerDoesNotHideTheJobs() throws Exception {
    try (Instance instance = Instance.start(store, "n1", WithLibrary.class)) {
      assertThat(instance.bean(PrimacyLifecycle.class).jobs("payments").names())
          .containsExactly("reports.daily");
    }
  }

  @Component("nightly")
  static class Nightly extends Runs {
    @Scheduled(cron = "0 30 2 * * *", zone = "Europe/Zurich")
    @LeaderOnly
    void run() {
      add();
    }
  }

  @Configuration
  @Import({Scheduling.class, Nightly.class})
  static class WithNightly {}

  @Test
  @Tag("slow")
  void aTimeThatTheClocksSkipRunsWhenTheyJump() {
    Instant jump = Instant.parse("2021-03-28T01:00:00Z");
    store.machine("n1").stepWallClock(Duration.between(Instant.now(), jump).minusHours(1));
    try (Instance instance = Instance.start(store, "n1", WithNightly.class)) {
      await("the record").until(() -> recorded(instance).containsKey("nightly.run"));
      assertEquals(jump.toEpochMilli(), recorded(instance).get("nightly.run").nextAt());

      store.machine("n1").stepWallClock(Duration.ofHours(1));

      await("the run").until(() -> instance.bean(Nightly.class).count() == 1);
    }
  }

  static class Unnamed {
    @Scheduled(fixedRateString = "P1D")
    @LeaderOnly(job = "a job")
    void run() {}
  }

  @Configuration
  @Import({Scheduling.class, Unnamed.class})
  static class WithUnnamed {}

  @Test
  @Tag("slow")
  void aWrongNameOfAJobPreventsTheStart() {
    Exception refused =
        assertThrows(Exception.class, () -> Instance.start(store, "n1", WithUnnamed.class).close());
    assertThat(refused.getMessage()).startsWith("@LeaderOnly(job = \"a job\") on void ");
  }

  @Test
  @Tag("slow")
  void anApplicationWithoutLongPeriodsHasNoRecord() throws Exception {
    try (Instance instance =
        Instance.start(store, "n1", Application.class, "reports.period=PT0.1S")) {
      Reports reports = instance.bean(Reports.class);
      await("runs").until(() -> reports.count() > 5);
      assertThat(recorded(instance)).doesNotContainKey("reports.daily");
      assertEquals(List.of(), instance.bean(PrimacyLifecycle.class).jobs("payments").status());
    }
  }
}
