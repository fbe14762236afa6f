package io.primacy.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the alert rules and the metrics of a node with promtool. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("containers")
class PrometheusTest {

  private static final Path RULES = Path.of("..", "..", "docs", "observability", "alerts.yml");

  @TempDir Path directory;

  @Test
  void theAlertRulesAreValid() throws Exception {
    assertEquals(0, promtool("", "check", "rules", RULES.toString()));

    Path wrong = directory.resolve("wrong.yml");
    Files.writeString(wrong, Files.readString(RULES).replace("max by", "maxx by"));
    assertNotEquals(0, promtool("", "check", "rules", wrong.toString()));
  }

  @Test
  void alertsFireOnlyForTheirCause() throws Exception {
    Path cases = Path.of("src", "test", "resources", "alerts-test.yml");
    assertEquals(0, promtool("", "test", "rules", cases.toString()), this::output);
  }

  /* Without honor_labels, the alerts mix elections of different namespaces. */
  @Test
  void theDocumentedScrapeIsValidAndKeepsTheNamespace() throws Exception {
    String page = Files.readString(Path.of("..", "..", "docs", "reference", "metrics.md"));
    String scrape = page.substring(page.indexOf("scrape_configs:"));
    scrape = scrape.substring(0, scrape.indexOf("```"));
    assertThat(scrape).contains("honor_labels: true");
    Path configuration = Files.writeString(directory.resolve("prometheus.yml"), scrape);
    assertEquals(0, promtool("", "check", "config", configuration.toString()), this::output);
  }

  @Test
  void theMetricsOfANodeAreValid() throws Exception {
    try (Nodes nodes = Nodes.start(directory)) {
      String leader = nodes.awaitLeader();
      for (String node : Nodes.NODES) {
        Nodes.await(node + " has metrics").until(() -> nodes.succeeds(node, "/metrics"));
      }
      int code = promtool(nodes.get(leader, "/metrics").body(), "check", "metrics");
      // Exit code 3: valid, but a name violates a convention. This applies to metrics of the JVM.
      assertEquals(
          List.of(),
          output().lines().filter(line -> line.startsWith("primacy")).toList(),
          "exit code " + code);
      assertNotEquals(1, code, this::output);
    }
  }

  private int promtool(String input, String... arguments) throws Exception {
    Path in = Files.writeString(directory.resolve("in"), input);
    List<String> command = new java.util.ArrayList<>(List.of("promtool"));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectInput(in.toFile())
        .redirectOutput(directory.resolve("output").toFile())
        .start()
        .waitFor();
  }

  private String output() {
    try {
      return Files.readString(directory.resolve("output"), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return e.toString();
    }
  }
}
