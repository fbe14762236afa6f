package io.primacy.election.node.config;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.ConfigurationException;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Providers;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.service.health.internal.CheckConfig;
import io.primacy.testing.JavaCommand;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.ObjectMapper;

/**
 * Each setting gets the same difficult values in each form of a file. Either the text arrives as it
 * is written, or a message names the setting and its line.
 */
@Tag("slow")
class DifficultValuesTest {

  private static final Path VALUES =
      Path.of("..", "..", "tests", "system", "src", "test", "resources", "difficult-values.json");
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Providers STORES = InstalledBackends.providers();

  private static final String SECTIONS =
      """
      primacy.http.port = 1
      primacy.database.boost = 0
      """
          + CheckConfig.types().stream()
              .map(type -> "primacy.health.checks.%1$s.type = %1$s\n".formatted(type.name()))
              .collect(joining());

  /** What a setting says that takes a number, a time, or one of a few words. */
  private static final Pattern NO_TEXT =
      Pattern.compile(
          ": write (a whole number|a number followed by|a fraction|codes|postgresql|"
              + "(\\w+, )*[\\w-]+ or \\w+\\.)");

  private static final Pattern PLACE = Pattern.compile("([\\w.]+):(\\d+): (?s:.*)");

  /** How people write a text. */
  enum Way {
    IN_QUOTES,
    IN_THREE_QUOTES,
    WITHOUT_QUOTES,
    IN_A_LIST,
    AS_A_VARIABLE,
    IN_JAVA_PROPERTIES;

    /** The value in a HOCON file. */
    String write(EachSetting setting, String text) throws IOException {
      String before = setting.before();
      String quoted = JSON.writeValueAsString(before + text);
      String separate = before.isEmpty() ? "" : JSON.writeValueAsString(before);
      String value =
          switch (this) {
            case IN_QUOTES, IN_JAVA_PROPERTIES -> quoted;
            case IN_THREE_QUOTES -> "\"\"\"" + before + text + "\"\"\"";
            case WITHOUT_QUOTES -> separate + text;
            case IN_A_LIST -> "[" + quoted + "]";
            case AS_A_VARIABLE ->
                separate + "${V" + DifficultValuesTest.values().indexOf(text) + "}";
          };
      return setting.isInList() ? setting.form().replace("%s", value) : value;
    }

    /** Whether the file can contain the text. Without quotes, some have a meaning in HOCON. */
    boolean canWrite(String text) {
      return switch (this) {
        case IN_THREE_QUOTES -> !text.contains("\"");
        case WITHOUT_QUOTES -> !text.matches("a # b|\"quoted\"| spaces |\\$\\{HOME}");
        default -> true;
      };
    }
  }

  @TempDir Path directory;

  /** The settings that do not belong to a store are tested with the first one. */
  static List<String> stores() throws IOException {
    return EachSetting.stores();
  }

  static List<String> values() throws IOException {
    return List.of(JSON.readValue(VALUES.toFile(), String[].class));
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "AS_A_VARIABLE")
  void theTextArrivesOrAMessageNamesTheLine(Way way) throws Exception {
    assertThat(stores()).isNotEmpty();
    for (String store : stores()) {
      List<EachSetting> settings = texts(store);
      List<Object> plain = ConfigTexts.of(reader(store, settings, Map.of(), way).read());
      for (EachSetting setting : settings) {
        assertThat(plain.toString()).as(setting::key).contains(setting.word());
      }
      for (String value : values()) {
        if (way.canWrite(value)) {
          assertArrives(store, settings, plain, value, way);
        }
      }
    }
  }

  /* All settings get the value. Those that refuse it keep the text that they accept. */
  private void assertArrives(
      String store, List<EachSetting> settings, List<Object> plain, String value, Way way)
      throws Exception {
    Map<EachSetting, String> values = new HashMap<>();
    settings.forEach(setting -> values.put(setting, value));
    while (true) {
      NodeConfigReader reader = reader(store, settings, values, way);
      try {
        List<Object> found = ConfigTexts.of(reader.read());
        assertEquals(expected(plain, values), found, value);
        return;
      } catch (ConfigurationException e) {
        List<EachSetting> refused = refused(e, settings);
        if (String.valueOf(e.getMessage()).contains(" is not HOCON: ")) {
          return; // The library reads no further, and the other lines contain the same.
        }
        assertTrue(values.keySet().removeAll(refused), e::getMessage);
      }
    }
  }

  private static List<Object> expected(List<Object> plain, Map<EachSetting, String> values) {
    List<Object> expected = new ArrayList<>(plain);
    values.forEach((setting, value) ->
        expected.replaceAll(found -> {
          String text = found.toString().replace(setting.word(), asRead(setting, value));
          return found instanceof Path ? Path.of(text) : text;
        }));
    return expected;
  }

  /* The text itself, except that only some settings keep the spaces around it. */
  private static String asRead(EachSetting setting, String value) {
    boolean keepsSpaces =
        setting.key().matches(".*(password|\\.auth|command|\\.query|\\.output|\\.attributes\\.a)");
    return keepsSpaces ? value : setting.before().isEmpty() ? value.strip() : value.stripTrailing();
  }

  /* The settings in the lines that the errors name. */
  private List<EachSetting> refused(ConfigurationException e, List<EachSetting> settings)
      throws IOException {
    List<EachSetting> refused = new ArrayList<>();
    for (String problem : e.problems()) {
      Matcher place = PLACE.matcher(problem);
      assertTrue(place.matches(), problem);
      List<String> lines = Files.readAllLines(directory.resolve(place.group(1)));
      String key = lines.get(Integer.parseInt(place.group(2)) - 1).replaceFirst(" ?=.*", "");
      EachSetting found =
          settings.stream()
              .filter(setting -> setting.inFile().equals(key))
              .findFirst()
              .orElseThrow(() -> new AssertionError(problem + " But the line is: " + key));
      assertThat(problem).containsAnyOf(found.key(), " is not HOCON: ");
      refused.add(found);
    }
    return refused;
  }

  @ParameterizedTest
  @MethodSource("stores")
  void aSettingThatTakesNoTextNamesItsLine(String store) throws Exception {
    List<EachSetting> settings = tested(store);
    List<EachSetting> texts = texts(store);
    for (String value : values()) {
      if (!value.matches("-?[\\d.e]+|true")) {
        Map<EachSetting, String> values = new HashMap<>();
        settings.forEach(setting -> values.put(setting, value));
        values.keySet().removeAll(texts);
        NodeConfigReader reader = reader(store, settings, values, Way.IN_QUOTES);
        ConfigurationException e = assertThrows(ConfigurationException.class, () -> reader.read());
        values.keySet().removeAll(refused(e, settings));
        assertEquals(Map.of(), values);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("stores")
  void aProgramCanSetTheSameValues(String store) throws Exception {
    List<EachSetting> settings =
        texts(store).stream()
            .filter(setting -> setting.key().startsWith("primacy.election."))
            .toList();
    Map<String, String> keys = new HashMap<>(Map.of("election.provider", store));
    settings.forEach(each -> keys.put(each.key(), each.before() + each.word()));
    List<Object> plain = ConfigTexts.of(ElectionsConfig.parse(keys, STORES));
    for (String value : values()) {
      for (EachSetting setting : settings) {
        String key = setting.key();
        Map<String, String> difficult = new HashMap<>(keys);
        difficult.put(key, setting.before() + value);
        try {
          List<Object> found = ConfigTexts.of(ElectionsConfig.parse(difficult, STORES));
          assertEquals(expected(plain, Map.of(setting, value)), found, key);
        } catch (ConfigurationException e) {
          assertThat(String.valueOf(e.getMessage())).as(e::getMessage).startsWith(key);
        }
      }
    }
  }

  /** A JVM cannot change its own environment, so this starts one with all values in it. */
  @Test
  void aVariableCanContainTheSameValues() throws Exception {
    StringBuilder script = new StringBuilder("export LC_ALL=C.UTF-8\n");
    for (int i = 0; i < values().size(); i++) {
      String quoted = values().get(i).replace("'", "'\\''");
      script.append("export V%d='%s'\n".formatted(i, quoted));
    }
    Path file = Files.writeString(directory.resolve("variables"), script + "exec \"$@\"\n");
    Process process =
        JavaCommand.of(WithVariables.class)
            .wrappedIn("sh", file.toString())
            .options(
                "-XX:TieredStopAtLevel=1",
                "-Dprimacy.backends=" + System.getProperty("primacy.backends", ""))
            .arguments(directory.toString())
            .toProcessBuilder()
            .redirectErrorStream(true)
            .start();
    process.getOutputStream().close();
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals("all values", printed.strip());
  }

  static final class WithVariables {

    public static void main(String[] arguments) throws Exception {
      DifficultValuesTest test = new DifficultValuesTest();
      test.directory = Path.of(arguments[0]);
      test.theTextArrivesOrAMessageNamesTheLine(Way.AS_A_VARIABLE);
      System.out.println("all values");
    }
  }

  /** The settings that are tested with a store. */
  private static List<EachSetting> tested(String store) throws IOException {
    boolean isFirst = store.equals(stores().get(0));
    boolean isSecond = store.equals(stores().get(1));
    return EachSetting.of(store).stream()
        .filter(setting ->
            setting.key().equals("primacy.exec.ready.http") // Excludes the output.
                ? isSecond
                : isFirst || setting.key().startsWith("primacy.election"))
        .toList();
  }

  /** Those that take text. One that needs a special text must say which. */
  private List<EachSetting> texts(String store) throws IOException {
    List<EachSetting> texts = new ArrayList<>(tested(store));
    try {
      reader(store, texts, Map.of(), Way.IN_QUOTES).read();
    } catch (ConfigurationException e) {
      for (String problem : e.problems()) {
        assertTrue(
            NO_TEXT.matcher(problem).find(), () -> "Add it to EachSetting.FORMS: " + problem);
      }
      texts.removeAll(refused(e, texts));
    }
    return texts;
  }

  /** Writes each setting into a line: its difficult value, or the text that it accepts. */
  private NodeConfigReader reader(
      String store, List<EachSetting> settings, Map<EachSetting, String> values, Way way)
      throws IOException {
    Properties properties = new Properties();
    StringBuilder candidacy = new StringBuilder();
    StringBuilder others = new StringBuilder();
    for (EachSetting setting : settings) {
      String value = values.get(setting);
      StringBuilder text = setting.isOfElection() ? candidacy : others;
      if (way == Way.IN_JAVA_PROPERTIES && !setting.isOfElection() && !setting.isInList()) {
        String end = value == null ? setting.word() : value;
        properties.setProperty(setting.key(), setting.before() + end);
      } else {
        text.append(setting.inFile()).append(" = ");
        text.append(
            value == null
                ? Way.IN_QUOTES.write(setting, setting.word())
                : way.write(setting, value));
        text.append("\n");
      }
    }
    StringWriter more = new StringWriter();
    properties.store(more, null);
    Files.writeString(directory.resolve("more.properties"), more.toString());
    String text =
        "primacy.election.provider = %s\n%sprimacy.elections = [ {\n%s} ]\n%sinclude \"more.properties\"\n"
            .formatted(store, store.equals(stores().get(0)) ? SECTIONS : "", candidacy, others);
    Path file = Files.writeString(directory.resolve("node.conf"), text);
    return new NodeConfigReader(file, STORES);
  }
}
