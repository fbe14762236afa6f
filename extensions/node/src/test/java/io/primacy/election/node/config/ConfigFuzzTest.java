package io.primacy.election.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.ConfigurationException;
import io.primacy.election.node.config.NodeConfig.WitnessConfig;
import io.primacy.election.tck.internal.wire.Fuzzer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Any file content yields either a configuration or a list of problems. */
class ConfigFuzzTest {

  private static final Path EXAMPLES = Path.of("..", "..", "docs", "examples");
  private static final String SECRET = "Hunter2Hunter2";
  private static final String LINE = "\n      password = " + SECRET + "\n";

  /* The time that the HOCON library takes grows with the square of the length of a line. */
  private static final int LONGEST = 8 * 1024;

  private static final String WATCHDOG =
      "{ stall-limit = 5s, start-limit = 1m, device = /dev/watchdog, restart { first-pause = 500ms,"
          + " longest-pause = 30s, most = 5, within = 10m } }";

  @TempDir Path directory;

  @Test
  void anyFileYieldsAConfigurationOrAListOfProblems() throws Exception {
    List<byte[]> samples = new ArrayList<>();
    for (String name : List.of("node", "raft-node", "health", "witness")) {
      String text = Files.readString(EXAMPLES.resolve(name + ".conf"));
      String full =
          text.replace("\n      password = secret\n", LINE)
              .replace("${PRIMACY_NODE}", "n1")
              .replace("${STORE_URL}", "\"jdbc:postgresql://db/app\"")
              .replace("# http {", "http {")
              .replace("# watchdog { stall-limit = 5s }", "watchdog " + WATCHDOG);
      samples.add(full.replaceAll("(?m)^ *#.*\n", "").getBytes(StandardCharsets.UTF_8));
    }
    assertThat(new String(samples.get(2), StandardCharsets.UTF_8)).contains(LINE);
    new Fuzzer(samples).run(this::requireClearAnswer);
  }

  private void requireClearAnswer(byte[] bytes) throws IOException {
    if (bytes.length > LONGEST) {
      return;
    }
    Path file = Files.write(directory.resolve("node.conf"), bytes);
    for (Runnable reading :
        List.<Runnable>of(() -> NodeConfig.read(file), () -> WitnessConfig.read(file))) {
      try {
        reading.run();
      } catch (ConfigurationException e) {
        assertThat(e.problems()).isNotEmpty();
        for (String problem : e.problems()) {
          boolean placed =
              problem.startsWith("node.conf:") || problem.startsWith("Configuration file '");
          assertTrue(placed, problem);
        }
        boolean untouched = new String(bytes, StandardCharsets.UTF_8).contains(LINE);
        assertFalse(untouched && e.getMessage().contains(SECRET), e.getMessage());
      }
    }
  }
}
