package io.primacy.election.node.config;

import static io.primacy.election.node.config.ConfigFile.refused;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.Providers;
import io.primacy.election.service.internal.config.Origin;
import io.primacy.election.service.internal.config.Problems;
import io.primacy.election.service.internal.config.Source;
import io.primacy.election.service.internal.config.Value;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.PropertyResourceBundle;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads Java properties, in UTF-8 or ISO 8859-1. */
final class PropertiesFile {

  /** Matches the start of an object, a list of elections, and an include. */
  private static final Pattern HOCON_LINE =
      Pattern.compile("(?i)primacy(\\.\\w+)? [{\\[]|include (\"|\\w+\\()");

  private PropertiesFile() {}

  static Source read(Path file, Providers providers) {
    Origin origin = ConfigFile.mainFile(file, Origin.Syntax.PROPERTIES);
    byte[] content = new LimitedFiles().read(file.toUri(), LimitedFiles.subjectOfMainFile(file));
    Map<String, Value> values = parse(content, origin);
    values.forEach((key, value) -> {
      if (HOCON_LINE.matcher(key + " " + value.text()).lookingAt()) {
        throw refused(
            value
                .origin()
                .describe(
                    "this line is HOCON, but the file's name ends in .properties. Let it end in"
                        + " .conf, or write properties such as primacy.elections[0].name = ledger."));
      }
    });
    return new Source(
        values,
        (key, _) -> values.getOrDefault(key, Value.of(null, origin)),
        providers::available,
        new Problems(origin));
  }

  static Map<String, Value> parse(byte[] content, Origin file) {
    PropertyResourceBundle properties;
    try {
      properties = new PropertyResourceBundle(new ByteArrayInputStream(content));
    } catch (IOException | IllegalArgumentException _) {
      throw refused(
          file.describe(
              "\\u must be followed by four hexadecimal digits. For a backslash, write two."));
    }
    // The library does not tell the line of a key.
    Map<String, Integer> lines = new HashMap<>();
    int number = 0;
    for (String line : new String(content, UTF_8).split("\r\n?|\n", -1)) {
      lines.put(line.trim().split("[ \t=:]", 2)[0], ++number);
    }
    Map<String, Value> values = new TreeMap<>();
    for (String key : properties.keySet()) {
      values.put(key, Value.of(properties.getString(key), file.atLine(lines.getOrDefault(key, 0))));
    }
    return values;
  }
}
