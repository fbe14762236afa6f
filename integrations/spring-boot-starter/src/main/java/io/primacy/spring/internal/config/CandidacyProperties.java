package io.primacy.spring.internal.config;

import static io.primacy.spring.internal.config.ElectionProperties.lettersAndDigits;

import io.primacy.election.Candidacy;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Names;
import io.primacy.election.internal.TrailingComment;
import io.primacy.election.service.ServiceConfig;
import io.primacy.election.spi.Excerpt;
import io.primacy.spring.internal.StartupException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;

/**
 * Reads {@code primacy.elections}, whose entries are names or objects.
 *
 * <p>Spring's own binding takes a whole list from one property source. A machine with {@code
 * PRIMACY_ELECTIONS_0_PRIORITY=10} would thus lose the name in {@code application.yaml}, fall back
 * to the application's name, and so lead a different election than the other machines.
 *
 * <p>This class therefore binds the list itself. The names come from the highest-precedence source
 * that has any, and the other settings of each election are merged from all sources.
 */
final class CandidacyProperties {

  private static final ConfigurationPropertyName LIST_KEY =
      ConfigurationPropertyName.of("primacy.elections");

  /**
   * The position of the index among the parts of a key such as {@code primacy.elections[0].name}.
   */
  private static final int INDEX_POSITION = LIST_KEY.getNumberOfElements();

  private static final String NAME = "name";
  private static final String ATTRIBUTES = "attributes";
  private static final List<String> SETTINGS =
      List.of(NAME, "priority", "eligible", "failback.hold-off", "failback.moves-per-hour");

  private final Environment environment;
  private final List<String> warnings = new ArrayList<>();

  /** The settings of each election by its index, merged from the sources read so far. */
  private final Map<Integer, Map<String, String>> merged = new TreeMap<>();

  CandidacyProperties(Environment environment) {
    this.environment = environment;
    Deque<ConfigurationPropertySource> lowestPrecedenceFirst = new ArrayDeque<>();
    ConfigurationPropertySources.get(environment).forEach(lowestPrecedenceFirst::addFirst);
    try {
      lowestPrecedenceFirst.forEach(this::overrideWith);
    } catch (BindException e) {
      throw new StartupException(
          e.getName()
              + " cannot be read. Write primacy.elections like this: [ledger, reports], or [{name: ledger, priority: 10}]",
          e);
    }
  }

  /** Returns warnings about values that were probably not parsed as intended. */
  List<String> warnings() {
    return warnings;
  }

  /**
   * Returns the candidacies by election, in the order of the list.
   *
   * @param defaultName names the only election, if the properties do not
   */
  Map<String, Candidacy> candidacies(Supplier<String> defaultName) {
    Map<String, String> flat = new HashMap<>();
    Set<Map<String, String>> seen = new HashSet<>();
    for (int i = 0; i < merged.size(); i++) {
      String prefix = keyOfEntry(i) + ".";
      Map<String, String> entry = merged.get(i);
      if (entry == null) {
        throw new StartupException(
            keyOfEntry(i)
                + " is missing. Number the elections from 0 without gaps, and name them all in the same place.");
      }
      if (seen.add(entry)) { // Duplicate entries are ignored.
        entry.forEach((setting, value) -> flat.put(prefix + setting, value));
      }
      if (entry.containsKey(NAME)) {
        requireValid(entry.get(NAME));
      }
    }
    // The name may be omitted only if there is a single election.
    if (merged.size() <= 1) {
      flat.computeIfAbsent(keyOfEntry(0) + "." + NAME, absent -> defaultName.get());
    }
    try {
      return ServiceConfig.parseCandidacies(flat);
    } catch (ConfigurationException e) {
      throw new StartupException(String.join("\n", e.problems()), e);
    }
  }

  private static void requireValid(String name) {
    if (!Names.isValid(name)) {
      throw new StartupException(
          "primacy.elections: '%s' cannot name an election: write %s. Write a comma between two names."
              .formatted(Excerpt.of(name), Names.FORM));
    }
  }

  /**
   * Merges a source over those of lower precedence. If the source names elections, its list
   * replaces theirs, and an election in both lists keeps the settings that are not overridden.
   * Otherwise the source only overrides settings by index.
   */
  private void overrideWith(ConfigurationPropertySource source) {
    Map<Integer, Map<String, String>> overrides = read(source);
    if (source.getConfigurationProperty(LIST_KEY) != null
        || overrides.values().stream().anyMatch(entry -> entry.containsKey(NAME))) {
      // Carry the old settings over into the new list, and then drop the old list.
      overrides.values().forEach(entry -> inheritedSettings(entry).forEach(entry::putIfAbsent));
      merged.values().removeIf(entry -> entry.containsKey(NAME));
    }
    overrides.forEach((index, entry) -> getOrCreateEntry(merged, index).putAll(entry));
  }

  /**
   * Returns the settings that lower-precedence sources give to the same election. Matches by name
   * rather than by index, because the overriding list can have a different order.
   */
  private Map<String, String> inheritedSettings(Map<String, String> override) {
    return merged.values().stream()
        .filter(entry -> entry.containsKey(NAME) && entry.get(NAME).equals(override.get(NAME)))
        .findFirst()
        .orElse(Map.of());
  }

  /** Returns the settings that one source contains, by the index of their election. */
  private Map<Integer, Map<String, String>> read(ConfigurationPropertySource source) {
    Binder binder =
        new Binder(List.of(source), new PropertySourcesPlaceholdersResolver(environment));
    Map<Integer, Map<String, String>> found = new TreeMap<>();
    for (ConfigurationPropertyName key : indexedKeys(source)) {
      // During bind(), this handler saves the text of a value that YAML read as a number or
      // boolean.
      YamlNumbers numbers = new YamlNumbers();
      String setting = settingName(key);
      String value = binder.bind(key, Bindable.of(String.class), numbers).orElse("");
      String yamlText = numbers.originalTexts().get(key.toString());
      TrailingComment.warning(key.toString(), value).ifPresent(warnings::add);
      if (setting.equals(NAME)) {
        PropertyWarnings.aboutMisreadNumber(key.toString(), value, yamlText)
            .ifPresent(warnings::add);
      } else if (yamlText != null && !setting.equals("eligible")) {
        // YAML has converted the value, for example 010 to 8, so restore the text as written. The
        // flag "eligible" keeps YAML's conversion, such as that of "yes" to true.
        value = yamlText;
      }
      // An "attributes:" key with nothing below it arrives as an empty string, and sets nothing.
      if (!(setting.equals(ATTRIBUTES) && value.isEmpty())) {
        getOrCreateEntry(found, Integer.parseInt(key.getElement(INDEX_POSITION, Form.ORIGINAL)))
            .put(setting, value);
      }
    }
    if (source.getConfigurationProperty(LIST_KEY) != null) {
      // As in Spring, a value for the whole list wins over indexed names.
      found.values().forEach(entry -> entry.remove(NAME));
      found.values().removeIf(Map::isEmpty);
      List<String> names = binder.bind(LIST_KEY, Bindable.listOf(String.class)).orElse(List.of());
      for (int i = 0; i < names.size(); i++) {
        getOrCreateEntry(found, i).put(NAME, names.get(i));
      }
    }
    return found;
  }

  private List<ConfigurationPropertyName> indexedKeys(ConfigurationPropertySource source) {
    if (source instanceof IterableConfigurationPropertySource iterable) {
      return iterable.stream()
          .filter(LIST_KEY::isAncestorOf)
          .filter(key -> key.getElement(INDEX_POSITION, Form.ORIGINAL).matches("\\d{1,9}"))
          .toList();
    }
    // A source such as JNDI cannot list its keys, so ask it for each one.
    List<ConfigurationPropertyName> keys = new ArrayList<>();
    for (int i = 0; ; i++) {
      ConfigurationPropertyName entryKey = keyOfEntry(i);
      List<ConfigurationPropertyName> present =
          Stream.concat(Stream.of(entryKey), SETTINGS.stream().map(entryKey::append))
              .filter(key -> source.getConfigurationProperty(key) != null)
              .toList();
      if (present.isEmpty() && i >= merged.size()) {
        return List.copyOf(keys);
      }
      keys.addAll(present);
    }
  }

  /**
   * Returns the canonical name of the setting that follows the index in a key. A key that ends at
   * the index sets the election's name.
   */
  private static String settingName(ConfigurationPropertyName key) {
    String written =
        IntStream.range(INDEX_POSITION + 1, key.getNumberOfElements())
            .mapToObj(i -> key.getElement(i, Form.ORIGINAL))
            .collect(Collectors.joining("."));
    return SETTINGS.stream()
        .filter(declared -> lettersAndDigits(declared).equals(lettersAndDigits(written)))
        .findFirst()
        .orElse(written.isEmpty() ? NAME : written);
  }

  private static ConfigurationPropertyName keyOfEntry(int index) {
    return LIST_KEY.append("[" + index + "]");
  }

  private static Map<String, String> getOrCreateEntry(
      Map<Integer, Map<String, String>> list, int index) {
    return list.computeIfAbsent(index, absent -> new HashMap<>());
  }
}
