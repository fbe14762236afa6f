package io.primacy.spring.internal.config;

import io.primacy.election.Elections;
import io.primacy.election.internal.TrailingComment;
import io.primacy.election.service.internal.config.ByteOrderMark;
import io.primacy.election.service.internal.config.FlatSettings;
import io.primacy.election.service.internal.config.MisplacedKeys;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * Finds properties that are valid but probably mistakes. The application still starts, and logs a
 * warning. Warnings never contain secret values.
 */
final class PropertyWarnings {

  /* Applications configure the startup warnings by this logger name. */
  private static final Logger LOG = System.getLogger("io.primacy.spring.PrimacyAutoConfiguration");

  private static final Pattern KNOWN_KEY =
      Pattern.compile(
          "primacy\\.(?:election\\..+|elections(?:(?:\\[\\d+]|\\.\\d+)(?:\\..+)?)?"
              + "|candidate|lock[-_]?registry|test\\.isolated)");
  private static final Pattern UNRESOLVED = Pattern.compile("\\$\\{[^}]+}");
  private static final Pattern QUOTED = Pattern.compile("\"[^\"]*\"|'[^']*'");

  private PropertyWarnings() {}

  static void log(String warning) {
    LOG.log(Level.WARNING, "{0}", warning);
  }

  /**
   * Returns a warning if YAML changed an unquoted value, in which case {@code written} is the
   * original text. The changed value stays in effect, because other instances may already use it as
   * a name.
   */
  static Optional<String> aboutMisreadNumber(String key, String value, @Nullable String written) {
    return Optional.ofNullable(written)
        .map(text ->
            ("%s: YAML reads %s without quotes as %s. Write \"%s\" to keep this value. To"
                    + " change it to \"%s\", stop all instances first.")
                .formatted(key, text, value, value, text));
  }

  /** Returns warnings about properties that look like Primacy's, but have no effect. */
  static List<String> aboutIgnoredKeys(Environment environment) {
    List<String> warnings = new ArrayList<>();
    if (environment instanceof ConfigurableEnvironment sources) {
      for (PropertySource<?> source : sources.getPropertySources()) {
        if (source instanceof EnumerablePropertySource<?> enumerable) {
          for (String name : enumerable.getPropertyNames()) {
            aboutMisplacedKey(name, enumerable, environment).ifPresent(warnings::add);
          }
        }
        if (source instanceof EnumerablePropertySource<?> enumerable
            && isApplicationSource(source)) {
          for (String name : enumerable.getPropertyNames()) {
            String lowerCaseName = name.toLowerCase(Locale.ROOT);
            if (lowerCaseName.equals("primacy")) {
              warnings.add(
                  "primacy has no properties below it. In YAML, indent election and elections by two"
                      + " spaces more than primacy.");
            } else if (lowerCaseName.startsWith("spring.primacy.")) {
              warnings.add(name + " has no effect. Remove the prefix 'spring.'.");
            } else if (lowerCaseName.startsWith("primacy.")
                && !KNOWN_KEY.matcher(lowerCaseName).matches()) {
              warnings.add(
                  name
                      + " is not a property of Primacy, and has no effect. All settings begin with"
                      + " primacy.election, and primacy.elections is a list, as in"
                      + " primacy.elections[0].priority.");
            }
          }
        }
      }
    }
    return warnings;
  }

  /**
   * Returns a warning if a property looks like a Primacy setting under the wrong key, unless the
   * correct key has the same value.
   */
  private static Optional<String> aboutMisplacedKey(
      String name, PropertySource<?> source, Environment environment) {
    String bare = ByteOrderMark.strip(name); // Spring ignores the mark too.

    // Spring also binds timing.drainLimit and ELECTION_NAMESPACE.
    String key =
        bare.replaceAll("(?<=[a-z])(?=[A-Z])", "-")
            .replace('_', bare.contains(".") ? '-' : '.')
            .toLowerCase(Locale.ROOT);
    return MisplacedKeys.intendedKey(key, Elections::providers)
        .filter(intendedKey ->
            KNOWN_KEY.matcher(intendedKey).matches() && !key.startsWith("spring.primacy."))
        .filter(intendedKey ->
            !environment
                .resolvePlaceholders("${" + intendedKey + "}")
                .equals(String.valueOf(source.getProperty(name))))
        .map(intendedKey -> MisplacedKeys.warning(name, intendedKey));
  }

  /*
   * Excludes environment variables and system properties, where the standalone node and the CLI
   * have their own keys with the same prefix.
   */
  private static boolean isApplicationSource(PropertySource<?> source) {
    return !source.getName().equals(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME)
        && !source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
  }

  /**
   * Returns a warning if a setting's value is probably not what was meant.
   *
   * @param isVerbatim whether the value is used exactly as written, as a password is
   */
  static Optional<String> aboutValue(String key, String value, boolean isVerbatim) {
    if (UNRESOLVED.matcher(value).find()) {
      return Optional.of(
          key + ": a placeholder ${...} in this value has no value. Set its variable or property.");
    }
    if (TrailingComment.warning(key, value).isPresent()) {
      return FlatSettings.syntaxWarning(key, value);
    }
    if (isMisdecodedUtf8(value)) {
      return Optional.of(
          key
              + ": this value comes from a file in UTF-8 that was read as ISO 8859-1, so a"
              + " letter such as \u00fc has become two characters. Use a YAML file, or write"
              + " \\u00fc in the properties file.");
    }
    if (!value.equals(value.strip())) {
      return Optional.of(
          key
              + (isVerbatim
                  ? ": the spaces around this value belong to it. Remove them if you did not mean"
                      + " them."
                  : ": the spaces around this value are ignored. Remove them."));
    }
    return isVerbatim && QUOTED.matcher(value).matches()
        ? Optional.of(
            key
                + ": the quotes around this value belong to it, because a properties file"
                + " needs none. Remove them if you did not mean them.")
        : FlatSettings.directorySyntaxWarning(key, value);
  }

  /*
   * Detects UTF-8 that was decoded as ISO 8859-1, as some Spring Boot versions do with properties
   * files.
   */
  private static boolean isMisdecodedUtf8(String value) {
    if (value.chars().allMatch(letter -> letter < 0x80)
        || value.chars().anyMatch(letter -> letter > 0xff)) {
      return false;
    }
    ByteBuffer bytes = ByteBuffer.wrap(value.getBytes(StandardCharsets.ISO_8859_1));
    // Text that really is ISO 8859-1 is not valid UTF-8.
    return !StandardCharsets.UTF_8
        .newDecoder()
        .decode(bytes, CharBuffer.allocate(value.length()), /* endOfInput= */ true)
        .isError();
  }
}
