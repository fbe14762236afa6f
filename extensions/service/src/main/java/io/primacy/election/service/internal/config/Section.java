package io.primacy.election.service.internal.config;

import io.primacy.election.ConfigurationException;
import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.internal.text.Nearest;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The values below one key of a {@link Source}: {@code primacy.http}, for example, or one health
 * check. Reads them, and reports each problem with its key and its line instead of throwing.
 *
 * <pre>
 * primacy.http {
 *   prt = 8440
 *   names = [lb1, lb2]
 * }
 * </pre>
 *
 * <p>This section has the relative keys {@code names[0]}, {@code names[1]} and {@code prt}. Reading
 * it reports for line 2: "primacy.http.prt is not a setting. Closest: primacy.http.port."
 */
public final class Section {

  private static final Pattern INDEX = Pattern.compile("\\[\\d+]$");
  private static final Pattern FIRST_NAME = Pattern.compile("(?s)^(\"[^\"]*\"|[^.\\[]*).*");

  private final String key;
  private final NavigableMap<String, Value> values;
  private final Origin origin;
  private final Problems problems;

  Section(String key, NavigableMap<String, Value> values, Origin origin, Problems problems) {
    this.key = key;
    this.values = values;
    this.origin = origin;
    this.problems = problems;
  }

  /** Returns a section in which every setting has its default. */
  public static Section empty() {
    return new Section("", new TreeMap<>(), Origin.APPLICATION, new Problems(Origin.APPLICATION));
  }

  /** Returns the full key of this section. */
  public String key() {
    return key;
  }

  /** Returns all values in this section and its subsections, by their relative keys. */
  public Map<String, Value> values() {
    return Collections.unmodifiableMap(values);
  }

  /** Returns the keys directly in this section. */
  Set<String> names() {
    return values.keySet().stream()
        .map(name -> FIRST_NAME.matcher(name).replaceFirst("$1"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public boolean has(String name) {
    return valuesOf(name).findAny().isPresent();
  }

  /**
   * Returns a subsection, which has no values if the file does not contain it.
   *
   * @param example a valid value to show in the error if the value is not an object
   */
  public Section section(String name, String example) {
    return find(name, example).orElseGet(() -> child(name, new TreeMap<>(), problems.source()));
  }

  /** Returns a subsection; empty if the key is missing or its value is not an object. */
  public Optional<Section> find(String name, String example) {
    Value own = values.get(name);
    if ((own != null && !own.isEmptyObject()) || !beginningWith(name + "[").isEmpty()) {
      problem(name, qualify(name) + ": write an object, " + example + ".");
      return Optional.empty();
    }
    NavigableMap<String, Value> inner = new TreeMap<>();
    beginningWith(name + ".")
        .forEach((each, value) -> inner.put(each.substring(name.length() + 1), value));
    return has(name) ? Optional.of(child(name, inner, originOf(name))) : Optional.empty();
  }

  /** Returns the subsections, sorted by the names that the user has given them. */
  Map<String, Section> entries(String example) {
    Map<String, Section> entries = new TreeMap<>();
    for (String name : names()) {
      find(name, example).ifPresent(entry -> entries.put(name.replace("\"", ""), entry));
    }
    return entries;
  }

  Section child(String name, NavigableMap<String, Value> inner, Origin place) {
    return new Section(qualify(name), inner, place, problems);
  }

  /** Returns a copy of this section without one of its keys, which is read in another way. */
  Section without(String name) {
    NavigableMap<String, Value> rest = new TreeMap<>(values);
    rest.keySet().removeIf(each -> Source.isIn(name, each));
    return new Section(key, rest, origin, problems);
  }

  /** Reports every key that is not known. */
  public void refuseUnknownKeys(Collection<String> known) {
    for (String name : names()) {
      if (!known.contains(name)) {
        String unknown = qualify(Excerpt.of(name)) + " is not a setting.";
        problem(name, unknown + nearest(name, known, qualify("")));
      }
    }
  }

  /** Suggests the nearest name, or lists all. */
  static String nearest(String name, Collection<String> known, String prefix) {
    return Nearest.to(name, known)
        .map(found -> " Closest: " + prefix + found + ".")
        .orElse(" There are: " + String.join(", ", known) + ".");
  }

  /** Returns the values of the declared settings; empty if any problem was reported. */
  public Optional<Settings> read(List<Setting<?>> declared) {
    int before = problems.count();
    Settings settings = readAll(declared);
    boolean isValid =
        problems.count() == before
            && values.keySet().stream().map(this::qualify).noneMatch(problems::isExplained);
    return isValid ? Optional.of(settings) : Optional.empty();
  }

  /** Returns the values of the declared settings. Invalid values are reported and left out. */
  public Settings readAll(List<Setting<?>> declared) {
    Map<String, String> texts =
        texts(name -> declared.stream().filter(each -> each.name().equals(name)).findFirst());
    return Settings.check(qualify(""), declared, texts, this::report);
  }

  /** Returns the value of one setting; empty if it is invalid, or missing without a default. */
  public <T> Optional<T> read(Setting<T> setting) {
    String name = setting.name();
    if (!beginningWith(name + ".").isEmpty()) {
      problem(name, qualify(name) + ": write a value, not an object.");
      return Optional.empty();
    }
    NavigableMap<String, Value> own = new TreeMap<>(beginningWith(name + "["));
    Optional.ofNullable(values.get(name)).ifPresent(value -> own.put(name, value));
    return new Section(key, own, origin, problems).readAll(List.of(setting)).find(setting);
  }

  /**
   * Returns the texts for the settings to parse, and reports each value that its format may have
   * changed.
   *
   * @param settings finds the setting of a key without a list index
   */
  Map<String, String> texts(Function<String, Optional<Setting<?>>> settings) {
    Map<String, String> texts = new TreeMap<>();
    values.forEach((name, value) -> {
      Optional<Setting<?>> setting =
          Misreadings.isPlain(value)
              ? Optional.empty()
              : settings.apply(withoutIndex(name)).filter(found -> !found.isPassThrough());
      setting
          .flatMap(found -> Misreadings.find(qualify(name), found, value))
          .ifPresent(message -> problems.addCause(qualify(name), value.origin(), message));
      if (setting.isPresent() || !value.isEmptyObject()) {
        texts.put(name, setting.map(found -> Misreadings.text(found, value)).orElse(value.text()));
      }
    });
    return texts;
  }

  /**
   * Returns a command with its arguments, which may contain commas; empty if the file contains
   * none.
   */
  public List<String> words(String name) {
    if (has(name) && beginningWith(name + "[").isEmpty()) {
      String example =
          originOf(name).syntax() == Origin.Syntax.HOCON
              ? "[java, -jar, node.jar]"
              : "%1$s[0] = java and %1$s[1] = -jar".formatted(qualify(name));
      problem(name, qualify(name) + ": write a list, for example " + example + ".");
      return List.of();
    }
    return read(Setting.command(name, "a program").optional()).orElse(List.of());
  }

  /**
   * Builds an object from this section's values. If they are inconsistent, reports that and returns
   * empty.
   */
  <T> Optional<T> tryBuild(Supplier<T> maker) {
    try {
      return Optional.of(maker.get());
    } catch (ConfigurationException e) {
      e.problems().forEach(problem -> problem(qualify(problem)));
      return Optional.empty();
    }
  }

  /** Reports a key that is missing or empty, and must be an object with content. */
  void reportMissingObject(String name, String example) {
    problem(name, qualify(name) + ": write an object, " + example + ".");
  }

  /** Reports a problem with this section. */
  public void problem(String message) {
    problems.add(key, origin, message);
  }

  /** Reports a problem with one key of this section. */
  public void problem(String name, String message) {
    problems.add(qualify(name), originOf(name), message);
  }

  /**
   * Reports a problem by its full key. A missing key gets a line only in one of several elections,
   * checks or servers, because the line of a section such as {@code primacy.election} would
   * mislead.
   */
  public void report(String fullKey, String message) {
    String name = fullKey.startsWith(qualify("")) ? fullKey.substring(qualify("").length()) : "";
    boolean isEntry = key.matches(".*(]|\\.checks\\.|\\.servers\\.).*");
    problems.add(fullKey, has(name) || isEntry ? originOf(name) : problems.source(), message);
  }

  /** Returns the first line of a key, or of this section if the key is missing. */
  private Origin originOf(String name) {
    return valuesOf(name).map(Value::origin).min(Origin.FILE_ORDER).orElse(origin);
  }

  private Stream<Value> valuesOf(String name) {
    return Stream.of(
            Stream.ofNullable(values.get(name)),
            beginningWith(name + ".").values().stream(),
            beginningWith(name + "[").values().stream())
        .flatMap(Function.identity());
  }

  private Map<String, Value> beginningWith(String prefix) {
    return values.subMap(prefix, prefix + Character.MAX_VALUE);
  }

  private String qualify(String name) {
    return key.isEmpty() ? name : key + "." + name;
  }

  public static String withoutIndex(String name) {
    return INDEX.matcher(name).replaceFirst("");
  }

  /** Reports a duration that is out of bounds. */
  public void requireWithin(Setting<Duration> setting, Duration found, Duration min, Duration max) {
    if (found.compareTo(min) < 0 || found.compareTo(max) > 0) {
      problem(
          setting.name(),
          "%s = %sms: write %sms to %sms."
              .formatted(
                  qualify(setting.name()), found.toMillis(), min.toMillis(), max.toMillis()));
    }
  }

  /** Returns a parser that accepts the map's keys, ignoring case. */
  static <T> Function<String, T> choice(Map<String, T> choices) {
    return text -> {
      T value = choices.get(text.toLowerCase(Locale.ROOT));
      if (value == null) {
        throw new IllegalArgumentException();
      }
      return value;
    };
  }

  public static void require(boolean condition, String form) {
    if (!condition) {
      throw new IllegalArgumentException(form);
    }
  }
}
