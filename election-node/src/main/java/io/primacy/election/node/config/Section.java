package io.primacy.election.node.config;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.primacy.election.ConfigurationException;
import io.primacy.election.spi.Excerpt;
import io.primacy.election.spi.Nearest;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * One object of a configuration file: {@code primacy.http}, for example, or one health check. Reads
 * the values in it and reports each problem with its key and its line.
 */
final class Section {

  /**
   * Decides which values are names that all nodes must read identically, including nodes of older
   * versions.
   */
  @FunctionalInterface
  interface NameRule {

    /**
     * Whether a value is such a name.
     *
     * @param setting the key in the section
     * @param written the text in the file, for example {@code 1.10}
     * @param number the text of this number, for example {@code 1.1}
     */
    boolean isName(String setting, String written, String number);
  }

  private static final Pattern INDEX = Pattern.compile("\\[\\d+]$");
  private static final String ONLY = "value";

  private final String key;
  private final ConfigObject object;
  private final boolean entry;
  private final ConfigProblems problems;
  private final NameRule names;
  private final Map<String, String> values = new TreeMap<>();
  private final Map<String, ConfigOrigin> origins = new TreeMap<>();
  private final Map<String, String> numbers = new TreeMap<>(); // In HOCON's normalized form.
  private final Map<String, String> retyped = new TreeMap<>();
  private final Set<String> nested = new TreeSet<>(); // Lists that contain a list or an object.

  private Section(String key, ConfigObject object, boolean entry, ConfigProblems problems) {
    this(key, object, entry, problems, (setting, written, number) -> false);
  }

  private Section(
      String key, ConfigObject object, boolean entry, ConfigProblems problems, NameRule names) {
    this.key = key;
    this.object = object;
    this.entry = entry;
    this.problems = problems;
    this.names = names;
  }

  /** The whole file. */
  static Section root(ConfigObject file, ConfigProblems problems) {
    return new Section("", file, false, problems);
  }

  /** The full key. */
  String key() {
    return key;
  }

  /**
   * The values in this object and in the objects below it as they are written: {@code restart.most
   * = 5}. Those of a list have keys of their own: {@code elections[0]}.
   */
  Map<String, String> values() {
    if (values.isEmpty()) {
      object.forEach(this::flatten);
    }
    return values;
  }

  /** The keys directly in this section. */
  Set<String> names() {
    return object.keySet();
  }

  boolean has(String name) {
    return object.containsKey(name);
  }

  /**
   * An object in this one, without values if the file does not contain it.
   *
   * @param example of what to write, for the error if the value is something else
   */
  Section section(String name, String example) {
    return object(name, example, false).orElseGet(() -> empty(name));
  }

  /** An object in this one; empty if the file does not contain it or contains something else. */
  Optional<Section> find(String name, String example) {
    return object(name, example, false);
  }

  /** The objects in this one by name. A HOCON object has no order, so they are sorted. */
  Map<String, Section> entries(String example) {
    Map<String, Section> entries = new TreeMap<>();
    object
        .keySet()
        .forEach(name -> object(name, example, true).ifPresent(entry -> entries.put(name, entry)));
    return entries;
  }

  /** The objects in a list. The error for anything but a list with content is {@code form}. */
  List<Section> list(String name, String form, String example) {
    if (!(object.get(name) instanceof ConfigList list) || list.isEmpty()) {
      problem(name, full(name) + ": " + form);
      return List.of();
    }
    List<Section> sections = new ArrayList<>();
    for (int i = 0; i < list.size(); i++) {
      section(full(name) + "[" + i + "]", list.get(i), example, true).ifPresent(sections::add);
    }
    return sections;
  }

  /** This section without one of its keys, which is read in another way. */
  Section without(String name) {
    return new Section(key, object.withoutKey(name), entry, problems, names);
  }

  /** This section under another key in error messages. */
  Section as(String documentedKey) {
    return new Section(documentedKey, object, entry, problems, names);
  }

  /**
   * This section with a rule for names, which keep the meaning they had in the first release. That
   * release read an unquoted {@code 1.10} as the number 1.1. If this changed, two nodes of
   * different versions could both lead, each under its own name. Each such name causes a warning.
   */
  Section naming(NameRule rule) {
    return new Section(key, object, entry, problems, rule);
  }

  /**
   * The original text of a name that was read as a different number; empty if it was read as
   * written.
   */
  Optional<String> retyped(String name) {
    values();
    return Optional.ofNullable(retyped.get(name));
  }

  /** Reports every key that is not known. */
  void refuseUnknownKeys(Collection<String> known) {
    for (String name : new TreeMap<>(object).keySet()) {
      if (!known.contains(name)) {
        String unknown = full(Excerpt.of(name)) + " is not a setting.";
        problem(name, unknown + nearest(name, known, full("")));
      }
    }
  }

  /** Suggests the nearest name, or lists all. */
  static String nearest(String name, Collection<String> known, String prefix) {
    return Nearest.to(name, known)
        .map(found -> " Closest: " + prefix + found + ".")
        .orElse(" There are: " + String.join(", ", known) + ".");
  }

  /** The values of the declared settings; empty if something is wrong with them. */
  Optional<Settings> read(List<Setting<?>> declared) {
    int before = problems.count();
    Settings settings = readAll(declared);
    return problems.count() == before ? Optional.of(settings) : Optional.empty();
  }

  /** The values of the declared settings. A value that is wrong is left out. */
  Settings readAll(List<Setting<?>> declared) {
    return Settings.check(full(""), declared, given(declared), this::report);
  }

  /** The value of one setting; empty if it is wrong, or missing without a default. */
  <T> Optional<T> read(Setting<T> setting) {
    if (object.get(setting.name()) instanceof ConfigObject) {
      problem(setting.name(), full(setting.name()) + ": write a value, not an object.");
      return Optional.empty();
    }
    Map<String, String> given = given(List.of(setting));
    given.keySet().removeIf(name -> !withoutIndex(name).equals(setting.name()));
    return Settings.check(full(""), List.of(setting), given, this::report).find(setting);
  }

  /**
   * Reports what would silently change a value: a nested list, or surrounding whitespace that the
   * setting ignores, which this also strips. A path may contain such whitespace on purpose.
   *
   * @param name the key of the setting in this section
   */
  void checkText(String name, Setting<?> setting) {
    String only = values().get(name);
    List<String> written = only == null ? elements(name) : List.of(only);
    List<String> stripped = written.stream().map(String::strip).toList();
    boolean isIgnored = only == null ? areEqual(setting, written, stripped) : !setting.isVerbatim();
    if (isIgnored && !written.equals(stripped)) {
      String sentence = ": spaces and line ends around this value are ignored. Remove them.";
      problems.warn(full(name), origins.get(name), full(name) + sentence);
      values.replaceAll((key, value) -> withoutIndex(key).equals(name) ? value.strip() : value);
    }
    if (nested.contains(name)) {
      problem(name, full(name) + ": write strings in this list, not lists or objects.");
    }
  }

  private List<String> elements(String list) {
    return values().entrySet().stream()
        .filter(each -> each.getKey().startsWith(list + "["))
        .map(Map.Entry::getValue)
        .toList();
  }

  /* Whether whitespace makes no difference to the setting. It does for a program's arguments. */
  private static boolean areEqual(Setting<?> setting, List<String> some, List<String> others) {
    try {
      return setting.parse(some).equals(setting.parse(others));
    } catch (IllegalArgumentException e) {
      return false; // The value is invalid, which is reported separately.
    }
  }

  /*
   * HOCON allows several notations for an integer, such as 1e6, but a setting accepts only one. So
   * fall back to the normalized form.
   */
  private Map<String, String> given(List<Setting<?>> declared) {
    Map<String, String> given = new TreeMap<>(values());
    for (Setting<?> setting : declared) {
      checkText(setting.name(), setting);
      String number = numbers.get(setting.name());
      if (number != null && !accepts(setting, given.getOrDefault(setting.name(), ""))) {
        given.put(setting.name(), number);
      }
    }
    return given;
  }

  private static boolean accepts(Setting<?> setting, String text) {
    try {
      setting.parse(text);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** A command with its arguments, which may contain commas; empty if the file contains none. */
  List<String> words(String name) {
    ConfigValue value = object.get(name);
    if (value == null) {
      return List.of();
    }
    if (!(value instanceof ConfigList list)
        || list.isEmpty()
        || list.stream()
            .anyMatch(each -> each instanceof ConfigObject || each instanceof ConfigList)) {
      problem(name, full(name) + ": write a list, for example [java, -jar, node.jar].");
      return List.of();
    }
    return list.stream().map(Section::text).toList();
  }

  /** The string values in this section, whose keys are chosen by the user. */
  Map<String, String> texts() {
    Map<String, String> texts = new TreeMap<>();
    object.forEach(
        (name, value) -> {
          if (value instanceof ConfigObject || value instanceof ConfigList) {
            problem(name, full(name) + ": write a text. A name with a dot needs double quotes.");
          } else {
            texts.put(name, text(value));
          }
        });
    return texts;
  }

  /**
   * Builds an object from this section's values. If they are inconsistent, reports that and returns
   * empty.
   */
  <T> Optional<T> make(Supplier<T> maker) {
    try {
      return Optional.of(maker.get());
    } catch (ConfigurationException e) {
      e.problems().forEach(problem -> problem(full(problem)));
      return Optional.empty();
    }
  }

  /** Reports a key that is missing or empty, and must be an object with content. */
  void objectMissing(String name, String example) {
    problem(name, full(name) + ": write an object, " + example + ".");
  }

  /** Reports a problem with this section. */
  void problem(String sentence) {
    problems.add(key, object.origin(), sentence);
  }

  /** Reports a problem with one key of this section, at the section if the key is missing. */
  void problem(String name, String sentence) {
    ConfigValue value = object.get(name);
    ConfigOrigin origin = origins.getOrDefault(name, value == null ? null : value.origin());
    problems.add(full(name), origin == null ? object.origin() : origin, sentence);
  }

  /**
   * Reports a problem by its full key. A missing key is reported at the line of the entry that
   * needs it.
   */
  void report(String fullKey, String sentence) {
    String name = fullKey.startsWith(full("")) ? fullKey.substring(full("").length()) : fullKey;
    problems.add(fullKey, origins.getOrDefault(name, entry ? object.origin() : null), sentence);
  }

  private String full(String name) {
    return key.isEmpty() ? name : key + "." + name;
  }

  private Section empty(String name) {
    return new Section(full(name), ConfigFactory.empty().root(), false, problems);
  }

  private Optional<Section> object(String name, String example, boolean asEntry) {
    ConfigValue value = object.get(name);
    return value == null ? Optional.empty() : section(full(name), value, example, asEntry);
  }

  private Optional<Section> section(
      String fullKey, ConfigValue value, String example, boolean asEntry) {
    if (value instanceof ConfigObject inner) {
      return Optional.of(new Section(fullKey, inner, asEntry, problems));
    }
    problems.add(fullKey, value.origin(), fullKey + ": write an object, " + example + ".");
    return Optional.empty();
  }

  private void flatten(String name, ConfigValue value) {
    if (value instanceof ConfigObject inner) {
      inner.forEach((rest, each) -> flatten(name + "." + rest, each));
      return;
    }
    if (value.valueType() == ConfigValueType.NULL) {
      String fullKey = full(name);
      problems.add(fullKey, value.origin(), fullKey + " is null. Give it a value or leave it out.");
    }
    origins.put(name, value.origin());
    if (value instanceof ConfigList list && !list.isEmpty()) {
      for (int i = 0; i < list.size(); i++) {
        values.put(name + "[" + i + "]", read(name, list.get(i)));
        if (list.get(i) instanceof ConfigList || list.get(i) instanceof ConfigObject) {
          nested.add(name);
        }
      }
    } else {
      values.put(name, value instanceof ConfigList ? "" : read(name, value));
    }
  }

  private String read(String name, ConfigValue value) {
    String written = text(value);
    String number = String.valueOf(value.unwrapped());
    if (written.equals(number)) {
      return written;
    }
    if (!names.isName(name, written, number)) {
      numbers.put(name, number);
      return written;
    }
    retyped.put(name, written);
    problems.warn(full(name), value.origin(), retyping(full(name), written, number));
    return number;
  }

  private static String retyping(String fullKey, String written, String number) {
    return fullKey
        + " = "
        + Excerpt.of(written)
        + " without quotes is the number "
        + number
        + ", and the name is read as such. To keep it, write \""
        + number
        + "\". To change it to \""
        + Excerpt.of(written)
        + "\", stop all nodes first.";
  }

  static String withoutIndex(String name) {
    return INDEX.matcher(name).replaceFirst("");
  }

  /* The library keeps a number's original text, but unwrapped() does not return it. */
  private static String text(ConfigValue value) {
    return switch (value.valueType()) {
      case STRING, NUMBER, BOOLEAN -> value.atKey(ONLY).getString(ONLY);
      case OBJECT, LIST, NULL -> String.valueOf(value.unwrapped());
    };
  }

  /** Reports a duration that is out of bounds. */
  void requireWithin(Setting<Duration> setting, Duration found, Duration least, Duration most) {
    if (found.compareTo(least) < 0 || found.compareTo(most) > 0) {
      problem(
          setting.name(),
          key()
              + "."
              + setting.name()
              + " = "
              + found.toMillis()
              + "ms: write "
              + least.toMillis()
              + "ms to "
              + most.toMillis()
              + "ms.");
    }
  }

  static <T> Function<String, T> choice(Map<String, T> choices) {
    return text -> {
      T value = choices.get(text);
      if (value == null) {
        throw new IllegalArgumentException();
      }
      return value;
    };
  }

  static void require(boolean holds, String form) {
    if (!holds) {
      throw new IllegalArgumentException(form);
    }
  }
}
