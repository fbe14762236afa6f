package io.primacy.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.testing.JavaCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The command {@code torture --containers} as a process, for a short time. */
@Tag("containers")
class TortureCommandTest {

  private static final String SEED = "20"; // The first fault disconnects the leader.

  @Test
  @Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void allChecksPassInContainers() throws Exception {
    Path dist = Path.of(System.getProperty("primacy.dist")).normalize();
    Path lab = Path.of(System.getProperty("lab.dist")).normalize();
    Process torture =
        JavaCommand.of("io.primacy.lab.Main")
            .options("-Dprimacy.backends=" + dist.resolve("backends"))
            .classPath(lab.resolve("lib") + "/*")
            .arguments("torture", "--json", "--containers", "--minutes", "0.5", "--seed", SEED)
            .toProcessBuilder()
            .redirectErrorStream(true)
            .start();
    List<String> lines = torture.inputReader().lines().toList();

    assertTrue(torture.waitFor(30, TimeUnit.SECONDS));
    assertEquals(0, torture.exitValue(), () -> String.join("\n", lines));
    assertThat(lines).anyMatch(line -> line.contains("\"disconnect "));
  }
}
