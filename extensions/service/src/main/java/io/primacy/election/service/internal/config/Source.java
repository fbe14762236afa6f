package io.primacy.election.service.internal.config;

import io.primacy.election.ConfigurationException;
import io.primacy.election.internal.admin.DeclaredKey;
import io.primacy.election.internal.text.ConfigLimits;
import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.spi.ElectionProvider;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file's or an application's settings as one map from key to {@link Value}, whatever their format
 * was. These three all yield the key {@code primacy.elections[0].priority}:
 *
 * <pre>
 * primacy { elections = [ { priority = 10 } ] }
 * primacy.elections[0].priority = 10
 * Primacy.Elections[0].Priority = 10
 * </pre>
 *
 * <p>Names that the user chooses, and the options of libraries, keep their letter case.
 */
public final class Source {

  public static final String ROOT = "primacy";

  private static final String ELECTION = "primacy.election.";
  private static final Pattern OURS = Pattern.compile("(?i)primacy($|[.\\[])");

  /** The objects whose keys are names, which may contain dots. */
  private static final String NAMED = "(?i)primacy\\.(?:health\\.checks|database\\.servers)";

  /** Groups 2 and 4 keep their case. */
  private static final Pattern CHOSEN_BY_USER =
      Pattern.compile(
          "(?i)(%s\\.)(\"[^\"]*\"|[^.]*)(\\.properties\\.|.*)(.*)".formatted(NAMED),
          Pattern.DOTALL);

  private static final Pattern ATTRIBUTE =
      Pattern.compile("(?is)(primacy\\.elections(?:\\[\\d+]|\\.\\d+)\\.attributes\\.)(.*)()()");

  /* Anchors and substitutions can repeat a short text billions of times. */
  private static final long MAX_CHARACTERS = 16L * ConfigLimits.MAX_BYTES;

  /** What the objects of one key cost in addition to its text. */
  private static final int OVERHEAD = 30;

  private final NavigableMap<String, Value> values = new TreeMap<>();
  private final Map<String, Value> others = new TreeMap<>();
  private final Map<String, String> spellings = new HashMap<>();
  private final Set<Object> visitedOthers = Collections.newSetFromMap(new IdentityHashMap<>());
  private final BiFunction<String, @Nullable Object, Value> leaves;
  private final Supplier<List<ElectionProvider>> stores;
  private final Problems problems;
  private long characters;

  /**
   * @param settings flat keys, nested maps and lists, or a mix
   * @param leaves converts what is neither a map nor a list with content, given its key as written
   * @throws ConfigurationException if the settings exceed a limit
   */
  public Source(
      Map<String, ?> settings,
      BiFunction<String, @Nullable Object, Value> leaves,
      Supplier<List<ElectionProvider>> stores,
      Problems problems) {
    this.leaves = leaves;
    this.stores = stores;
    this.problems = problems;
    settings.forEach((key, value) -> add(key, value, 0));
  }

  public static boolean isOurs(String key) {
    return OURS.matcher(key).lookingAt();
  }

  /** Returns whether a key is the section itself, or lies below it. */
  public static boolean isIn(String section, String key) {
    return key.equals(section) || key.startsWith(section + ".") || key.startsWith(section + "[");
  }

  /** Returns Primacy's values, by their full keys in the declared spelling. */
  public Map<String, Value> values() {
    return Collections.unmodifiableMap(values);
  }

  /** Returns the values outside {@code primacy}, by their keys as written. */
  public Map<String, Value> others() {
    return others;
  }

  /** Returns how one of the keys of {@link #values} is written. */
  public String spelling(String key) {
    return spellings.getOrDefault(key, key);
  }

  public Supplier<List<ElectionProvider>> stores() {
    return stores;
  }

  public Problems problems() {
    return problems;
  }

  /** Returns the section {@code primacy}. */
  public Section primacy() {
    return new Section("", values, problems.source(), problems).section(ROOT, "primacy { ... }");
  }

  public void removeIf(Predicate<String> key) {
    values.keySet().removeIf(key);
  }

  public void putIfAbsent(String key, Value value) {
    values.putIfAbsent(key, value);
  }

  /** Removes the empty sections and lists that an application's framework may supply. */
  public void removeEmptyParts() {
    values
        .entrySet()
        .removeIf(each ->
            (each.getValue().isEmptyObject() || each.getValue().isEmptyList())
                && each.getKey()
                    .matches("primacy(\\.election.*|\\.[^.]+(\\.checks|\\.servers)?)?"));
  }

  private void add(String key, @Nullable Object value, int depth) {
    boolean isOurs = isOurs(key);
    boolean hasParts =
        value instanceof Map<?, ?> map
            ? !map.isEmpty()
            : value instanceof Collection<?> list && !list.isEmpty();
    characters += key.length() + OVERHEAD;
    if (!isOurs && (exceedsLimit(depth) || (hasParts && !visitedOthers.add(value)))) {
      return; // The application's own settings may be of any size, and may contain themselves.
    }
    if (exceedsLimit(depth)) {
      String reason =
          depth > ConfigLimits.MAX_DEPTH
              ? ConfigLimits.TOO_DEEP + ". Check its brackets, and that it does not contain itself."
              : "has too many values, counting those that are repeated. Remove some.";
      String section = Excerpt.of(key.replaceFirst("(?s)^([^.]*\\.[^.\\[]*).*", "$1"));
      throw new ConfigurationException(List.of(problems.source().describe(section + " " + reason)));
    }
    switch (value) {
      case Map<?, ?> map when hasParts ->
          map.forEach(
              (name, inner) -> add(keyOf(key, String.valueOf(name), inner), inner, depth + 1));
      case Collection<?> list when hasParts -> {
        int index = 0;
        for (Object inner : list) {
          add(key + "[" + index++ + "]", inner, depth + 1);
        }
      }
      case null, default -> put(key, leaves.apply(key, value), isOurs);
    }
  }

  private boolean exceedsLimit(int depth) {
    return depth > ConfigLimits.MAX_DEPTH || characters > MAX_CHARACTERS;
  }

  private static String keyOf(String parent, String name, @Nullable Object value) {
    boolean needsQuotes = name.contains(".") && value instanceof Map && parent.matches(NAMED);
    return parent + "." + (needsQuotes ? '"' + name + '"' : name);
  }

  private void put(String written, Value value, boolean isOurs) {
    if (!isOurs) {
      others.put(written, value);
      return;
    }
    String key = declaredSpelling(written);
    Value other = values.put(key, value);
    if (other == null || key.equals(written)) {
      spellings.put(key, written);
    }
    if (value.parsed() == null) {
      problems.addCause(key, value.origin(), key + " is null. Give it a value or leave it out.");
    } else if (other != null && !Objects.equals(other.parsed(), value.parsed())) {
      problems.addCause(key, value.origin(), key + " is set twice. Remove one of the two.");
    }
  }

  private String declaredSpelling(String key) {
    String lowerCase = key.toLowerCase(Locale.ROOT);
    if (lowerCase.equals(key)) {
      return key;
    }
    if (lowerCase.startsWith(ELECTION)) {
      String rest = key.substring(ELECTION.length());
      return ELECTION + DeclaredKey.find(rest, stores).map(DeclaredKey::key).orElse(rest);
    }
    for (Pattern pattern : List.of(CHOSEN_BY_USER, ATTRIBUTE)) {
      Matcher parts = pattern.matcher(key);
      if (parts.matches()) {
        return parts.group(1).toLowerCase(Locale.ROOT)
            + parts.group(2)
            + parts.group(3).toLowerCase(Locale.ROOT)
            + parts.group(4);
      }
    }
    return lowerCase;
  }
}
