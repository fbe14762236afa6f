package io.primacy.lab.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.node.console.Json;
import io.primacy.lab.Main;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.torture.FaultSchedule.Fault;
import io.primacy.lab.torture.FaultSchedule.Network;
import java.io.IOException;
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
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The command {@code torture} as a process. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("soak")
class TortureTest {

  private static final long LEASE_MILLIS = 1000;

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "zookeeper, 42, 3, LOOPBACK",
    "raft, 42, 1, LOOPBACK",
    "postgres, 42, 1, PROXIES",
    "mysql, 42, 1, PROXIES"
  })
  void allChecksPassInAShortRun(String backend, long seed, int servers, Network network)
      throws Exception {
    Process torture =
        start("--json", "--backend", backend, "--minutes", "0.5", "--seed", Long.toString(seed));
    List<JsonNode> lines = new ArrayList<>();
    torture.inputReader().lines().forEach(line -> Json.parse(line).ifPresent(lines::add));

    assertTrue(torture.waitFor(120, TimeUnit.SECONDS));
    JsonNode result = lines.getLast();
    assertEquals(0, torture.exitValue(), result::toPrettyString);
    assertEquals("result", result.path("event").asString());
    assertThat(result.path("elections").asInt())
        .as(result::toPrettyString)
        .isGreaterThanOrEqualTo(2);
    FaultSchedule schedule =
        new FaultSchedule(seed, Duration.ofMillis(LEASE_MILLIS), servers, network);
    assertEquals(0, differences(schedule, lines));
  }

  @Test
  void anAdaptiveLeaseMeetsFaultsWhileItIsShort() throws Exception {
    Process torture =
        start("--json", "--backend", "postgres", "--minutes", "0.5", "--adaptive-lease");
    List<JsonNode> lines = new ArrayList<>();
    torture.inputReader().lines().forEach(line -> Json.parse(line).ifPresent(lines::add));

    assertTrue(torture.waitFor(120, TimeUnit.SECONDS));
    assertEquals(0, torture.exitValue(), lines::toString);
    assertTrue(
        lines.stream()
            .filter(line -> line.path("event").asString().equals("window"))
            .anyMatch(window -> window.path("leader_lease_ms").asLong() < 2 * LEASE_MILLIS),
        lines::toString);
  }

  /* The number of windows that differ from the schedule. There must be at least two windows. */
  private static long differences(FaultSchedule schedule, List<JsonNode> lines) {
    List<JsonNode> windows =
        lines.stream().filter(line -> line.path("event").asString().equals("window")).toList();
    assertThat(windows.size()).as(windows::toString).isGreaterThanOrEqualTo(2);
    return windows.stream()
        .filter(window -> {
          List<String> faults = new ArrayList<>();
          window.path("faults").forEach(fault -> faults.add(fault.path("fault").asString()));
          int number = window.path("number").asInt();
          return !faults.equals(
              schedule.window(number).faults().stream().map(Fault::text).toList());
        })
        .count();
  }

  private Process start(String... arguments) throws IOException {
    List<String> command =
        Cluster.javaCommand("-Djava.io.tmpdir=" + directory, Main.class.getName(), "torture");
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
  }
}
