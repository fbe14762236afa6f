package io.primacy.ledger;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Reads what users copy from the pages in docs/develop. */
public final class Manual {

  static final String REPLICATED_DATABASE = "replicated-database.md";

  private Manual() {}

  /** The first block of a page that contains a text. */
  public static String example(String page, String text) throws IOException {
    return first("(?s)```\\w+\n(.*?)```", page, text);
  }

  /** The first code within a sentence or a table that contains a text. */
  static String inlineCode(String page, String text) throws IOException {
    return first("`([^`\n]+)`", page, text);
  }

  private static String first(String pattern, String page, String text) throws IOException {
    return Pattern.compile(pattern)
        .matcher(Files.readString(Path.of("../../docs/develop", page)))
        .results()
        .map(found -> found.group(1))
        .filter(block -> block.contains(text))
        .findFirst()
        .orElseThrow();
  }
}
