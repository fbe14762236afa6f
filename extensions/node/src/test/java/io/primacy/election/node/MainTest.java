package io.primacy.election.node;

import static io.primacy.election.node.Commands.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.node.Commands.Answer;
import io.primacy.election.node.console.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MainTest {

  @TempDir Path directory;

  @Test
  void theProgramsOwnJsonOptionDoesNotMoveErrorsIntoItsOutput() {
    String missing = directory.resolve("missing.conf").toString();
    Answer answer = run("exec", "ledger", "--once", "--config", missing, "--", "export", "--json");
    assertEquals(78, answer.code());
    assertThat(answer.out()).isEmpty();
    assertThat(answer.err()).contains("missing.conf");
  }

  @ParameterizedTest
  @CsvSource({
    "--no-wait, Add --once",
    "--once --timeout=0, at least 1 second",
    "--once --min-hold=-1, 0 seconds or more",
    "--once --no-wait -E 256, 0 to 255",
    "--once -E 1, needs --no-wait",
    "--namespace=a, cannot combine"
  })
  void contradictoryOptionsOfExecAreRefused(String options, String advice) {
    Answer answer = run(("exec ledger --config x " + options + " -- true").split(" "));
    assertEquals(2, answer.code());
    assertThat(answer.err()).contains(advice);
  }

  @Test
  void anUnknownCommandNamesTheNearest() {
    assertEquals(
        new Answer(
            2,
            "",
            "Unmatched argument at index 0: 'stauts'. Closest: status. See 'primacy --help'.\n"),
        run("stauts"));
  }

  @Test
  void anArgumentThatNamesAFileStaysAnArgument() throws IOException {
    String argument = "@" + Files.writeString(directory.resolve("words"), "other words");
    String[] line = {"exec", "ledger", "--config", "n1.conf", "--", "job", argument, ""};
    var parsed = Main.commandLine(line).parseArgs(line).subcommand();
    assertEquals(List.of("job", argument, ""), parsed.matchedPositionalValue(1, List.of()));
  }

  @Test
  void theGeneratedCompletionWorksInBash() throws Exception {
    Path script = directory.resolve("completion");
    Answer generated = run("generate-completion");
    assertEquals(0, generated.code(), generated.err());
    Files.writeString(script, generated.out());

    assertEquals("handover ", completed(script, "hand"));
    assertEquals("doctor drain drill ", completed(script, "d"));
    assertEquals("--reason ", completed(script, "handover", "--rea"));
  }

  /* As bash does it when the last word is to be completed. */
  private static String completed(Path script, String... words) throws Exception {
    String complete =
        "source "
            + script
            + " && complete -p primacy >/dev/null && COMP_WORDS=(primacy \"$@\")"
            + " && COMP_CWORD=$# && _complete_primacy"
            + " ; printf '%s\\n' \"${COMPREPLY[@]}\" | sort | tr -s '\\n' ' '";
    List<String> command = new ArrayList<>(List.of("bash", "-c", complete, "bash"));
    command.addAll(List.of(words));
    Process bash =
        new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.DISCARD) // Of its own, outside a completion.
            .start();
    String printed = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, bash.waitFor(), printed);
    return printed.isBlank() ? "" : printed;
  }

  @Test
  void aMissingOptionIsNamed() {
    assertEquals(
        new Answer(2, "", "Missing required option: '--config=FILE'. See 'primacy run --help'.\n"),
        run("run"));
  }

  @Test
  void aTextInPlaceOfANumberIsRefused() {
    Answer answer = run("priority", "ledger", "n1", "high", "--reason", "test", "--config", "x");
    assertEquals(2, answer.code());
    assertThat(answer.err()).contains("'high' is not a whole number.");
  }

  @Test
  void aMissingConfigurationFileExitsWithCode78() {
    Path missing = directory.resolve("nope.conf");
    String sentence =
        "Configuration file '" + missing + "' does not exist. Name an existing one with --config.";
    assertEquals(
        new Answer(78, "", sentence + "\n"), run("status", "--config", missing.toString()));

    Answer json = run("status", "--json", "--config", missing.toString());
    assertEquals(78, json.code());
    assertEquals("", json.err());
    var object = Json.parse(json.out()).orElseThrow();
    assertEquals("error", object.path("event").asString());
    assertEquals(78, object.path("exit").asInt());
    assertEquals(sentence, object.path("problems").path(0).asString());
  }

  @Test
  void aWaitOutOfRangeIsRefused() throws IOException {
    Answer answer = run("status", "--config", closedStore().toString(), "--wait", "0");
    assertEquals(
        new Answer(2, "", "--wait 0: write 1 to 3600 seconds. See 'primacy status --help'.\n"),
        answer);
  }

  @Test
  void aStoreThatDoesNotAnswerEndsTheWaitInTime() throws IOException {
    String[] status = {"status", "--config", closedStore().toString(), "--wait", "1"};
    assertEquals(69, run(status).code()); // Loads the classes, which is not part of the wait.
    long before = System.nanoTime();
    Answer answer = run(status);

    assertEquals(69, answer.code());
    assertEquals("", answer.out());
    String sentence =
        "The store (zookeeper) cannot be used: Request 'read /primacy/default/sessions/n1' failed: ";
    assertThat(answer.err()).startsWith(sentence);
    String advice =
        "running and reachable. Also check the settings primacy.election.zookeeper.*.\n";
    assertThat(answer.err()).endsWith(advice);
    assertTrue(System.nanoTime() - before < 8_000_000_000L);
  }

  @Test
  void theBackendsAreListed() {
    Answer text = run("backends");
    assertEquals(new Answer(0, text.out(), ""), text);
    assertThat(text.out().lines()).anyMatch(line -> line.matches(" *raft +0.1.0\\S* .*"));
    assertTrue(text.out().lines().skip(1).allMatch(line -> line.length() <= 80), text.out());

    Answer json = run("backends", "--json");
    var backends = Json.parse(json.out()).orElseThrow().path("backends");
    assertThat(backends.findValuesAsString("name")).as(json.out()).contains("zookeeper");
  }

  @Test
  void helpTakesTheNameOfACommand() {
    assertEquals(run("status", "--help"), run("help", "status"));
  }

  @Test
  void helpGroupsTheCommandsAsTheManualDoes() throws IOException {
    List<String> rows =
        Files.readAllLines(Path.of("..", "..", "docs", "reference", "commands.md")).stream()
            .dropWhile(line -> !line.startsWith("| ---"))
            .skip(1)
            .takeWhile(line -> line.startsWith("|"))
            .map(row -> row.replaceAll("\\(#.*?\\)|[\\[\\]`,|]", ""))
            .toList();
    String headingsAndNames =
        run("--help").out().replaceAll("(?m)^(  [a-z-]*).*", "$1").replace(":", "");

    assertThat(rows).isNotEmpty();
    assertThat(headingsAndNames)
        .containsIgnoringWhitespaces(String.join("", rows) + "Other help Exit codes");
  }

  @Test
  void helpNamesTheReleaseButTheVersionDoesNot() {
    assertThat(run("--help").out()).containsPattern("\nRelease: Primacy preview \\d+\n");
    assertEquals("primacy 0.1.0\n", run("--version").out());
  }

  @Test
  void helpListsTheExitCodes() {
    Answer answer = run("--help");
    assertEquals(0, answer.code());
    for (int code : new int[] {0, 1, 2, 3, 69, 70, 73, 76, 78}) {
      assertThat(answer.out()).contains("  " + code + " ");
    }
    assertTrue(answer.out().lines().allMatch(line -> line.length() <= 80), answer.out());
  }

  private Path closedStore() throws IOException {
    // Port 1 is refused on every machine that runs no tcpmux.
    return Files.writeString(
        directory.resolve("node.conf"),
        """
        primacy {
          election {
            node = n1, provider = zookeeper, timing.lease = 1s, zookeeper.connect = "127.0.0.1:1"
          }
          elections = [ { name = ledger } ]
        }
        """);
  }
}
