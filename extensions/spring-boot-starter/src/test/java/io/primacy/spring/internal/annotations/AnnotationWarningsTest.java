package io.primacy.spring.internal.annotations;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.PrimacyAutoConfiguration;
import io.primacy.spring.internal.jobs.LeaderJobsTest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/** No annotation is silently useless or harmful, and correct ones cause no warning. */
@ExtendWith(OutputCaptureExtension.class)
final class AnnotationWarningsTest {

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  private void assertWarnings(Class<?> application, CapturedOutput output, String... patterns) {
    Instance.start(store, "n1", application, "primacy.candidate=false").close();
    List<String> warnings =
        output.getAll().lines().filter(line -> line.matches(".*WARN.*@LeaderOnly.*")).toList();
    for (String pattern : patterns) {
      assertThat(warnings).as(pattern).anyMatch(line -> line.matches(".*" + pattern + ".*"));
    }
    assertThat(warnings).hasSameSizeAs(patterns);
  }

  static class Billing {
    @LeaderOnly(job = "pay", repeatUnfinished = true)
    void calledByAnotherBean() {}

    @LeaderOnly(makeUpMissed = true)
    void inLambda() {}

    @LeaderOnly(job = "recognized")
    public void inTask() {}

    @Scheduled(cron = "*/5 * * * * *")
    @LeaderOnly(makeUpMissed = true)
    void often() {}

    @Scheduled(initialDelay = 1)
    @LeaderOnly(repeatUnfinished = true)
    void once() {}

    @Scheduled(fixedDelay = Long.MAX_VALUE)
    @LeaderOnly(repeatUnfinished = true)
    void idiom() {}

    @Scheduled(initialDelay = 1)
    @Scheduled(cron = "@daily")
    @LeaderOnly(makeUpMissed = true)
    void alsoDaily() {}

    @Scheduled(cron = "-")
    @LeaderOnly(makeUpMissed = true)
    void disabled() {}

    @Scheduled(cron = "0 0 0 31 2 *")
    @LeaderOnly(makeUpMissed = true)
    void neverDue() {}
  }

  @LeaderOnly(repeatUnfinished = true)
  static class Reports {
    @Scheduled(cron = "@daily")
    void daily() {}

    void helper() {}
  }

  @Import({LeaderJobsTest.Scheduling.class, Billing.class, Reports.class})
  static class WithJobs {
    @Bean
    SchedulingConfigurer tasks(Billing billing) throws NoSuchMethodException {
      Runnable task = new ScheduledMethodRunnable(billing, "inTask");
      return registrar -> {
        registrar.addCronTask(billing::inLambda, "@daily");
        registrar.addFixedRateTask(task, Duration.ofDays(1));
      };
    }
  }

  @Test
  void jobAttributesNeedARecordedSchedule(CapturedOutput output) {
    assertWarnings(
        WithJobs.class,
        output,
        "calledByAnotherBean.*job and repeatUnfinished.*on the same method",
        "inLambda.*makeUpMissed.*on the same method",
        "often.*a minute",
        "once.*once per start",
        "idiom.*once per start");
  }

  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @LeaderOnly(makeUpMissed = true)
  static class WithOwnTimer {
    void pay() {}

    void remind() {}
  }

  @Test
  void ineffectiveJobAttributesAreReportedWithoutSpringsScheduler(CapturedOutput output) {
    assertWarnings(WithOwnTimer.class, output, "WithOwnTimer.*makeUpMissed");
  }
}
