package io.primacy.spring.internal.jobs;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import reactor.core.publisher.Mono;

/** One instance of an application behaves the same with and without {@link LeaderOnly}. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
final class SameAsSpringTest {

  private static final Set<String> RUN_SOON =
      Set.of("rate", "delay", "fails", "other", "async", "mono", "often", "value", "once");

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  /** What the application and its operators can observe. */
  static class Seen implements ObservationHandler<ScheduledTaskObservationContext> {
    final Map<String, AtomicInteger> runs = new ConcurrentHashMap<>();
    final Set<String> observed = new ConcurrentSkipListSet<>();
    final Set<String> facts = new ConcurrentSkipListSet<>();

    void ran(String task) {
      facts.add(task + " ran on " + Thread.currentThread().getName().replaceAll("\\d", ""));
      runs.computeIfAbsent(task, name -> new AtomicInteger()).incrementAndGet();
    }

    int count(String task) {
      return runs.getOrDefault(task, new AtomicInteger()).get();
    }

    @Override
    public boolean supportsContext(Observation.Context context) {
      return context instanceof ScheduledTaskObservationContext;
    }

    @Override
    public void onStop(ScheduledTaskObservationContext context) {
      facts.add(context.getMethod().getName() + " observed as complete: " + context.isComplete());
      observed.add(context.getMethod().getName());
    }
  }

  static class Tasks {
    @Autowired Seen seen;

    @Scheduled(fixedRateString = "P1D")
    void rate() {
      seen.ran("rate");
    }

    @Scheduled(fixedDelayString = "PT2H")
    void delay() {
      seen.ran("delay");
    }

    @Scheduled(fixedRateString = "P1D")
    void fails() {
      seen.ran("fails");
      throw new IllegalStateException("thrown by a test");
    }

    @Scheduled(fixedRateString = "P1D", scheduler = "other")
    void other() {
      seen.ran("other");
    }

    @Async("other")
    @Scheduled(fixedRateString = "P1D")
    void async() {
      seen.ran("async");
    }

    @Scheduled(fixedDelayString = "P1D")
    Mono<Void> mono() {
      return Mono.fromRunnable(() -> seen.ran("mono"));
    }

    @Scheduled(fixedDelay = 10)
    void often() {
      seen.ran("often");
    }

    @Scheduled(fixedRate = 10)
    int value() {
      seen.ran("value");
      return 1;
    }

    @Scheduled(initialDelay = 1)
    void once() {
      seen.ran("once");
    }

    @Scheduled(fixedRateString = "P1D", initialDelayString = "PT3H")
    void delayed() {}

    @Scheduled(fixedRateString = "P1D", initialDelayString = "P1D")
    void tomorrow() {}

    @Scheduled(cron = "0 0 3 29 2 *")
    void inZoneOfScheduler() {}

    @Scheduled(cron = "0 0 3 29 2 *", scheduler = "other")
    void inZoneOfOtherScheduler() {}

    @Scheduled(cron = "0 0 3 29 2 *", zone = "America/Lima")
    void inOwnZone() {}

    @Scheduled(cron = "0 0 3 29 2 *", scheduler = "idle")
    void keepsTheProcessRunning() {}

    @Scheduled(cron = "-")
    void disabled() {}
  }

  /** The same methods, so Spring describes their tasks with the same text. */
  @LeaderOnly
  static class GuardedTasks extends Tasks {}

  @Configuration
  @EnableAsync
  @Import({LeaderJobsTest.Scheduling.class, Seen.class})
  static class Common {

    @Bean
    ThreadPoolTaskScheduler taskScheduler(Seen seen) {
      ThreadPoolTaskScheduler scheduler = in("Asia/Tokyo");
      scheduler.setErrorHandler(error -> seen.facts.add("handled " + error));
      return scheduler;
    }

    @Bean
    ThreadPoolTaskScheduler other() {
      return in("Europe/Lisbon");
    }

    @Bean
    ThreadPoolTaskScheduler idle() {
      return in("UTC");
    }

    private static ThreadPoolTaskScheduler in(String zone) {
      ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
      scheduler.setClock(Clock.system(ZoneId.of(zone)));
      return scheduler;
    }

    @Bean
    SchedulingConfigurer observations(Seen seen) {
      ObservationRegistry registry = ObservationRegistry.create();
      registry.observationConfig().observationHandler(seen);
      return registrar -> registrar.setObservationRegistry(registry);
    }
  }

  @Configuration
  @Import({Common.class, Tasks.class})
  static class Plain {}

  @Configuration
  @Import({Common.class, GuardedTasks.class})
  static class Guarded {}

  private static Map<String, ScheduledTask> tasks(Instance instance) {
    Map<String, ScheduledTask> tasks = new TreeMap<>();
    for (ScheduledTask task : instance.bean(ScheduledTaskHolder.class).getScheduledTasks()) {
      tasks.put(task.toString().replaceFirst(".*[.]", ""), task);
    }
    return tasks;
  }

  private Set<String> behaviour(String node, Class<?> application) throws Exception {
    try (Instance instance =
        Instance.start(store, node, application, "primacy.election.namespace=" + node)) {
      Seen seen = instance.bean(Seen.class);
      await("the runs")
          .until(() -> seen.runs.keySet().equals(RUN_SOON) && seen.observed.equals(RUN_SOON));
      Map<String, ScheduledTask> tasks = tasks(instance);
      Set<String> frequent = Set.of("often", "value");
      Set<String> facts = new TreeSet<>();
      for (String name : tasks.keySet()) {
        ScheduledTask task = tasks.get(name);
        if (!frequent.contains(name)) {
          await("the next run of " + name)
              .until(() -> name.equals("once") || task.nextExecution() != null);
          await("the end of " + name).until(() -> !status(task).equals("STARTED"));
          facts.add(
              name
                  + " ran "
                  + seen.count(name)
                  + " times: "
                  + status(task)
                  + ", next "
                  + next(task));
        }
      }
      ThreadPoolTaskScheduler idle = (ThreadPoolTaskScheduler) instance.context().getBean("idle");
      facts.add("threads that keep the process running: " + idle.getPoolSize());

      tasks.get("often").cancel(false);
      tasks.get("rate").cancel();
      awaitTicks(seen);
      int often = seen.count("often");
      awaitTicks(seen);
      facts.add(
          "runs after cancel: "
              + (seen.count("often") - often)
              + ", next "
              + next(tasks.get("rate")));
      facts.addAll(seen.facts);
      return facts;
    }
  }

  private static void awaitTicks(Seen seen) throws InterruptedException {
    int before = seen.count("value");
    await("time passes").until(() -> seen.count("value") > before + 3);
  }

  private static String status(ScheduledTask task) {
    return task.getTask().getLastExecutionOutcome().status().name();
  }

  /* The two applications start at different times, so only a distant run has the same instant. */
  private static String next(ScheduledTask task) {
    Instant next = task.nextExecution();
    if (next == null) {
      return "never";
    }
    Instant rounded = next.plus(Duration.ofMinutes(30));
    return task.getTask() instanceof CronTask
        ? Instant.ofEpochSecond(rounded.getEpochSecond() / 3_600 * 3_600).toString()
        : "in " + Duration.between(Instant.now(), rounded).toHours() + " h";
  }

  @Test
  void theLeaderBehavesLikeAnInstanceWithoutTheAnnotation() throws Exception {
    Set<String> plain = behaviour("plain", Plain.class);
    assertThat(plain)
        .contains(
            "other ran on other-",
            "rate ran 1 times: SUCCESS, next in 24 h",
            "fails ran 1 times: ERROR, next in 24 h",
            "threads that keep the process running: 1",
            "runs after cancel: 0, next never");
    assertThat(behaviour("guarded", Guarded.class)).containsExactlyElementsOf(plain);
  }

  @Test
  void aStandbyShowsNoRunsAndItsOneTimeTaskWaitsUntilItLeads(CapturedOutput output)
      throws Exception {
    try (Instance leader = Instance.start(store, "n1", Guarded.class)) {
      Seen first = leader.bean(Seen.class);
      await("the runs").until(() -> first.observed.equals(RUN_SOON));
      try (Instance standby = Instance.start(store, "n2", Guarded.class)) {
        Seen second = standby.bean(Seen.class);
        await("the report").until(() -> output.getAll().contains("once is due, but this"));
        awaitTicks(first);
        await("the next run").until(() -> next(tasks(standby).get("rate")).equals("in 24 h"));
        assertThat(second.facts).isEmpty();
        assertThat(tasks(standby).values()).allMatch(task -> status(task).equals("NONE"));

        leader.stop();

        await("the one-time task").until(() -> second.count("once") == 1);
        awaitTicks(second);
        assertThat(second.runs).containsOnlyKeys("once", "often", "value");
        assertThat(second.count("once")).isOne();
      }
    }
  }

  static class Refreshed {
    @Autowired Seen seen;

    @Scheduled(fixedRateString = "${period:P1D}")
    @LeaderOnly
    void pay() {
      seen.ran("pay");
    }

    void create() {}
  }

  /** Like the scope of Spring Cloud, this destroys a bean with the callback that Spring gave it. */
  static final class RefreshScope extends SimpleThreadScope {
    private final Map<String, Runnable> callbacks = new ConcurrentHashMap<>();

    @Override
    public void registerDestructionCallback(String name, Runnable callback) {
      callbacks.put(name, callback);
    }

    void refresh() {
      callbacks.forEach((name, callback) -> {
        remove(name);
        callback.run();
      });
    }
  }

  @Configuration
  @Import(Common.class)
  static class WithScope {

    @Bean
    static BeanFactoryPostProcessor refreshScope() {
      return beans -> beans.registerScope("refresh", new RefreshScope());
    }

    /* What @RefreshScope of Spring Cloud stands for. */
    @Bean
    @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    Refreshed invoices() {
      return new Refreshed();
    }
  }

  @Test
  void aRefreshedBeanContinuesItsJobWithTheNewSchedule() throws Exception {
    try (Instance instance = Instance.start(store, "n1", WithScope.class)) {
      Seen seen = instance.bean(Seen.class);
      JobRunner jobs = instance.bean(PrimacyLifecycle.class).jobs("payments");
      instance.bean(Refreshed.class).create();
      await("the run").until(() -> seen.observed.contains("pay"));

      ((RefreshScope) instance.context().getBeanFactory().getRegisteredScope("refresh")).refresh();
      store.machine("n1").stepWallClock(Duration.ofHours(25));
      jobs.checkNow().get();
      assertThat(tasks(instance)).isEmpty();
      assertThat(jobs.status("invoices.pay").remaining()).isEmpty();

      instance
          .context()
          .getEnvironment()
          .getPropertySources()
          .addFirst(new MapPropertySource("refresh", Map.of("period", "P3D")));
      instance.bean(Refreshed.class).create();
      assertThat(jobs.names()).containsExactly("invoices.pay");
      assertThat(seen.count("pay")).isOne();
      store.machine("n1").stepWallClock(Duration.ofDays(2));
      await("the next run").until(() -> seen.count("pay") == 2);
      assertThat(LeaderJobsTest.recorded(instance).get("invoices.pay").schedule())
          .isEqualTo("rate-259200000ms");
    }
  }
}
