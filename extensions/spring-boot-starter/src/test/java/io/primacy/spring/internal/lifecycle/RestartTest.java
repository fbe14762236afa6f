package io.primacy.spring.internal.lifecycle;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.primacy.election.Elections;
import io.primacy.election.FencingToken;
import io.primacy.election.LeaderElection;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.internal.jobs.LeaderJobsTest;
import io.primacy.spring.internal.jobs.LeaderJobsTest.Reports;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.util.ClassUtils;

/** A context can stop and start again, as it does for a CRaC checkpoint or between test classes. */
@Tag("slow")
final class RestartTest {

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  @Configuration
  @Import({LeaderJobsTest.Application.class, SimpleMeterRegistry.class})
  static class Application {}

  /** Only Spring 7 can pause a context. */
  private static void call(Instance instance, String inSpring7, String otherwise) throws Exception {
    Class<?> type = ConfigurableApplicationContext.class;
    type.getMethod(ClassUtils.hasMethod(type, inSpring7) ? inSpring7 : otherwise)
        .invoke(instance.context());
  }

  @Test
  void aStoppedInstanceHandsOverAndLeadsAgainAfterItsStart() throws Exception {
    try (Instance instance = Instance.start(store, "n1", Application.class)) {
      Reports reports = instance.bean(Reports.class);
      LeaderElection injected = instance.bean(LeaderElection.class);
      await("the job").until(() -> reports.count() == 1);
      FencingToken first = instance.awaitLeadership().token();
      String run = instance.bean(Elections.class).runId();

      call(instance, "pause", "stop");

      assertThat(instance.leads()).isFalse();
      try (Instance other = Instance.start(store, "n2", Application.class)) {
        other.awaitLeadership();
        call(instance, "restart", "start");
        assertThat(instance.leads()).isFalse();
      }
      assertThat(injected.awaitLeadership(Duration.ofMinutes(2)).token()).isGreaterThan(first);
      assertThat(instance.bean(Elections.class).runId()).isNotEqualTo(run);
      int ticks = reports.countOften();
      await("the short job").until(() -> reports.countOften() > ticks + 5);
      assertThat(reports.count()).isOne();
      store.machine("n1").stepWallClock(Duration.ofDays(1));
      await("the next run").until(() -> reports.count() == 2);
      assertThat(instance.bean(MeterRegistry.class).get("primacy.job.last.run.age").gauge().value())
          .isLessThan(3_600);
    }
  }
}
