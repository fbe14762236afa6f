package io.primacy.election.service.internal.config;

import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The value of one key.
 *
 * @param text as it is written, if the parser tells
 * @param parsed what the parser made of it: a string, the number 1.1 for {@code 1.10}, a flag,
 *     null, or an empty map or list
 */
public record Value(String text, @Nullable Object parsed, Origin origin) {

  public static Value of(@Nullable Object parsed, Origin origin) {
    boolean hasText = parsed != null && !(parsed instanceof Map || parsed instanceof Collection);
    return new Value(hasText ? String.valueOf(parsed) : "", parsed, origin);
  }

  public boolean isEmptyObject() {
    return parsed instanceof Map;
  }

  boolean isEmptyList() {
    return parsed instanceof Collection;
  }
}
