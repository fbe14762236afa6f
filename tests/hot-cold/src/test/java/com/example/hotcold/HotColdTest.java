package com.example.hotcold;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.hotcold.ExampleCopy.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the example's README, with the jar that its own POM has built. */
final class HotColdTest {

  @TempDir private Path directory;

  @Test
  @Tag("service")
  void theReadmeWorksOnRaft() throws Exception {
    followTheReadme("raft", "raft.conf conf/witness.conf", "witness has started on raft");
  }

  @Test
  @Tag("soak")
  void theReadmeWorksOnZookeeper() throws Exception {
    followTheReadme("zookeeper", "ZooKeeperServerMain", "binding to port /127.0.0.1");
  }

  @Test
  @Tag("soak")
  void theReadmeWorksOnAtomix() throws Exception {
    followTheReadme("atomix", "atomix.conf conf/witness.conf", "witness has started on atomix");
  }

  private void followTheReadme(String backend, String thirdProcess, String ready) throws Exception {
    String startSmall = backend + ".conf conf/small.conf";
    String startBig = backend + ".conf conf/big.conf";
    try (ExampleCopy example = new ExampleCopy(directory)) {
      // The preferred master leads, although it starts last.
      Terminal third = example.run(thirdProcess).awaitOutput(ready);
      Terminal small = example.run(startSmall).awaitOutput("small has started");
      Terminal big = example.run(startBig).awaitNextEntry();
      small.awaitOutput("to=STANDBY");
      assertThat(big.output()).containsOnlyOnce("INFO Starting Primacy preview");
      big.awaitOutput("INFO big leads ledger"); // The level of every all-clear.

      // A crash.
      big.kill();
      small.awaitNextEntry();

      // Failback.
      big = example.run(startBig).awaitNextEntry();
      assertThat(small.output()).contains("to=DRAINING");

      // A rolling restart.
      small.stop();
      small = example.run(startSmall).awaitOutput("to=STANDBY");
      big.awaitNextEntry().stop();
      assertThat(big.output()).contains("to=DRAINING");
      small.awaitNextEntry();
      example.run(startBig).awaitNextEntry();

      assertThat(third.output()).doesNotContain("Booked");
      for (Terminal terminal : example.terminals()) {
        // The ledger would have refused an entry if two masters had overlapped.
        assertThat(terminal.output()).doesNotContain("The ledger refused", "Cannot book");
        assertThat(terminal.output()).as("Java's warnings").doesNotContainPattern("(?m)^WARNING: ");
      }
    }
  }

  @Test
  @Tag("service")
  void theJarsOfPrimacyNameTheirRelease() throws IOException {
    try (Stream<Path> files = Files.list(ExampleCopy.SOURCE.resolve("target/lib"))) {
      assertThat(files.filter(file -> file.getFileName().toString().startsWith("primacy-")))
          .isNotEmpty()
          .allSatisfy(file -> {
            try (JarFile jar = new JarFile(file.toFile())) {
              assertThat(jar.getManifest().getMainAttributes().getValue("Primacy-Release"))
                  .matches("preview \\d+");
            }
          });
    }
  }

  /* Windows separates the entries of a class path differently. */
  @Test
  void noCommandHasSeveralEntriesOnItsClassPath() {
    assertThat(ExampleCopy.SOURCE.resolve("README.md"))
        .content()
        .doesNotContainPattern("-cp \\S*[:;]");
  }

  @Test
  void theCodeNamesNoBackend() throws IOException {
    try (Stream<Path> files = Files.walk(ExampleCopy.SOURCE.resolve("src/main/java"))) {
      assertThat(files.filter(Files::isRegularFile))
          .isNotEmpty()
          .allSatisfy(file ->
              assertThat(file).content().doesNotContainPattern("(?i)zookeeper|raft|atomix"));
    }
  }

  /* The example cannot inherit them, and would otherwise keep libraries with known vulnerabilities. */
  @Test
  void theExampleUsesTheVersionsOfThisBuild() throws IOException {
    String root = Files.readString(Path.of("..", "..", "pom.xml"));
    String example = Files.readString(ExampleCopy.SOURCE.resolve("pom.xml"));

    assertThat(Pattern.compile("version(>\\d[^<]*<)").matcher(example).results().skip(1))
        .isNotEmpty()
        .allSatisfy(version -> assertThat(root).contains(version.group(1)));
  }
}
