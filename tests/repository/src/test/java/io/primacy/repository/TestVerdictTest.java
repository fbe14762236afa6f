package io.primacy.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.NeedsLinux;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts in {@code .ci} let Maven ignore failures, so they must find each one themselves. */
@NeedsLinux("bash 4")
class TestVerdictTest {

  private static final String LOST =
      "echo 'WARNING: TestExecutionListener"
          + " [org.apache.maven.surefire.junitplatform.RunListenerAdapter] threw exception'";

  @TempDir Path root;

  @Test
  void aCleanRunPasses() throws Exception {
    assertThat(judge("echo '<testcase/>' >TEST-a.xml; echo quiet >a-output.txt").code()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"echo '<failure >' >TEST-a.xml", "exit 1"})
  void aFailureFails(String maven) throws Exception {
    assertThat(judge(maven).code()).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {" >&2", " >a-output.txt"})
  void aResultThatSurefireHasLostFails(String destination) throws Exception {
    ScriptResult result = judge(LOST + destination);

    assertThat(result.output()).contains("Surefire has lost the result of a test");
    assertThat(result.code()).isOne();
  }

  /** Runs the commands in a folder of reports, in place of Maven. */
  private ScriptResult judge(String commands) throws Exception {
    Files.createDirectories(root.resolve("module/target/surefire-reports"));
    Path scripts = Files.createDirectories(root.resolve(".ci"));
    Files.copy(Path.of("../../.ci/parts"), scripts.resolve("parts"));
    // Otherwise the reports could have the same timestamp as the start.
    String olderStart = "touch -d '1 minute ago' target/ci/.started\n";
    Path maven =
        Files.writeString(
            root.resolve("mvnw"),
            "#!/bin/sh\n" + olderStart + "cd module/target/surefire-reports\n" + commands + "\n");
    assertThat(maven.toFile().setExecutable(true)).isTrue();

    return ScriptResult.of(
        new ProcessBuilder("bash", "-c", "set -euo pipefail; source .ci/parts; maven_tests verify")
            .directory(root.toFile()));
  }
}
