package io.primacy.spring.internal.config;

import static io.primacy.spring.internal.config.ElectionProperties.lettersAndDigits;

import io.primacy.election.Candidacy;
import io.primacy.election.ConfigurationException;
import io.primacy.election.ConfigurationException.Problem;
import io.primacy.election.Names;
import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.internal.text.ValueChecks;
import io.primacy.election.service.ServiceConfig;
import io.primacy.spring.internal.StartupException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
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

  /** The settings of each election by its index, merged from the sources read so far. */
  private final Map<Integer, Map<String, Value>> merged = new TreeMap<>();

  /** A setting's text, and its property, which can be a list of several names. */
  private record Value(String text, Property property) {}

  CandidacyProperties(Environment environment) {
    this.environment = environment;
    try {
      Property.sources(environment).reversed().forEach(this::overrideWith);
    } catch (BindException e) {
      throw new StartupException(
          e.getName()
              + " cannot be read. Write primacy.elections like this: [ledger, reports], or [{name: ledger, priority: 10}]",
          e);
    }
  }

  /** Returns whether the only election gets the default name. */
  boolean lacksNames() {
    return merged.values().stream().noneMatch(entry -> entry.containsKey(NAME));
  }

  /**
   * Returns the candidacies by election, in the order of the list.
   *
   * @param defaultName names the only election, if the properties do not
   * @throws StartupException with all problems
   */
  Map<String, Candidacy> candidacies(Supplier<String> defaultName) {
    List<String> problems = new ArrayList<>();
    Map<String, String> flat = new HashMap<>();
    Map<String, Property> places = new HashMap<>();
    Set<Map<String, String>> seen = new HashSet<>();
    for (int i = 0; i < merged.size(); i++) {
      String prefix = keyOfEntry(i) + ".";
      Map<String, Value> entry = merged.get(i);
      if (entry == null) {
        throw new StartupException(
            keyOfEntry(i)
                + " is missing. Number the elections from 0 without gaps, and name them all in the same place.");
      }
      Map<String, String> texts = new HashMap<>();
      entry.forEach((setting, value) -> {
        Optional<String> problem = problem(prefix + setting, setting, value);
        problem.ifPresent(problems::add);
        // A stand-in lets the other settings be checked too.
        texts.put(setting, problem.isPresent() ? "invalid" + problems.size() : value.text);
        places.put(prefix + setting, value.property);
      });
      if (TrainingRun.isActive()) { // It never campaigns, and may lack a machine's variables.
        texts.keySet().retainAll(Set.of(NAME));
      }
      if (seen.add(texts)) { // Duplicate entries are ignored.
        texts.forEach((setting, text) -> flat.put(prefix + setting, text));
      }
    }
    // The name may be omitted only if there is a single election.
    if (merged.size() <= 1) {
      flat.computeIfAbsent(keyOfEntry(0) + "." + NAME, absent -> defaultName.get());
    }
    try {
      Map<String, Candidacy> candidacies = ServiceConfig.parseCandidacies(flat);
      if (problems.isEmpty()) {
        return candidacies;
      }
    } catch (ConfigurationException e) {
      for (Problem problem : e.details()) {
        Property place = places.get(problem.key().replaceFirst("^(?!primacy\\.)", "primacy."));
        problems.add(place == null ? problem.sentence() : place.withOrigin(problem.sentence()));
      }
    }
    throw new StartupException(String.join("\n", problems));
  }

  private static Optional<String> problem(String key, String setting, Value value) {
    Optional<String> cure = Optional.empty();
    if (setting.equals(NAME)) {
      cure =
          ValueChecks.problem(DoubtfulValues.asUtf8(value.text))
              .or(() ->
                  Optional.of("write " + Names.FORM + ". Write a comma between two names")
                      .filter(_ -> !Names.isValid(value.text)));
    } else if (setting.startsWith(ATTRIBUTES) && !TrainingRun.isActive()) {
      cure = ValueChecks.placeholder(value.text);
    }
    return cure.map(text ->
            value.property.withOrigin(
                "%s = '%s': %s.".formatted(key, Excerpt.of(value.text), text)))
        .or(() -> setting.equals(NAME) ? value.property.changeByYaml(key) : Optional.empty());
  }

  /**
   * Merges a source over those of lower precedence. If the source names elections, its list
   * replaces theirs, and an election in both lists keeps the settings that are not overridden.
   * Otherwise the source only overrides settings by index.
   */
  private void overrideWith(ConfigurationPropertySource source) {
    Map<Integer, Map<String, Value>> overrides = read(source);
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
  private Map<String, Value> inheritedSettings(Map<String, Value> override) {
    return merged.values().stream()
        .filter(entry -> nameOf(entry).isPresent() && nameOf(entry).equals(nameOf(override)))
        .findFirst()
        .orElse(Map.of());
  }

  private static Optional<String> nameOf(Map<String, Value> entry) {
    return Optional.ofNullable(entry.get(NAME)).map(Value::text);
  }

  /** Returns the settings that one source contains, by the index of their election. */
  private Map<Integer, Map<String, Value>> read(ConfigurationPropertySource source) {
    Binder binder =
        new Binder(List.of(source), new PropertySourcesPlaceholdersResolver(environment));
    Map<Integer, Map<String, Value>> found = new TreeMap<>();
    for (ConfigurationPropertyName key : indexedKeys(source)) {
      Property property = Property.in(source, key, environment).orElseThrow();
      String setting = settingName(key);
      // YAML's conversion is undone, for example that of 010 to 8. The flag "eligible" needs it to
      // read "yes", and a converted name is refused.
      boolean keepsConversion = setting.equals(NAME) || setting.equals("eligible");
      String value = (keepsConversion ? property.value() : property.written()).strip();
      // An "attributes:" key with nothing below it arrives as an empty string, and sets nothing.
      if (!(setting.equals(ATTRIBUTES) && value.isEmpty())) {
        getOrCreateEntry(found, Integer.parseInt(key.getElement(INDEX_POSITION, Form.ORIGINAL)))
            .put(setting, new Value(value, property));
      }
    }
    Optional<Property> list = Property.in(source, LIST_KEY, environment);
    if (list.isPresent()) {
      // As in Spring, a value for the whole list wins over indexed names.
      found.values().forEach(entry -> entry.remove(NAME));
      found.values().removeIf(Map::isEmpty);
      List<String> names = binder.bind(LIST_KEY, Bindable.listOf(String.class)).orElse(List.of());
      for (int i = 0; i < names.size(); i++) {
        getOrCreateEntry(found, i).put(NAME, new Value(names.get(i).strip(), list.get()));
      }
    }
    return found;
  }

  private List<ConfigurationPropertyName> indexedKeys(ConfigurationPropertySource source) {
    if (source instanceof IterableConfigurationPropertySource) {
      return Property.namesBelow(LIST_KEY, source).stream()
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
        Property.path(key, INDEX_POSITION + 1, Form.ORIGINAL)
            .replaceFirst("(?i)^attributes\\b", ATTRIBUTES);
    return SETTINGS.stream()
        .filter(declared -> lettersAndDigits(declared).equals(lettersAndDigits(written)))
        .findFirst()
        .orElse(written.isEmpty() ? NAME : written);
  }

  private static ConfigurationPropertyName keyOfEntry(int index) {
    return LIST_KEY.append("[" + index + "]");
  }

  private static Map<String, Value> getOrCreateEntry(
      Map<Integer, Map<String, Value>> list, int index) {
    return list.computeIfAbsent(index, absent -> new HashMap<>());
  }
}
