package io.primacy.election.node.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import io.primacy.election.node.config.NodeConfig.WitnessConfig;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.wire.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands with the configuration of a witness, which contains no elections. */
@Tag("service")
class WitnessConfigCommandsTest {

  /** Seconds until the voter answers, on a busy machine. */
  private static final int LIMIT = 60;

  @TempDir Path directory;

  @Test
  void statusAndDoctorCheckTheStoreOfAWitness() throws Exception {
    Path file = witness();
    ElectionsConfig config = WitnessConfig.read(file).elections();
    ElectionBackend voter = config.provider().open(config.backendContext(Environment.system()));
    try (voter) {
      Answer status = run("status", file, LIMIT);
      assertEquals(0, status.code(), status.err());
      assertThat(status.out()).contains("w is a witness");

      String findings = run("doctor", file, LIMIT).out().replaceAll("\\s+", " ");
      assertThat(findings).contains("no elections, as for a witness");
      assertThat(findings).contains("good store: raft answered");
      assertThat(findings).contains("good store settings");
    }
    Answer stopped = run("status", file);
    assertEquals(69, stopped.code(), stopped.out());
    assertThat(stopped.err()).startsWith("The store (raft) cannot be used: Request ");
  }

  @Test
  void aNodeStillNeedsElections() throws Exception {
    Answer answer = Commands.run("run", "--config", witness().toString());
    assertEquals(78, answer.code(), answer.out());
    assertThat(answer.err()).contains("primacy.elections is missing");
  }

  private static Answer run(String command, Path file) {
    return run(command, file, 5);
  }

  private static Answer run(String command, Path file, int seconds) {
    return Commands.run(command, "--wait", Integer.toString(seconds), "--config", file.toString());
  }

  private Path witness() throws Exception {
    int port = FreePorts.inRows(1, 2).get(0);
    return Files.writeString(
        directory.resolve("w.conf"),
        """
        primacy.election {
          node = w, provider = raft, timing.lease = 10s
          raft { members = "w=127.0.0.1:%d", log-dir = "%s" }
        }
        """
            .formatted(port, directory.resolve("log")));
  }
}
