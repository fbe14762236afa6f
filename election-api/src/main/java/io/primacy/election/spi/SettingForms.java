package io.primacy.election.spi;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parsers for the common types of {@link Setting}. Each rejects an invalid value with an {@link
 * IllegalArgumentException}.
 */
final class SettingForms {

  static final String DURATION_HINT = "write a number followed by ms, s, m or h, for example 500ms";

  static final String COMMAND_HINT =
      "write a program and its arguments as a list, for example [df, /var]";

  /* Eleven years, which cannot overflow when converted to nanoseconds. */
  private static final Duration MAX_DURATION = Duration.ofHours(100_000);

  private static final Pattern NUMBER_AND_UNIT = Pattern.compile("(\\d{1,18})\\s*([a-zA-Z]+)");

  private SettingForms() {}

  static String text(String raw) {
    if (raw.isBlank()) {
      throw new IllegalArgumentException("write a text that is not empty");
    }
    return raw;
  }

  static List<String> command(List<String> values) {
    if (values.isEmpty() || values.getFirst().isBlank()) {
      throw new IllegalArgumentException(COMMAND_HINT);
    }
    return List.copyOf(values);
  }

  static Duration duration(String raw) {
    Matcher matcher = NUMBER_AND_UNIT.matcher(raw);
    if (!matcher.matches()) {
      boolean isFraction = raw.matches("\\d*[.,]\\d.*");
      throw new IllegalArgumentException(
          isFraction ? DURATION_HINT.replace("number", "whole number") : DURATION_HINT);
    }
    long number = Long.parseLong(matcher.group(1));
    ChronoUnit unit =
        switch (matcher.group(2).toLowerCase(Locale.ROOT)) {
          case "ms", "milli", "millis", "millisecond", "milliseconds" -> ChronoUnit.MILLIS;
          case "s", "sec", "secs", "second", "seconds" -> ChronoUnit.SECONDS;
          case "m", "min", "mins", "minute", "minutes" -> ChronoUnit.MINUTES;
          case "h", "hour", "hours" -> ChronoUnit.HOURS;
          case "d", "day", "days" -> ChronoUnit.DAYS;
          default -> throw new IllegalArgumentException(DURATION_HINT);
        };
    if (number > MAX_DURATION.dividedBy(unit.getDuration())) {
      throw new IllegalArgumentException("write at most " + MAX_DURATION.toHours() + "h");
    }
    return Duration.of(number, unit);
  }

  static Integer integer(String raw) {
    return Integer.valueOf(raw);
  }

  static Boolean flag(String raw) {
    return switch (raw.toLowerCase(Locale.ROOT)) {
      case "true" -> true;
      case "false" -> false;
      default -> throw new IllegalArgumentException("write true or false");
    };
  }

  static List<String> list(String raw) {
    List<String> parts =
        Arrays.stream(raw.split(",")).map(String::strip).filter(part -> !part.isEmpty()).toList();
    if (parts.isEmpty()) {
      throw new IllegalArgumentException("write values separated by commas");
    }
    return parts;
  }
}
