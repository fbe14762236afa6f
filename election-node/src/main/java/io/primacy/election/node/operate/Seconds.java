package io.primacy.election.node.operate;

import io.primacy.election.spi.Excerpt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a length of time from the command line: seconds, or a number followed by s, m or h. */
public final class Seconds implements ITypeConverter<Integer> {

  private static final Pattern WITH_UNIT = Pattern.compile("(\\d{1,5})([smh])");

  @Override
  public Integer convert(String text) {
    Matcher length = WITH_UNIT.matcher(text);
    if (length.matches()) {
      int unit =
          switch (length.group(2)) {
            case "h" -> 3600;
            case "m" -> 60;
            default -> 1;
          };
      return Integer.parseInt(length.group(1)) * unit;
    }
    try {
      return Integer.valueOf(text);
    } catch (NumberFormatException e) {
      throw new TypeConversionException(
          "'"
              + Excerpt.of(text)
              + "' is not a whole number of seconds, or one followed by s, m or h");
    }
  }
}
