package io.primacy.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.primacy.election.node.console.Json;
import io.primacy.kubernetes.KubernetesServer;
import io.primacy.lab.Main;
import io.primacy.lab.cluster.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * The command {@code demo} as a process. The demo allows one failover only half a second, so no
 * other test may compete with it for the processors.
 */
@Tag("alone")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DemoTest {

  /** It takes half a minute on an idle machine. */
  private static final int LONGEST_SECONDS = 150;

  @TempDir Path directory;

  @Test
  void allChecksPassAndNoFileRemains() throws Exception {
    requireThatAllChecksPass("zookeeper");
  }

  @ParameterizedTest
  @ValueSource(strings = {"postgres", "mysql", "kubernetes", "raft", "atomix"})
  void allChecksPassOnTheOtherBackends(String backend) throws Exception {
    requireThatAllChecksPass(backend);
  }

  @Test
  void theDemoShowsAMove() throws Exception {
    Process demo = start("zookeeper", "--json", "--move-to", "postgres");
    List<JsonNode> lines = new ArrayList<>();
    demo.inputReader().lines().forEach(line -> Json.parse(line).ifPresent(lines::add));

    assertTrue(demo.waitFor(LONGEST_SECONDS, TimeUnit.SECONDS));
    JsonNode result = lines.getLast();
    assertEquals(0, demo.exitValue(), () -> explain(result));
    assertEquals(Scenario.OF_A_MOVE.size(), result.path("acts").size());
    assertNoFileRemains();
  }

  private void requireThatAllChecksPass(String backend) throws Exception {
    Path report = directory.resolve("report.html");
    Process demo = start(backend, "--json", "--report", report.toString());
    List<JsonNode> lines = new ArrayList<>();
    demo.inputReader().lines().forEach(line -> Json.parse(line).ifPresent(lines::add));

    assertTrue(demo.waitFor(LONGEST_SECONDS, TimeUnit.SECONDS));
    JsonNode result = lines.getLast();
    assertEquals(0, demo.exitValue(), () -> explain(result));
    assertEquals("result", result.path("event").asString());
    assertEquals(Scenario.FAULTS.size(), result.path("acts").size());
    for (JsonNode scenario : result.path("acts")) {
      assertTrue(scenario.path("held").asBoolean(), scenario::toPrettyString);
      assertThat(scenario.path("accepted").asInt())
          .as(scenario::toPrettyString)
          .isGreaterThanOrEqualTo(ScenarioEvents.STABLE_APPENDS);
    }
    assertEquals(1, result.path("acts").path(3).path("refused").asInt(), result::toPrettyString);
    assertThat(result.path("took_ms").asLong())
        .isLessThan(Duration.ofSeconds(LONGEST_SECONDS).toMillis());
    assertThat(Files.readString(report)).contains("<svg");
    assertNoFileRemains();
  }

  @ParameterizedTest
  @ValueSource(strings = {"zookeeper", "postgres", "mysql", "kubernetes", "raft", "atomix"})
  void noProcessAndNoFileRemainAfterSigterm(String backend) throws Exception {
    Process demo = start(backend, "--json");
    var reader = demo.inputReader();
    String line = reader.readLine();
    while (line != null && !line.contains("power failure") && !line.contains("LEADS")) {
      line = reader.readLine();
    }
    List<ProcessHandle> children = demo.children().toList();
    assertThat(children.size())
        .as("server or witness, and two nodes: " + children)
        .isGreaterThanOrEqualTo(3);

    demo.toHandle().destroy();

    assertTrue(demo.waitFor(120, TimeUnit.SECONDS));
    for (ProcessHandle child : children) {
      child.onExit().get(120, TimeUnit.SECONDS);
    }
    assertNoFileRemains();
  }

  @ParameterizedTest
  @ValueSource(strings = {"zookeeper", "postgres", "mysql", "kubernetes"})
  void noProcessRemainsAfterSigkill(String backend) throws Exception {
    Process demo = start(backend, "--json");
    var reader = demo.inputReader();
    String line = reader.readLine();
    while (line != null && !line.contains("frozen")) {
      line = reader.readLine();
    }
    List<ProcessHandle> children = demo.descendants().toList();
    assertThat(children.size()).as("server, two nodes: " + children).isGreaterThanOrEqualTo(3);

    demo.toHandle().destroyForcibly();

    for (ProcessHandle child : children) {
      child.onExit().get(120, TimeUnit.SECONDS);
    }
  }

  /** The failed checks come first, because the summary of a test run shows only one line. */
  private static String explain(JsonNode result) {
    List<JsonNode> failed =
        result.findParents("claim").stream()
            .filter(check -> !check.path("held").asBoolean())
            .toList();
    return "Failed checks: " + failed + "\n" + result.toPrettyString();
  }

  private void assertNoFileRemains() throws IOException {
    try (var left = Files.list(directory)) {
      assertFalse(left.anyMatch(Files::isDirectory), "a directory remains in " + directory);
    }
  }

  private Process start(String backend, String... arguments) throws IOException {
    assumeTrue(
        !backend.equals("kubernetes") || KubernetesServer.isInstalled(), KubernetesServer.MISSING);
    List<String> command =
        Cluster.javaCommand("-Djava.io.tmpdir=" + directory, Main.class.getName(), "demo");
    command.addAll(List.of("--backend", backend));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
  }
}
