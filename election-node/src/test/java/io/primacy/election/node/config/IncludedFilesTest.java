package io.primacy.election.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.ConfigurationException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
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
  void aNameThatTheFirstReleaseDidNotIncludeIsRefusedUnlessThePathHasADirectory()
      throws IOException {
    Files.writeString(site, "primacy.election.namespace = prod");
    Files.writeString(plain, NODE + "include \"" + site + "\"");

    assertEquals(
        List.of(
            plain
                + ": An included file changes primacy.election.namespace from 'default' to 'prod'. The"
                + " first release ignored included files if --config named no directory, so a node"
                + " that still runs with 'default' could lead at the same time. To use the included"
                + " file, stop all nodes, and start them with --config ./"
                + plain
                + ". To keep 'default', write it below the include."),
        problems(plain));
    assertEquals("prod", NodeConfig.read(Path.of(".").resolve(plain)).elections().namespace());

    Files.writeString(
        plain, NODE + "include \"" + site + "\"\nprimacy.election.namespace = default");
    assertEquals("default", NodeConfig.read(plain).elections().namespace());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "election.node = n2",
        "election.zookeeper.connect = \"127.0.0.1:2182\"",
        "election.zookeeper.root = /other",
        "elections = [ { name = reports } ]"
      })
  void everySharedNameIsRefused(String change) throws IOException {
    Files.writeString(site, "primacy." + change);
    Files.writeString(plain, NODE + "include \"" + site + "\"");

    List<String> problems = problems(plain);
    assertEquals(1, problems.size());
    String key = "primacy." + change.split(" ", 2)[0];
    assertThat(problems.get(0)).as(problems::toString).contains("An included file changes " + key);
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
            "node.conf:5: the included file 'site.conf' is not text in UTF-8 (line 2). Save"
                + " it as UTF-8. If it contains the name of a node, namespace, election or store,"
                + " stop all nodes first."),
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

  @Test
  void aMissingFileIsAnErrorOnlyIfItIsRequired() throws IOException {
    String missing =
        "node.conf:5: the included file 'local.conf' does not exist. Create it, or correct the"
            + " line.";
    NodeConfigReader reader = new NodeConfigReader(main("include \"local.conf\""));
    assertEquals("n1", reader.read(false).elections().node());
    assertEquals(List.of(missing), reader.warnings());
    assertEquals(List.of(missing), problems(main("include required(\"local.conf\")")));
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
