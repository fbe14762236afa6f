package io.primacy.election.node.config;

import static io.primacy.election.node.config.ConfigFile.refused;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Providers;
import io.primacy.election.internal.text.ConfigLimits;
import io.primacy.election.service.internal.config.Origin;
import io.primacy.election.service.internal.config.Problems;
import io.primacy.election.service.internal.config.Source;
import io.primacy.election.service.internal.config.Value;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads a HOCON file. If that fails, the error says where and why, without a value that may be a
 * secret. Only Primacy's part is resolved, because an application's own keys may need variables
 * that a command does not have.
 */
final class HoconFile {

  private static final Pattern SUBSTITUTION = Pattern.compile("\\$\\{[^}]*}");

  private final HoconIncludes files;

  /** The values before they are resolved, which still know the line of a variable. */
  private final Map<String, Value> unresolved = new HashMap<>();

  HoconFile(Path file) {
    files = new HoconIncludes(file);
  }

  /**
   * @param variables replace the environment variables of the same names
   */
  Source read(Providers providers, Map<String, String> variables) {
    try {
      Config parsed = parse();
      Map<String, Object> settings = new TreeMap<>();
      parsed.root().forEach((key, value) -> settings.put(key, unresolved(key, value, 1)));
      Config scope = parsed.withFallback(asConfig(variables));
      for (String key : parsed.root().keySet()) {
        if (Source.isOurs(key)) {
          settings.remove(key);
          settings.putAll(resolve(ConfigUtil.joinPath(key), scope).root());
        }
      }
      return new Source(
          settings, this::value, providers::available, new Problems(files.place(null)));
    } catch (ConfigException.UnresolvedSubstitution e) {
      Matcher name = SUBSTITUTION.matcher(String.valueOf(e.getMessage()));
      throw refusedAt(
          e.origin(),
          (name.find() ? name.group() : "a substitution")
              + " has no value. Set it in the environment or in the file.");
    } catch (ConfigException e) {
      throw refusedAt(
          e.origin(),
          "is not HOCON: "
              + sanitizedMessage(e)
              + ". Check the brackets, and put a value with special characters in double quotes"
              + " (\"...\").");
    } catch (StackOverflowError _) { // The library recurses for each link of such a chain.
      throw refusedAt(
          null, "too many values build on each other with += or ${...}. Write them directly.");
    }
  }

  private Config parse() {
    try {
      return files.parse().toConfig();
    } catch (StackOverflowError _) { // The library recurses for each level of nesting.
      throw tooDeep();
    }
  }

  /* A variable with a name like primacy.election.node must not become a setting. */
  private static Config asConfig(Map<String, String> variables) {
    Properties properties = new Properties();
    properties.putAll(variables);
    properties.keySet().removeIf(name -> Source.isOurs(name.toString()));
    return ConfigFactory.parseProperties(properties);
  }

  private static Config resolve(String path, Config scope) {
    Config part = ConfigFactory.parseString("%s = ${?%1$s}".formatted(path));
    try {
      // The first attempt is lenient: to look up one key of a merged object, the library resolves
      // all its keys, including those that Primacy does not need.
      Config lenient =
          part.resolveWith(scope, ConfigResolveOptions.defaults().setAllowUnresolved(true));
      if (lenient.isResolved()) {
        return lenient;
      }
    } catch (ConfigException _) {
      // Falls through to the strict attempt, whose exception names the failing substitution.
    }
    return part.resolveWith(scope);
  }

  /**
   * Converts a value to maps, lists and {@link Value}s, as far as possible without resolving it.
   */
  private Object unresolved(String key, ConfigValue value, int depth) {
    if (depth > ConfigLimits.MAX_DEPTH) {
      throw tooDeep();
    }
    try {
      return switch (value) {
        case ConfigObject object -> {
          Map<String, Object> fields = new TreeMap<>();
          object.forEach((name, inner) ->
              fields.put(name, unresolved(shortened(key) + "." + name, inner, depth + 1)));
          yield fields.isEmpty() ? value(key, value) : fields;
        }
        case ConfigList list ->
            list.stream().map(inner -> unresolved(key, inner, depth + 1)).toList();
        default -> value(key, value);
      };
    } catch (ConfigException.NotResolved _) {
      Value substitution = Value.of("", files.place(value.origin()));
      unresolved.putIfAbsent(key, substitution);
      return substitution;
    }
  }

  /* No setting is that long, and repeating a huge key for each of its fields would fill the heap. */
  private static String shortened(String key) {
    return key.substring(0, Math.min(key.length(), 200));
  }

  private Value value(String key, @Nullable Object leaf) {
    if (!(leaf instanceof ConfigValue value)) {
      return leaf instanceof Value known ? known : Value.of(leaf, files.place(null));
    }
    Origin origin = files.place(value.origin());
    Value substitution = unresolved.get(key.replaceAll("\\[\\d+]", ""));
    if (origin.line() < 1 && substitution != null) {
      origin = substitution.origin();
    }
    // The library keeps a number's original text, but unwrapped() does not return it.
    return value.unwrapped() instanceof Number number
        ? new Value(value.atKey("text").getString("text"), number, origin)
        : Value.of(value.unwrapped(), origin);
  }

  private ConfigurationException tooDeep() {
    return refusedAt(
        null, "the file " + ConfigLimits.TOO_DEEP + ". Close each bracket where its part ends.");
  }

  private ConfigurationException refusedAt(@Nullable ConfigOrigin origin, String message) {
    return refused(files.place(origin).describe(message));
  }

  /** Returns the library's message up to the first text that it quotes, which may be a password. */
  private static String sanitizedMessage(ConfigException e) {
    String message = String.valueOf(e.getMessage());
    String place = e.origin() == null ? "" : e.origin().description() + ": ";
    return message.replace(place, "").replaceFirst("(?s) ?(?:\\w+\\(|['\"(]).*", " [...]");
  }
}
