package io.primacy.election.node.config;

import static io.primacy.election.node.config.SourceFiles.refused;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigValue;
import io.primacy.election.ConfigurationException;
import io.primacy.election.service.internal.config.SettingTree;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a HOCON file. If that fails, the error says where and why, without a value that may be a
 * secret.
 */
record ConfigFile(SourceFiles files) {

  /*
   * Matches the text that a syntax error quotes. It is removed, because it may be part of a
   * password.
   */
  private static final Pattern QUOTED = Pattern.compile("'[^']{3,}'|\"[^\"]{3,}\"");
  private static final Pattern LIBRARY_ADVICE =
      Pattern.compile(" \\((?:if you|perhaps|Reserved).*", Pattern.DOTALL);
  private static final Pattern SUBSTITUTION = Pattern.compile("\\$\\{[^}]*}");

  private static final int MAX_DEPTH = ExpandedSize.MAX_DEPTH;

  /** Returns whether the file has valid HOCON syntax, without resolving substitutions. */
  boolean isWellFormed() {
    try {
      files.parse();
      return true;
    } catch (ConfigException | ConfigurationException | StackOverflowError e) {
      return false;
    }
  }

  /** Parses and resolves the whole file. */
  SettingTree parse() {
    return parse(Config::resolve);
  }

  /**
   * Parses an application's file and returns only the key {@code primacy}. Substitutions that only
   * the application's own keys need may remain unresolved.
   *
   * @param wholeFileConsumer receives the whole file, in which only {@code primacy} is resolved
   */
  SettingTree parsePrimacySection(Consumer<Map<String, Object>> wholeFileConsumer) {
    return parse(parsed -> {
      Config primacy = resolvePrimacySection(parsed);
      Map<String, Object> keys = toCollections(parsed.root());
      keys.putAll(primacy.root());
      wholeFileConsumer.accept(keys);
      return primacy;
    });
  }

  private static Config resolvePrimacySection(Config parsed) {
    Config primacy = ConfigFactory.parseString("primacy = ${?primacy}");
    try {
      // The first attempt is lenient: to look up one key of a merged object, the library resolves
      // all its keys, including those that Primacy does not need.
      Config lenient =
          primacy.resolveWith(parsed, ConfigResolveOptions.defaults().setAllowUnresolved(true));
      if (lenient.isResolved()) {
        return lenient;
      }
    } catch (ConfigException e) {
      // Falls through to the strict attempt, whose exception names the failing substitution.
    }
    return primacy.resolveWith(parsed);
  }

  /** Converts an object to nested maps and lists, as far as possible without resolving it. */
  private static Map<String, Object> toCollections(ConfigObject object) {
    Map<String, Object> keys = new TreeMap<>();
    try {
      object.forEach((key, value) -> keys.put(key, toCollections(value)));
    } catch (ConfigException.NotResolved e) {
      // The object is skipped, because its keys depend on an unresolved substitution.
    }
    return keys;
  }

  private static Object toCollections(ConfigValue value) {
    return value instanceof ConfigObject object
        ? toCollections(object)
        : value instanceof ConfigList list
            ? list.stream().map(ConfigFile::toCollections).toList()
            : value;
  }

  private static SettingTree toSettingTree(ConfigValue value) {
    if (value instanceof ConfigObject object) {
      Map<String, SettingTree> fields = new TreeMap<>();
      object.forEach((name, inner) -> fields.put(name, toSettingTree(inner)));
      return SettingTree.object(fields, value.origin());
    }
    if (value instanceof ConfigList list) {
      return SettingTree.list(
          list.stream().map(ConfigFile::toSettingTree).toList(), value.origin());
    }
    // The library keeps a number's original text, but unwrapped() does not return it.
    String written = value.unwrapped() == null ? "null" : value.atKey("text").getString("text");
    return SettingTree.text(written, value.unwrapped(), value.origin());
  }

  private SettingTree parse(Function<Config, Config> resolver) {
    try {
      Config parsed = files.parse().toConfig();
      if (files.isTooLarge()) {
        throw refused(
            files.name()
                + ": the values are too large, because substitutions (${...}) repeat each other."
                + " Write short values directly.");
      }
      Config config = resolver.apply(parsed);
      if (isDeeperThan(MAX_DEPTH, config.root())) {
        throw tooDeep();
      }
      return toSettingTree(config.root());
    } catch (StackOverflowError e) { // The HOCON library recurses for each level of nesting.
      throw tooDeep();
    } catch (ConfigException.UnresolvedSubstitution e) {
      throw refused(
          locationPrefix(e) + describeUnresolved(e) + " Set it in the environment or in the file.");
    } catch (ConfigException e) {
      throw refused(
          files
              .syntaxErrorBefore(files.place(e.origin()))
              .orElse(locationPrefix(e) + "is not HOCON: " + sanitizedMessage(e) + "."));
    }
  }

  private static boolean isDeeperThan(int levels, ConfigValue value) {
    Collection<ConfigValue> inner =
        value instanceof ConfigObject object
            ? object.values()
            : value instanceof ConfigList list ? list : List.of();
    return levels == 0
        ? !inner.isEmpty()
        : inner.stream().anyMatch(each -> isDeeperThan(levels - 1, each));
  }

  private ConfigurationException tooDeep() {
    return refused(
        files.name()
            + ": objects and lists are nested more than "
            + MAX_DEPTH
            + " levels deep. Close each bracket where its part ends.");
  }

  private String locationPrefix(ConfigException e) {
    return files.place(e.origin()) + ": ";
  }

  private static String describeUnresolved(ConfigException e) {
    Matcher matcher = SUBSTITUTION.matcher(String.valueOf(e.getMessage()));
    return (matcher.find() ? matcher.group() : "a substitution") + " has no value.";
  }

  /** Returns the library's message without its location, its advice and any quoted text. */
  private static String sanitizedMessage(ConfigException e) {
    String message = String.valueOf(e.getMessage());
    int start = e.origin() == null ? -1 : message.indexOf(e.origin().description() + ": ");
    String bare =
        start < 0 ? message : message.substring(start + e.origin().description().length() + 2);
    return QUOTED
        .matcher(LIBRARY_ADVICE.matcher(bare).replaceFirst(""))
        .replaceAll("'...'")
        .strip();
  }
}
