package io.primacy.lab.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A Java example in a page or in Javadoc. */
record Snippet(Path file, String text) {

  static final Path ROOT = Path.of("..", "..");

  /** Examples that the pages link to, because they are too long to print. */
  static final Path FILES = ROOT.resolve("examples/hot-cold/production");

  private static final Pattern WHOLE_FILE = Pattern.compile("(?s)(.+)");
  private static final Pattern IN_PAGE = Pattern.compile("(?s)```java\n(.*?)```");
  private static final Pattern IN_JAVADOC =
      Pattern.compile("(?s)<pre>\\s*\\{@code(.*?)}\\s*</pre>");

  /** All examples in a file or a folder, except in tests and build output. */
  static List<Snippet> in(Path path) {
    if (Files.isDirectory(path)) {
      List<Snippet> all = new ArrayList<>();
      try (Stream<Path> children = Files.list(path)) {
        children
            .filter(child -> !child.getFileName().toString().matches("target|tests?|\\..*"))
            .forEach(child -> all.addAll(in(child)));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return List.copyOf(all);
    }
    boolean isPage = path.toString().endsWith(".md");
    if (!isPage && !path.toString().endsWith(".java")) {
      return List.of();
    }
    Pattern inJava = path.startsWith(FILES) ? WHOLE_FILE : IN_JAVADOC;
    return (isPage ? IN_PAGE : inJava)
        .matcher(read(path))
        .results()
        .map(found -> found.group(1).replaceAll("(?m)^ +\\*|^(import|package) .*", ""))
        .map(text -> new Snippet(path, text))
        .toList();
  }

  /** The only example in a file that contains a text. */
  static Snippet find(String file, String text) {
    List<Snippet> found =
        in(ROOT.resolve(file)).stream().filter(each -> each.text().contains(text)).toList();
    assertThat(found).as("the examples in %s with %s", file, text).hasSize(1);
    return found.get(0);
  }

  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
