package io.primacy.lab.manual;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.Processes;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After a fatal error, an example's process exits, although a voter's threads are no daemons. */
class FatalErrorTest {

  @Test
  void everyExampleThatWaitsForAFailureClosesTheElections() {
    assertThat(Snippet.in(Snippet.ROOT))
        .filteredOn(example -> example.text().contains(".failed()"))
        .isNotEmpty()
        .allSatisfy(example ->
            assertThat(example.text())
                .containsPattern("try \\((Elections |elections;|PrimacyService )"));
  }

  @ParameterizedTest
  @Tag("soak")
  @CsvSource({
    "readme, ledger, raft, log-dir",
    "readme, ledger, atomix, data-dir",
    "plain-java, payments, raft, log-dir",
    "plain-java, payments, atomix, data-dir"
  })
  void theProcessOfAVoterExits(
      String example, String election, String store, String setting, @TempDir Path directory)
      throws Exception {
    Template.FAILING_VOTER.compile(directory).close();
    String ofStore = "primacy.election." + store;
    Path settings =
        Files.writeString(
            directory.resolve("n1.properties"),
            String.join(
                "\n",
                "primacy.election.node = n1",
                "primacy.elections[0].name = " + election,
                ofStore + ".members = n1=127.0.0.1:" + FreePorts.inRows(1, 2).get(0),
                ofStore + "." + setting + " = " + directory.resolve("n1")));
    JavaCommand command =
        JavaCommand.of(Template.FAILING_VOTER.className)
            .classPath(directory + File.pathSeparator + System.getProperty("java.class.path"))
            .options(
                "-XX:TieredStopAtLevel=1",
                "--add-opens=java.base/java.util=ALL-UNNAMED",
                "--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED",
                "-Dprimacy.backends=" + System.getProperty("primacy.backends"))
            .arguments(example, store, settings.toString());
    Path log = directory.resolve("output");

    Process process = Processes.start(command.toList(), log);
    try {
      assertThat(process.waitFor(2, MINUTES)).as(Files.readString(log)).isTrue();
    } finally {
      Processes.kill(process);
    }

    assertThat(process.exitValue()).isOne();
    assertThat(Files.readString(log)).containsPattern("in thread \"main\".*thrown by a test");
  }
}
