package io.primacy.lab.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.lab.cluster.Cluster;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A witness to which every machine can connect without TLS. */
@Timeout(300)
@Tag("service")
class InsecureWitnessTest {

  @TempDir Path directory;

  @Test
  void logsOneWarningAtItsStart() throws Exception {
    int port = FreePorts.one();
    Path config =
        Files.writeString(
            directory.resolve("w.conf"),
            """
            primacy.election {
              node = w
              provider = atomix
              atomix { members = "w=127.0.0.1:%d", bind = 0.0.0.0, insecure = true, data-dir = "%s" }
            }
            """
                .formatted(port, directory.resolve("data")));
    Path log = directory.resolve("log");
    List<String> command =
        Cluster.javaCommand(
            "io.primacy.election.node.Main", "witness", "--json", "--config", config.toString());
    Process witness = new ProcessBuilder(command).redirectError(log.toFile()).start();
    try (BufferedReader events =
        new BufferedReader(
            new InputStreamReader(witness.getInputStream(), StandardCharsets.UTF_8))) {
      assertNotNull(events.readLine(), () -> "The witness ended. See " + log);

      String warning = "without TLS at 0.0.0.0:" + port;
      List<String> lines = Files.readAllLines(log);
      assertEquals(
          1, lines.stream().filter(line -> line.contains(warning)).count(), lines::toString);
    } finally {
      witness.destroyForcibly().waitFor();
    }
  }
}
