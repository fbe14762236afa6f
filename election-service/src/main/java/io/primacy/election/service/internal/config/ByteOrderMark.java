package io.primacy.election.service.internal.config;

import io.primacy.election.ConfigurationException;
import io.primacy.election.spi.Excerpt;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Handles settings from a properties file that begins with a byte-order mark. {@link Properties}
 * treats the mark as part of the first key, which <i>hides</i> that property.
 *
 * <p>Nodes of older releases ignore the hidden property. If it sets the namespace, for example, a
 * node that applied it would lead at the same time as one of them. So the hidden property is
 * applied only if no node could start without it.
 */
public final class ByteOrderMark {

  /** Matches the mark, whether the file was decoded as UTF-8 or as ISO 8859-1. */
  private static final Pattern MARK = Pattern.compile("^(?:\\uFEFF|\\u00EF\\u00BB\\u00BF)");

  private final Map<String, Object> visible = new TreeMap<>();
  private final Map<String, Object> hidden = new TreeMap<>();

  public ByteOrderMark(Map<?, ?> settings) {
    settings.forEach((key, value) -> visible.put(String.valueOf(key), value));
    if (settings instanceof Properties properties) { // Its Map methods do not see its defaults.
      properties
          .stringPropertyNames()
          .forEach(key -> visible.putIfAbsent(key, properties.getProperty(key)));
    }
    Map<String, Object> marked = new TreeMap<>();
    for (String key : List.copyOf(visible.keySet())) {
      String bare = strip(key);
      // If the first line is indented, the mark alone is the key and the line is its value.
      if (bare.isEmpty() && !key.isEmpty()) {
        String[] line = String.valueOf(visible.remove(key)).split("\\s*[=:\\s]\\s*", 2);
        marked.put(line[0], line.length > 1 ? line[1] : "");
      } else if (!bare.equals(key)) {
        marked.put(bare, visible.remove(key));
      }
    }
    marked.forEach((key, value) -> {
      if (!FlatSettings.isIn(FlatSettings.ROOT, key)) {
        visible.putIfAbsent(key, value);
      }
    });
    hidden.putAll(new FlatSettings(marked, Map.of()).values());
    hidden.keySet().removeAll(visible.keySet()); // A later line wins anyway.
  }

  public static String strip(String key) {
    return MARK.matcher(key).replaceFirst("");
  }

  public static String warning(String key) {
    return Excerpt.of(key)
        + " is ignored, because a byte-order mark precedes it. Save the file as UTF-8 without that mark."
        + MisplacedKeys.CAUTION;
  }

  /** Returns the settings, including the hidden property. */
  public Map<String, Object> all() {
    Map<String, Object> all = new TreeMap<>(visible);
    all.putAll(hidden);
    return all;
  }

  /**
   * Applies the reader to the visible settings, and reports the hidden key as ignored. Includes the
   * hidden property instead if it is essential, or if the reader rejects the settings without it.
   */
  public <T> T read(Function<Map<String, Object>, T> reader, Consumer<String> ignoredKeys) {
    if (hidden.isEmpty() || hidesEssential()) {
      return reader.apply(all());
    }
    try {
      T read = reader.apply(visible);
      hidden.keySet().forEach(ignoredKeys);
      return read;
    } catch (ConfigurationException e) {
      return reader.apply(all());
    }
  }

  /*
   * Returns whether the node needs the hidden property to open its store, even though a reader may
   * accept the settings without it.
   */
  private boolean hidesEssential() {
    Map<String, Object> values = new FlatSettings(visible, Map.of()).values();
    Function<String, String> value =
        name -> String.valueOf(values.getOrDefault("primacy.election." + name, "")).strip();
    Predicate<String> hides = name -> hidden.containsKey("primacy.election." + name);
    Predicate<String> lacks =
        name ->
            values.keySet().stream()
                .noneMatch(key -> FlatSettings.isIn("primacy.election." + name, key));
    String store = value.apply("provider").toLowerCase(Locale.ROOT);
    String id = value.apply(lacks.test(store + ".id") ? "node" : store + ".id");
    // The voters of an embedded store are listed in "members" as id=address, separated by commas.
    boolean isVoter =
        !value.apply(store + ".role").equalsIgnoreCase("client")
            && ("," + value.apply(store + ".members")).replace(" ", "").contains("," + id + "=");
    boolean hidesSafetyOverride =
        hides.test(store + ".allow-two-voters") || hides.test(store + ".insecure");
    return (hides.test("node") && lacks.test("application"))
        || (hidesSafetyOverride && hiddenValueEquals("true"))
        || (hides.test("raft.members") && lacks.test("raft.connect"))
        || (isVoter && (hides.test("raft.log-dir") || hides.test("atomix.data-dir")));
  }

  private boolean hiddenValueEquals(String text) {
    return hidden.values().stream()
        .allMatch(each -> each.toString().strip().equalsIgnoreCase(text));
  }
}
