package io.primacy.spring.internal.config;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginProvider;
import org.springframework.boot.origin.TextResourceOrigin;

/**
 * Recovers the original text of an unquoted YAML value that was not parsed as a string: {@code
 * 00123456} becomes the number 42798, and {@code yes} becomes {@code true}. That would corrupt a
 * password or a name. Each such value is read again from its position in the file.
 */
final class YamlNumbers {

  /*
   * A value's position is that of its anchor or tag, if it has one, as in "&priority 10". Comments
   * and line breaks can stand between that and the value.
   */
  private static final Pattern UNQUOTED_VALUE =
      Pattern.compile("(?:[&!]\\S*+|#.*+|\\s++)*+([^\\s,\\[\\]{}\"'][^\\s,\\[\\]{}]*)");

  private static final int MAX_LINES_OF_VALUE = 20;

  private YamlNumbers() {}

  /** Returns the text in the file, or empty if the value is a string or comes from no file. */
  static Optional<String> originalText(ConfigurationProperty property) {
    return !(property.getValue() instanceof CharSequence)
            && fileOrigin(property) instanceof TextResourceOrigin origin
        ? readOriginalText(origin)
        : Optional.empty();
  }

  /* Spring Boot wraps the file origin in an origin for the property source. */
  private static @Nullable Origin fileOrigin(ConfigurationProperty property) {
    Origin origin = property.getOrigin();
    return origin instanceof OriginProvider wrapper ? wrapper.getOrigin() : origin;
  }

  private static Optional<String> readOriginalText(TextResourceOrigin origin) {
    TextResourceOrigin.Location location = origin.getLocation();
    if (location == null || origin.getResource() == null) {
      return Optional.empty();
    }
    try (BufferedReader in =
        new BufferedReader(
            new InputStreamReader(origin.getResource().getInputStream(), StandardCharsets.UTF_8))) {
      String lines =
          in.lines() // Read lazily, because Spring accepts files of any size.
              .skip(location.getLine())
              .limit(MAX_LINES_OF_VALUE)
              .collect(Collectors.joining("\n"));
      // A byte-order mark takes no column.
      int start =
          lines.offsetByCodePoints(lines.startsWith("\uFEFF") ? 1 : 0, location.getColumn());
      Matcher value = UNQUOTED_VALUE.matcher(lines.substring(start));
      return value.lookingAt() ? Optional.of(value.group(1)) : Optional.empty();
    } catch (IOException | UncheckedIOException | IndexOutOfBoundsException _) {
      return Optional.empty(); // The file has changed since Spring read it.
    }
  }
}
