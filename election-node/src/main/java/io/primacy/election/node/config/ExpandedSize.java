package io.primacy.election.node.config;

import io.primacy.election.node.config.WrittenText.Shape;
import io.primacy.election.node.config.WrittenText.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Estimates the size of the values after all substitutions are expanded. A few lines that refer to
 * each other can expand beyond any heap, and the HOCON library would try.
 */
final class ExpandedSize {

  /** Far more than a configuration needs. */
  static final long LARGEST = 4L << 20;

  /* What a value costs in addition to its text. */
  private static final int EACH = 50;

  /** The limit for the nesting of objects and lists. */
  static final int MAX_DEPTH = 32;

  private static final Pattern REFERENCE = Pattern.compile("\\$\\{\\??([^}]*)}");

  /** A part of a value: its own characters, and the keys that it refers to. */
  private record Part(long length, List<List<String>> references, boolean replaces) {}

  private final NavigableMap<String, List<Part>> parts = new TreeMap<>();
  private final Map<String, Long> sizes = new HashMap<>();
  private final Map<String, Long> sizesWithInner = new HashMap<>();
  private final Set<String> lists = new HashSet<>();

  /**
   * Adds the values of a file.
   *
   * @param outer the key of the object that includes the file; empty for the main file
   */
  void add(String outer, WrittenText written) {
    for (Value value : written.values()) {
      String key = below(outer, value.key());
      boolean isRepeated = value.isElement() || value.isAdded() || isInList(key);
      if (value.shape() == Shape.LIST) {
        lists.add(key);
      }
      parts
          .computeIfAbsent(key, absent -> new ArrayList<>())
          .add(
              new Part(
                  value.text().length() + EACH,
                  references(outer, value.text()),
                  !isRepeated && value.shape() != Shape.OBJECT));
    }
  }

  /** Whether all values together are too large. */
  boolean isTooLarge() {
    long all = 0;
    for (String key : parts.keySet()) {
      all += size(key);
      if (all > LARGEST) {
        return true;
      }
    }
    return false;
  }

  private boolean isInList(String key) {
    int dot = key.indexOf('.');
    for (int level = 0; dot > 0 && level < MAX_DEPTH; level++) {
      if (lists.contains(key.substring(0, dot))) {
        return true;
      }
      dot = key.indexOf('.', dot + 1);
    }
    return false;
  }

  /* In an included file, a key is first relative to the object that includes it. */
  private static List<List<String>> references(String outer, String text) {
    return REFERENCE
        .matcher(text)
        .results()
        .map(found -> found.group(1).strip().replace("\"", ""))
        .map(key -> outer.isEmpty() ? List.of(key) : List.of(below(outer, key), key))
        .toList();
  }

  private static String below(String outer, String key) {
    return outer.isEmpty() ? key : outer + "." + key;
  }

  private long size(String key) {
    Long known = sizes.get(key);
    if (known != null) {
      return known;
    }
    long size = 0;
    sizes.put(key, size);
    for (Part part : parts.getOrDefault(key, List.of())) {
      long added = part.length();
      for (List<String> reference : part.references()) {
        for (String name : reference) {
          added = atMost(added + sizeWithInner(name));
        }
      }
      size = part.replaces() ? added : atMost(size + added);
      sizes.put(key, size); // A value can refer to its key's previous value.
    }
    return size;
  }

  private long sizeWithInner(String key) {
    // Do not cache this, because it grows while the key itself is being measured.
    long own = size(key);
    Long inner = sizesWithInner.get(key);
    if (inner == null) {
      inner = 0L;
      sizesWithInner.put(key, inner);
      for (String each : parts.subMap(key + ".", key + "/").keySet()) {
        inner = atMost(inner + size(each));
      }
      sizesWithInner.put(key, inner);
    }
    String variable = parts.containsKey(key) || inner > 0 ? null : System.getenv(key);
    return atMost(own + inner + (variable == null ? 0 : variable.length()));
  }

  private static long atMost(long size) {
    return Math.min(size, LARGEST + 1);
  }
}
