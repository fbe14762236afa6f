package io.primacy.election.service;

import io.primacy.election.ConfigurationException;
import io.primacy.election.ConfigurationException.Problem;
import io.primacy.election.spi.Excerpt;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Primacy's part of an application's configuration, flattened to keys such as {@code
 * primacy.elections[0].priority}.
 */
final class FlatSettings {

  static final String ROOT = "primacy";

  /** Ends the recursion in a map that contains itself, which YAML's anchors can produce. */
  private static final int MAX_DEPTH = 32;

  private final Map<String, Object> values = new TreeMap<>();
  private final List<Problem> problems = new ArrayList<>();

  private FlatSettings() {}

  static FlatSettings of(Map<?, ?> settings) {
    FlatSettings flat = new FlatSettings();
    withDefaults(settings)
        .forEach(
            (key, value) -> {
              if (isIn(ROOT, String.valueOf(key))) {
                flat.add(String.valueOf(key), value, 0);
              }
            });
    if (!flat.problems.isEmpty()) {
      throw ConfigurationException.of(flat.problems);
    }
    return flat;
  }

  /* The Map methods of Properties do not see its defaults. */
  private static Map<?, ?> withDefaults(Map<?, ?> settings) {
    Map<Object, Object> all = new HashMap<>(settings);
    if (settings instanceof Properties properties) {
      properties
          .stringPropertyNames()
          .forEach(key -> all.putIfAbsent(key, properties.getProperty(key)));
    }
    return all;
  }

  private void add(String key, @Nullable Object value, int depth) {
    if (depth > MAX_DEPTH) {
      throw new ConfigurationException(
          List.of(
              Excerpt.of(key) + " is nested too deeply. Check that it does not contain itself."));
    }
    if (value instanceof Map<?, ?> map) {
      map.forEach((name, inner) -> add(key + "." + name, inner, depth + 1));
    } else if (value instanceof Collection<?> list) {
      int index = 0;
      for (Object element : list) {
        add(key + "[" + index++ + "]", element, depth + 1);
      }
    } else if (value == null) {
      problems.add(new Problem(key, key + " is null. Give it a value or leave it out."));
    } else if (values.put(key, value) != null) {
      problems.add(new Problem(key, key + " is set twice. Remove one of the two."));
    }
  }

  /** The values at and below a key, by their full keys. */
  Map<String, String> section(String section) {
    Map<String, String> found = new TreeMap<>();
    values.forEach(
        (key, value) -> {
          if (isIn(section, key)) {
            found.put(key, value.toString());
          }
        });
    return found;
  }

  /** Whether the application's parser has converted a value, so that its spelling is lost. */
  boolean wasConverted(String key) {
    return values.get(key) instanceof Number || values.get(key) instanceof Boolean;
  }

  static boolean isIn(String section, String key) {
    return key.equals(section) || key.startsWith(section + ".") || key.startsWith(section + "[");
  }
}
