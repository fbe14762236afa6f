package io.primacy.election.spi;

import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.internal.text.Nearest;
import io.primacy.election.internal.text.Secrets;
import io.primacy.election.internal.text.ValueChecks;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The validated values of the settings that a provider declares. An instance guarantees that all
 * required values are present and well-formed.
 *
 * <p>Immutable. {@link #toString} hides secrets.
 */
public final class Settings {

  private static final Pattern LIST_ELEMENT_KEY = Pattern.compile("(.+)\\[(\\d{1,9})]");

  private final Map<String, Setting<?>> declared;
  private final Map<String, Object> values;
  private final Map<String, String> passedThrough;

  private Settings(
      Map<String, Setting<?>> declared,
      Map<String, Object> values,
      Map<String, String> passedThrough) {
    this.declared = declared;
    this.values = values;
    this.passedThrough = passedThrough;
  }

  /**
   * Checks raw values against declarations.
   *
   * @param prefix the prefix of each key, for the messages: {@code "election.zookeeper."}
   * @param declarations the known settings
   * @param raw the values by key, without the prefix. The values of a list can have keys of their
   *     own, as in Java properties: {@code servers[0]}, {@code servers[1]}
   * @param problems receives one sentence for each error; unchanged if there is none
   * @return the values; only to be used when no problem was added
   */
  public static Settings check(
      String prefix,
      List<Setting<?>> declarations,
      Map<String, String> raw,
      List<String> problems) {
    return check(prefix, declarations, raw, (_, message) -> problems.add(message));
  }

  /**
   * Checks raw values against declarations, and reports each problem with its key.
   *
   * @param problems receives the full key and one sentence for each error
   */
  public static Settings check(
      String prefix,
      List<Setting<?>> declarations,
      Map<String, String> raw,
      BiConsumer<String, String> problems) {
    Map<String, Setting<?>> declared = new LinkedHashMap<>();
    declarations.forEach(setting -> declared.put(setting.name(), setting));
    Map<String, Object> values = new TreeMap<>();
    Map<String, String> passedThrough = new TreeMap<>();
    Map<String, Written> written = groupListElements(prefix, raw, problems);
    written.forEach((key, value) -> {
      Setting<?> setting = declared.get(key);
      if (setting != null && !setting.isPassThrough()) {
        parse(prefix, setting, value, values, problems);
      } else {
        passThroughOf(key, declarations)
            .ifPresentOrElse(
                options -> {
                  value.isAccepted(options, prefix + key, problems);
                  passedThrough.put(key, value.withoutSpaces(options, key).text());
                },
                () -> problems.accept(prefix + key, unknownKeyMessage(prefix, key, declared)));
      }
    });
    for (Setting<?> setting : declarations) {
      if (setting.isRequired() && !written.containsKey(setting.name())) {
        String key = prefix + setting.name();
        problems.accept(key, key + " is missing (" + setting.meaning() + ").");
      }
    }
    return new Settings(declared, values, passedThrough);
  }

  /** Returns the value of a setting that is required or has a default. */
  public <T> T get(Setting<T> setting) {
    return find(setting)
        .orElseThrow(() -> new IllegalArgumentException(setting.name() + " has no value"));
  }

  /** Returns the value of a setting, its default, or empty. */
  @SuppressWarnings("unchecked") // The parser of the setting with this name created the value.
  public <T> Optional<T> find(Setting<T> setting) {
    Object value = values.get(setting.name());
    return value != null ? Optional.of((T) value) : setting.defaultValue();
  }

  /** Returns the values under a pass-through setting, with its name removed from the keys. */
  public Map<String, String> below(Setting<String> passThrough) {
    String start = passThrough.name() + ".";
    Map<String, String> found = new LinkedHashMap<>();
    passedThrough.forEach((key, value) -> {
      if (key.startsWith(start)) {
        found.put(key.substring(start.length()), value);
      }
    });
    return found;
  }

  /** Returns the values in effect, one per line as {@code name = value}; secrets as {@code ***}. */
  @Override
  public String toString() {
    List<String> lines = new ArrayList<>();
    for (Setting<?> setting : declared.values()) {
      find(setting)
          .ifPresent(v ->
              lines.add(
                  setting.name()
                      + " = "
                      + (setting.isSecret() ? "***" : Secrets.redactAny(v.toString()))));
    }
    passedThrough.keySet().forEach(key -> lines.add(key + " = ***"));
    return String.join("\n", lines);
  }

  /** The configured value of one key: a string or a list. */
  private record Written(List<String> values, boolean isList) {

    String text() {
      return String.join(",", values);
    }

    <T> T parse(Setting<T> setting) {
      return isList ? setting.parse(values) : setting.parse(values.getFirst());
    }

    Written withoutSpaces(Setting<?> setting, String key) {
      return ValueChecks.keepsSpaces(setting, key)
          ? this
          : new Written(values.stream().map(String::strip).toList(), isList);
    }

    /** Reports text that is not what it seems to be, and returns whether there is none. */
    boolean isAccepted(Setting<?> setting, String key, BiConsumer<String, String> problems) {
      Optional<String> cure =
          values.stream().flatMap(each -> ValueChecks.problem(setting, each).stream()).findFirst();
      cure.ifPresent(text -> problems.accept(key, key + ": " + text + "."));
      return cure.isEmpty();
    }
  }

  private static Map<String, Written> groupListElements(
      String prefix, Map<String, String> raw, BiConsumer<String, String> problems) {
    Map<String, Written> written = new TreeMap<>();
    Map<String, Map<Integer, String>> lists = new TreeMap<>();
    raw.forEach((key, value) -> {
      Matcher element = LIST_ELEMENT_KEY.matcher(key);
      if (element.matches()) {
        lists
            .computeIfAbsent(element.group(1), list -> new TreeMap<>())
            .put(Integer.valueOf(element.group(2)), value);
      } else {
        written.put(key, new Written(List.of(value), /* isList= */ false));
      }
    });
    lists.forEach((key, values) -> {
      if (written.put(key, new Written(List.copyOf(values.values()), /* isList= */ true)) != null) {
        problems.accept(
            prefix + key,
            prefix + key + " is set both as one value and as a list. Remove one of the two.");
      }
    });
    return written;
  }

  private static void parse(
      String prefix,
      Setting<?> setting,
      Written written,
      Map<String, Object> values,
      BiConsumer<String, String> problems) {
    String key = prefix + setting.name();
    try {
      if (written.isAccepted(setting, key, problems)) {
        values.put(setting.name(), written.withoutSpaces(setting, key).parse(setting));
      }
    } catch (IllegalArgumentException e) {
      String raw = written.text();
      boolean isSecret = setting.isSecret() || !Secrets.redactValue(raw).equals(raw);
      String shown = isSecret ? "***" : "'" + Excerpt.of(raw.strip()) + "'";
      String reason = String.valueOf(e.getMessage());
      String fullStop = reason.endsWith(".") ? "" : ".";
      problems.accept(key, key + " = " + shown + ": " + reason + fullStop);
    }
  }

  private static Optional<Setting<?>> passThroughOf(String key, List<Setting<?>> declarations) {
    return declarations.stream()
        .filter(setting ->
            setting.isPassThrough()
                && key.startsWith(setting.name() + ".")
                && key.length() > setting.name().length() + 1)
        .findFirst();
  }

  private static String unknownKeyMessage(
      String prefix, String key, Map<String, Setting<?>> declared) {
    List<String> known =
        declared.values().stream()
            .map(setting -> setting.name() + (setting.isPassThrough() ? ".<key>" : ""))
            .toList();
    String all = known.isEmpty() ? "none" : String.join(", ", known);
    String hint =
        Nearest.to(key, known)
            .map(name -> " Closest: " + prefix + name + ".")
            .orElse(" There are: " + all + ".");
    return prefix + Excerpt.of(key) + " is not a setting." + hint;
  }
}
