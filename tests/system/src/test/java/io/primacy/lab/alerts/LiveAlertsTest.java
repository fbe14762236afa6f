package io.primacy.lab.alerts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.Pause;
import io.primacy.lab.cluster.ZooKeeperStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The unchanged alerts in a real Prometheus that scrapes real processes. The rules need minutes, so
 * the scenarios of three services run concurrently.
 */
@Tag("soak")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class LiveAlertsTest {

  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(4);
  private PrometheusServer prometheus;

  @Test
  void outagesRaiseTheirAlertsAndARollingRestartRaisesNone(@TempDir Path directory)
      throws Exception {
    try (Cluster servers = Cluster.in(directory)) {
      ZooKeeperStore store = new ZooKeeperStore(1);
      store.start(servers, Duration.ofMinutes(3));
      try (ScrapedPair healthy = new ScrapedPair(directory, store.connect(), "healthy");
          ScrapedPair dying = new ScrapedPair(directory, store.connect(), "dying");
          ScrapedPair looping = new ScrapedPair(directory, store.connect(), "looping");
          PrometheusServer server =
              new PrometheusServer(
                  directory,
                  Stream.of(healthy, dying, looping)
                      .flatMap(pair -> pair.ports.stream())
                      .toList())) {
        prometheus = server;
        Future<List<String>> restart = threads.submit(() -> restartInTurn(healthy));
        Future<List<String>> death = threads.submit(() -> hangAndDie(dying));
        Future<List<String>> loop = threads.submit(() -> keepCrashing(looping));

        assertAll(
            () -> assertThat(restart.get()).isEmpty(),
            () ->
                assertThat(death.get())
                    .containsOnly("PrimacyLockStuck", "PrimacyFailover", "PrimacyNoNodes"),
            () -> assertThat(loop.get()).contains("PrimacyNobodyWorks"));
      } finally {
        threads.shutdownNow();
      }
    }
  }

  private List<String> restartInTurn(ScrapedPair pair) throws Exception {
    awaitHistory(pair);
    for (int restarts = 0; restarts < 4; restarts++) {
      pair.restart(activeNode(pair));
      Pause.take(Duration.ofSeconds(75));
    }
    Pause.take(Duration.ofMinutes(4));
    activeNode(pair); // Silence proves nothing unless the pair is scraped.
    return firedSoFar(pair);
  }

  private List<String> hangAndDie(ScrapedPair pair) throws Exception {
    String leader = activeNode(pair);
    pair.hangWithLock(leader);
    assertThat(awaitAlert(pair, "PrimacyLockStuck", "node")).isEqualTo(leader);

    pair.kill(leader);
    pair.start(leader);
    assertThat(awaitAlert(pair, "PrimacyFailover", "election")).isEqualTo("ledger");

    activeNode(pair);
    ScrapedPair.NODES.forEach(pair::kill);
    assertThat(awaitAlert(pair, "PrimacyNoNodes", "severity")).isEqualTo("critical");
    return firedSoFar(pair);
  }

  /** Each leader is killed after a minute of work, and restarted ever later, as by Kubernetes. */
  private List<String> keepCrashing(ScrapedPair pair) throws Exception {
    awaitHistory(pair);
    for (int crashes = 0; crashes < 6; crashes++) {
      String leader = activeNode(pair);
      pair.kill(leader);
      threads.schedule(() -> pair.start(leader), 20 + (10L << (crashes / 2)), TimeUnit.SECONDS);
      Pause.take(Duration.ofSeconds(20)); // Until Prometheus has noticed.
      activeNode(pair);
      if (firedSoFar(pair).contains("PrimacyNobodyWorks")) {
        break;
      }
      Pause.take(Duration.ofSeconds(55));
    }
    return firedSoFar(pair);
  }

  /* Some rules spare a new election. */
  private void awaitHistory(ScrapedPair pair) {
    prometheus.awaitResult(
        "node", "primacy_active{namespace='%s'} offset 3m == 1".formatted(pair.namespace));
  }

  private String activeNode(ScrapedPair pair) {
    return prometheus.awaitResult(
        "node", "primacy_active{namespace='%s'} == 1".formatted(pair.namespace));
  }

  private String awaitAlert(ScrapedPair pair, String alert, String label) {
    return prometheus.awaitResult(label, firing(pair, "='" + alert + "'"));
  }

  /* On a busy machine, the warnings about slow renewals are right. */
  private List<String> firedSoFar(ScrapedPair pair) throws IOException {
    return prometheus.query(
        "alertname",
        "max_over_time(" + firing(pair, "!~'PrimacyHeadroomLow|PrimacyRenewalSlow'") + "[1h])");
  }

  private static String firing(ScrapedPair pair, String nameMatcher) {
    return "ALERTS{alertstate='firing',namespace='%s',alertname%s}"
        .formatted(pair.namespace, nameMatcher);
  }
}
