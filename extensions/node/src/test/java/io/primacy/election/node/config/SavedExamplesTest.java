package io.primacy.election.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.ConfigurationException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The documented examples as editors save them. */
class SavedExamplesTest {

  private static final Path EXAMPLES = Path.of("..", "..", "docs", "examples");

  private static final String VARIABLES =
      "PRIMACY_NODE = n1\nSTORE_URL = \"jdbc:postgresql://db/app\"\n";

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"node.conf", "health.conf", "raft-node.conf", "witness.conf"})
  void lineEndsSpacesLetterCaseAndAByteOrderMarkChangeNothing(String name) throws Exception {
    String text = VARIABLES + Files.readString(EXAMPLES.resolve(name));
    String expected = describe(text);
    // A key has an equals sign behind it. The names of attributes are the user's.
    Matcher keys = Pattern.compile("(?m)^ *(?!rack)[a-z][\\w.-]* =|^primacy[\\w.]*").matcher(text);

    for (String saved :
        List.of(
            "\uFEFF" + text,
            text.replace("\n", "\r\n"),
            text.replace('\n', '\r'),
            text.replace("\n", " \t\n"),
            keys.replaceAll(key -> key.group().toUpperCase(Locale.ROOT)))) {
      assertEquals(expected, describe(saved));
    }
  }

  private String describe(String text) throws Exception {
    CommandConfig config = reader(text, StandardCharsets.UTF_8).readForCommands();
    return config.store() + " " + ConfigTexts.of(config.store()) + config.elections();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "UTF-16LE", "ISO-8859-1", "windows-1252"})
  void anotherEncodingIsNamed(String encoding) throws IOException {
    String text = Files.readString(EXAMPLES.resolve("node.conf")) + "# Zürich\n";
    List<String> problems = problems(reader(text, Charset.forName(encoding)));
    assertEquals(1, problems.size());
    assertThat(problems.get(0)).as(problems::toString).contains("is not text in UTF-8");
  }

  @ParameterizedTest
  @ValueSource(strings = {"''", "“”", "„“", "«»"})
  void otherQuotesAreNamed(String quotes) throws IOException {
    String text = Files.readString(EXAMPLES.resolve("raft-node.conf"));
    String saved = text.replaceAll("\"([^\"\n]*)\"", quotes.charAt(0) + "$1" + quotes.charAt(1));
    List<String> problems = problems(reader(saved, StandardCharsets.UTF_8));
    assertEquals(1, problems.size());
    assertThat(problems.get(0)).as(problems::toString).contains("double quotes (\"...\")");
  }

  private static List<String> problems(NodeConfigReader reader) {
    return assertThrows(ConfigurationException.class, () -> reader.read()).problems();
  }

  private NodeConfigReader reader(String text, Charset encoding) throws IOException {
    Path file = Files.write(directory.resolve("node.conf"), text.getBytes(encoding));
    return new NodeConfigReader(file);
  }
}
