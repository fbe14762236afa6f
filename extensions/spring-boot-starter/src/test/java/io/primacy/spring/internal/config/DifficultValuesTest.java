package io.primacy.spring.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Setting;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.PrimacyAutoConfiguration;
import io.primacy.spring.internal.StartupException;
import io.primacy.testing.LogCapture;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.DefaultResourceLoader;
import org.yaml.snakeyaml.Yaml;

/**
 * Each property gets the same difficult values in each form that Spring accepts. Either the text
 * arrives as it is written, or a message names the property.
 */
@Tag("slow")
final class DifficultValuesTest {

  private static final Path RESOURCES =
      Path.of("..", "..", "tests", "system", "src", "test", "resources");

  /** In the file of all properties, which another test compares with the build. */
  private static final Pattern PROPERTY =
      Pattern.compile("(?:\\+ )?primacy\\.(election\\.([a-z]+\\.)?([a-z-]+)): (String|Boolean)");

  private static final Pattern VERBATIM = Pattern.compile(".*password|auth|user");

  /** How people write a property. */
  enum Way {
    YAML_IN_SINGLE_QUOTES,
    YAML_IN_DOUBLE_QUOTES,
    YAML_WITHOUT_QUOTES,
    YAML_LIST,
    JAVA_PROPERTIES,
    SYSTEM_PROPERTY,
    VARIABLE;

    PropertySource<?> source(Map<String, String> values) throws IOException {
      StringBuilder yaml = new StringBuilder();
      Map<String, Object> variables = new HashMap<>();
      Properties properties = new Properties();
      values.forEach((key, value) -> {
        yaml.append(key).append(": ").append(inYaml(value)).append("\n");
        variables.put(key.replace("-", "").replace('.', '_').toUpperCase(Locale.ROOT), value);
        properties.setProperty(key, value);
      });
      StringWriter text = new StringWriter();
      properties.store(text, null);
      return switch (this) {
        case SYSTEM_PROPERTY -> new MapPropertySource("systemProperties", new HashMap<>(values));
        case VARIABLE -> new SystemEnvironmentPropertySource("test-systemEnvironment", variables);
        case JAVA_PROPERTIES -> load(new PropertiesPropertySourceLoader(), text.toString());
        default -> load(new YamlPropertySourceLoader(), yaml.toString());
      };
    }

    private String inYaml(String value) {
      String quoted = "'" + value.replace("'", "''") + "'";
      return switch (this) {
        case YAML_IN_DOUBLE_QUOTES -> '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
        case YAML_WITHOUT_QUOTES -> value;
        case YAML_LIST -> "[" + quoted + "]";
        default -> quoted;
      };
    }

    private static PropertySource<?> load(PropertySourceLoader loader, String text)
        throws IOException {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      return loader.load("application", new ByteArrayResource(bytes)).get(0);
    }

    /**
     * Spring replaces ${...} everywhere. Without quotes, some other texts have a meaning in YAML.
     */
    boolean canWrite(String text) {
      return !text.startsWith("${")
          && (this != YAML_WITHOUT_QUOTES || !text.matches("a # b|[\"'].*| spaces "));
    }
  }

  /** A store with all settings that the inventory lists for it. */
  private final class Store implements ElectionProvider {

    private final String name;
    private final List<Setting<String>> settings = new ArrayList<>();

    Store(String name) {
      this.name = name;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public List<Setting<?>> settings() {
      return List.copyOf(settings);
    }

    @Override
    public Set<Capability> capabilities() {
      return records.capabilities();
    }

    @Override
    public ElectionBackend open(BackendContext context) {
      return records.open(context);
    }
  }

  private final SimulatedStore records = SimulatedStore.in(Environment.system());
  private final Map<String, Store> stores = new TreeMap<>();
  private final List<String> general = new ArrayList<>(); // Keys without a store.
  private final List<String> warnings = new ArrayList<>();

  @BeforeEach
  void readTheInventory() throws IOException {
    for (String line : Files.readAllLines(RESOURCES.resolve("inventory/settings.txt"))) {
      Matcher property = PROPERTY.matcher(line);
      if (property.matches() && !property.group(3).equals("provider")) {
        String store = property.group(2);
        if (store == null || store.equals("timing.")) {
          general.add(property.group(1));
        } else {
          String name = property.group(3);
          Setting<String> text = Setting.text(name, "for this test").optional();
          stores
              .computeIfAbsent(store.replace(".", ""), Store::new)
              .settings
              .add(
                  VERBATIM.matcher(name).matches()
                      ? (name.equals("user") ? text.verbatim() : text.secret())
                      : text);
        }
      }
    }
  }

  @AfterEach
  void close() {
    records.close();
  }

  @ParameterizedTest
  @EnumSource
  void theTextArrivesOrAMessageNamesTheProperty(Way way) throws IOException {
    assertThat(stores).containsKeys("postgres", "zookeeper");
    for (Object each : (List<?>) new Yaml().load(difficultValues())) {
      String value = each.toString();
      if (way.canWrite(value)) {
        for (Store store : stores.values()) {
          assertArrives(way, value, store);
        }
        assertNamed(way, value);
      }
    }
  }

  private static String difficultValues() throws IOException {
    return Files.readString(RESOURCES.resolve("difficult-values.json"));
  }

  private void assertArrives(Way way, String value, Store store) throws IOException {
    Map<String, String> values = new HashMap<>();
    store.settings.forEach(
        setting -> values.put("primacy.election." + store.name + "." + setting.name(), value));
    if (way == Way.YAML_WITHOUT_QUOTES && value.matches("#a|null")) {
      assertAllNamed(values, store, way); // YAML reads no value.
      return;
    }
    boolean isMisdecoded =
        way == Way.JAVA_PROPERTIES && value.chars().anyMatch(letter -> letter > 0x7f);
    if (isMisdecoded || isChangedByYaml(way, value) || value.matches("a # b|[\"'].*|\\$HOME")) {
      Map<String, String> names = new HashMap<>(values);
      names
          .keySet()
          .removeIf(key ->
              key.matches(
                  isChangedByYaml(way, value) ? ".*(password|auth|user)" : ".*(password|auth)"));
      assertAllNamed(names, store, way);
      values.keySet().removeAll(names.keySet());
    }
    ElectionsConfig config = read(store, way.source(values));
    for (Setting<String> setting : store.settings) {
      String key = "primacy.election." + store.name + "." + setting.name();
      if (!values.containsKey(key)) {
        continue;
      }
      String found = config.settings().find(setting).orElse("nothing");
      if (!found.equals(value)) {
        String warning =
            warnings.stream().filter(each -> each.startsWith(key + ":")).findFirst().orElse("");
        assertTrue(
            warning.contains("was read as ISO 8859-1")
                || (!key.matches(".*(password|auth)") && found.equals(value.strip())),
            () -> way + " " + key + " = " + value + " arrives as " + found + ". " + warning);
      }
    }
  }

  private static boolean isChangedByYaml(Way way, String value) {
    return way == Way.YAML_WITHOUT_QUOTES
        && !String.valueOf(new Yaml().<Object>load(value)).equals(value);
  }

  /* Numbers, times and names. */
  private void assertNamed(Way way, String value) throws IOException {
    if (!value.matches("[\\w.-]+")) {
      Map<String, String> values = new HashMap<>();
      general.forEach(key -> values.put("primacy." + key, value));
      values.remove(value.equals(" spaces ") ? "primacy.election.namespace" : "");
      values.remove(value.equals(" spaces ") ? "primacy.election.node" : "");
      assertAllNamed(values, stores.get("postgres"), way);
    }
  }

  private void assertAllNamed(Map<String, String> values, Store store, Way way) {
    String message =
        assertThrows(StartupException.class, () -> read(store, way.source(values))).getMessage();
    values
        .keySet()
        .forEach(
            key -> assertThat(message).containsPattern(Pattern.quote(key) + "(\\[0])?( = |: )"));
  }

  private ElectionsConfig read(Store store, PropertySource<?> source) {
    warnings.clear();
    StandardEnvironment environment = new StandardEnvironment();
    environment.getPropertySources().addFirst(source);
    environment
        .getPropertySources()
        .addLast(new MapPropertySource("name", Map.of("spring.application.name", "payments")));
    DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    beans.registerSingleton("store", store);
    try (LogCapture log = LogCapture.of(Level.WARNING, PrimacyAutoConfiguration.class);
        Elections elections =
            Elections.open(
                new ElectionsConfigFactory(
                        environment,
                        beans.getBeanProvider(ElectionProvider.class),
                        beans.getBeanProvider(DataSource.class),
                        new DefaultResourceLoader(),
                        beans)
                    .create())) {
      log.messages().forEach(warning -> warnings.add(warning.replace("[0]:", ":")));
      return elections.config();
    }
  }
}
