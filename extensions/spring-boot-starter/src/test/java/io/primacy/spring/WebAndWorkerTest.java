package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.LeaderElection;
import io.primacy.election.NotLeadingException;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** One jar that runs as web instances and as workers. */
@Tag("slow")
class WebAndWorkerTest {

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @Import({Jobs.class, Scheduling.class, Listener.class, Reports.class, Checks.class})
  static class Application {}

  @Configuration
  @Profile("scheduling")
  @EnableScheduling
  static class Scheduling {}

  @Profile("jobs")
  static class Jobs {
    @Scheduled(cron = "${cron:* * * * * *}")
    @LeaderOnly
    void pay() {}
  }

  @Profile("listener")
  static class Listener {
    @EventListener
    void start(LeadershipEvent.Granted event) {}
  }

  @Profile("reports")
  static class Reports {
    @LeaderOnly("reports")
    int write() {
      return 1;
    }
  }

  @Profile("checks")
  static class Checks {
    @Bean
    Consumer<ElectionService.Builder> flowsCheck() {
      return builder ->
          builder.healthCheck(
              new NamedCheck(
                  "flows",
                  Set.of(),
                  Schedule.DEFAULT,
                  limit -> HealthCheck.Result.healthy("connected")));
    }
  }

  @ParameterizedTest
  @CsvSource({"checks, false, 1", "checks, true, 0", "none, false, 0"})
  @ExtendWith(OutputCaptureExtension.class)
  void anIgnoredCheckIsReported(
      String profile, boolean candidate, int warnings, CapturedOutput log) {
    start("worker", profile, "primacy.candidate=" + candidate).close();
    assertThat(log.getAll().lines().filter(line -> line.contains("moves no shards")))
        .hasSize(warnings)
        .allMatch(line -> line.contains("WARN") && line.contains("flowsCheck"));
  }

  @ParameterizedTest
  @CsvSource({"scheduling, a=b", "jobs, a=b", "'jobs,scheduling', cron=-"})
  void theWorkerTakesOverFromAWebInstance(String profiles, String setting) throws Exception {
    try (Instance web = start("web", profiles, setting)) {
      web.awaitLeadership();
      try (Instance worker = start("worker", "jobs,scheduling", "a=b")) {
        worker.awaitLeadership();
        assertFalse(web.leads());
      }
      web.awaitLeadership();
    }
  }

  @Test
  void anInstanceWithOnlyAListenerTakesOverFromAWebInstance() throws Exception {
    try (Instance web = start("web", "none", "a=b")) {
      web.awaitLeadership();
      try (Instance worker = start("worker", "listener", "a=b")) {
        worker.awaitLeadership();
        assertFalse(web.leads());
      }
    }
  }

  @Test
  void eachElectionGoesToTheInstanceWithItsWork() throws Exception {
    String both = "primacy.elections=payments,reports";
    try (Instance payer = start("payer", "jobs,scheduling", both)) {
      LeaderElection reports = payer.bean(Elections.class).election("reports");
      await("a leader").until(() -> reports.leadership().isPresent());
      try (Instance writer = start("writer", "reports", both)) {
        LeaderElection taken = writer.bean(Elections.class).election("reports");
        await("the handover").until(() -> taken.leadership().isPresent());
        await("the other election").until(payer::leads);
      }
    }
  }

  @Test
  void aPropertyTakesAnInstanceOut() throws Exception {
    try (Instance web =
            start("web", "reports", "primacy.candidate=false", "primacy.elections=reports");
        Instance other = start("other", "none", "primacy.elections=reports")) {
      other.awaitLeadership();
      ElectionView view = other.bean(LeaderElection.class).view().orElseThrow();
      assertEquals(
          List.of("other"), view.candidates().stream().map(ElectionView.Candidate::node).toList());
      assertThrows(NotLeadingException.class, web.bean(Reports.class)::write);
    }
    assertThat(Instance.refusal(() -> start("web", "none", "primacy.candidate=never")))
        .startsWith("primacy.candidate = 'never': write true or false.\n    Origin: ");
  }

  private Instance start(String name, String profiles, String... settings) {
    List<String> all = new ArrayList<>(List.of(settings));
    all.add("spring.profiles.active=" + profiles);
    all.add("primacy.election.timing.renew-every=100ms");
    return Instance.start(store, name, Application.class, all.toArray(String[]::new));
  }
}
