package io.primacy.election.service.internal;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds a JSON object as a map, because the standalone node program and Spring Boot use different
 * JSON libraries.
 */
final class Fields {

  private final Map<String, Object> values = new LinkedHashMap<>();

  /** Adds a field. An empty optional becomes null. Times and enum constants become text. */
  Fields put(String key, @Nullable Object value) {
    values.put(key, toJsonValue(value));
    return this;
  }

  Fields putIfPresent(String key, Optional<?> value) {
    return value.isPresent() ? put(key, value) : this;
  }

  Map<String, Object> toMap() {
    return values;
  }

  private static @Nullable Object toJsonValue(@Nullable Object value) {
    return switch (value) {
      case Optional<?> optional -> toJsonValue(optional.orElse(null));
      case Stream<?> stream -> stream.map(Fields::toJsonValue).toList();
      case Enum<?> constant -> constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
      case Fields fields -> fields.values;
      case Instant instant -> instant.toString();
      case null, default -> value;
    };
  }
}
