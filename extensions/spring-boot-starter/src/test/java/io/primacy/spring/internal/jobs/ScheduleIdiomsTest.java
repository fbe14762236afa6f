package io.primacy.spring.internal.jobs;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.stereotype.Component;

/** Like {@link SameAsSpringTest}, for extreme values and old idioms, and across restarts. */
@Tag("slow")
final class ScheduleIdiomsTest {

  private static final List<String> ONCE =
      List.of("modern", "delay", "rate", "integer", "text", "seconds", "nanos", "decade");

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  static class Seen {
    final List<String> runs = new CopyOnWriteArrayList<>();
    final AtomicInteger ticks = new AtomicInteger();

    @Scheduled(fixedDelay = 5)
    void tick() {
      ticks.incrementAndGet();
    }

    void awaitTicks() {
      int before = ticks.get();
      await("time passes").until(() -> ticks.get() > before + 5);
    }
  }

  @Import({LeaderJobsTest.Scheduling.class, Seen.class})
  static class Plain {
    @Autowired Seen seen;

    @Scheduled(initialDelay = 0)
    void modern() {
      seen.runs.add("modern");
    }

    @Scheduled(initialDelay = 1, fixedDelay = Long.MAX_VALUE)
    void delay() {
      seen.runs.add("delay");
    }

    @Scheduled(fixedRate = Long.MAX_VALUE)
    void rate() {
      seen.runs.add("rate");
    }

    @Scheduled(fixedDelay = Integer.MAX_VALUE)
    void integer() {
      seen.runs.add("integer");
    }

    @Scheduled(fixedDelayString = "${period:9223372036854775807}")
    void text() {
      seen.runs.add("text");
    }

    @Scheduled(fixedRate = Integer.MAX_VALUE, timeUnit = TimeUnit.SECONDS)
    void seconds() {
      seen.runs.add("seconds");
    }

    @Scheduled(fixedDelay = Long.MAX_VALUE, timeUnit = TimeUnit.NANOSECONDS)
    void nanos() {
      seen.runs.add("nanos");
    }

    @Scheduled(fixedDelayString = "P3650D")
    void decade() {
      seen.runs.add("decade");
    }

    @Scheduled(initialDelay = Long.MAX_VALUE)
    void never() {
      seen.runs.add("never");
    }

    @Scheduled(initialDelay = Long.MAX_VALUE, fixedDelay = 3_600_000)
    void neverHourly() {
      seen.runs.add("neverHourly");
    }

    @Scheduled(initialDelay = Long.MAX_VALUE, fixedDelay = 1)
    void neverOften() {
      seen.runs.add("neverOften");
    }

    @Scheduled(initialDelay = Long.MAX_VALUE, fixedDelay = Long.MAX_VALUE)
    void neverAtAll() {
      seen.runs.add("neverAtAll");
    }

    @Scheduled(cron = "0 0 0 31 2 ?")
    void noSuchDay() {
      seen.runs.add("noSuchDay");
    }
  }

  @LeaderOnly
  static class Guarded extends Plain {}

  private static void assertEachRanOnce(Instance instance) {
    Seen seen = instance.bean(Seen.class);
    await("the runs").until(() -> seen.runs.containsAll(ONCE));
    seen.awaitTicks();
    assertThat(seen.runs).containsExactlyInAnyOrderElementsOf(ONCE);
  }

  private static long daysUntilNext(Instance instance, String method) {
    ScheduledTask task =
        instance.bean(ScheduledTaskHolder.class).getScheduledTasks().stream()
            .filter(each -> each.toString().endsWith("." + method))
            .findFirst()
            .orElseThrow();
    return Duration.between(Instant.now(), task.nextExecution()).toDays();
  }

  @ParameterizedTest
  @ValueSource(classes = {Plain.class, Guarded.class})
  void eachStartRunsTheSameTasks(Class<?> application) {
    for (String node : List.of("n1", "n2")) {
      try (Instance instance = Instance.start(store, node, application)) {
        assertThat(instance.bean(PrimacyLifecycle.class).jobs("payments").names()).isEmpty();
        assertEachRanOnce(instance);
        assertThat(daysUntilNext(instance, "integer")).isEqualTo(24);
        assertThat(daysUntilNext(instance, "delay")).isGreaterThan(36_500);
        assertThat(daysUntilNext(instance, "neverHourly")).isGreaterThan(36_500);
      }
    }
  }

  @Test
  void aStandbyRunsEachTaskOnceWhenItTakesOver() {
    try (Instance first = Instance.start(store, "n1", Guarded.class)) {
      assertEachRanOnce(first);
      try (Instance second = Instance.start(store, "n2", Guarded.class)) {
        second.bean(Seen.class).awaitTicks();
        assertThat(second.bean(Seen.class).runs).isEmpty();
        first.stop();
        assertEachRanOnce(second);
      }
    }
  }

  @Component("reports")
  @Import(LeaderJobsTest.Scheduling.class)
  @LeaderOnly
  static class Reports {
    @Scheduled(fixedDelay = Long.MAX_VALUE)
    @Scheduled(cron = "@daily")
    void atStartAndDaily() {}

    @Scheduled(fixedRate = 366, timeUnit = TimeUnit.DAYS)
    void yearly() {}
  }

  /* The name is stored with the job's runs, so a renamed job would lose its record. */
  @Test
  void otherJobsKeepTheirNames() {
    try (Instance instance = Instance.start(store, "n1", Reports.class)) {
      assertThat(instance.bean(PrimacyLifecycle.class).jobs("payments").names())
          .containsExactlyInAnyOrder("reports.atStartAndDaily-2", "reports.yearly");
    }
  }
}
