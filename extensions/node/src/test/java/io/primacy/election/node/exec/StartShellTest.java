package io.primacy.election.node.exec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(300)
@NeedsLinux("bash and env")
class StartShellTest {

  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "word", "spring.profiles.active", "broker-id", "1st"})
  void theProgramGetsItsVariables(String name) throws Exception {
    Process shell = start(name, "env");
    StartShell.confirm(shell);

    assertThat(output(shell).lines()).contains(name + "=a 'b' $c");
    assertThat(shell.waitFor()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "a.b"})
  void withoutAConfirmationTheProgramDoesNotRun(String name) throws Exception {
    Process shell = start(name, "env");
    shell.getOutputStream().close();

    assertThat(output(shell)).isEmpty();
    assertThat(shell.waitFor()).isEqualTo(125);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "a.b"})
  void aMissingProgramHasTheUsualExitCode(String name) throws Exception {
    // With a bare name, dash exits with 126 if PATH has a folder that this user may not search.
    Process shell = start(name, "/no/such/program");
    StartShell.confirm(shell);

    assertThat(shell.waitFor()).isEqualTo(127);
  }

  private static Process start(String variable, String program) throws IOException {
    Map<String, String> environment =
        Map.of(variable, "a 'b' $c", "PATH", System.getenv("PATH"), "BASH_ENV", "$(echo ran >&2)");
    List<String> words = new ArrayList<>(StartShell.commandPrefix(environment));
    words.add(program);
    ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().putAll(environment);
    return builder.start();
  }

  private static String output(Process process) throws IOException {
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }
}
