package io.primacy.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.testing.NeedsLinux;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code .ci/scripts} notices what would fail on macOS. */
@NeedsLinux("GNU grep")
class PortableScriptsTest {

  private static final List<String> NOT_PORTABLE =
      List.of(
          "mapfile -t lines",
          "declare -A names",
          "echo ${name,,}",
          "echo ${all[-1]}",
          "echo ${name:0:-1}",
          "make |& tee log",
          "exec {lock}>file",
          "[[ -v name ]]",
          "wait -n",
          "read -r -t 0.5 line",
          "java=${BASH_CMDS[java]}",
          "shopt -s globstar",
          "quiet=()",
          "size=$(stat -c %s file)",
          "readlink -f file",
          "sed -i s/a/b/ file",
          "rm -r --force folder");

  @Test
  void eachNonPortableLineIsRejected(@TempDir Path directory) throws Exception {
    Path script = Files.write(directory.resolve("script"), NOT_PORTABLE);

    ScriptResult result =
        ScriptResult.of(new ProcessBuilder("bash", "../../.ci/scripts", script.toString()));

    assertThat(result.output()).contains(NOT_PORTABLE);
    assertEquals(1, result.code());
  }
}
