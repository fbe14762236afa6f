package io.primacy.election.node;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.node.Commands.Answer;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the authors of scripts expect of {@code exec}, tested only through the command line. */
@Tag("service")
@Timeout(300)
@NeedsLinux("/proc")
class ExecScriptsTest {

  /* The pause in "archive" stands for an upload. */
  private static final String FUNCTIONS =
      """
      archive() { sort "$@" | cat >part && sleep ${UPLOAD:-0.5} && mv part archive; }
      idle() { sleep 0.5; touch up; while :; do sleep 0.1; done; }
      service() { trap 'seq 1000; exit' TERM; idle; }
      """;

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  @TempDir private Path directory;
  private final String namespace = UUID.randomUUID().toString();
  private final List<Process> started = new ArrayList<>();

  /* No test lasts long enough to see a signal that waits for a part of this limit. */
  private String settings = "election.timing.drain-limit = 1h";

  @AfterEach
  void killAll() {
    for (Process supervisor : started) {
      List<ProcessHandle> others = supervisor.descendants().toList();
      supervisor.destroyForcibly();
      others.forEach(ProcessHandle::destroyForcibly);
    }
  }

  @Test
  void aServiceBehindAScriptIsStoppedAndItsOutputArrives() throws Exception {
    aStopDeliversAllOutput("exec > >(archive); (service); true");
  }

  @Tag("soak")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "exec > >(archive); service",
        "exec > >(archive); seq 1000; idle",
        "exec > >(archive); trap exit TERM; service & wait",
        "mkfifo fifo; archive <fifo & exec >fifo; seq 1000; idle",
        "seq 1000 >lines; trap 'archive lines & exit 0' TERM; idle"
      })
  void aStopDeliversAllOutput(String script) throws Exception {
    Process node = exec("n1", script);
    awaitFile("up");
    node.destroy();

    assertThat(exitCode(node)).isZero();
    assertArchived();
  }

  @Tag("soak")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "service | archive",
        "service | tee >(archive) >/dev/null",
        "echo password | service | archive",
        "mkfifo fifo; archive fifo & exec >fifo; service",
        "mkfifo fifo; (trap 'head -1000 >archive; exit' TERM; idle) <>fifo & exec >fifo; service"
      })
  void aStopInOrderLetsAPipelineFinish(String script) throws Exception {
    settings += ", exec.stop-mode = in-order";
    aStopDeliversAllOutput(script);
  }

  @Test
  void aVariableThatFilledThePasswordIsWithheldAndNamed() throws Exception {
    settings += ", election.postgres.password = ${STORE_PASSWORD}";
    Process node = exec("n1", "echo \"[$STORE_PASSWORD] [$OWN_PASSWORD]\"", "--once", "--quiet");

    assertThat(exitCode(node)).isZero();
    assertThat(directory.resolve("n1.log"))
        .content()
        .contains("[] [Meadow12]", "ledger: STORE_PASSWORD.")
        .doesNotContain("Lantern77");
  }

  @Test
  void aNodeWithoutItsSupervisorEndsButLeadsUntilItsProgramIsKilled() throws Exception {
    settings = "election.timing.drain-limit = 200ms";
    Process supervisor = exec("n1", "trap '' TERM; touch up; idle");
    awaitFile("up");
    Path log = directory.resolve("n1.log");
    List<ProcessHandle> others = supervisor.descendants().toList();
    try {
      supervisor.destroyForcibly();

      await("the leadership ends").until(() -> Files.readString(log).contains("from=DRAINING"));
    } finally {
      others.forEach(ProcessHandle::destroyForcibly);
    }
    assertThat(log).content().doesNotContain("before its work had stopped");
  }

  @Tag("soak")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPLOAD=11; exec > >(archive); service",
        "exec > >(archive); trap true TERM; (service); true",
        "trap true TERM; service | archive",
        "sleep 600 | service >archive"
      })
  void theDrainLimitIsSharedBetweenAServiceAndItsPipeline(String script) throws Exception {
    settings = "election.timing.drain-limit = 20s, exec.stop-mode = in-order";
    aStopDeliversAllOutput(script);
  }

  @Test
  void theOptionOverridesTheStopModeOfTheFile() throws Exception {
    settings += ", exec.stop-mode = together";
    Process node = exec("n1", "service | archive", "--once", "--quiet", "--stop-mode", "in-order");
    awaitFile("up");
    node.destroy();

    assertThat(exitCode(node)).isEqualTo(143);
    assertArchived();
  }

  @Test
  @Tag("soak")
  void aStopCommandDeliversAllOutput() throws Exception {
    settings += ", exec.stop-command = [sh, -c, \"kill $PRIMACY_PID\"]";
    aStopDeliversAllOutput("exec > >(archive); service");
  }

  @Test
  @Tag("soak")
  void lateOutputIsPassedOnAfterAReadyText() throws Exception {
    settings += ", exec.ready.output = UP";
    aStopDeliversAllOutput(
        "echo UP; exec > >(archive; echo nearly; sleep 0.5; echo uploaded); service");

    assertThat(directory.resolve("n1.log")).content().contains("uploaded");
  }

  @Tag("soak")
  @ParameterizedTest
  @ValueSource(strings = {"--once", "--once --no-wait"})
  void aSingleRunDeliversAllOutput(String options) throws Exception {
    assertThat(exitCode(exec("n1", "exec > >(archive); seq 1000", options.split(" ")))).isZero();
    assertArchived();
  }

  @Tag("soak")
  @ParameterizedTest
  @ValueSource(strings = {"sleep 3; exit 0", "sleep 3; exit 3", "exit 3"})
  void aServiceThatExitsDeliversAllOutputBeforeItIsRestarted(String end) throws Exception {
    exec("n1", "mkdir first || idle; exec > >(archive); sleep 600 & seq 1000; " + end);

    awaitFile("up");
    assertArchived();
  }

  @Test
  @Tag("soak")
  void aPipelineThatNeverEndsIsKilledAndReported() throws Exception {
    settings = "election.timing.drain-limit = 2s";
    exitCode(exec("n1", "exec > >(sleep 600); seq 1000", "--once", "--quiet"));

    assertThat(directory.resolve("n1.log")).content().contains("drain limit of 2000 ms");
  }

  @Test
  void aHandoverToASingleRunThatSucceedsAtOnceIsDone() throws Exception {
    theCommandReportsTheResultOfTheSuccessorsSingleRun("handover ledger n2", 0, "active");
  }

  @Tag("soak")
  @ParameterizedTest
  @CsvSource({"step-down ledger, 0, active", "handover ledger n2, 1, failed"})
  void theCommandReportsTheResultOfTheSuccessorsSingleRun(String command, int code, String work)
      throws Exception {
    exec("n1", "exec > >(archive); service");
    awaitFile("up");
    settings += ", exec.ready.output = never"; // So it is not active while it runs.
    Process once = exec("n2", "test -f archive && exit " + code, "--once");
    await("n2 can take over").until(() -> run("status").out().contains("\"successors\":[\"n2\"]"));

    Answer answer = run(command + " --yes --reason test");

    assertThat(answer.out()).contains("\"work\":\"" + work + "\"");
    assertThat(answer.code()).isEqualTo(code);
    assertThat(exitCode(once)).isEqualTo(code);
  }

  private Answer run(String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.addAll(List.of("--json", "--wait=1m", "--config=" + directory.resolve("n1.conf")));
    return Commands.run(words.toArray(String[]::new));
  }

  private Process exec(String node, String script, String... options) throws IOException {
    Path config =
        Files.writeString(
            directory.resolve(node + ".conf"),
            """
            primacy {
              election { node = %s, namespace = "%s", provider = postgres, postgres.url = "%s" }
              elections = [ { name = ledger } ]
              %s
            }
            """
                .formatted(node, namespace, server.url(), settings));
    ProcessBuilder builder =
        Commands.process()
            .arguments("exec", "ledger", "--config", config.toString())
            .arguments(options)
            .arguments("--", "bash", "-c", "cd " + directory + "; " + FUNCTIONS + script)
            .toProcessBuilder()
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(node + ".log").toFile());
    builder.environment().putAll(Map.of("STORE_PASSWORD", "Lantern77", "OWN_PASSWORD", "Meadow12"));
    Process process = builder.start();
    started.add(process);
    return process;
  }

  private void awaitFile(String name) {
    await(name).until(() -> Files.exists(directory.resolve(name)) || !started.get(0).isAlive());
  }

  private static int exitCode(Process node) throws InterruptedException {
    assertThat(node.waitFor(2, TimeUnit.MINUTES)).as("exec has exited").isTrue();
    return node.exitValue();
  }

  private void assertArchived() throws IOException {
    assertThat(directory.resolve("archive"))
        .as(Files.readString(directory.resolve("n1.log")))
        .content()
        .hasLineCount(1000);
  }
}
