package io.primacy.election.service.internal.config;

import io.primacy.election.ConfigurationException;
import io.primacy.election.spi.Excerpt;
import io.primacy.election.spi.Nearest;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One object of a configuration file: {@code primacy.http}, for example, or one health check. Reads
 * the values in the object, and reports each problem with its key and its line.
 *
 * <p>A parser alone would accept a mistyped key, and would turn the text {@code 1.10} into the
 * number 1.1. A section therefore knows which keys are written, and how and where each value is
 * written. It passes problems to {@link Problems} instead of throwing, so that the user sees all of
 * them at once. For example:
 *
 * <pre>
 * primacy.http {
 *   prt = 8440
 *   names = [lb1, lb2]
 * }
 * </pre>
 *
 * <p>The <em>full key</em> of this section is {@code primacy.http}. Its {@link #values()} have the
 * relative keys {@code names[0]}, {@code names[1]} and {@code prt}. {@link
 * #refuseUnknownKeys(Collection)} reports for line 2: "primacy.http.prt is not a setting. Closest:
 * primacy.http.port."
 *
 * <p>Terms:
 *
 * <ul>
 *   <li>An <em>origin</em> is the place where a key is written.
 *   <li>An <em>entry</em> is one of several similar objects, such as one health check or election.
 *   <li>A configuration is <em>flat</em> if it comes from {@link FlatSettings}, as properties do,
 *       and not from the text of a HOCON file.
 * </ul>
 */
public final class Section {

  /**
   * Decides which values are names that all nodes must read identically, including nodes of older
   * versions.
   */
  @FunctionalInterface
  public interface NameRule {

    /**
     * Returns whether a value is such a name.
     *
     * @param setting the key in the section
     * @param written the text in the file, for example {@code 1.10}
     * @param number the same value after it was parsed as a number, for example {@code 1.1}
     */
    boolean isName(String setting, String written, String number);
  }

  /**
   * Receives errors and warnings by their full key. An origin is the place where a key is written,
   * and is null for a missing key.
   */
  public interface Problems {
    void add(String key, @Nullable Object origin, String message);

    /** Reports a value that is valid but probably a mistake. */
    void warn(String key, @Nullable Object origin, String message);

    /**
     * Returns the given advice on quoting, or a substitute if it may not suit the file's format.
     */
    default String quoting(String advice) {
      return advice;
    }

    /** Returns the number of errors so far. */
    int count();

    /**
     * Returns whether the values come from {@link FlatSettings}, and not from the text of a HOCON
     * file.
     */
    boolean isFlat();
  }

  private static final Pattern INDEX = Pattern.compile("\\[\\d+]$");

  private final String key;
  private final SettingTree object;
  private final boolean isEntry;
  private final Problems problems;
  private final NameRule nameRule;

  // The first call of values() fills these five collections, which all use relative keys.
  private final Map<String, String> values = new TreeMap<>();
  private final Map<String, @Nullable Object> origins = new TreeMap<>();
  // The parsed form of each number that is spelled differently, unless the number is a name.
  private final Map<String, String> parsedNumbers = new TreeMap<>();
  // The text in the file of each name that is read as a different number.
  private final Map<String, String> originalSpellings = new TreeMap<>();
  // The lists that contain a list or an object.
  private final Set<String> nestedLists = new TreeSet<>();

  private Section(String key, SettingTree object, boolean isEntry, Problems problems) {
    this(key, object, isEntry, problems, (setting, written, number) -> false);
  }

  private Section(
      String key, SettingTree object, boolean isEntry, Problems problems, NameRule nameRule) {
    this.key = key;
    this.object = object;
    this.isEntry = isEntry;
    this.problems = problems;
    this.nameRule = nameRule;
  }

  /** Returns the section that represents the whole file. */
  public static Section root(SettingTree file, Problems problems) {
    return new Section("", file, /* isEntry= */ false, problems);
  }

  /** Returns the full key of this section. */
  public String key() {
    return key;
  }

  /**
   * Returns all values in this section and its subsections as written, by relative keys such as
   * {@code restart.most}. Each element of a list has its own key, such as {@code elections[0]}.
   */
  public Map<String, String> values() {
    if (values.isEmpty()) {
      object.fields.forEach(this::flatten);
    }
    return values;
  }

  /** Returns the keys directly in this section. */
  Set<String> names() {
    return object.fields.keySet();
  }

  public boolean has(String name) {
    return object.fields.containsKey(name);
  }

  /**
   * Returns a subsection, which has no values if the file does not contain it.
   *
   * @param example a valid value to show in the error if the value is not an object
   */
  public Section section(String name, String example) {
    return findSubsection(name, example, /* asEntry= */ false)
        .orElseGet(() -> emptySubsection(name));
  }

  /** Returns a subsection; empty if the key is missing or its value is not an object. */
  public Optional<Section> find(String name, String example) {
    return findSubsection(name, example, /* asEntry= */ false);
  }

  /** Returns the subsections by name. A HOCON object has no order, so they are sorted. */
  Map<String, Section> entries(String example) {
    Map<String, Section> entries = new TreeMap<>();
    names()
        .forEach(name ->
            findSubsection(name, example, /* asEntry= */ true)
                .ifPresent(entry -> entries.put(name, entry)));
    return entries;
  }

  /** See {@link Problems#isFlat}. */
  boolean isFlat() {
    return problems.isFlat();
  }

  /** Returns the raw value of a key that can have several shapes. */
  Optional<SettingTree> tree(String name) {
    return Optional.ofNullable(object.fields.get(name));
  }

  /** Returns a list element as a section, or reports that it is not an object. */
  Optional<Section> element(String list, int index, SettingTree value, String example) {
    return asSection(qualify(list) + "[" + index + "]", value, example, /* asEntry= */ true);
  }

  /** Returns a copy of this section without one of its keys, which is read in another way. */
  Section without(String name) {
    SettingTree rest = SettingTree.object(object.fields, object.origin);
    rest.fields.remove(name);
    return new Section(key, rest, isEntry, problems, nameRule);
  }

  /**
   * Returns a copy of this section with a rule that says which values are names.
   *
   * <p>Other values are read as written. But the first release read the unquoted name {@code 1.10}
   * as the number 1.1, so this release does too, with a warning. Otherwise two nodes of different
   * versions could both lead, each under its own name.
   */
  public Section withNameRule(NameRule rule) {
    return new Section(key, object, isEntry, problems, rule);
  }

  /**
   * Returns the original text of a name that was read as a different number; empty if it was read
   * as written.
   */
  public Optional<String> originalSpelling(String name) {
    values(); // Fills originalSpellings.
    return Optional.ofNullable(originalSpellings.get(name));
  }

  /** Reports every key that is not known. */
  public void refuseUnknownKeys(Collection<String> known) {
    refuseUnknownKeys(known, /* explanation= */ "");
  }

  /**
   * Like {@link #refuseUnknownKeys(Collection)}, but with an explanation for keys that do not look
   * like a typo.
   */
  public void refuseUnknownKeys(Collection<String> known, String explanation) {
    for (String name : names()) {
      if (!known.contains(name)) {
        String unknown = qualify(Excerpt.of(name)) + " is not a setting.";
        String suffix = Nearest.to(name, known).isPresent() ? "" : explanation;
        problem(name, unknown + nearest(name, known, qualify("")) + suffix);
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
    return problems.count() == before ? Optional.of(settings) : Optional.empty();
  }

  /** Returns the values of the declared settings. Invalid values are reported and left out. */
  public Settings readAll(List<Setting<?>> declared) {
    return Settings.check(qualify(""), declared, textsToParse(declared), this::report);
  }

  /** Returns the value of one setting; empty if it is invalid, or missing without a default. */
  public <T> Optional<T> read(Setting<T> setting) {
    if (tree(setting.name()).filter(value -> value.isObject).isPresent()) {
      problem(setting.name(), qualify(setting.name()) + ": write a value, not an object.");
      return Optional.empty();
    }
    Map<String, String> given = textsToParse(List.of(setting));
    given.keySet().removeIf(name -> !withoutIndex(name).equals(setting.name()));
    return Settings.check(qualify(""), List.of(setting), given, this::report).find(setting);
  }

  /**
   * Reports anything that would silently change a value: a nested list, an unquoted number, or
   * surrounding whitespace that the setting ignores. Such whitespace is stripped. That causes a
   * warning, because a path may contain the whitespace on purpose.
   *
   * @param name the key of the setting in this section
   */
  public void checkText(String name, Setting<?> setting) {
    String scalar = values().get(name);
    List<String> written = scalar == null ? elements(name) : List.of(scalar);
    List<String> stripped = written.stream().map(String::strip).toList();
    boolean ignoresWhitespace =
        scalar == null ? parseToSameValue(setting, written, stripped) : !setting.isVerbatim();
    if (ignoresWhitespace && !written.equals(stripped)) {
      String message = ": spaces and line ends around this value are ignored. Remove them.";
      problems.warn(qualify(name), origins.get(name), qualify(name) + message);
      values.replaceAll((key, value) -> withoutIndex(key).equals(name) ? value.strip() : value);
    }
    if (scalar != null && setting.isVerbatim() && isFlat()) {
      FlatSettings.checkVerbatim(
          qualify(name),
          tree(name).map(value -> value.parsed).orElse(scalar),
          origins.get(name),
          problems);
    }
    // A list in which whitespace matters, such as a program's arguments, needs its exact text.
    if (isFlat() && hasParsedElement(name) && isWhitespaceSignificant(setting, written)) {
      String message = ": put each value in quotes. Without them, 0755 or 1.10 loses its zero.";
      problems.warn(qualify(name), origins.get(name), qualify(name) + message);
    }
    if (nestedLists.contains(name)) {
      problem(name, qualify(name) + ": write strings in this list, not lists or objects.");
    }
  }

  /*
   * Returns whether the application's parser turned a list element into a number, which loses its
   * original text.
   */
  private boolean hasParsedElement(String list) {
    return tree(list).stream()
        .flatMap(value -> value.elements.values().stream())
        .anyMatch(element -> element.parsed instanceof Number);
  }

  /* Returns whether a space after each element changes the value, or the list is invalid. */
  private static boolean isWhitespaceSignificant(Setting<?> setting, List<String> list) {
    return !parseToSameValue(setting, list, list.stream().map(each -> each + " ").toList());
  }

  private List<String> elements(String list) {
    return values().entrySet().stream()
        .filter(each -> each.getKey().startsWith(list + "["))
        .map(Map.Entry::getValue)
        .toList();
  }

  /* Returns whether both lists are valid for the setting, and mean the same. */
  private static boolean parseToSameValue(
      Setting<?> setting, List<String> some, List<String> others) {
    try {
      return setting.parse(some).equals(setting.parse(others));
    } catch (IllegalArgumentException e) {
      return false; // The value is invalid, which is reported separately.
    }
  }

  /*
   * Returns the texts for the settings to parse. HOCON has notations for an integer that a setting
   * rejects, such as 1e6. Such a text is replaced with the number that HOCON has parsed.
   */
  private Map<String, String> textsToParse(List<Setting<?>> declared) {
    Map<String, String> given = new TreeMap<>(values());
    for (Setting<?> setting : declared) {
      checkText(setting.name(), setting);
      String number = parsedNumbers.get(setting.name());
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

  /**
   * Returns a command with its arguments, which may contain commas; empty if the file contains
   * none.
   */
  public List<String> words(String name) {
    SettingTree value = object.fields.get(name);
    if (value == null) {
      return List.of();
    }
    Collection<SettingTree> list = value.elements.values();
    if (list.isEmpty() || !list.stream().allMatch(SettingTree::isText)) {
      String example =
          isFlat()
              ? "%1$s[0] = java and %1$s[1] = -jar".formatted(qualify(name))
              : "[java, -jar, node.jar]";
      problem(name, qualify(name) + ": write a list, for example " + example + ".");
      return List.of();
    }
    return list.stream().map(SettingTree::asText).toList();
  }

  /** Returns the string values below this section, whose keys are chosen by the user. */
  Map<String, String> texts() {
    Map<String, String> texts = new TreeMap<>();
    object.fields.forEach((name, value) -> addTexts(name, value, texts));
    return texts;
  }

  private void addTexts(String name, SettingTree value, Map<String, String> texts) {
    value.fields.forEach((rest, inner) -> addTexts(name + "." + rest, inner, texts));
    Collection<SettingTree> parts = value.isList ? value.elements.values() : List.of(value);
    if (parts.stream().allMatch(part -> part.written != null)) {
      texts.put(name, String.join(",", parts.stream().map(SettingTree::asText).toList()));
    } else if (value.fields.isEmpty()) {
      problem(name, qualify(name) + ": write a text.");
    }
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
    problems.add(key, object.origin, message);
  }

  /** Reports that this section is valid, but probably a mistake. */
  void warn(String message) {
    problems.warn(key, object.origin, message);
  }

  /** Reports a problem with one key of this section, at the section if the key is missing. */
  public void problem(String name, String message) {
    SettingTree value = object.fields.get(name);
    Object origin = origins.getOrDefault(name, value == null ? null : value.origin);
    problems.add(qualify(name), origin == null ? object.origin : origin, message);
  }

  /**
   * Reports a problem by its full key. A missing key is reported at the line of the entry that
   * needs it.
   */
  public void report(String fullKey, String message) {
    String name =
        fullKey.startsWith(qualify("")) ? fullKey.substring(qualify("").length()) : fullKey;
    SettingTree value = object.fields.get(name); // An object may be in an included file.
    Object fallback = isEntry ? object.origin : (value == null ? null : value.origin);
    problems.add(fullKey, origins.getOrDefault(name, fallback), message);
  }

  private String qualify(String name) {
    return key.isEmpty() ? name : key + "." + name;
  }

  private Section emptySubsection(String name) {
    return new Section(
        qualify(name),
        SettingTree.object(Map.of(), /* origin= */ null),
        /* isEntry= */ false,
        problems);
  }

  private Optional<Section> findSubsection(String name, String example, boolean asEntry) {
    SettingTree value = object.fields.get(name);
    return value == null ? Optional.empty() : asSection(qualify(name), value, example, asEntry);
  }

  private Optional<Section> asSection(
      String fullKey, SettingTree value, String example, boolean asEntry) {
    if (value.isObject && !value.isList && value.written == null) {
      return Optional.of(new Section(fullKey, value, asEntry, problems));
    }
    problems.add(fullKey, value.origin, fullKey + ": write an object, " + example + ".");
    return Optional.empty();
  }

  /** Adds a value and everything below it to {@link #values}, and reports likely mistakes. */
  private void flatten(String name, SettingTree value) {
    value.fields.forEach((rest, each) -> flatten(name + "." + rest, each));
    if (value.written == null && !value.isList) {
      return;
    }
    if (value.isText() && value.parsed == null) {
      String fullKey = qualify(name);
      problems.add(fullKey, value.origin, fullKey + " is null. Give it a value or leave it out.");
    }
    origins.put(name, value.origin);
    warnIfMisread(name, value);
    value.elements.forEach((index, element) -> {
      values.put(name + "[" + index + "]", textOf(name, element));
      warnIfMisread(name + "[" + index + "]", element);
      if (!element.isText()) {
        nestedLists.add(name);
      }
    });
    if (value.elements.isEmpty()) {
      values.put(name, value.isList ? "" : textOf(name, value));
    } else if (value.written != null) {
      String message =
          " is set both as one value and as a list, which wins. Remove one of the two.";
      problems.warn(qualify(name), value.origin, qualify(name) + message);
    }
  }

  private void warnIfMisread(String name, SettingTree value) {
    if (isFlat() && value.written != null) {
      FlatSettings.syntaxWarning(qualify(name), value.written)
          .ifPresent(message -> problems.warn(qualify(name), value.origin, message));
      if (name.contains("command[")) { // A program gets its arguments unchanged.
        FlatSettings.checkVerbatim(qualify(name), value.written, value.origin, problems);
      }
    }
  }

  /* Returns a value as written, except for a name that was parsed as a number: see withNameRule. */
  private String textOf(String name, SettingTree value) {
    String written = value.asText();
    String number = Objects.toString(value.parsed, written);
    if (written.equals(number)) {
      return written;
    }
    if (!nameRule.isName(name, written, number)) {
      parsedNumbers.put(name, number);
      return written;
    }
    originalSpellings.put(name, written);
    String found = "%s = %s without quotes is the number %s, and the name is read as such. ";
    String advice = "To keep it, write \"%3$s\". To change it to \"%2$s\", stop all nodes first.";
    String message =
        (found + problems.quoting(advice)).formatted(qualify(name), Excerpt.of(written), number);
    problems.warn(qualify(name), value.origin, message);
    return number;
  }

  public static String withoutIndex(String name) {
    return INDEX.matcher(name).replaceFirst("");
  }

  /** Reports a duration that is out of bounds. */
  public void requireWithin(Setting<Duration> setting, Duration found, Duration min, Duration max) {
    if (found.compareTo(min) < 0 || found.compareTo(max) > 0) {
      problem(
          setting.name(),
          key()
              + "."
              + setting.name()
              + " = "
              + found.toMillis()
              + "ms: write "
              + min.toMillis()
              + "ms to "
              + max.toMillis()
              + "ms.");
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
