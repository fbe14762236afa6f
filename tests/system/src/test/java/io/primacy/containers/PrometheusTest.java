package io.primacy.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.primacy.election.node.console.Json;
import io.primacy.election.node.operate.Situation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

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
  void theQueriesOfTheDashboardAreValid() throws Exception {
    String dashboard = Files.readString(RULES.resolveSibling("grafana-dashboard.json"));
    ObjectNode file = Json.object();
    ArrayNode rules = file.putArray("groups").addObject().put("name", "panels").putArray("rules");
    for (String query : Json.parse(dashboard).orElseThrow().findValuesAsString("expr")) {
      rules
          .addObject()
          .put("record", "panel" + rules.size())
          .put("expr", query.replace("$__rate_interval", "1m"));
    }
    assertThat(rules).hasSizeGreaterThan(15);
    Path panels = Files.writeString(directory.resolve("panels.yml"), file.toString());
    assertEquals(0, promtool("", "check", "rules", panels.toString()), this::output);
  }

  @Test
  void alertsFireOnlyForTheirCause() throws Exception {
    Path cases = Path.of("src", "test", "resources", "alerts-test.yml");
    assertEquals(0, promtool("", "test", "rules", cases.toString()), this::output);
  }

  @ParameterizedTest
  @MethodSource("io.primacy.election.node.operate.Situation#all")
  void theAlertsFireAsInTheTableOfSituations(Situation situation) throws Exception {
    List<Map<String, String>> scrapes = situation.scrapes(15);

    ObjectNode test = Json.object().put("interval", "15s");
    for (String series :
        scrapes.stream().flatMap(each -> each.keySet().stream()).distinct().toList()) {
      addSeries(
          test,
          series,
          scrapes.stream()
              .map(each -> each.getOrDefault(series, "stale"))
              .collect(Collectors.joining(" ")));
    }
    for (Situation.Row row : situation.rows()) {
      expectAlerts(
          test, row.from(), row.to(), row.alerts().stream().map(name -> "Primacy" + name).toList());
    }
    assertEquals(0, testRules(RULES, test), () -> situation + "\n" + output());
  }

  @Test
  void theDocumentedRuleFiresOnlyWhileAJobRunsForTooLong() throws Exception {
    String page = Files.readString(Path.of("..", "..", "docs", "reference", "alerts.md"));
    String rule = page.split("```(yaml)?\n", -1)[1];
    Path rules =
        Files.writeString(
            directory.resolve("own.yml"), "groups:\n- name: own\n  rules:\n" + rule.indent(2));

    ObjectNode test = Json.object().put("interval", "1m");
    addSeries(test, "primacy_job_last_run_age_seconds{job='Reports.daily'}", "0+60x60");
    addSeries(test, "primacy_job_result{job='Reports.daily',result='running'}", "1x40 0x20");
    expectAlerts(test, 0, 1_800, List.of());
    expectAlerts(test, 1_800, 2_400, List.of("ReportHangs"));
    expectAlerts(test, 2_500, 3_600, List.of());
    assertEquals(0, testRules(rules, test), this::output);
  }

  private static void addSeries(ObjectNode test, String series, String values) {
    test.withArray("input_series").addObject().put("series", series).put("values", values);
  }

  /* The range omits its first second, because versions of Prometheus disagree about it. */
  private static void expectAlerts(ObjectNode test, int from, int to, List<String> alerts) {
    ArrayNode samples =
        test.withArray("promql_expr_test")
            .addObject()
            .put(
                "expr",
                "max by (alertname) (max_over_time(ALERTS{alertstate='firing'}["
                    + (to - from - 1)
                    + "s]))")
            .put("eval_time", to + "s")
            .putArray("exp_samples");
    alerts.forEach(
        name -> samples.addObject().put("labels", "{alertname='" + name + "'}").put("value", 1));
  }

  private int testRules(Path rules, ObjectNode test) throws Exception {
    ObjectNode file = Json.object().put("evaluation_interval", "15s");
    file.putArray("rule_files").add(rules.toAbsolutePath().toString());
    file.putArray("tests").add(test);
    return promtool(
        "",
        "test",
        "rules",
        Files.writeString(directory.resolve("test.yml"), file.toString()).toString());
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
    List<String> command = new ArrayList<>(List.of("promtool"));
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
