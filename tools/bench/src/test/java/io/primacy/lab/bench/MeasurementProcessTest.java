package io.primacy.lab.bench;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.service.health.internal.ProcessTree;
import io.primacy.testing.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command in a process of its own, with the processes that it starts. */
@Tag("service")
class MeasurementProcessTest {

  private static final Duration LIMIT = Duration.ofMinutes(2);

  @TempDir Path folder;
  private Process bench;

  @AfterEach
  void end() {
    if (bench != null) {
      ProcessTree.kill(bench.toHandle());
    }
  }

  @Test
  @Tag("soak")
  void aFailedMeasurementIsReportedAndTheOthersRun() throws Exception {
    start("--only", "postgres,calls"); // Only ZooKeeper is installed.

    assertTrue(bench.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS));
    String output = Files.readString(folder.resolve("output"));
    assertEquals(70, bench.exitValue(), output);
    assertThat(output).contains("The measurement postgres failed: ");
    assertThat(output).contains("Asking whether this process leads");
    assertTrue(Files.exists(folder.resolve("figures/calls.json")), output);
    assertFalse(Files.exists(folder.resolve("figures/postgres.json")), output);

    List<Path> kept = scratch();
    assertEquals(1, kept.size(), "only the folder of the failed measurement is kept");
    assertThat(output)
        .contains("1 of 2 measurements failed: postgres (logs in " + kept.get(0) + ")");
  }

  /** After SIGKILL of the command the measurement and its server end too. */
  @Test
  void noProcessOutlivesTheCommand() throws Exception {
    start("--only", "handover");
    List<ProcessHandle> started = awaitDescendants(2);

    bench.destroyForcibly();

    try {
      await().until(() -> started.stream().filter(ProcessHandle::isAlive).toList(), List::isEmpty);
    } finally {
      started.forEach(ProcessHandle::destroyForcibly);
    }
  }

  private void start(String... arguments) throws IOException {
    Files.createDirectory(folder.resolve("installed"));
    Files.createDirectory(folder.resolve("tmp"));
    bench =
        JavaCommand.of(BenchMain.class)
            .options("-D" + InstalledBackends.DIRECTORIES + "=" + folder.resolve("installed"))
            .options("-Djava.io.tmpdir=" + folder.resolve("tmp"))
            .arguments("bench", "--quick", "--out", folder.resolve("figures").toString())
            .arguments(arguments)
            .toProcessBuilder()
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("output").toFile())
            .start();
  }

  private List<ProcessHandle> awaitDescendants(int count) {
    List<ProcessHandle> found =
        await()
            .atMost(LIMIT)
            .pollInterval(Duration.ofMillis(50))
            .until(() -> bench.descendants().toList(), all -> all.size() >= count);
    assertEquals(count, found.size());
    return found;
  }

  private List<Path> scratch() throws IOException {
    try (Stream<Path> all = Files.list(folder.resolve("tmp"))) {
      return all.filter(path -> path.getFileName().toString().startsWith("primacy-bench")).toList();
    }
  }
}
