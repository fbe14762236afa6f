package io.primacy.lab.alerts;

import static io.primacy.testing.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.node.console.Json;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.Processes;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A Prometheus with the shipped alerts. */
final class PrometheusServer implements AutoCloseable {

  private static final Path RULES = Path.of("..", "..", "docs", "observability", "alerts.yml");

  private final String address = "127.0.0.1:" + FreePorts.one();
  private final Process process;

  PrometheusServer(Path directory, List<Integer> ports) throws IOException {
    Path configuration =
        Files.writeString(
            directory.resolve("prometheus.yml"),
            """
            global: { scrape_interval: 5s, evaluation_interval: 15s }
            rule_files: [ '%s' ]
            scrape_configs:
              - { job_name: primacy, honor_labels: true, static_configs: [ { targets: %s } ] }
            """
                .formatted(
                    RULES.toRealPath(),
                    ports.stream().map(port -> "'127.0.0.1:" + port + "'").toList()));
    process =
        Processes.start(
            List.of(
                "prometheus",
                "--config.file=" + configuration,
                "--storage.tsdb.path=" + directory.resolve("prometheus"),
                "--web.listen-address=" + address),
            directory.resolve("prometheus.log"));
  }

  /** The values of one label in the result of a query. */
  List<String> query(String label, String expression) throws IOException {
    URI uri =
        URI.create(
            "http://" + address + "/api/v1/query?query=" + URLEncoder.encode(expression, UTF_8));
    try (InputStream answer = uri.toURL().openStream()) {
      return Json.parse(new String(answer.readAllBytes(), UTF_8))
          .orElseThrow()
          .findValuesAsString(label);
    }
  }

  /** Waits until the query has a result, and returns the label of its first series. */
  String awaitResult(String label, String expression) {
    return await(expression)
        .atMost(Duration.ofMinutes(10))
        .pollInterval(Duration.ofSeconds(2))
        .ignoreExceptionsInstanceOf(IOException.class) // While the server starts.
        .until(() -> query(label, expression), found -> !found.isEmpty())
        .get(0);
  }

  @Override
  public void close() {
    Processes.kill(process);
  }
}
