package io.primacy.election.node;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.node.Commands.Answer;
import io.primacy.election.service.health.internal.ProcessTree;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.Platform;
import io.primacy.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code exec} as root in a container: without a control group, and without new namespaces. */
@Tag("service")
@Timeout(300)
@NeedsLinux("/proc, unshare and setpriv")
class ExecWithoutCgroupTest {

  private static final String CONTAINER =
      "mount -t tmpfs none /sys/fs/cgroup && exec setpriv --bounding-set=-sys_admin \"$@\"";

  /* The parent of a detached process exits at once, before any search can see the two together. */
  private static final String FUNCTIONS =
      """
      detach() { name=$1; shift; (setsid "$@" sleep 600 >/dev/null 2>&1 & echo $! >$name); }
      await() { until [ -s $1 ]; do sleep 0.1; done; }
      """;

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  enum Ending {
    STOP,
    NODE_KILLED,
    NODE_FROZEN,
    SUPERVISOR_KILLED
  }

  @TempDir private Path directory;
  private final List<ProcessHandle> started = new ArrayList<>();
  private String settings = "";
  private String entryPoint = "";

  @BeforeEach
  void requireNamespaces() throws Exception {
    int code = new ProcessBuilder("unshare", "--mount", "true").start().waitFor();
    Platform.require(code == 0, "root and the right to create namespaces");
  }

  @AfterEach
  void killAll() {
    started.forEach(ProcessTree::kill);
  }

  @ParameterizedTest
  @EnumSource
  void detachedProcessesEndEvenIfTheyChangedTheirUserOrEnvironment(Ending ending) throws Exception {
    Process supervisor =
        exec(
            """
            detach other-user setpriv --reuid=4711 --clear-groups
            (ulimit -m 4096; detach no-environment env -i)
            echo $PPID >node
            exec sleep 600\
            """);
    ProcessHandle node = writtenTo("node");
    List<ProcessHandle> detached = List.of(writtenTo("other-user"), writtenTo("no-environment"));

    switch (ending) {
      case STOP -> supervisor.toHandle().destroy();
      case NODE_KILLED -> node.destroyForcibly();
      case NODE_FROZEN -> Processes.signal("STOP", node.pid());
      case SUPERVISOR_KILLED -> supervisor.toHandle().destroyForcibly();
    }

    supervisor.waitFor();
    await("the node ends").until(() -> !isRunning(node));
    assertThat(detached).as(log()).noneMatch(ExecWithoutCgroupTest::isRunning);
    assertThat(log()).contains("without a control group").doesNotContain("WARNING");
  }

  /* If they counted as the program's, exec would wait an hour for them. */
  @Test
  void theProcessesOfHealthChecksAreLeftAlone() throws Exception {
    script("detaches", "[ ! -s runs ] || [ -s daemon ] || detach daemon");
    settings =
        """
        election.timing.drain-limit = 1h
        health.checks.a { type = script, command = [sh, detaches], every = 3s, timeout = 3s, fall = 99 }
        """;
    Process supervisor = exec("echo >runs; await end; exit 7", "--no-wait");
    ProcessHandle daemon = writtenTo("daemon");

    Files.writeString(directory.resolve("end"), "now");

    assertThat(supervisor.waitFor()).as(log()).isEqualTo(7);
    assertThat(daemon).matches(ExecWithoutCgroupTest::isRunning);
  }

  @Test
  void theProcessesOfTheEntryPointSurviveACrashOfTheNode() throws Exception {
    entryPoint = "(await runs; detach sidecar; exec sleep 600) & echo $! >starter;";
    // The supervisor looks for processes once a second.
    Process supervisor = exec("echo >runs; await sidecar; sleep 5; kill -KILL $PPID");
    List<ProcessHandle> others = List.of(writtenTo("starter"), writtenTo("sidecar"));

    assertThat(supervisor.waitFor()).as(log()).isEqualTo(137);
    assertThat(others).allMatch(ExecWithoutCgroupTest::isRunning);
  }

  @Test
  void anOrphanThatExitsLeavesNoZombie() throws Exception {
    Process supervisor =
        exec(
            """
            detach orphan; kill $(cat orphan)
            while kill -0 $(cat orphan); do sleep 0.1; done; exit 7\
            """);

    assertThat(supervisor.waitFor()).as(log()).isEqualTo(7);
  }

  @Test
  void noProgramStartsIfItsOrphansCannotBeAdopted() throws Exception {
    Process supervisor =
        JavaCommand.of(Main.class)
            .wrappedIn("unshare", "--mount", "sh", "-c", CONTAINER, "sh")
            .options("--illegal-native-access=deny")
            .options("-Dprimacy.backends=" + System.getProperty("primacy.backends"))
            .arguments("exec", "ledger", "--once", "--url", server.url(), "--", "echo", "ran")
            .toProcessBuilder()
            .start();
    started.add(supervisor.toHandle());

    Answer answer = Commands.answerOf(supervisor);

    assertThat(answer.out()).isEmpty();
    assertThat(answer.code()).isEqualTo(78);
    assertThat(answer.err()).contains("cannot become a subreaper");
  }

  private Process exec(String program, String... options) throws IOException {
    Files.writeString(
        directory.resolve("n1.conf"),
        """
        primacy {
          election { node = n1, namespace = "%s", provider = postgres, postgres.url = "%s" }
          elections = [ { name = ledger } ]
          %s
        }
        """
            .formatted(UUID.randomUUID(), server.url(), settings));
    script("program", program);
    Process supervisor =
        Commands.process()
            .wrappedIn("unshare", "--mount", "sh", "-c", FUNCTIONS + entryPoint + CONTAINER, "sh")
            .arguments("exec", "ledger", "--config", "n1.conf", "--once")
            .arguments(options)
            .arguments("--", "bash", "program")
            .toProcessBuilder()
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    started.add(supervisor.toHandle());
    return supervisor;
  }

  private void script(String name, String commands) throws IOException {
    Files.writeString(directory.resolve(name), FUNCTIONS + commands);
  }

  /** Waits for a file with the id of a process. */
  private ProcessHandle writtenTo(String name) throws IOException {
    Path file = directory.resolve(name);
    await(name).until(() -> file.toFile().length() > 0 || !started.getFirst().isAlive());
    assertThat(file).as(log()).isNotEmptyFile();
    long pid = Long.parseLong(Files.readString(file).strip());
    ProcessHandle process = ProcessHandle.of(pid).orElseThrow();
    started.add(process);
    return process;
  }

  /* A zombie is still alive, but has no command. */
  private static boolean isRunning(ProcessHandle process) {
    return process.isAlive() && process.info().command().isPresent();
  }

  private String log() throws IOException {
    return Files.readString(directory.resolve("log"));
  }
}
