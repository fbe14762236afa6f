package com.example.hotcold;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.hotcold.ExampleCopy.Terminal;
import io.primacy.testing.JavaCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deploys a release whose bookkeeper throws to the preferred master, and then a repaired one. */
@Tag("soak")
final class BrokenReleaseTest {

  private static final String JAR = ExampleCopy.SOURCE.resolve("target/hot-cold.jar").toString();
  private static final String ERROR = "NumberFormatException: For input string: \"1,50\"";

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "raft, raft.conf conf/witness.conf",
    "zookeeper, ZooKeeperServerMain",
    "atomix, atomix.conf conf/witness.conf"
  })
  void theWorkingNodeIsInterruptedOnce(String backend, String thirdProcess) throws Exception {
    String file = "conf/" + backend + ".conf";
    JavaCommand broken =
        JavaCommand.of(Main.class.getName())
            .classPath(brokenRelease() + File.pathSeparator + JAR)
            .options(ExampleCopy.OPENS)
            .arguments(file, "conf/big.conf");
    try (ExampleCopy example = new ExampleCopy(directory)) {
      example.run(thirdProcess);
      Terminal small = example.run(file + " conf/small.conf");
      example.run(file + " conf/big.conf").awaitNextEntry().stop();
      int deployed = small.awaitNextEntry().output().length();

      Terminal big = example.start(broken.toList()).awaitOutput("from=FAILED to=STANDBY");
      small.awaitNextEntry();

      int singleServer = backend.equals("zookeeper") ? 1 : 0;
      assertThat(example.primacy(file, "status").awaitExit(0))
          .containsIgnoringWhitespaces(ERROR, "led by small");
      assertThat(example.primacy(file, "explain ledger").awaitExit(0))
          .containsIgnoringWhitespaces(ERROR, "failback waits");
      assertThat(example.primacy(file, "doctor").awaitExit(singleServer))
          .containsIgnoringWhitespaces(ERROR)
          .doesNotContain("Nothing is wrong", "good election");
      assertThat(example.primacy(file, "stop-check small").awaitExit(1))
          .containsIgnoringWhitespaces(ERROR);
      await()
          .during(Duration.ofSeconds(10))
          .untilAsserted(
              () -> assertThat(small.output().substring(deployed)).containsOnlyOnce("to=DRAINING"));

      big.stop();
      example.run(file + " conf/big.conf").awaitNextEntry();
      assertThat(example.primacy(file, "status").awaitExit(0))
          .contains("led by big")
          .doesNotContain("NumberFormatException");
    }
  }

  private Path brokenRelease() throws IOException {
    Path classes = Files.createDirectory(directory.resolve("broken"));
    String source =
        Files.readString(
            ExampleCopy.SOURCE.resolve("src/main/java/com/example/hotcold/Bookkeeper.java"));
    Path changed =
        Files.writeString(
            classes.resolve("Bookkeeper.java"),
            source.replace("long entry = ", "long entry = Long.parseLong(\"1,50\") + "));
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(
                    null,
                    null,
                    null,
                    "-proc:none",
                    "-d",
                    classes.toString(),
                    "-cp",
                    JAR,
                    changed.toString()))
        .isZero();
    return classes;
  }
}
