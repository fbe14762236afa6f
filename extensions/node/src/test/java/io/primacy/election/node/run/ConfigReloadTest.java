package io.primacy.election.node.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.node.console.Json;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.Processes;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code run} as a process that is sent SIGHUP. */
@Timeout(300)
@Tag("service")
@NeedsLinux("env --default-signal")
class ConfigReloadTest {

  /* Nothing listens there; to be reloaded a node needs no store. */
  private static final String FILE =
      """
      primacy {
        election { node = n1, provider = zookeeper, zookeeper.connect = "127.0.0.1:1" }
        elections = [ { name = ledger, priority = 10 } ]
      }
      """;

  @TempDir Path directory;

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aNodeReadsItsFileAgainAndGoesOn() throws Exception {
    Path file = Files.writeString(directory.resolve("node.conf"), FILE);
    Process node =
        JavaCommand.of("io.primacy.election.node.Main")
            .wrappedIn(
                // Whoever runs the tests may have it ignored, as nohup does.
                "env", "--default-signal=HUP")
            .options("-Dprimacy.backends=" + System.getProperty("primacy.backends"))
            .arguments("run", "--json", "--config", file.toString())
            .toProcessBuilder()
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (BufferedReader said = node.inputReader()) {
      awaitEvent(said, "started");

      Files.writeString(file, FILE.replace("priority = 10", "priority = 20"));
      Processes.signal("HUP", node.pid());
      assertEquals(
          "[\"ledger.priority was 10 and is 20\"]",
          awaitEvent(said, "reloaded").path("changes").toString());

      Files.writeString(file, FILE.replace("node = n1", "node = n2"));
      Processes.signal("HUP", node.pid());
      assertThat(awaitEvent(said, "not-reloaded").path("problems").toString())
          .contains("election.node was n1");

      Processes.signal("TERM", node.pid());
      awaitEvent(said, "closed");
      assertTrue(node.waitFor(120, TimeUnit.SECONDS));
      assertEquals(0, node.exitValue());
    } finally {
      node.destroyForcibly();
    }
  }

  private static JsonNode awaitEvent(BufferedReader said, String event) throws IOException {
    StringBuilder all = new StringBuilder();
    for (String line = said.readLine(); line != null; line = said.readLine()) {
      all.append(line).append('\n');
      var object = Json.parse(line).orElseThrow();
      if (object.path("event").asString().equals(event)) {
        return object;
      }
    }
    throw new AssertionError("never " + event + " in\n" + all);
  }
}
