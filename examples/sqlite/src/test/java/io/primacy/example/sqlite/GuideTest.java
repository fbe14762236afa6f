package io.primacy.example.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the code of both examples in docs/vendors/write-a-store.md and its reference. */
class GuideTest {

  private static final Path GUIDE = Path.of("..", "..", "docs", "vendors", "write-a-store.md");
  private static final Path REFERENCE = GUIDE.resolveSibling("reference.md");
  private static final Pattern QUOTED = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

  @Test
  void everyQuoteIsPartOfTheSources() throws IOException {
    String sources = sources().stream().map(GuideTest::text).collect(Collectors.joining("\n"));
    List<String> quotes =
        QUOTED.matcher(text(GUIDE) + text(REFERENCE)).results().map(GuideTest::quote).toList();

    assertTrue(quotes.size() >= 5, () -> "only " + quotes);
    assertEquals(List.of(), quotes.stream().filter(quote -> !sources.contains(quote)).toList());
  }

  private static String quote(MatchResult found) {
    return found.group(1);
  }

  private static List<Path> sources() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (String module : List.of("sqlite", "etcd")) {
      try (Stream<Path> walk = Files.walk(Path.of("..", module, "src"))) {
        walk.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
      }
    }
    return sources;
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
