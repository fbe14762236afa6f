package io.primacy.election.service.internal.config;

import io.primacy.election.ConfigurationException;
import io.primacy.election.ConfigurationException.Problem;
import io.primacy.election.internal.TrailingComment;
import io.primacy.election.spi.Excerpt;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts Primacy's part of an application's configuration to a {@link SettingTree}. The input can
 * mix nested maps with keys such as {@code primacy.elections[0].priority}.
 */
public final class FlatSettings {

  public static final String ROOT = "primacy";

  /** Ends the recursion in a map that contains itself, which YAML's anchors can produce. */
  private static final int MAX_DEPTH = 32;

  private static final Pattern ELEMENT = Pattern.compile("(.+)\\[(\\d{1,9})]");

  /** The sections whose keys are names chosen by the user, which must not be split at dots. */
  private static final Set<String> SECTIONS_WITH_NAMED_ENTRIES =
      Set.of("primacy.health.checks", "primacy.database.servers");

  /** Matches quotes, variables, "~/" and trailing comments, which properties take literally. */
  private static final Pattern UNINTERPRETED_SYNTAX =
      Pattern.compile("^\\s*([\"'$]|~/)|\\$\\{|\\s(#|!|//)");

  private final Map<String, Object> values = new TreeMap<>();
  private final SettingTree root = new SettingTree(null);
  private final List<Problem> problems = new ArrayList<>();
  private final Map<String, ?> origins;

  /**
   * @param origins where each key is written, if that is known
   * @throws ConfigurationException if a value is null, or is set twice
   */
  public FlatSettings(Map<String, ?> settings, Map<String, ?> origins) {
    this.origins = origins;
    settings.forEach((key, value) -> {
      if (isIn(ROOT, key)) {
        add(key, descend(root, key, key), value, 0);
      }
    });
    if (!problems.isEmpty()) {
      throw ConfigurationException.of(problems);
    }
    root.dropEmptyParts();
  }

  private void add(String key, SettingTree tree, @Nullable Object value, int depth) {
    if (depth > MAX_DEPTH) {
      throw new ConfigurationException(
          List.of(
              Excerpt.of(key) + " is nested too deeply. Check that it does not contain itself."));
    }
    if (value instanceof Map<?, ?> map) {
      tree.isObject = true;
      map.forEach((name, inner) -> {
        String path = String.valueOf(name);
        boolean isName = SECTIONS_WITH_NAMED_ENTRIES.contains(key) && inner instanceof Map;
        add(
            key + "." + path,
            isName ? field(tree, path, key) : descend(tree, path, key),
            inner,
            depth + 1);
      });
    } else if (value instanceof Collection<?> list) {
      tree.isList = true;
      int index = 0;
      for (Object inner : list) {
        add(key + "[" + index + "]", element(tree, index, key), inner, depth + 1);
        index++;
      }
    } else if (value == null) {
      problems.add(new Problem(key, key + " is null. Give it a value or leave it out."));
    } else if (values.put(key, value) != null || tree.written != null) {
      problems.add(new Problem(key, key + " is set twice. Remove one of the two."));
    } else {
      tree.written = value.toString();
      tree.parsed = value;
    }
  }

  /** Returns the node at a path such as {@code elections[0].name}, creating any missing nodes. */
  private SettingTree descend(SettingTree start, String path, String key) {
    SettingTree tree = start;
    for (String name : path.split("\\.", MAX_DEPTH)) {
      Matcher indexed = ELEMENT.matcher(name);
      tree =
          indexed.matches()
              ? element(field(tree, indexed.group(1), key), Integer.parseInt(indexed.group(2)), key)
              : field(tree, name, key);
    }
    return tree;
  }

  private SettingTree field(SettingTree object, String name, String key) {
    object.isObject = true;
    return object.fields.computeIfAbsent(name, absent -> new SettingTree(origins.get(key)));
  }

  private SettingTree element(SettingTree list, int index, String key) {
    list.isList = true;
    return list.elements.computeIfAbsent(index, absent -> new SettingTree(origins.get(key)));
  }

  public SettingTree root() {
    return root;
  }

  /** Returns the section {@code primacy}, ignoring any value that this key itself has. */
  public Section primacy(Section.Problems found) {
    SettingTree keys = SettingTree.object(field(root, ROOT, ROOT).fields, null);
    return Section.root(SettingTree.object(Map.of(ROOT, keys), null), found).section(ROOT, "");
  }

  /** Returns the values by their full keys. */
  public Map<String, Object> values() {
    return values;
  }

  /**
   * Reports a password or similar value that was not parsed as a string, or has trailing
   * whitespace. A failed login would not reveal either mistake.
   */
  public static void checkVerbatim(
      String key, @Nullable Object value, @Nullable Object origin, Section.Problems problems) {
    if (value instanceof Number || value instanceof Boolean) { // A parser turns 0815 into 815.
      problems.add(key, origin, key + " must be a string. Put it in quotes.");
    } else if (value instanceof String text && (text.endsWith(" ") || text.endsWith("\t"))) {
      problems.warn(
          key,
          origin,
          key
              + ": the spaces at the end belong to this value. Remove them if you did not mean them.");
    }
  }

  /** Returns a warning if a value contains syntax that Java properties take literally. */
  public static Optional<String> syntaxWarning(String key, String value) {
    return directorySyntaxWarning(key, value).or(() -> TrailingComment.warning(key, value));
  }

  /** Returns a warning if a directory path contains syntax that Java properties take literally. */
  public static Optional<String> directorySyntaxWarning(String key, String value) {
    return (key.endsWith("-dir") || key.endsWith(".directory"))
            && UNINTERPRETED_SYNTAX.matcher(value).find()
        ? Optional.of(
            key
                + ": the quotes, variable or comment in this value are taken literally, so the path"
                + " may be relative to the working directory. Write only the path. If the directory"
                + " already has data, stop the node and move the data first.")
        : Optional.empty();
  }

  /** Returns whether a key is the section itself, or lies below it. */
  public static boolean isIn(String section, String key) {
    return key.equals(section) || key.startsWith(section + ".") || key.startsWith(section + "[");
  }
}
