package io.primacy.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.testing.Platform;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The scripts that build and check the packages say why they fail, and only if they do. */
class ScriptFailuresTest {

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      commentCharacter = '%',
      textBlock =
          """
          grep -q x /dev/null # 1 # line 3 failed with exit code 1: grep -q x /dev/null
          f() { false; :; }; f # 1 # line 3 failed with exit code 1: false
          x=$(false) # 1 # line 3 failed with exit code 1: x=$(false)
          false || fail no leader # 1 # no leader
          (false) || true; : "$(false)" # 0 #
          """)
  void aFailureIsReportedOnceAndKeepsItsExitCode(String commands, int code, String message)
      throws Exception {
    Path script = Files.createDirectory(directory.resolve("scripts")).resolve("build");
    Files.writeString(
        script, "set -euo pipefail\nsource ../../packaging/failures\n" + commands + "\n");

    ScriptResult result = ScriptResult.of(new ProcessBuilder("bash", script.toString()));

    assertEquals(message == null ? "" : "error: scripts/build: " + message + "\n", result.output());
    assertEquals(code, result.code());
  }

  @Test
  void aFailedSubshellIsReportedToo() throws Exception {
    Process check = new ProcessBuilder("bash", "-c", "((BASH_VERSINFO[0] > 3))").start();
    Platform.require(check.waitFor() == 0, "bash 4, because earlier ones ignore a failed subshell");

    aFailureIsReportedOnceAndKeepsItsExitCode(
        "(exit 7)", 7, "line 3 failed with exit code 7: ( exit 7 )");
  }
}
