package io.primacy.spring.internal.jobs;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Jobs behave on virtual threads as they do on platform threads. */
@Tag("slow")
final class VirtualThreadsTest {

  private static final String VIRTUAL = "spring.threads.virtual.enabled=true";

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final Set<Thread> earlier = Thread.getAllStackTraces().keySet();

  static class Work {
    final AtomicInteger runs = new AtomicInteger();
    final AtomicInteger ticks = new AtomicInteger();
    final CompletableFuture<Void> end = new CompletableFuture<>();

    void run() {
      runs.incrementAndGet();
      end.join();
    }

    @Scheduled(fixedRate = 100)
    void tick() {
      ticks.incrementAndGet();
    }
  }

  @Configuration
  @Import({LeaderJobsTest.Scheduling.class, Work.class})
  static class Common {}

  @Import(Common.class)
  static class Rate {
    private final Work work;

    Rate(Work work) {
      this.work = work;
    }

    @Scheduled(fixedRateString = "${rate}")
    @LeaderOnly
    void run() {
      work.run();
    }
  }

  @Import(Common.class)
  static class EachSecond {
    private final Work work;

    EachSecond(Work work) {
      this.work = work;
    }

    @Scheduled(cron = "* * * * * *")
    @LeaderOnly
    void run() {
      work.run();
    }
  }

  @Import(Common.class)
  static class Once {
    @Scheduled(initialDelayString = "P1D")
    @LeaderOnly
    void run() {}
  }

  @Configuration
  static class Daemons {
    @Bean
    ThreadPoolTaskScheduler taskScheduler() {
      ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
      scheduler.setDaemon(true);
      return scheduler;
    }
  }

  @Import({Daemons.class, Once.class})
  static class OnceOnDaemons {}

  @ParameterizedTest
  @ValueSource(strings = {"20", "P1D"})
  void theRunsAtAFixedRateDoNotOverlap(String rate) {
    assertRunsStayApart(Rate.class, "rate=" + rate);
  }

  @Test
  void theRunsOfACronScheduleDoNotOverlap() {
    assertRunsStayApart(EachSecond.class, "rate=unused");
  }

  private void assertRunsStayApart(Class<?> application, String setting) {
    try (Instance instance = Instance.start(store, "n1", application, VIRTUAL, setting)) {
      Work work = instance.bean(Work.class);
      try {
        await("the first run").until(() -> work.runs.get() > 0);
        store.machine("n1").stepWallClock(Duration.ofHours(25));
        int ticks = work.ticks.get();
        await("the next run is due").until(() -> work.ticks.get() > ticks + 13);

        assertThat(work.runs).hasValue(1);
        assertThat(keepers()).isNotEmpty();
      } finally {
        work.end.complete(null);
      }
      await("the next run").until(() -> work.runs.get() > 1);
    }
  }

  @Test
  void aThreadKeepsTheApplicationAliveUntilItIsClosed() {
    try (Instance instance = Instance.start(store, "n1", Once.class, VIRTUAL)) {
      await("time passes").until(() -> instance.bean(Work.class).ticks.get() > 2);

      assertThat(keepers()).hasSize(1);
    }
    await("the JVM can exit").until(() -> keepers().isEmpty());
  }

  @Test
  void anApplicationThatChoosesDaemonsCanStillExit() {
    try (Instance _ = Instance.start(store, "n1", OnceOnDaemons.class, VIRTUAL)) {
      await("the JVM can exit").until(() -> keepers().isEmpty());
    }
  }

  /** Returns the new threads that prevent the JVM from exiting. */
  private List<Thread> keepers() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !thread.isDaemon() && !earlier.contains(thread))
        .toList();
  }
}
