package io.primacy.election.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.ConfigurationException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IncludedFilesTest {

  private static final String NODE =
      """
      primacy {
        election { node = n1, provider = zookeeper, zookeeper.connect = "127.0.0.1:2181" }
        elections = [ { name = ledger } ]
      }
      """;

  @TempDir Path directory;

  /* In the working directory, so that its path has no directory. */
  private final Path plain = Path.of("included-files-test.conf");
  private final Path site = Path.of("included-files-test-site.conf");

  @AfterEach
  void delete() throws IOException {
    Files.deleteIfExists(plain);
    Files.deleteIfExists(site);
  }

  @Test
  void anIncludedFileCountsHoweverThePathOfTheMainFileIsWritten() throws IOException {
    Files.writeString(site, "primacy.http.port = 8440");
    Files.writeString(plain, NODE + "include \"" + site + "\"");

    for (Path path : List.of(plain, Path.of(".").resolve(plain), plain.toAbsolutePath())) {
      assertEquals(8440, NodeConfig.read(path).http().orElseThrow().port(), path::toString);
    }
  }

  @Test
  void anIncludedFileCanContainWhatTheNodeNeeds() throws IOException {
    Files.writeString(site, NODE);
    Files.writeString(plain, "include \"" + site + "\"\nprimacy.election.namespace = prod");
    assertEquals("prod", NodeConfig.read(plain).elections().namespace());
  }

  @Test
  void anIncludedFileInAnotherEncodingIsNamed() throws IOException {
    Files.write(
        directory.resolve("site.conf"),
        "# Site\nort = München".getBytes(StandardCharsets.ISO_8859_1));
    assertEquals(
        List.of(
            "node.conf:5: the included file 'site' is not text in UTF-8 (line 2). Save it as UTF-8."),
        problems(main("include \"site\"")));
  }

  @Test
  void anErrorNamesTheIncludedFileAndItsLine() throws IOException {
    Files.createDirectory(directory.resolve("conf.d"));
    Files.writeString(
        directory.resolve("conf.d/site.conf"), "# Site\nprimacy.election.timing.lease = soon");
    assertEquals(
        List.of(
            "conf.d/site.conf:2: primacy.election.timing.lease = 'soon': write a number followed by ms, s,"
                + " m or h, for example 500ms, or auto."),
        problems(main("include \"conf.d/site.conf\"")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"%s\"", "required(\"%s\")", "file(\"%s\")", "classpath(\"%s\")"})
  void aMissingFileIsRefused(String form) throws IOException {
    assertEquals(
        List.of(
            "node.conf:5: the included file 'local.conf' does not exist. Create it, or correct the line."),
        problems(main("include " + form.formatted("local.conf"))));
  }

  @ParameterizedTest
  @CsvSource({
    "'\"%2$s\"', site.conf",
    "'\"%2$s\"', site.json",
    "'\"%2$s\"', site.properties",
    "'file(\"%s/%s\")', site.conf",
    "'url(\"file:%s/%s\")', site.conf",
    "'\"file://%s/%s\"', site.json",
    "'classpath(\"%2$s\")', site.conf"
  })
  void everyKindOfIncludeIsReadAndHasTheLimits(String form, String name) throws IOException {
    Path file = main("include " + form.formatted(directory, name));
    Path included = directory.resolve(name);
    boolean isFlat = name.endsWith(".properties");
    String good =
        isFlat
            ? "Primacy.election.namespace = pay \r\n"
            : "{\"primacy\": {\"election\": {\"namespace\": \"pay\"}}}\r\n";
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    try (var loader = new URLClassLoader(new URL[] {directory.toUri().toURL()}, before)) {
      Thread.currentThread().setContextClassLoader(loader);

      Files.writeString(included, "\uFEFF" + good);
      assertEquals("pay", NodeConfig.read(file).elections().namespace());
      Files.writeString(included, "\n" + good.replace("pay", "p y"));
      assertThat(problems(file)).singleElement().asString().contains(name + ":2: ");
      Files.writeString(included, good + " ".repeat(1 << 20));
      assertThat(problems(file)).singleElement().asString().contains("larger than 1 MB");
      for (int depth : List.of(40, 40_000)) {
        Files.writeString(
            included,
            isFlat
                ? "a.".repeat(depth) + "a = 1"
                : "{\"a\":".repeat(depth) + 1 + "}".repeat(depth));
        assertThat(problems(file)).singleElement().asString().contains("more than 32 levels");
      }
      Files.delete(included);
      assertThat(problems(file)).singleElement().asString().contains("node.conf:5: ", name);
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  @Test
  void aFileThatIncludesItselfIsNamed() throws IOException {
    List<String> problems = problems(main("include \"node.conf\""));
    assertEquals(1, problems.size());
    assertThat(problems.get(0)).as(problems::toString).contains("includes itself");
  }

  private Path main(String more) throws IOException {
    return Files.writeString(directory.resolve("node.conf"), NODE + more);
  }

  private static List<String> problems(Path file) {
    return assertThrows(ConfigurationException.class, () -> NodeConfig.read(file)).problems();
  }
}
