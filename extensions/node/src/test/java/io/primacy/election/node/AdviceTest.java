package io.primacy.election.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.internal.text.Advice;
import io.primacy.election.node.console.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every command that a message suggests must be accepted as it is written. */
class AdviceTest {

  private static final Pattern TOKEN =
      Pattern.compile("(?s)/\\*.*?\\*/|//[^\\n]*|'\\\\?.'|\"((?:[^\"\\\\\\n]++|\\\\.)*+)\"");

  /** After "by" or "under", a command only says how a process was started. */
  private static final Pattern ADVICE =
      Pattern.compile("(?<!by |under |If )'primacy ([a-z][^'\\n]*)'");

  @Test
  void suggestedCommandsParse() throws IOException {
    Set<String> suggested = new TreeSet<>();
    for (Path source : mainSources()) {
      ADVICE
          .matcher(messages(Files.readString(source)))
          .results()
          .forEach(found -> suggested.add(found.group(1)));
    }
    assertThat(suggested)
        .hasSizeGreaterThan(10)
        .allSatisfy(command -> {
          String completed = Advice.forNamespace("shop").complete("'primacy " + command + "'");
          String[] words =
              completed
                  .replaceAll("'primacy |'", "")
                  .replaceAll("%(\\d\\$)?[sd]", "1")
                  .strip()
                  .split(" +");
          Assertions.assertThatCode(() -> Main.commandLine(words).parseArgs(words))
              .as(command)
              .doesNotThrowAnyException();
        });
  }

  @Test
  void theNamespaceIsAddedOnceAndOnlyWhereItBelongs() {
    String others = "n1's log, 'primacy run', 'primacy status --help', 'primacy doctor -n bank', ";
    assertThat(Advice.forNamespace("shop").complete(others + "'primacy resume a-n --node $1'"))
        .isEqualTo(others + "'primacy resume a-n --node $1 -n shop'");
  }

  @Test
  void everyStringInJsonIsCompleted() {
    var result = Json.object().put("count", 1).putNull("leader");
    result.putArray("findings").addObject().put("remedy", "Run 'primacy doctor'.");

    assertThat(Json.toLine(Json.mapStrings(result, Advice.forNamespace("shop")::complete)))
        .isEqualTo(
            "{\"count\":1,\"leader\":null,\"findings\":[{\"remedy\":\"Run 'primacy doctor -n shop'.\"}]}");
  }

  /** Commands and events are completed when they are printed, but a logger knows no namespace. */
  @Test
  void classesThatLogAdviceAddTheNamespace() throws IOException {
    int checked = 0;
    for (Path source : mainSources()) {
      String code = Files.readString(source);
      if (code.contains("LOG.log(")
          && !source.startsWith("../node")
          && ADVICE
              .matcher(messages(code))
              .results()
              .anyMatch(found -> !found.group(1).equals("status"))) {
        assertThat(Pattern.compile("(?i)advice\\b[^;]*complete").matcher(code).find())
            .as(source + " passes its advice through Advice.complete")
            .isTrue();
        checked++;
      }
    }
    assertThat(checked).as("classes that log advice").isPositive();
  }

  private static List<Path> mainSources() throws IOException {
    List<Path> sources = new ArrayList<>();
    try (Stream<Path> modules = Files.list(Path.of("../.."));
        Stream<Path> extensions = Files.list(Path.of(".."))) {
      for (Path root :
          Stream.concat(modules, extensions)
              .map(module -> module.resolve("src/main/java"))
              .filter(Files::isDirectory)
              .toList()) {
        try (Stream<Path> files = Files.walk(root)) {
          files.filter(Files::isRegularFile).forEach(sources::add);
        }
      }
    }
    return sources;
  }

  /** Joins the string literals of each statement, with a placeholder for the code between them. */
  private static String messages(String source) {
    StringBuilder text = new StringBuilder();
    Matcher token = TOKEN.matcher(source);
    int end = 0;
    while (token.find()) {
      if (token.group(1) != null) {
        String code = source.substring(end, token.start()).strip();
        text.append(code.equals("+") ? "" : code.contains(";") ? "\n" : "%s")
            .append(token.group(1));
        end = token.end();
      }
    }
    return text.toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"switchover", "failover", "fail-over", "promote"})
  void commandNamesOfOtherToolsSuggestHandover(String word) {
    assertThat(Commands.run(word, "ledger", "--reason", "test").err())
        .contains("Closest: handover.");
  }
}
