package io.primacy.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MainTest {

  @TempDir Path directory;

  private static Answer run(String... arguments) {
    return Commands.run(Main.commandLine(arguments), arguments);
  }

  @Test
  void helpListsAllCommands() {
    String help = run("--help").out();
    for (String command :
        new String[] {"run", "demo", "flows", "torture", "upgrade-test", "tck-report"}) {
      assertThat(help).contains("\n  " + command + " ");
    }
    assertThat(help).doesNotContain("ledger-node");
  }

  @Test
  void aMisspeltOptionIsRefusedWithTheClosestOne() {
    Answer answer = run("demo", "--reprt", "x");
    assertEquals(2, answer.code());
    assertEquals(
        "Unknown options: '--reprt', 'x'. Closest: --report. See 'primacy demo --help'.\n",
        answer.err());
  }

  @Test
  void anUnknownBackendIsRefusedWithTheAvailableNames() {
    assertEquals(
        new Answer(
            2,
            "",
            "Unknown backend 'zokeeper'. Closest: zookeeper. Available: zookeeper, postgres, mysql,"
                + " kubernetes, raft, atomix. See 'primacy demo --help'.\n"),
        run("demo", "--backend", "zokeeper"));
  }

  @Test
  void helpListsTheBackends() {
    for (String command : List.of("demo", "torture")) {
      String help = run(command, "--help").out().replaceAll("\\s+", " ");
      assertThat(help)
          .contains("service: zookeeper, postgres, mysql, kubernetes, raft, atomix. Default");
    }
  }

  @Test
  void anUpgradeNeedsAnEarlierBuild() {
    assertEquals(
        new Answer(
            2,
            "",
            "--from = "
                + directory
                + ": not built. Run './primacy demo --backend zookeeper --help' there. See"
                + " 'primacy upgrade-test --help'.\n"),
        run("upgrade-test", "--from", directory.toString()));
  }

  @Test
  void postgresIsNotTorturedInContainers() {
    Answer answer = run("torture", "--backend", "postgres", "--containers");
    assertEquals(2, answer.code());
    assertThat(answer.err()).startsWith("--containers does not support postgres");
  }

  @Test
  void anInvalidReportFileIsRefusedBeforeTheDemo() {
    Answer answer = run("demo", "--report", directory.toString());
    assertEquals(73, answer.code());
    assertEquals(
        "Cannot write the report to '"
            + directory
            + "': this is a directory. Choose another file.\n",
        answer.err());
  }
}
