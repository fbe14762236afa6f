package io.primacy.election.node;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.internal.text.Release;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node logs its release once. Output that scripts read, or that cron mails, has no such line. */
@Tag("soak")
@NeedsLinux("/proc")
final class ReleaseLineTest {

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "run --config n1.conf, candidate, 1",
    "run --config n1.conf --supervised, candidate, 1",
    "witness --config store.conf, votes, 1",
    "exec ledger --config n1.conf -- sleep 600, candidate, 1",
    "exec ledger --config n1.conf --json -- sleep 600, candidate, 0",
    "exec ledger --config n1.conf --once -- sleep 600, candidate, 0",
    "status --config n1.conf, store, 0",
    "history ledger --config n1.conf --wait 1, store, 0"
  })
  void onlyANodeLogsTheRelease(String command, String awaited, int lines) throws IOException {
    String store =
        """
        primacy.election { node = n1, provider = raft }
        primacy.election.raft { members = "n1=127.0.0.1:%d", log-dir = data }
        """
            .formatted(FreePorts.inRows(1, 2).get(0));
    Files.writeString(directory.resolve("store.conf"), store);
    Files.writeString(
        directory.resolve("n1.conf"), store + "primacy.elections = [{name = ledger}]");

    List<String> log = runUntil(command, awaited);

    assertThat(log)
        .filteredOn(line -> line.contains("primacy.release Store raft ("))
        .hasSize(command.startsWith("witness") ? 0 : lines);
    assertThat(log)
        .filteredOn(line -> line.contains(Release.name()))
        .hasSize(lines)
        .allMatch(
            line -> line.endsWith("INFO  primacy.release Starting Primacy " + Release.name()));
  }

  private List<String> runUntil(String command, String awaited) throws IOException {
    Path log = directory.resolve("log");
    Process process =
        JavaCommand.of(Main.class)
            .options("-Dprimacy.backends=" + Path.of("target/dist/backends").toAbsolutePath())
            .arguments(command.split(" "))
            .toProcessBuilder()
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      await().untilAsserted(() -> assertThat(log).content().contains(awaited));
      process.destroy();
      await().until(() -> !process.isAlive());
      return Files.readAllLines(log);
    } finally {
      Processes.kill(process);
    }
  }
}
