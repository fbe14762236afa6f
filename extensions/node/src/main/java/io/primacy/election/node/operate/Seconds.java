package io.primacy.election.node.operate;

import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.spi.Setting;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a command-line duration, which is either a number with a unit or a plain number of
 * seconds.
 */
public final class Seconds implements ITypeConverter<Integer> {

  static final String FORM = "a number of seconds, or a number followed by ms, s, m or h";

  /**
   * Returns the duration, or empty if the text is not a duration. Each option checks its own range.
   */
  static Optional<Duration> parse(String text) {
    try {
      return Optional.of(
          text.matches("[+-]?\\d+")
              ? Duration.ofSeconds(Integer.parseInt(text))
              : Setting.duration("length", "a duration").parse(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Rounds up to whole seconds. */
  @Override
  public Integer convert(String text) {
    return parse(text)
        .map(length -> Math.toIntExact(length.plusMillis(999).toSeconds()))
        .orElseThrow(
            () -> new TypeConversionException("'" + Excerpt.of(text) + "' is not " + FORM));
  }
}
