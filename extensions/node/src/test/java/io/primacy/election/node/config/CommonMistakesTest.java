package io.primacy.election.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.ConfigurationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What people often write into a configuration file by mistake. */
class CommonMistakesTest {

  private static final String FILE =
      """
      primacy {
        election {
          node = n1
          provider = postgres
          postgres.url = "jdbc:postgresql://127.0.0.1:1/app"
          postgres.password = secret
          postgres.user = app
          timing.lease = 10s
        }
        elections = [ { name = ledger } ]
      }
      """;

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "5 | \"jdbc:postgresql://127.0.0.1:1/app\" | jdbc:postgresql://127.0.0.1:1/app | double quotes",
        "5 | \"jdbc:postgresql://127.0.0.1:1/app\" | “jdbc:postgresql://127.0.0.1:1/app” | double quotes",
        "6 | = secret | = sec@ret! | double quotes",
        "6 | = secret | = $PASSWORD | double quotes",
        "6 | = secret | = a\\b | double quotes",
        "6 | = secret | = \"secret | double quotes",
        "6 | = secret | = \"${PASSWORD}\" | was not replaced",
        "6 | = secret | = [a, b] | not a list",
        "7 | user = app | user = \"app_${SITE}\" | was not replaced",
        "7 | user = app | user = \"$DB_USER\" | no shell",
        "7 | user = app | user = \"C:\\temp\" | For a backslash, write two",
        "10 | ledger } ] | ledger ] | Check the brackets",
        "8 | 10s | 10.5s | write a whole number",
        "8 | 10s | “10s” | straight double",
        "3 | = n1 | = 'n1' | straight double",
        "3 | = n1 | = [a, b] | not a list",
        "3 | = n1 | = null | is null",
        "3 | = n1 | = {} | not an object",
        "3 | = n1 | = n1\u00A0x | invisible character U+00A0",
        "3 | = n1 | = n1\u200B | invisible character U+200B",
        "10 | [ { name = ledger } ] | [] | write a list",
        "10 | [ { name = ledger } ] | { name = ledger } | is a list",
        "10 | ledger } ] | `ledger, attributes.a = \"${A}\" } ]` | was not replaced",
        "4 | = postgres | = pg | No election provider",
        "11 | ledger } ] | `ledger } ]\nhttp { port = 8440, bind = \"localhost:8440\" }` | set the port",
        "11 | ledger } ] | `ledger } ]\nhttp { port = 8440, names = \"https://proxy:8443\" }` | without a port",
        "11 | ledger } ] | `ledger } ]\nhttp { port = 8440, bind = \"*\" }` | 0.0.0.0 for all",
        "11 | ledger } ] | `ledger } ]\nstatistics.file = ~/n1.statistics` | no shell",
        "11 | ledger } ] | `ledger } ]\nhealth.checks.disk {}` | type is missing",
        "11 | ledger } ] | `ledger } ]\nElection.Node = n2` | is set twice",
        "9 | `}\n  elections = [ { name = ledger } ]` | `health.checks.a.type = disk\n  }\n"
            + "  elections = [ { name = ledger } ]` | is inside",
      })
  void theMessageNamesTheLineAndARemedy(int line, String right, String wrong, String remedy)
      throws IOException {
    assertThat(problems(FILE.replace(right, wrong)))
        .singleElement()
        .asString()
        .containsPattern("^node.conf:" + (remedy.equals("is set twice") ? "(3|11)" : line) + ": ")
        .contains(remedy)
        .doesNotContain("ecret");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "election.postgres.password = \"a${b}c # d\"",
        "election.postgres.password = \"'$ECRET\u00A0\"",
        "election.postgres.password = ${?NOT_SET}",
        "statistics.file = \"/data/site #2/a\"",
        "exec.command = [sh, -c, \"echo ${HOME} # a\", \"${A}\", \"~/a\", \"'\"]",
        "health.checks.a { type = script, command = [\"${A}\"] }",
        "health.checks.a { type = jdbc, url = \"jdbc:postgresql://a/b\", query = \"select '${a}' # b\" }",
        "health.checks { \"db.Main\" { type = stall } }",
        "http { port = 1, names = \"\"\"a,\n\tb\"\"\" }",
        "elections += b",
        "elections = ${primacy.elections} [b]"
      })
  void whatOnlyResemblesAMistakeIsAccepted(String line) throws IOException {
    assertEquals("n1", reader(FILE + "primacy." + line).read().elections().node());
  }

  @Test
  void listsThatMultiplyThemselvesAreRefused() throws IOException {
    StringBuilder text = new StringBuilder("primacy.x0 = [a]\n");
    for (int i = 1; i < 7; i++) {
      text.append(
          "primacy.x%d = [%s]\n".formatted(i, "${primacy.x%d},".formatted(i - 1).repeat(9)));
    }

    assertThat(problems(text + FILE)).singleElement().asString().contains("too many values");
  }

  @ParameterizedTest
  @ValueSource(strings = {"+= t%d", "= ${primacy.elections} [t%d]"})
  void aListThatIsExtendedTooOftenIsRefusedForThat(String extension) throws IOException {
    IntFunction<String> file =
        lines ->
            IntStream.range(0, lines)
                .mapToObj(i -> "primacy.elections " + extension.formatted(i) + "\n")
                .collect(Collectors.joining("", FILE, ""));

    assertThat(reader(file.apply(60)).read().candidacies()).hasSize(61);
    assertThat(problems(file.apply(1000)))
        .singleElement()
        .asString()
        .contains("primacy.elections", "+=", "Write one list");
  }

  @Test
  void aLongLineIsReadInATimeProportionalToItsLength() throws IOException {
    String line = "x { y = [" + "{ a = 1 }, ".repeat(20_000) + "] }";
    List<String> problems = problems(line + "\n" + FILE);
    assertThat(problems.get(0)).as(problems::toString).contains("x.y[0].a is not a setting");
  }

  @Test
  void aFileThatIsTooLargeIsRefused() throws IOException {
    List<String> problems = problems(FILE + "#" + "x".repeat(1 << 20));
    assertEquals(1, problems.size());
    assertThat(problems.get(0)).as(problems::toString).contains("is larger than 1 MB");
  }

  private List<String> problems(String text) throws IOException {
    NodeConfigReader reader = reader(text);
    return assertThrows(ConfigurationException.class, () -> reader.read()).problems();
  }

  private NodeConfigReader reader(String text) throws IOException {
    return new NodeConfigReader(Files.writeString(directory.resolve("node.conf"), text));
  }
}
