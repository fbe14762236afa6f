package io.primacy.election.service.internal.config;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node in a parsed configuration, independent of the file format: a text, a list or an object. In
 * Java properties, one key can be several of these at once: {@code a = 1} beside {@code a.b = 2}.
 */
public final class SettingTree {

  /**
   * The location of this value in its file. Only the {@link Section.Problems} for that file format
   * can interpret it.
   */
  final @Nullable Object origin;

  final Map<String, SettingTree> fields = new TreeMap<>();
  final Map<Integer, SettingTree> elements = new TreeMap<>();
  boolean isObject;
  boolean isList;

  /** The text as written. Null if this is only a list or an object. */
  @Nullable String written;

  /** The value that the format's parser produced, such as the number 1.1 for {@code 1.10}. */
  @Nullable Object parsed;

  SettingTree(@Nullable Object origin) {
    this.origin = origin;
  }

  public static SettingTree text(String written, @Nullable Object parsed, @Nullable Object origin) {
    SettingTree text = new SettingTree(origin);
    text.written = written;
    text.parsed = parsed;
    return text;
  }

  public static SettingTree object(Map<String, SettingTree> fields, @Nullable Object origin) {
    SettingTree object = new SettingTree(origin);
    object.isObject = true;
    object.fields.putAll(fields);
    return object;
  }

  public static SettingTree list(List<SettingTree> elements, @Nullable Object origin) {
    SettingTree list = new SettingTree(origin);
    list.isList = true;
    elements.forEach(element -> list.elements.put(list.elements.size(), element));
    return list;
  }

  boolean isText() {
    return !isObject && !isList;
  }

  String asText() {
    return written != null ? written : isList ? "[...]" : "{...}";
  }

  /**
   * Removes the empty lists and objects that an application's configuration may contain: those
   * directly under {@code primacy}, and those at any depth in {@code election} and {@code
   * elections}. Call this on the root.
   */
  public void dropEmptyParts() {
    SettingTree primacy = fields.get(FlatSettings.ROOT);
    if (primacy != null) {
      primacy.fields.values().removeIf(SettingTree::isEmpty);
      Stream.of("election", "elections")
          .flatMap(name -> Stream.ofNullable(primacy.fields.get(name)))
          .forEach(SettingTree::prune);
    }
  }

  private void prune() {
    fields.values().removeIf(SettingTree::isEmpty);
    elements.values().removeIf(SettingTree::isEmpty);
    isObject = !fields.isEmpty();
    isList = !elements.isEmpty();
    children().forEach(SettingTree::prune);
  }

  private boolean isEmpty() {
    return written == null && children().allMatch(SettingTree::isEmpty);
  }

  private Stream<SettingTree> children() {
    return Stream.concat(fields.values().stream(), elements.values().stream());
  }
}
