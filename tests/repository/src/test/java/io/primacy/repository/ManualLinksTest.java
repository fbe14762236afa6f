package io.primacy.repository;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the links between pages, and the paths that messages, alerts and scripts name. */
class ManualLinksTest {

  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  /** A Markdown link within the repository. Those to other sites contain a colon. */
  private static final Pattern LINK = Pattern.compile("]\\(([^)\\s:]+)\\)");

  /** A path from the root, in any text. It ends before the full stop of a sentence. */
  private static final Pattern PATH =
      Pattern.compile("(?<![\\w/.-])(docs/[\\w/.-]*\\.[a-z]+(?:#[\\w-]+)?)");

  private static final Pattern CODE = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
  private static final Pattern ANCHOR = Pattern.compile("<a id=\"([^\"]+)\"");

  private final Map<Path, Set<String>> anchors = new HashMap<>();

  @Test
  void everyLinkAndPathResolves() throws IOException {
    assertThat(files(ROOT)).hasSizeGreaterThan(500);
    assertThat(broken(ROOT)).isEmpty();
  }

  @Test
  void theIndexListsEveryPage() throws IOException {
    Path docs = ROOT.resolve("docs");
    List<String> pages =
        files(docs).stream()
            .map(file -> docs.relativize(file).toString())
            .filter(page -> page.endsWith(".md") && !page.matches("README.md|adr/\\d.*"))
            .toList();
    assertThat(found(LINK, text(docs.resolve("README.md")))).containsAll(pages);
  }

  @Test
  void missingFilesAndHeadingsAreFound(@TempDir Path root) throws IOException {
    String docs = "docs"; // Written out, the paths below would count as paths of this repository.
    Files.writeString(
        Files.createDirectory(root.resolve(docs)).resolve("a.md"),
        """
        # Why `run` fails?
        # Why `run` fails?
        ```
        # Comment
        ```
        [good](#why-run-fails) [good](a.md#why-run-fails-1) [bad](#comment) [bad](b.md)
        """);
    Files.writeString(root.resolve("script"), "See %s/a.md, or %<s/c.md.".formatted(docs));

    assertThat(broken(root))
        .containsExactly(
            docs + "/a.md -> #comment", docs + "/a.md -> b.md", "script -> " + docs + "/c.md");
  }

  private List<String> broken(Path root) throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path file : files(root)) {
      String text = text(file);
      List<String> missing = new ArrayList<>();
      if (file.toString().endsWith(".md")) {
        found(LINK, text).stream().filter(link -> !exists(file, link)).forEach(missing::add);
      }
      if (text.contains("docs/")) {
        Path inRoot = root.resolve("README.md");
        found(PATH, text).stream().filter(path -> !exists(inRoot, path)).forEach(missing::add);
      }
      missing.forEach(target -> broken.add(root.relativize(file) + " -> " + target));
    }
    return broken;
  }

  private boolean exists(Path from, String link) {
    String[] parts = link.split("#", 2);
    Path target = parts[0].isEmpty() ? from : from.resolveSibling(parts[0]).normalize();
    return Files.exists(target)
        && (parts.length == 1
            || anchors.computeIfAbsent(target, ManualLinksTest::anchorsOf).contains(parts[1]));
  }

  /* The anchors that GitHub gives to the headings. It numbers those that occur twice. */
  private static Set<String> anchorsOf(Path page) {
    String text = CODE.matcher(new String(bytes(page), UTF_8)).replaceAll("");
    Set<String> all = new HashSet<>(found(ANCHOR, text));
    for (String heading : found(HEADING, text)) {
      String anchor =
          heading.toLowerCase(Locale.ROOT).replaceAll("(?U)[^\\w -]", "").replace(' ', '-');
      String unique = anchor;
      for (int number = 1; !all.add(unique); number++) {
        unique = anchor + "-" + number;
      }
    }
    return all;
  }

  private static List<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }

  /* Other modules may be building, so their output is not even listed. */
  private static List<Path> files(Path folder) throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> children = Files.list(folder)) {
      for (Path child : children.sorted().toList()) {
        if (Files.isRegularFile(child)) {
          files.add(child);
        } else if (Files.isDirectory(child)
            && !child.getFileName().toString().matches("target|\\.(?!ci$).*")) {
          files.addAll(files(child));
        }
      }
    }
    return files;
  }

  /* Some files are binary, and links are ASCII. */
  private static String text(Path file) {
    return new String(bytes(file), ISO_8859_1);
  }

  private static byte[] bytes(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
