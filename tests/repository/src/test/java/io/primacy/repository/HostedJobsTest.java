package io.primacy.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.NeedsLinux;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The jobs into which GitHub Actions divides a script of {@code .ci} leave out no part. */
@NeedsLinux("bash 4")
class HostedJobsTest {

  private static final String PARTS =
      """
      part build true
      job tests
      part unit true
      job lint
      part format false
      job tests
      part demo true
      job empty
      """;

  @TempDir Path root;

  @Test
  void withoutAJobAllPartsRunInOrder() throws Exception {
    assertThat(parts(run(PARTS))).containsExactly("== build", "== unit", "== format", "== demo");
  }

  @Test
  void eachListedJobRunsTheCommonPartsAndItsOwn() throws Exception {
    assertThat(run(PARTS, "--jobs")).isEqualTo(new ScriptResult(0, "empty\nlint\ntests\n"));

    ScriptResult tests = run(PARTS, "--job", "tests");
    assertThat(parts(tests)).containsExactly("== build", "== unit", "== demo");
    assertThat(tests.code()).isZero();

    ScriptResult lint = run(PARTS, "--job", "lint");
    assertThat(parts(lint)).containsExactly("== build", "== format");
    assertThat(lint.code()).isOne();
  }

  @Test
  void aJobThatChecksNothingFails() throws Exception {
    assertThat(run(PARTS, "--job", "test"))
        .isEqualTo(
            new ScriptResult(
                2,
                "error: found '--job test'. Use --jobs, or --job with one of: empty lint tests\n"));

    ScriptResult empty = run(PARTS, "--job", "empty");
    assertThat(empty.output()).contains("no part of the job empty");
    assertThat(empty.code()).isOne();
  }

  @Test
  void aPatternThatMatchesNoPartFails() throws Exception {
    assertThat(run("ONLY=uni\n" + PARTS).code()).isZero();

    ScriptResult none = run("ONLY=untis\n" + PARTS);
    assertThat(none.output()).contains("no part has 'untis' in its name");
    assertThat(none.code()).isEqualTo(2);
  }

  @Test
  void aJobThatIsNotListedFailsTheOthers() throws Exception {
    ScriptResult result = run(PARTS + "for store in raft; do job $store; done\n", "--job", "tests");

    assertThat(result.output()).contains("--jobs does not list 'raft'");
    assertThat(result.code()).isEqualTo(2);
  }

  private ScriptResult run(String parts, String... options) throws Exception {
    Path scripts = Files.createDirectories(root.resolve(".ci"));
    Files.write(scripts.resolve("parts"), Files.readAllBytes(Path.of("../../.ci/parts")));
    Files.writeString(
        scripts.resolve("check"),
        "set -euo pipefail\nsource .ci/parts\nchoose_job \"$@\"\n" + parts + "finish\n");
    List<String> command = new ArrayList<>(List.of("bash", ".ci/check"));
    command.addAll(List.of(options));
    return ScriptResult.of(new ProcessBuilder(command).directory(root.toFile()));
  }

  private static List<String> parts(ScriptResult result) {
    return result.output().lines().filter(line -> line.startsWith("== ")).toList();
  }
}
