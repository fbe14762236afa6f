package io.primacy.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests packaging/maven-repository with a stand-in for Maven. .ci/release uses the real one. */
class MavenRepositoryTest {

  private static final String MAVEN =
      """
      #!/usr/bin/env bash
      for each; do [[ $each != *::file://* ]] || folder=${each#*::file://}; done
      folder=$folder/io/primacy/primacy/$(sed -n 's:  <version>\\(.*\\)</version>:\\1:p' pom.xml)
      mkdir -p "$folder" && cp pom.xml "$folder" && [[ ! -e broken ]]
      """;

  @TempDir Path tree;
  @TempDir Path parent;

  @BeforeEach
  void createSourceTree() throws IOException {
    Files.createDirectories(tree.resolve("packaging/bom"));
    for (String file : List.of("maven-repository", "failures", "bom/pom.xml")) {
      Files.copy(Path.of("../../packaging", file), tree.resolve("packaging").resolve(file));
    }
    assertThat(Files.writeString(tree.resolve("mvnw"), MAVEN).toFile().setExecutable(true))
        .isTrue();
    checkOut("preview 8");
  }

  @Test
  void pinnedPreviewsStayBesideEachOtherAndTheSnapshot() throws Exception {
    assertThat(run(0, "--pinned 'my folder'")).startsWith("Primacy 0.1.0-M8 is in ");
    run(0, "'my folder'");
    checkOut("preview 10");
    run(0, "'my folder' --pinned");
    run(0, "'my folder'");

    assertThat(published("0.1.0-M8")).content().contains("preview 8");
    assertThat(published("0.1.0-M10")).content().contains("preview 10");
    assertThat(published("0.1.0-SNAPSHOT")).content().contains("preview 10");
    assertThat(tree.resolve("pom.xml")).content().contains("0.1.0-SNAPSHOT");
  }

  @Test
  void aPinnedVersionIsNeverOverwritten() throws Exception {
    run(0, "--pinned 'my folder'");
    Files.writeString(published("0.1.0-M8"), "in production");

    assertThat(run(1, "--pinned 'my folder'")).contains("0.1.0-M8 is already in");
    assertThat(published("0.1.0-M8")).hasContent("in production");
  }

  @Test
  void aFailedBuildLeavesNoPartOfTheVersion() throws Exception {
    Files.createFile(tree.resolve("broken"));

    run(1, "--pinned 'my folder'");

    assertThat(published("0.1.0-M8").getParent()).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--pinned", "--pined folder", "one two"})
  void wrongArgumentsShowTheUsage(String arguments) throws Exception {
    assertThat(run(2, arguments)).contains("[--pinned] FOLDER");
    assertThat(parent).isEmptyDirectory();
  }

  private void checkOut(String release) throws IOException {
    Files.writeString(
        tree.resolve("pom.xml"),
        "  <version>0.1.0-SNAPSHOT</version>\n<primacy.release>"
            + release
            + "</primacy.release>\n");
  }

  private Path published(String version) {
    return parent.resolve("my folder/io/primacy/primacy/" + version + "/pom.xml");
  }

  private String run(int exitCode, String arguments) throws Exception {
    String script = tree.resolve("packaging/maven-repository").toString();
    ScriptResult result =
        ScriptResult.of(
            new ProcessBuilder("bash", "-c", "bash \"$0\" " + arguments, script)
                .directory(parent.toFile()));
    assertThat(result.code()).as(result.output()).isEqualTo(exitCode);
    return result.output();
  }
}
