package io.primacy.election.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.primacy.election.Candidacy;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.metrics.ElectionMetrics;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MeterCollectorTest {

  /** The alerts and the dashboard must fit nodes and applications alike. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "text/plain; version=0.0.4; charset=utf-8",
        "application/openmetrics-text; version=1.0.0; charset=utf-8"
      })
  void theTextIsThatOfMicrometersOwnRegistry(String type) {
    MeterRegistry plain = new SimpleMeterRegistry();
    PrometheusMeterRegistry converted = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    converted.getPrometheusRegistry().register(new MeterCollector(plain));
    PrometheusMeterRegistry original = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    VirtualTime time = VirtualTime.seeded(7);
    ElectionService service =
        ElectionService.builder(SimulatedStore.in(time).elections("n1"))
            .environment(time)
            .candidate("ledger", Candidacy.plain())
            .candidate("reports", Candidacy.plain())
            .extension(new ElectionMetrics(plain))
            .extension(new ElectionMetrics(original))
            .build();
    service.status().elections().locks("coins");
    service
        .status()
        .names()
        .forEach(name -> service.status().elections().election(name).campaign(Candidacy.plain()));
    time.advance(Duration.ofSeconds(30));
    for (MeterRegistry registry : List.of(plain, original)) {
      registry
          .get("primacy.activation")
          .timers()
          .forEach(timer -> {
            timer.record(Duration.ofMillis(250));
            timer.record(Duration.ofMillis(500));
          });
    }

    assertThat(converted.scrape(type))
        .contains("primacy_leader{", "primacy_locks_holders{", "primacy_activation_seconds_max{")
        .isEqualTo(original.scrape(type));
  }
}
