package io.primacy.election.node;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.postgres.PostgresServer;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes that the launcher has started with a private copy of this Java. */
@Tag("soak")
@NeedsLinux("jspawnhelper")
class LaunchedNodeTest {

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  @TempDir private Path directory;
  private final List<Process> started = new ArrayList<>();

  @BeforeEach
  void installJava() throws IOException {
    // A package can have links to parts that are not installed.
    shell(
        "mkdir old; cp -RL \"$1/bin\" \"$1/conf\" \"$1/lib\" old; ln -s old java; test -x java/bin/java");
  }

  @AfterEach
  void stop() {
    for (Process process : started) {
      List<ProcessHandle> descendants = process.descendants().toList();
      Processes.kill(process);
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }

  /** An update replaces the files, or the whole folder. */
  static List<String> updates() {
    return List.of(
        "cp /bin/false helper && mv helper old/lib/jspawnhelper", "mv old new && ln -sfn new java");
  }

  @ParameterizedTest
  @MethodSource("updates")
  void aStandbyChecksStartsAndStopsItsProgramAfterAnUpdate(String update) throws IOException {
    // Not a shell, which might unblock the signal itself.
    Process supervisor =
        launch(
            "",
            "exec",
            "ledger",
            "--",
            "perl",
            "-e",
            "$|=1; $SIG{QUIT} = sub { print 'saved'; exit }; print 'working'; sleep 600");
    awaitOutput("exited with code 1");

    shell(update + " && touch mounted");
    awaitOutput("working");
    supervisor.destroy();
    awaitOutput("saved");
  }

  @ParameterizedTest
  @MethodSource("updates")
  void theSupervisorRestartsTheNodeAfterAnUpdate(String update) throws IOException {
    Process supervisor = launch("", "run", "--supervised");
    awaitOutput("exited with code 1");

    shell(update);
    supervisor.children().forEach(ProcessHandle::destroyForcibly);
    shell("touch mounted");
    awaitOutput("leads ledger");
  }

  @Test
  void theSupervisorHasTheLoginButNoCommandLineShowsIt() throws IOException {
    shell("echo -Djavax.net.ssl.keyStorePassword=Lantern77 >options");
    Process supervisor = launch("@options", "run", "--supervised");
    awaitOutput("exited with code 1");

    assertThat(Stream.concat(Stream.of(supervisor.toHandle()), supervisor.children()))
        .hasSize(2)
        .allSatisfy(process ->
            assertThat(Path.of("/proc/" + process.pid() + "/cmdline"))
                .content()
                .doesNotContain("Lantern77"));
    shell("java/bin/jcmd " + supervisor.pid() + " VM.system_properties >properties");
    assertThat(directory.resolve("properties")).content().contains("keyStorePassword=Lantern77");
  }

  private Process launch(String options, String... arguments) throws IOException {
    Files.writeString(
        directory.resolve("n1.properties"),
        """
        primacy.election.node = n1
        primacy.election.namespace = %s
        primacy.election.provider = postgres
        primacy.election.postgres.url = %s
        primacy.election.timing.lease = 1m
        primacy.elections[0].name = ledger
        primacy.health.checks.data.type = script
        primacy.health.checks.data.command = test,-e,mounted
        primacy.health.checks.data.timeout = 1m
        primacy.health.checks.data.every = 500ms
        primacy.health.checks.data.fall = 1
        primacy.exec.stop-command[0] = sh
        primacy.exec.stop-command[1] = -c
        primacy.exec.stop-command[2] = kill -QUIT $PRIMACY_PID
        """
            .formatted(directory.getFileName(), server.url()));
    ProcessBuilder launcher =
        new ProcessBuilder(
            "bash",
            "-euc",
            "source \"$0\"; read_user_options -Xmx64m \"${@:4}\"; exec_java \"$@\"",
            Path.of("../../packaging/launcher.sh").toAbsolutePath().toString(),
            System.getProperty("primacy.backends"),
            System.getProperty("java.class.path"),
            Main.class.getName());
    launcher.command().addAll(List.of(arguments));
    launcher
        .environment()
        .putAll(
            Map.of(
                "JAVA_HOME",
                directory.resolve("java").toString(),
                "PRIMACY_CONFIG",
                "n1.properties",
                "PRIMACY_OPTS",
                "-XX:TieredStopAtLevel=1 " + options));
    Process process =
        launcher
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    started.add(process);
    return process;
  }

  private void shell(String script) throws IOException {
    Processes.run(
        List.of(
            "sh",
            "-c",
            "cd \"$0\" || exit; " + script,
            directory.toString(),
            System.getProperty("java.home")),
        directory.resolve("shell.log"));
  }

  private void awaitOutput(String text) {
    await().untilAsserted(() -> assertThat(directory.resolve("log")).content().contains(text));
  }
}
