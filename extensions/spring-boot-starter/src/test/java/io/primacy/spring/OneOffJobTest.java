package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.LeaderElection;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** A schedule with an endless period runs once for all instances if its method names a job. */
@ExtendWith(OutputCaptureExtension.class)
final class OneOffJobTest {

  private static final String SKIPPED = "Job bonus of payments: It does not run after this start";

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  @EnableScheduling
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  static class WithoutJobs {}

  @Import(WithoutJobs.class)
  static class Bonus {
    private final List<String> runs = new CopyOnWriteArrayList<>();

    @Scheduled(fixedDelayString = "${period:P36500D}", initialDelayString = "${delay:0}")
    @LeaderOnly(job = "bonus")
    void named() {
      runs.add("named");
    }

    @Scheduled(fixedDelay = Long.MAX_VALUE)
    @LeaderOnly
    void unnamed() {
      runs.add("unnamed");
    }

    List<String> runs() {
      return runs;
    }
  }

  private void assertBothRun(String node, String... settings) {
    try (Instance instance = Instance.start(store, node, Bonus.class, settings)) {
      List<String> runs = instance.bean(Bonus.class).runs();
      await("both run")
          .untilAsserted(() -> assertThat(runs).containsExactlyInAnyOrder("named", "unnamed"));
    }
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(
      strings = {"period=P3650D", "period=2147483647", "period=9223372036854775807", "delay=500"})
  void theNextStartSkipsTheJobAndSaysSo(String setting, CapturedOutput output) {
    assertBothRun("n1", setting);
    assertThat(output).doesNotContain(SKIPPED, "has no effect");

    try (Instance next = Instance.start(store, "n2", Bonus.class, setting)) {
      List<String> runs = next.bean(Bonus.class).runs();
      await("the unnamed task").until(() -> runs.contains("unnamed"));
      await("a decision").until(() -> output.getAll().contains(SKIPPED) || runs.size() > 1);
      assertThat(runs).containsExactly("unnamed");
    }
    assertThat(output).containsOnlyOnce(SKIPPED).containsPattern(SKIPPED + ".* on n1");
  }

  @Test
  void theJobRunsInAnElectionWhoseEarlierLeadersHadNoJobs() throws Exception {
    Instance.start(store, "n1", WithoutJobs.class).onceLeading().stop();
    assertBothRun("n2");
  }

  @Test
  @Tag("slow")
  void theJobStillRunsIfTheFirstLeaderLeftDuringTheInitialDelay(CapturedOutput output) {
    try (Instance first = Instance.start(store, "n1", Bonus.class, "delay=PT1H")) {
      var history = first.bean(LeaderElection.class).jobs(Set.of("bonus"));
      await("its record")
          .until(() -> history.latest().filter(runs -> runs.containsKey("bonus")).isPresent());
    }
    assertBothRun("n2");
    assertThat(output).doesNotContain(SKIPPED);
  }
}
