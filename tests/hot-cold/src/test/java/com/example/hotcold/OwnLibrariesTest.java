package com.example.hotcold;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.hotcold.ExampleCopy.Terminal;
import io.primacy.testing.JavaCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The example with other versions of the stores' libraries, which Maven copies with -Dsoak. */
@Tag("soak")
final class OwnLibrariesTest {

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "zookeeper, curator-, Curator 4.3.0, 5.2",
    "raft, jgroups-5, JGroups 5.3.13.Final, 5.4",
    "atomix, kryo-, Kryo 5.6.2, 4.0"
  })
  void aVersionThatCannotWorkEndsTheStart(String backend, String jars, String found, String needed)
      throws IOException {
    try (ExampleCopy example = new ExampleCopy(directory)) {
      assertThat(node(example, backend, "big", jars).awaitExit(1))
          .contains("has " + found + ", but this store needs " + needed);
    }
  }

  @Test
  void theOldestZookeeperClientFailsBack() throws IOException {
    try (ExampleCopy example = new ExampleCopy(directory)) {
      example.run("ZooKeeperServerMain");
      Terminal small = node(example, "zookeeper", "small", "zookeeper-").awaitNextEntry();
      Terminal big = node(example, "zookeeper", "big", "zookeeper-").awaitNextEntry();

      assertThat(small.output()).contains("to=DRAINING");
      assertThat(small.output() + big.output()).doesNotContain("NoSuch", "NoClassDef");
    }
  }

  private static Terminal node(ExampleCopy example, String backend, String name, String replaced)
      throws IOException {
    Predicate<Path> isReplaced = jar -> jar.getFileName().toString().startsWith(replaced);
    try (Stream<Path> ours = Files.list(ExampleCopy.SOURCE.resolve("target/lib"));
        Stream<Path> others = Files.list(Path.of("target/other-libraries").toAbsolutePath())) {
      String jars =
          Stream.concat(ours.filter(isReplaced.negate()), others.filter(isReplaced))
              .map(Path::toString)
              .collect(Collectors.joining(File.pathSeparator));
      return example.start(
          JavaCommand.of(Main.class)
              .classPath(ExampleCopy.SOURCE.resolve("target/classes") + File.pathSeparator + jars)
              .options(ExampleCopy.OPENS)
              .arguments("conf/" + backend + ".conf", "conf/" + name + ".conf")
              .toList());
    }
  }
}
