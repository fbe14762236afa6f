package io.primacy.election.node.operate;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Reads a point in time from the command line, in any form that the commands print. */
final class TimeArgument implements IParameterPreprocessor {

  private static final Pattern TIME =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\d)[T ](\\d\\d:[\\d:.]+) ?(Z|UTC|[+-]\\d\\d(?::?\\d\\d){0,2})?");

  /**
   * Parses ISO 8601, or the form of {@link Texts#timestamp}. Returns empty if the text is neither.
   *
   * @param local the zone of a time without an offset
   */
  static Optional<Instant> parse(String text, ZoneId local) {
    try {
      return Optional.of(Instant.parse(text));
    } catch (DateTimeException notIso) {
      return parsePrinted(text.strip().toUpperCase(Locale.ROOT), local);
    }
  }

  private static Optional<Instant> parsePrinted(String text, ZoneId local) {
    Matcher time = TIME.matcher(text);
    if (!time.matches()) {
      return Optional.empty();
    }
    try {
      ZoneId zone = time.group(3) == null ? local : ZoneId.of(time.group(3));
      return Optional.of(
          LocalDateTime.parse(time.group(1) + "T" + time.group(2)).atZone(zone).toInstant());
    } catch (DateTimeException outOfRange) {
      return Optional.empty();
    }
  }

  /** Joins the words of a time that was pasted without quotes. */
  @Override
  public boolean preprocess(
      Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
    if (!arguments.isEmpty()) {
      String time = arguments.pop();
      while (!arguments.isEmpty() && TIME.matcher(time + " " + arguments.peek()).matches()) {
        time += " " + arguments.pop();
      }
      arguments.push(time);
    }
    // Let picocli process the joined argument as usual.
    return false;
  }
}
