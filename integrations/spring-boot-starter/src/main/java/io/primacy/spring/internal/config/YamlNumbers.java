package io.primacy.spring.internal.config;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginProvider;
import org.springframework.boot.origin.TextResourceOrigin;

/**
 * Recovers the original text of an unquoted YAML value that was not parsed as a string: {@code
 * 00123456} becomes the number 42798, and {@code yes} becomes {@code true}. That would corrupt a
 * password or a name.
 *
 * <p>Pass an instance to Spring's {@code Binder}, and then call {@link #originalTexts}. It rereads
 * each such value from its position in the file.
 */
final class YamlNumbers implements BindHandler {

  /*
   * A value's position is that of its anchor or tag, if it has one, as in "&priority 10". Comments
   * and line breaks can stand between that and the value.
   */
  private static final Pattern UNQUOTED_VALUE =
      Pattern.compile("(?:[&!]\\S*+|#.*+|\\s++)*+([^\\s,\\[\\]{}\"'][^\\s,\\[\\]{}]*)");

  private static final int MAX_LINES_OF_VALUE = 20;

  private final Map<String, String> originalTexts = new HashMap<>();

  @Override
  public Object onSuccess(
      ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
    ConfigurationProperty property = context.getConfigurationProperty();
    if (property != null
        && result instanceof String text
        && !(property.getValue() instanceof CharSequence)
        && fileOrigin(property) instanceof TextResourceOrigin origin) {
      readOriginalText(origin)
          .filter(found -> !found.equals(text))
          .ifPresent(found -> originalTexts.put(name.toString(), found));
    }
    return result;
  }

  /** Returns the original text of each property whose parsed value differs from it. */
  Map<String, String> originalTexts() {
    return originalTexts;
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
    } catch (IOException | UncheckedIOException | IndexOutOfBoundsException e) {
      return Optional.empty(); // The file has changed since Spring read it.
    }
  }
}
