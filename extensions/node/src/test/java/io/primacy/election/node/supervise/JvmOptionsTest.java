package io.primacy.election.node.supervise;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.JavaCommand;
import io.primacy.testing.NeedsLinux;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JvmOptionsTest {

  @Test
  void anOptionOfTwoWordsIsRemovedAsAWhole() {
    List<String> options = List.of("--add-opens", "a", "-Xmx64m", "--add-opens", "b", "-ea");

    assertThat(JvmOptions.without(options, List.of("-Xmx64m", "--add-opens", "b")))
        .containsExactly("--add-opens", "a", "-ea");
    assertThat(JvmOptions.without(options, List.of())).isEqualTo(options);
  }

  @Test
  void theOptionsEndAtTheMainClassOrJar() {
    assertThat(
            JvmOptions.before(
                "a.Main exec -Dx",
                List.of("-ea", "-cp", "a.Main", "@file", "a.Main", "exec", "-Dx")))
        .contains(List.of("-ea", "@file"));
    assertThat(JvmOptions.before("my app.jar run", List.of("-ea", "-jar", "my app.jar", "run")))
        .contains(List.of("-ea"));
    assertThat(JvmOptions.before("a.Main run", List.of("@everything", "run"))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "java",
        "renamed",
        "/lib/ld-linux.so /jdk/bin/java",
        "/lib/ld-linux.so --library-path /lib /jdk/bin/java",
        "/run/rosetta/rosetta /jdk/bin/java java"
      })
  void theOptionsBeginAfterWhateverStartsJava(String program) {
    assertThat(optionsOf(program + " -Dtool=/bin/java --add-opens a -cp java a.Main exec -- java"))
        .containsExactly("-Dtool=/bin/java", "--add-opens", "a");
    assertThat(optionsOf(program + " a.Main exec -- java")).isEmpty();
  }

  private static List<String> optionsOf(String line) {
    return JvmOptions.before("a.Main exec -- java", List.of(line.split(" "))).orElseThrow();
  }

  @Test
  @Tag("slow")
  @NeedsLinux("/proc")
  void optionsFromVariablesAndFilesStayWhereTheyAre(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("options"), "-Dfile='secret in a file'");
    ProcessBuilder java =
        JavaCommand.of(Printer.class).options("-Dopen=a b", "@" + file).toProcessBuilder();
    java.environment().put("JAVA_TOOL_OPTIONS", "-Dtool='secret with spaces'");
    java.environment().put("JDK_JAVA_OPTIONS", "-Djdk=secret");
    java.environment().put("_JAVA_OPTIONS", "-Dlast=secret");

    Process process = java.redirectError(Redirect.DISCARD).start();

    String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(printed.lines())
        .contains("-Dopen=a b", "@" + file)
        .noneMatch(line -> line.contains("secret"));
  }

  static final class Printer {

    private Printer() {}

    public static void main(String[] arguments) {
      JvmOptions.ofThisProcess().forEach(System.out::println);
    }
  }
}
