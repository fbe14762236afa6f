package io.primacy.spring.internal.config;

import io.primacy.election.ConfigurationException.Problem;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.internal.admin.GeneralSettings;
import io.primacy.election.internal.text.ValueChecks;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.env.Environment;

/**
 * Translates the properties under {@code primacy.election} to the keys of {@link ElectionsConfig}.
 *
 * <p>Spring's relaxed binding accepts several spellings, such as {@code timing.drainLimit} and
 * {@code PRIMACY_ELECTION_TIMING_DRAINLIMIT}. So this class finds the declared setting by comparing
 * only letters and digits.
 */
final class ElectionProperties {

  static final String PREFIX = "primacy.election.";

  private static final ConfigurationPropertyName SECTION =
      ConfigurationPropertyName.of("primacy.election");
  private static final String CORE_PREFIX = "election.";

  /** The section that describes the old store while the elections move to another store. */
  private static final String MOVE_FROM = "move-from.";

  /**
   * Matches a list element, which Spring writes as {@code zookeeper.connect.0} or {@code
   * zookeeper.connect[0]}.
   */
  private static final Pattern ELEMENT = Pattern.compile("(.+?)[.\\[](\\d+)]?");

  /** A setting with its name below {@code primacy.election}. */
  private record Declared(String name, Setting<?> setting) {}

  private final Environment environment;
  private final @Nullable ElectionProvider providerBean;

  /** The properties in effect, by their key without the prefix, in the application's spelling. */
  private final Map<String, Property> properties = new LinkedHashMap<>();

  /** The settings by the letters and digits of their names. Filled by {@link #declared}. */
  private final Map<String, Declared> declared = new HashMap<>();

  /**
   * @param providerBean the store that the application declares as a bean, if any
   */
  ElectionProperties(Environment environment, @Nullable ElectionProvider providerBean) {
    this.environment = environment;
    this.providerBean = providerBean;
    for (ConfigurationPropertySource source : Property.sources(environment)) {
      for (ConfigurationPropertyName name : Property.namesBelow(SECTION, source)) {
        Property.find(environment, name)
            .ifPresent(found -> properties.putIfAbsent(keyOf(name), found));
      }
    }
  }

  private static String keyOf(ConfigurationPropertyName name) {
    return Property.path(name, SECTION.getNumberOfElements(), Form.ORIGINAL);
  }

  /* Lazy, because searching the class path slows down startup, and most applications set nothing. */
  private Map<String, Declared> declared() {
    if (declared.isEmpty()) {
      declare("", GeneralSettings.ALL);
      declare(MOVE_FROM, List.of(GeneralSettings.PROVIDER, GeneralSettings.NAMESPACE));
      for (ElectionProvider store : Elections.providers()) {
        declare(store.name() + ".", store.settings());
        declare(MOVE_FROM + store.name() + ".", store.settings());
      }
      if (providerBean != null) {
        declare(providerBean.name() + ".", providerBean.settings());
      }
    }
    return declared;
  }

  private void declare(String prefix, List<Setting<?>> settings) {
    for (Setting<?> setting : settings) {
      String name = prefix + setting.name();
      declared.put(lettersAndDigits(name), new Declared(name, setting));
    }
  }

  /** Returns the full key of the setting with this name, in any spelling. */
  Optional<String> declaredKey(String name) {
    return Optional.ofNullable(declared().get(lettersAndDigits(name)))
        .map(found -> PREFIX + found.name);
  }

  /** Returns the values by their key without the prefix, in the application's spelling. */
  Map<String, String> asSpelt() {
    Map<String, String> values = new TreeMap<>();
    properties.forEach((key, property) -> values.put(key, property.value().strip()));
    return values;
  }

  /** Returns the values by their declared names. */
  Map<String, String> settings() {
    return below("");
  }

  /** Returns the settings of the store that the elections move away from, without their prefix. */
  Map<String, String> moveFromSettings() {
    return below(MOVE_FROM);
  }

  private Map<String, String> below(String section) {
    Map<String, String> values = new TreeMap<>();
    properties.forEach((key, property) -> {
      String name = declaredName(key);
      if (name.startsWith(section)) {
        values.put(name.substring(section.length()), property.value().strip());
      }
    });
    return values;
  }

  /** Sets the properties in the builder, and returns the problems that only Spring can see. */
  List<String> copyTo(ElectionsConfig.Builder config, boolean includeMoveFrom) {
    List<String> problems = new ArrayList<>(mergedLists());
    Map<String, Property> copied = new HashMap<>();
    properties.forEach((key, property) -> {
      if (!includeMoveFrom && lettersAndDigits(key).startsWith(lettersAndDigits(MOVE_FROM))) {
        return;
      }
      String name = declaredName(key);
      Property list = copied.get(name + "[0]");
      if (list != null && !list.source().equals(property.source())) {
        return; // A list of higher precedence replaces this text.
      }
      Property override = copied.putIfAbsent(name, property);
      if (override == null) {
        copy(name, property, config).ifPresent(problems::add);
      } else if (!override.source().equals(property.source())
          && !override.isWrittenLike(property)) {
        // Spring takes raft.logDir and PRIMACY_ELECTION_RAFT_LOG_DIR for two properties.
        problems.add(
            property.withOrigin(
                "%s%s is not overridden, because of this spelling. Write %1$s%3$s, or remove the override.%4$s"
                    .formatted(PREFIX, key, name, IneffectiveKeys.CAUTION)));
      }
    });
    return problems;
  }

  private Optional<String> copy(String name, Property property, ElectionsConfig.Builder config) {
    String key = PREFIX + name;
    Optional<Setting<?>> setting = settingOf(name);
    boolean isVerbatim = setting.filter(Setting::isVerbatim).isPresent();
    String value = isVerbatim ? property.written() : property.value();
    if (setting.filter(known -> known.isSecret() || known.isPassThrough()).isPresent()) {
      DoubtfulValues.warn(key, value, setting.orElseThrow().isSecret());
      config.set(key, value);
      return Optional.empty();
    }
    String intended = DoubtfulValues.asUtf8(value);
    config.set(key, intended);
    if (!intended.equals(value)) {
      String cure =
          setting
              .flatMap(known -> ValueChecks.problem(known, intended))
              .map(text -> text + ".")
              .orElse(DoubtfulValues.MISDECODED + IneffectiveKeys.CAUTION);
      return Optional.of(property.withOrigin(key + ": " + cure));
    }
    return property
        .changeByYaml(key)
        .filter(_ ->
            !isVerbatim && setting.filter(known -> !isConvertible(known, property)).isPresent());
  }

  /** Returns whether YAML's conversion keeps the meaning, as from yes to true, or 0.10 to 0.1. */
  private static boolean isConvertible(Setting<?> setting, Property property) {
    try {
      Object parsed = setting.parse(property.value());
      return parsed instanceof Boolean || parsed instanceof Double;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /**
   * Finds lists that an override fails to replace, because their elements are merged from all
   * sources. A list of servers could then name those of two stores.
   */
  private List<String> mergedLists() {
    Map<String, Set<String>> overrides = new HashMap<>();
    Map<String, String> problems = new TreeMap<>();
    for (ConfigurationPropertySource source : Property.sources(environment)) {
      Property.namesBelow(SECTION, source).stream()
          .map(name -> declaredName(keyOf(name)))
          .collect(Collectors.groupingBy(ElectionProperties::withoutIndex, Collectors.toSet()))
          .forEach((setting, keys) -> {
            Set<String> override = overrides.computeIfAbsent(setting, first -> keys);
            // A single text is always replaced, whether by another one or by a list.
            if (!keys.equals(Set.of(setting)) && !override.containsAll(keys)) {
              problems.put(
                  setting,
                  withOrigin(
                      CORE_PREFIX + setting,
                      PREFIX
                          + setting
                          + " is a list, and an override does not replace all its elements. Write"
                          + " it as one text with commas everywhere. If that changes the servers,"
                          + " stop all instances first."));
            }
          });
    }
    return List.copyOf(problems.values());
  }

  /** Returns whether the application sets the property for an {@link ElectionsConfig} key. */
  boolean isSet(String coreKey) {
    return propertyOf(coreKey).isPresent();
  }

  /** Describes a problem that the core found, with its place and its likely cause in YAML. */
  String describe(Problem problem) {
    boolean isBlank =
        propertyOf(problem.key()).filter(found -> found.value().isBlank()).isPresent();
    boolean isDeclared =
        isBlank && declaredKey(problem.key().substring(CORE_PREFIX.length())).isPresent();
    return withOrigin(
        problem.key(),
        problem.sentence()
            + (isDeclared ? " In YAML, a text that begins with # needs quotes." : ""));
  }

  String withOrigin(String coreKey, String problem) {
    return propertyOf(coreKey).map(found -> found.withOrigin(problem)).orElse(problem);
  }

  private Optional<Property> propertyOf(String coreKey) {
    return properties.entrySet().stream()
        .filter(each ->
            withoutIndex(coreKey)
                .equalsIgnoreCase(CORE_PREFIX + withoutIndex(declaredName(each.getKey()))))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  /** Returns the declared spelling of a key, or the key itself if it matches no setting. */
  private String declaredName(String key) {
    Matcher element = ELEMENT.matcher(key);
    Declared list = element.matches() ? declared().get(lettersAndDigits(element.group(1))) : null;
    if (list != null) {
      return list.name + "[" + element.group(2) + "]";
    }
    Declared single = declared().get(lettersAndDigits(key));
    return single == null ? key : single.name;
  }

  /** Returns the setting with this declared name, or the one that passes it on to a library. */
  private Optional<Setting<?>> settingOf(String name) {
    String path = withoutIndex(name).toLowerCase(Locale.ROOT) + ".";
    return Optional.ofNullable(declared().get(lettersAndDigits(path)))
        .or(() ->
            declared().values().stream()
                .filter(each -> each.setting.isPassThrough() && path.startsWith(each.name + "."))
                .findAny())
        .map(Declared::setting);
  }

  private static String withoutIndex(String name) {
    return name.replaceFirst("\\[\\d+]$", "");
  }

  /** Normalizes a name, so that all its relaxed spellings are equal. */
  static String lettersAndDigits(String name) {
    return name.replaceAll("[^A-Za-z0-9]", "").toLowerCase(Locale.ROOT);
  }
}
