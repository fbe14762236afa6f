package io.primacy.election.node;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.node.Commands.Answer;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.service.health.internal.ProcessTree;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * How {@code exec} ends if the store ends with its node, so that the supervisor cannot reach it.
 */
@Tag("service")
@Timeout(300)
@NeedsLinux("/proc")
class ExecOnSingleVoterTest {

  @TempDir private Path directory;
  private Process supervisor;

  @AfterEach
  void stop() {
    ProcessTree.kill(supervisor.toHandle());
  }

  @ParameterizedTest
  @CsvSource({"raft, 0", "raft, 7", "atomix, 0"})
  void theSupervisorLeavesTheSessionOfAFinishedRunAlone(String store, int code) throws Exception {
    exec(store, "exit " + code, "--once");

    assertEndsWithTheNode(code);
  }

  @Test
  void theSupervisorLeavesTheSessionOfAStoppedNodeAlone() throws Exception {
    exec("raft", "touch ran; exec sleep 600");
    await("the program runs").until(() -> Files.exists(directory.resolve("ran")));

    supervisor.toHandle().destroy();

    assertEndsWithTheNode(0);
  }

  @Test
  void theOpenSessionOfACrashedNodeIsReported() throws Exception {
    exec("raft", "kill -KILL $PPID", "--once");

    assertThat(Commands.answerOf(supervisor).err())
        .contains("lasts until its lease ends. The store did not answer in time.");
  }

  private void assertEndsWithTheNode(int code) throws Exception {
    Answer answer = Commands.answerOf(supervisor);
    assertThat(answer.code()).as(answer.err()).isEqualTo(code);
    assertThat(answer.err().lines()).last().asString().contains("ended with code " + code);
    assertThat(answer.err()).doesNotContain("Exception");
  }

  private void exec(String store, String script, String... options) throws IOException {
    Path config =
        Files.writeString(
            directory.resolve("n1.conf"),
            """
            primacy {
              election { node = n1, provider = %1$s }
              election.%1$s { members = "n1=127.0.0.1:%2$d", %3$s = "%4$s" }
              elections = [ { name = ledger } ]
            }
            """
                .formatted(
                    store,
                    FreePorts.inRows(1, 2).getFirst(),
                    store.equals("raft") ? "log-dir" : "data-dir",
                    directory.resolve("store")));
    supervisor =
        Commands.process()
            .options(InstalledBackends.jvmOptions())
            .arguments("exec", "ledger", "--config", config.toString())
            .arguments(options)
            .arguments("--", "sh", "-c", "cd " + directory + "; " + script)
            .toProcessBuilder()
            .start();
  }
}
