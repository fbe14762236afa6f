package io.primacy.election.node;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.node.Commands.Answer;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code exec --once} as cron runs it: real processes, with nothing but a URL. */
@Tag("service")
@Timeout(300)
@NeedsLinux("/proc")
class ExecOnceTest {

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  @TempDir private Path directory;
  private final List<Process> started = new ArrayList<>();
  private String url = server.url() + "&password=Lantern77";
  private String javaToolOptions = "";

  @AfterEach
  void stop() {
    started.forEach(ExecOnceTest::kill);
  }

  @Test
  void aShortJobRunsOnOneOfSeveralHostsInSilence() throws Exception {
    url = server.url(); // A withheld password would be reported.
    String options = "short --no-wait --quiet --min-hold 2s";
    String job = "echo $PRIMACY_NODE >>ran";
    Process slow = exec(Commands.process(SlowStart.class), options, job);
    assertThat(slow.getInputStream().read()).isEqualTo('.');
    Process first = exec(options, job);
    Process second = exec(options, job);

    assertThat(List.of(Commands.answerOf(first), Commands.answerOf(second)))
        .containsOnly(new Answer(0, "", ""));
    // The job has come and gone since this command started, and before it has started its node.
    slow.getOutputStream().close();
    assertThat(Commands.answerOf(slow)).isEqualTo(new Answer(0, "", ""));
    assertThat(Files.readString(directory.resolve("ran"))).matches("exec-short-[12]\n");
  }

  @Test
  void aJobIsNotRepeatedAfterItsNodeHasCrashed() throws Exception {
    Process supervisor = exec("repeat", "echo run >>ran; mkdir first && kill -KILL $PPID");

    Answer answer = Commands.answerOf(supervisor);

    assertThat(directory.resolve("ran")).as(answer.err()).hasContent("run");
    assertThat(answer.code()).isEqualTo(137);
  }

  @Test
  @Tag("soak")
  void aLivingHolderEndsTheWaitAndADeadOneIsWaitedOut() throws Exception {
    Process holder = exec("held --min-hold 1h", "touch ran");
    await().until(() -> Files.exists(directory.resolve("ran")));

    Answer skipped = Commands.answerOf(exec("held --no-wait -E 9", "exit 1"));
    assertThat(skipped.code()).as(skipped.err()).isEqualTo(9);
    assertThat(skipped.err()).contains("skips this run").doesNotContain("Lantern77");
    Answer late = Commands.answerOf(exec("held --timeout 8 --quiet", "exit 1"));
    assertThat(late.code()).as(late.err()).isEqualTo(75);
    assertThat(late.err()).contains("held by exec-held-1");

    kill(holder);
    Answer next =
        Commands.answerOf(exec("held --no-wait --quiet", "echo \"$PRIMACY_URL\"; exit 7"));
    assertThat(next.code()).as(next.err()).isEqualTo(7);
    assertThat(next.out().strip()).isEqualTo(server.url());
    assertThat(next.err())
        .contains("exit code 7", "held: PRIMACY_URL.")
        .doesNotContain("Lantern77");
  }

  @Test
  @Tag("soak")
  void aFreeNameIsReleasedAfterACrashAndKeepsItsDrain() throws Exception {
    Process supervisor = exec("crash", "touch ran; sleep 600");
    await().until(() -> Files.exists(directory.resolve("ran")));
    supervisor.children().forEach(ProcessHandle::destroyForcibly);
    assertThat(Commands.answerOf(supervisor).err()).contains("session closed for process");

    Commands.run("drain", "exec-crash-1", "-n", "default", "--url", url, "--reason=test", "--yes");
    assertThat(Commands.answerOf(exec("crash --timeout 15", "true")).err())
        .contains("'primacy undrain exec-crash-1 ");
  }

  @Test
  @Tag("soak")
  void aRefusedLoginDoesNotWaitForTheTimeout() throws Exception {
    url = url.replace("user=primacy", "user=nobody");
    Answer answer = Commands.answerOf(exec("login --timeout 1h --quiet", "true"));
    assertThat(answer.code()).as(answer.err()).isEqualTo(69);
    assertThat(answer.err()).contains("Check the user and the password");
  }

  @Test
  @Tag("soak")
  void commandsStillFindTheNamespaceOfAnApplication() throws Exception {
    assertThat(Commands.answerOf(exec("ledger -n shop", "true")).code()).isZero();
    assertThat(Commands.answerOf(exec("billing", "true")).code()).isZero();
    for (String election : List.of("ledger", "billing")) {
      assertThat(Commands.run("history", election, "--url", url).out())
          .contains("exec-" + election + "-1");
    }
  }

  @ParameterizedTest
  @Tag("soak")
  @ValueSource(booleans = {false, true})
  void aRunWaitsToCloseItsSessionUntilTheStoreReturnsOrASignalArrives(boolean signal)
      throws Exception {
    try (PostgresServer own = PostgresServer.start()) {
      url = own.url();
      Process run =
          exec("stay --no-wait --quiet", "touch ran; until [ -e end ]; do sleep 0.1; done; exit 7");
      await().until(() -> Files.exists(directory.resolve("ran")));
      own.crash();
      Files.createFile(directory.resolve("end"));
      assertThat(run.waitFor(35, TimeUnit.SECONDS)).as("beyond the supervisor's limits").isFalse();
      if (signal) {
        run.toHandle().destroy();
        assertThat(run.waitFor(4, TimeUnit.SECONDS)).isTrue();
      } else {
        own.restart();
      }
      Answer answer = Commands.answerOf(run);
      assertThat(answer.code()).as(answer.err()).isEqualTo(7);
      assertThat(answer.err()).contains("stays for up to 180 s").doesNotContain("could not close");
    }
  }

  @Test
  void aPortInJavasVariableIsNamedAsTheCauseOfAFailedStart() throws Exception {
    javaToolOptions =
        "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:"
            + FreePorts.one();

    Answer answer = Commands.answerOf(exec("port --quiet", "true"));

    assertThat(answer.code()).isNotZero();
    assertThat(answer.err()).contains("-- env JAVA_TOOL_OPTIONS=");
  }

  @Test
  @Tag("soak")
  void javasVariableIsNotBlamedForAFailedProgram() throws Exception {
    javaToolOptions = "-ea";

    Answer answer = Commands.answerOf(exec("blame --quiet", "exit 1"));

    assertThat(answer.code()).isOne();
    assertThat(answer.err()).doesNotContain("ended at its start");
  }

  private Process exec(String options, String script) throws IOException {
    return exec(Commands.process(), options, script);
  }

  private Process exec(JavaCommand java, String options, String script) throws IOException {
    ProcessBuilder builder =
        java.arguments("exec", "--once")
            .arguments(options.split(" "))
            .arguments("--", "sh", "-c", "cd " + directory + "; " + script)
            .toProcessBuilder();
    builder.environment().put("PRIMACY_URL", url);
    builder.environment().remove("JAVA_TOOL_OPTIONS"); // The JVM would announce it.
    if (!javaToolOptions.isEmpty()) {
      builder.environment().put("JAVA_TOOL_OPTIONS", javaToolOptions);
    }
    Process process = builder.start();
    started.add(process);
    return process;
  }

  private static void kill(Process supervisor) {
    List<ProcessHandle> others = supervisor.descendants().toList();
    supervisor.destroyForcibly();
    others.forEach(ProcessHandle::destroyForcibly);
  }

  /** A JVM that prints a dot, and gets to the command only when its input has ended. */
  static final class SlowStart {

    private SlowStart() {}

    public static void main(String[] arguments) throws IOException {
      System.out.print('.');
      System.out.flush();
      System.in.transferTo(OutputStream.nullOutputStream());
      Main.main(arguments);
    }
  }
}
