package io.primacy.election.tck;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Generates the Maven project for a new store from templates, on behalf of {@link NewBackend}. The
 * templates are a project for a store named {@code shelf} in the package {@code org.shelf}.
 *
 * @param isBlocking whether the store's client library has blocking calls, as JDBC does
 * @param usesContainers whether the tests run the servers in containers
 * @param version the version of Primacy
 * @param repositories the part of a POM that says where Primacy's artifacts are
 */
record StoreProject(
    String name,
    String packageName,
    boolean isBlocking,
    boolean usesContainers,
    String version,
    String repositories) {

  private static final String POM = "pom.xml";
  private static final String LOGGING_PROPERTIES = "src/test/resources/logging.properties";
  private static final Pattern PLACEHOLDER =
      Pattern.compile("org[./]shelf|[Ss]helf|@version@|@repositories@\n");
  private static final Pattern CONTAINERS_SECTION =
      Pattern.compile("(?s)@containers@\n(.*?)@end@\n");

  private static final Pattern MANAGED_VERSIONS =
      Pattern.compile("(?s)  <dependencyManagement>.*</dependencyManagement>\n\n");
  private static final Pattern DEPENDENCY =
      Pattern.compile("(?s)    <dependency>.*?</dependency>\n");

  /*
   * Matches JUnit tags, which are removed from the examples: they only serve to keep long tests out
   * of Primacy's quick build.
   */
  private static final Pattern TAG = Pattern.compile("(?m)^(@Tag\\(.*|import .*\\.Tag;)\n");

  /** Writes the project into an empty directory, and complete example stores below it. */
  void write(Path templates, Path project) throws IOException {
    String pom = read(templates.resolve(POM));
    save(project.resolve(POM), render(pom));
    for (Path template : files(templates.resolve("src"))) {
      // Each ternary names the template to skip: a blocking store uses ShelfConnection instead of
      // ShelfBackend, and containers use ShelfContainers instead of ShelfHarness.
      if (!template.endsWith(isBlocking ? "ShelfBackend.java" : "ShelfConnection.java")
          && !template.endsWith(usesContainers ? "ShelfHarness.java" : "ShelfContainers.java")) {
        String path = templates.relativize(template).toString().replace('\\', '/');
        save(project.resolve(render(path)), render(read(template)));
      }
    }
    for (Path file : files(templates.resolve("examples"))) {
      // The path has the form examples/<name of the example>/...
      Path path = templates.relativize(file);
      save(
          project.resolve(path.toString()),
          file.endsWith(POM)
              ? examplePom(path.getName(1).toString(), read(file), pom)
              : TAG.matcher(read(file)).replaceAll(""));
      if (file.endsWith(POM)) {
        save(
            project.resolve(path.toString()).resolveSibling(LOGGING_PROPERTIES),
            read(templates.resolve(LOGGING_PROPERTIES)));
      }
    }
  }

  /*
   * Returns a standalone POM for an example, whose original POM works only inside Primacy's build.
   * The example gets the same POM as a new store, with its client library (the dependencies that
   * state a version) and with all rules selected.
   */
  private String examplePom(String example, String originalPom, String template) {
    String managed = matches(MANAGED_VERSIONS, originalPom).collect(joining());
    String libraries =
        matches(DEPENDENCY, originalPom.replace(managed, ""))
            .filter(dependency -> dependency.contains("<version>"))
            .collect(joining());
    boolean hasContainers = originalPom.contains("org.testcontainers");
    return new StoreProject(
            example,
            "io.primacy.example",
            /* isBlocking= */ false,
            hasContainers,
            version,
            repositories)
        .render(template)
        .replace("\n  <dependencies>", "\n" + managed + "  <dependencies>")
        .replace("    <!-- Add the client library of the store here. -->\n", libraries)
        .replaceFirst("<!--.*-->\\s*<tck.rules>[^<]*", "<tck.rules>*");
  }

  private String render(String template) {
    String variant =
        CONTAINERS_SECTION
            .matcher(template)
            .replaceAll(usesContainers ? "$1" : "")
            .replace(
                "new ShelfBackend(", isBlocking ? "ShelfConnection.open(" : "new ShelfBackend(")
            .replace("ShelfHarness", usesContainers ? "ShelfContainers" : "ShelfHarness");
    Map<String, String> values =
        Map.ofEntries(
            Map.entry("org.shelf", packageName),
            Map.entry("org/shelf", packageName.replace('.', '/')),
            Map.entry("Shelf", name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1)),
            Map.entry("shelf", name),
            Map.entry("@version@", version),
            Map.entry("@repositories@\n", repositories));
    // Replaces in one pass, because the vendor's names may themselves contain "shelf".
    return PLACEHOLDER
        .matcher(variant)
        .replaceAll(found -> Matcher.quoteReplacement(values.get(found.group())));
  }

  private static Stream<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(MatchResult::group);
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  private static String read(Path file) throws IOException {
    return Files.readString(file).replace("\r\n", "\n");
  }

  private static void save(Path file, String text) throws IOException {
    // resolveSibling("") is the parent directory, but is never null.
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text);
  }
}
