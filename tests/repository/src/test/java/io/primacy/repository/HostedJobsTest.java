package io.primacy.repository;

import static java.nio.charset.StandardCharsets.UTF_8;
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

  private record Result(int code, String output) {

    List<String> parts() {
      return output.lines().filter(line -> line.startsWith("== ")).toList();
    }
  }

  @Test
  void withoutAJobAllPartsRunInOrder() throws Exception {
    assertThat(run(PARTS).parts()).containsExactly("== build", "== unit", "== format", "== demo");
  }

  @Test
  void eachListedJobRunsTheCommonPartsAndItsOwn() throws Exception {
    assertThat(run(PARTS, "--jobs")).isEqualTo(new Result(0, "empty\nlint\ntests\n"));

    Result tests = run(PARTS, "--job", "tests");
    assertThat(tests.parts()).containsExactly("== build", "== unit", "== demo");
    assertThat(tests.code()).isZero();

    Result lint = run(PARTS, "--job", "lint");
    assertThat(lint.parts()).containsExactly("== build", "== format");
    assertThat(lint.code()).isOne();
  }

  @Test
  void aJobThatChecksNothingFails() throws Exception {
    assertThat(run(PARTS, "--job", "test"))
        .isEqualTo(
            new Result(
                2,
                "error: found '--job test'. Use --jobs, or --job with one of: empty lint tests\n"));

    Result empty = run(PARTS, "--job", "empty");
    assertThat(empty.output()).contains("no part of the job empty");
    assertThat(empty.code()).isOne();
  }

  @Test
  void aPatternThatMatchesNoPartFails() throws Exception {
    assertThat(run("ONLY=uni\n" + PARTS).code()).isZero();

    Result none = run("ONLY=untis\n" + PARTS);
    assertThat(none.output()).contains("no part has 'untis' in its name");
    assertThat(none.code()).isEqualTo(2);
  }

  @Test
  void aJobThatIsNotListedFailsTheOthers() throws Exception {
    Result result = run(PARTS + "for store in raft; do job $store; done\n", "--job", "tests");

    assertThat(result.output()).contains("--jobs does not list 'raft'");
    assertThat(result.code()).isEqualTo(2);
  }

  private Result run(String parts, String... options) throws Exception {
    Path scripts = Files.createDirectories(root.resolve(".ci"));
    Files.write(scripts.resolve("parts"), Files.readAllBytes(Path.of("../../.ci/parts")));
    Files.writeString(
        scripts.resolve("check"),
        "set -euo pipefail\nsource .ci/parts\nchoose_job \"$@\"\n" + parts + "finish\n");
    List<String> command = new ArrayList<>(List.of("bash", ".ci/check"));
    command.addAll(List.of(options));

    Process bash =
        new ProcessBuilder(command).directory(root.toFile()).redirectErrorStream(true).start();

    String output = new String(bash.getInputStream().readAllBytes(), UTF_8);
    return new Result(bash.waitFor(), output);
  }
}
