package io.primacy.election.node.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.LeaderElection;
import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import io.primacy.election.node.config.NodeConfig.WitnessConfig;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.internal.wire.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  @ParameterizedTest
  @CsvSource({"raft, log-dir", "atomix, data-dir"})
  void aVoterThatHasHadASessionIsNotTreatedAsAWitness(String store, String logSetting)
      throws Exception {
    Path file = voter(store, logSetting);
    try (Elections application = Elections.open(WitnessConfig.read(file).elections())) {
      Duration limit = Duration.ofSeconds(LIMIT);
      application.locks("coins").tryLock(Set.of("a"), "test", limit).orElseThrow().close();
      Answer onlyLocks = run("status", file, LIMIT);
      assertEquals(0, onlyLocks.code(), onlyLocks.err());
      assertThat(onlyLocks.out()).doesNotContain("witness");

      LeaderElection ledger = application.election("ledger");
      ledger.campaign(Candidacy.plain(), Contender.withoutWork());
      ledger.awaitLeadership(limit);
      Answer led = run("status", file, LIMIT);
      assertEquals(0, led.code(), led.err());
      assertThat(led.out()).contains("ledger  led by w");

      ledger.withdraw().toCompletableFuture().join();
      assertEquals(1, run("status", file, LIMIT).code());
      assertThat(run("doctor", file, LIMIT).out().replaceAll("\\s+", " "))
          .contains("all its elections", "good right to write", "bad election ledger");
    }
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
    return voter("raft", "log-dir");
  }

  private Path voter(String store, String logSetting) throws Exception {
    int port = FreePorts.inRows(1, 2).get(0);
    return Files.writeString(
        directory.resolve("w.conf"),
        """
        primacy.election {
          node = w, provider = %s, timing.lease = 10s
          %<s { members = "w=127.0.0.1:%d", %s = "%s" }
        }
        """
            .formatted(store, port, logSetting, directory.resolve("log")));
  }
}
