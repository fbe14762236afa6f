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
 * Estimates the size of a HOCON file's values after all substitutions are expanded, so that an
 * oversized file can be rejected first. A few lines that refer to each other can grow
 * exponentially, and the HOCON library would expand them until it runs out of memory.
 */
final class ExpandedSize {

  /** The limit in characters, which is far more than a configuration needs. */
  static final long MAX_SIZE = 4L << 20;

  /* The size that each value counts for in addition to its text. */
  private static final int OVERHEAD_PER_VALUE = 50;

  /** The limit for the nesting of objects and lists. */
  static final int MAX_DEPTH = 32;

  private static final Pattern REFERENCE = Pattern.compile("\\$\\{\\??([^}]*)}");

  /**
   * One assignment to a key.
   *
   * @param length the size of its own text
   * @param references for each substitution in the text, the keys that it may refer to
   * @param replaces whether it replaces the key's earlier value instead of adding to it
   */
  private record Part(long length, List<List<String>> references, boolean replaces) {}

  private final NavigableMap<String, List<Part>> parts = new TreeMap<>();
  private final Map<String, Long> sizes = new HashMap<>();
  private final Map<String, Long> descendantSizes = new HashMap<>();
  private final Set<String> lists = new HashSet<>();

  /**
   * Adds the values of a file.
   *
   * @param parentKey the key of the object that includes the file; empty for the main file
   */
  void add(String parentKey, WrittenText written) {
    for (Value value : written.values()) {
      String key = joinKeys(parentKey, value.key());
      boolean isRepeated = value.isElement() || value.isAppended() || isInList(key);
      if (value.shape() == Shape.LIST) {
        lists.add(key);
      }
      parts
          .computeIfAbsent(key, absent -> new ArrayList<>())
          .add(
              new Part(
                  value.text().length() + OVERHEAD_PER_VALUE,
                  references(parentKey, value.text()),
                  !isRepeated && value.shape() != Shape.OBJECT));
    }
  }

  /** Returns whether all values together are too large. */
  boolean isTooLarge() {
    long total = 0;
    for (String key : parts.keySet()) {
      total += size(key);
      if (total > MAX_SIZE) {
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

  /*
   * In an included file, a substitution can mean two keys: HOCON looks it up relative to the
   * including object first, and then from the root.
   */
  private static List<List<String>> references(String parentKey, String text) {
    return REFERENCE
        .matcher(text)
        .results()
        .map(found -> found.group(1).strip().replace("\"", ""))
        .map(key -> parentKey.isEmpty() ? List.of(key) : List.of(joinKeys(parentKey, key), key))
        .toList();
  }

  private static String joinKeys(String parentKey, String key) {
    return parentKey.isEmpty() ? key : parentKey + "." + key;
  }

  private long size(String key) {
    Long cached = sizes.get(key);
    if (cached != null) {
      return cached;
    }
    // The provisional entry ends the recursion if references form a cycle.
    long size = 0;
    sizes.put(key, size);
    for (Part part : parts.getOrDefault(key, List.of())) {
      long added = part.length();
      for (List<String> reference : part.references()) {
        for (String name : reference) {
          added = saturate(added + subtreeSize(name));
        }
      }
      size = part.replaces() ? added : saturate(size + added);
      sizes.put(key, size); // A value can refer to its key's previous value.
    }
    return size;
  }

  /** Returns the size of what a substitution expands to: a key's subtree, or a variable. */
  private long subtreeSize(String key) {
    // The key's own size is not cached with that of its descendants, because it grows while the key
    // itself is being measured.
    long ownSize = size(key);
    Long descendantSize = descendantSizes.get(key);
    if (descendantSize == null) {
      descendantSize = 0L;
      descendantSizes.put(key, descendantSize);
      // '/' follows '.' in ASCII, so this range contains exactly the keys below this key.
      for (String each : parts.subMap(key + ".", key + "/").keySet()) {
        descendantSize = saturate(descendantSize + size(each));
      }
      descendantSizes.put(key, descendantSize);
    }
    String variable = parts.containsKey(key) || descendantSize > 0 ? null : System.getenv(key);
    return saturate(ownSize + descendantSize + (variable == null ? 0 : variable.length()));
  }

  private static long saturate(long size) {
    return Math.min(size, MAX_SIZE + 1);
  }
}
