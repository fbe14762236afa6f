package io.primacy.election.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.ConfigurationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  @Test
  void anUnclosedSubstitutionDoesNotShiftLaterLines() {
    assertThat(TextScanner.scan("a = ${A\nb = ${B}\nc = 1\n").values())
        .map(value -> value.key() + value.line())
        .containsExactly("a1", "b2", "c3");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "5 | \"jdbc:postgresql://127.0.0.1:1/app\" | jdbc:postgresql://127.0.0.1:1/app | cannot"
            + " contain :",
        "5 | \"jdbc:postgresql://127.0.0.1:1/app\" | “jdbc:postgresql://127.0.0.1:1/app” |"
            + " typographic",
        "6 | = secret | = sec@ret! | cannot contain @",
        "6 | = secret | = pa$$word | cannot contain $",
        "6 | = secret | = $PASSWORD | ${NAME}",
        "10 | ledger } ] | ledger ] | A { is open",
        "10 | [ { name = ledger } ] | ledger, reports | comma",
        "6 | = secret | = a{b} | cannot contain {",
        "6 | = secret | = a\\b | backslash",
        "6 | = secret | = \"a\\b c\\d\" | written twice",
        "6 | = secret | = \"secret | never closed",
        "6 | = secret | = a,b | comma",
        "6 | = secret | = a user = b | new line",
        "6 | = secret | = | no value",
        "6 | = secret | = #ecret | comment",
        "6 | = secret | secret | no key and value",
        "8 | 10s | 10,5s | 1500ms",
        "8 | 10s | 10.5s | write a whole number",
        "8 | 10s | “10s” | typographic",
        "8 | 10s | '10s' | single quotes",
        "8 | 10s | 10s; | semicolon",
        "3 | = n1 | = 'n1' | single quotes",
        "3 | = n1 | = [a, b] | not a list",
        "6 | = secret | = [a, b] | not a list",
        "10 | [ { name = ledger } ] | [] | write a list",
        "10 | [ { name = ledger } ] | { name = ledger } | write a list",
        "8 | timing.lease = 10s | timing { lease = 10s | never closed",
        "4 | = postgres | = pg | No election provider",
        "3 | = n1 | = n1\u00A0x | invisible character (U+00A0)",
        "11 | ledger } ] | `ledger } ]\n"
            + "  http { port = 8440, bind = \"localhost:8440\" }` | set the port",
        "11 | ledger } ] | `ledger } ]\n"
            + "  http { port = 8440, names = \"https://proxy:8443\" }` | without a port",
        "3 | node = n1 | `; the node\n    node = n1` | begin it with #",
        "3 | node = n1 | `<<<<<<< HEAD\n    node = n1\n=======\n    node = n2` | merge conflict",
        "2 | election { | `[election]\n  election {` | name { ... }",
        "3 | = n1 | = {{ inventory_hostname }} | template",
        "3 | = n1 | := n1 | two separators",
        "3 | = n1 | `= n1,,` | two commas",
        "10 | [ { name = ledger } ] | [ name = ledger ] | { key = value }",
        "9 | `}\n  elections = [ { name = ledger } ]` | `health.checks.a.type = disk\n  }\n"
            + "  elections = [ { name = ledger } ]` | is inside",
        "11 | ledger } ] | `ledger } ]\n  http { port = 8440, bind = \"*\" }` | 0.0.0.0 for all",
        "6 | = secret | = ${PASSWORD:-secret} | ${?NAME}",
        "8 | timing.lease = 10s | include common.conf | double quotes",
        "10 | elections = [ { name = ledger } ] | `elections:\n"
            + "    - name: ledger` | unlike in YAML",
        "1 | primacy { | `primacy:\n  election:\n    node: n1` | unlike in YAML",
      })
  void theMessageNamesTheLineAndARemedy(int line, String right, String wrong, String remedy)
      throws IOException {
    List<String> problems = problems(FILE.replace(right, wrong));

    assertEquals(1, problems.size(), problems::toString);
    assertThat(problems.get(0)).as(problems::toString).startsWith("node.conf:" + line + ": ");
    assertThat(problems.get(0)).as(problems::toString).contains(remedy);
    assertThat(problems.get(0)).as(problems::toString).doesNotContain("ecret");
  }

  @Test
  void aMissingBracketIsLookedForByIndentation() throws IOException {
    assertEquals(
        List.of(
            "node.conf:2: is not HOCON: a bracket that opens in this line is never closed. Close"
                + " it."),
        problems(FILE.replace("10s\n  }\n", "10s\n")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "6 | = secret | = sec#ret | comment",
        "6 | = secret | = sec//ret | comment",
        "6 | = secret | = 'secret' | single quotes",
        "6 | = secret | = „secret“ | typographic",
        "6 | = secret | = secret; | semicolon",
        "6 | = secret | = \"${PASSWORD}\" | not replaced",
        "6 | = secret | = \"C:\\temp\" | control characters",
        "10 | { name = ledger } | { name = ledger } { name = reports } | no comma",
        "6 | = secret | = \"secret\u200B\" | invisible character (U+200B)",
        "6 | = secret | = \"$PASSWORD\" | ${NAME}",
        "6 | = secret | = %PASSWORD% | ${NAME}",
        "4 | node = n1 | `node = n2\nnode = n1` | line 3",
        "11 | ledger } ] | `ledger } ]\nstatistics.file = ~/n1.statistics` | ${HOME}",
        "11 | ledger } ] | `ledger } ]\nexec.command = [java -jar app.jar]` | write a list",
        "11 | ledger } ] | `ledger } ]\nexec.command = [df, \"|\", grep, var]` | [sh, -c",
        "11 | ledger } ] | `ledger } ]\nexec.command = [\"java -jar app.jar\"]` | write a list",
        "10 | elections = [ { name = ledger } ] | elections = [ { name = a } ], elections = [ {"
            + " name = ledger } ] | replaces",
      })
  void aDoubtfulValueStartsTheNodeWithAWarning(int line, String right, String wrong, String reason)
      throws IOException {
    NodeConfigReader reader = reader(FILE.replace(right, wrong));
    assertEquals("n1", reader.read(false).elections().node());

    List<String> warnings = reader.warnings();
    assertEquals(1, warnings.size(), warnings::toString);
    assertThat(warnings.get(0)).as(warnings::toString).startsWith("node.conf:" + line + ": ");
    assertThat(warnings.get(0)).as(warnings::toString).contains(reason);
    assertThat(warnings.get(0)).as(warnings::toString).doesNotContain("ecret");
  }

  @Test
  void aProgramWithArgumentsIsAList() throws IOException {
    NodeConfigReader reader =
        reader(FILE + "primacy.health.checks.a { type = script, command = \"df /var\" }");
    assertEquals(1, reader.read(false).checks().size());
    assertThat(reader.warnings().get(0)).as(reader.warnings()::toString).contains("write a list");
  }

  @Test
  void ordinaryValuesCauseNoWarning() throws IOException {
    for (String normal :
        List.of(
            "password = secret # a comment",
            "password = secret\n password = ${?NOT_SET}",
            "password = \"sec#ret; 'a' //b\"",
            "password = \"\"\"C:\\temp\"\"\"",
            "password = \"" + "x".repeat(100_000) + "\"",
            "password = \"a\" ${?NOT_SET} \"b\\\\temp\"",
            "password = it's",
            "password = \"$Ecret%\"",
            "password = \"secret\"# a comment",
            "password =\n  secret")) {
      NodeConfigReader reader = reader(FILE.replace("password = secret", normal));
      assertEquals("n1", reader.read(false).elections().node());
      assertEquals(List.of(), reader.warnings(), normal);
    }
    for (String more : List.of("+= { name = b }", "= ${primacy.elections} [ { name = b } ]")) {
      NodeConfigReader reader = reader(FILE + "primacy.elections " + more);
      assertEquals(2, reader.read(false).candidacies().size());
      assertEquals(List.of(), reader.warnings(), more);
    }
  }

  @Test
  void valuesThatMultiplyThemselvesAreRefused() throws IOException {
    StringBuilder text = new StringBuilder("x0 = xxxxxxxxxxxxxxxx\n");
    for (int i = 1; i < 40; i++) {
      text.append("x%d = ${x%d}${x%d}\n".formatted(i, i - 1, i - 1));
    }
    for (String file :
        List.of(text + FILE, "x = xxxxxxxxxxxxxxxx\n" + "x = ${x}${x}\n".repeat(40) + FILE)) {
      List<String> problems = problems(file);
      assertEquals(1, problems.size());
      assertThat(problems.get(0)).as(problems::toString).contains("repeat each other");
    }
    String path = FILE + "primacy.exec.command = [a]\n" + "primacy.exec.command += b\n".repeat(60);
    assertEquals(61, reader(path).read(false).exec().command().size());
  }

  @Test
  void aLongLineIsReadInATimeProportionalToItsLength() throws IOException {
    String line = "x { y = [" + "{ a = 1 }, ".repeat(20_000) + "] }";
    List<String> problems = problems(line + "\n" + FILE);
    assertThat(problems.get(0)).as(problems::toString).contains("x is not a setting");
  }

  @Test
  void aFileThatIsTooLargeIsRefused() throws IOException {
    List<String> problems = problems(FILE + "#" + "x".repeat(5_000_000));
    assertEquals(1, problems.size());
    assertThat(problems.get(0)).as(problems::toString).contains("is too large");
  }

  private List<String> problems(String text) throws IOException {
    NodeConfigReader reader = reader(text);
    return assertThrows(ConfigurationException.class, () -> reader.read(false)).problems();
  }

  private NodeConfigReader reader(String text) throws IOException {
    return new NodeConfigReader(Files.writeString(directory.resolve("node.conf"), text));
  }
}
