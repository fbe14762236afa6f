package io.primacy.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TckReportCommandTest {

  private static final String PASSED =
      "{\"id\":\"WRITE-1\",\"title\":\"Made\",\"verdict\":\"PASSED\"}";

  @TempDir Path folder;

  private static Answer run(String... arguments) {
    return Commands.run(Main.commandLine(arguments), arguments);
  }

  @Test
  void backendsThatPassAreComparedInOneTable() throws IOException {
    report("lake", "PASSED", PASSED, notClaimed());
    report(
        "shelf", "PASSED", PASSED, "{\"id\":\"CALL-8\",\"title\":\"Lost\",\"verdict\":\"PASSED\"}");

    Answer answer = run("tck-report", folder.toString());

    assertEquals(
        """
        Rules of the compatibility kit: 2
          backend  status  passed  failed  not claimed  not run
          lake     passed       1       0            1        0
          shelf    passed       2       0            0        0

        Not passed by all:
          rule    lake         shelf
          CALL-8  not claimed  yes
        """,
        answer.out().replaceAll(" +\\R", "\n"));
    assertEquals(0, answer.code());
  }

  @Test
  void stretchedAndRepeatedRulesAreShownButDoNotChangeThePages() throws IOException {
    report("lake", "PASSED", PASSED);
    String page = run("tck-report", "--markdown", folder.toString()).out();
    String leniency = ",\"leaseFactor\":2.5,\"limitFactor\":5.0,\"repetitions\":[\"it was late\"]}";
    report("lake", "PASSED", PASSED.replace("}", leniency));

    Answer text = run("tck-report", folder.toString());
    Answer json = run("tck-report", "--json", folder.toString());

    assertEquals(0, text.code());
    assertThat(text.out().replaceAll("\\s+", " "))
        .as(text.out())
        .endsWith(
            "Stretched or repeated: lake: 1 of 1 rules stretched, the lease by a factor of up to"
                + " 2.5, time limits up to 5.0 lake: WRITE-1 repeated because it was late ");
    assertThat(json.out())
        .contains(
            "\"stretched\":{\"WRITE-1\":{\"lease_factor\":2.5,\"limit_factor\":5.0}},"
                + "\"repeated\":{\"WRITE-1\":[\"it was late\"]}");
    assertEquals(page, run("tck-report", "--markdown", folder.toString()).out());
  }

  @Test
  void aPartialReportGivesExitCodeOne() throws IOException {
    report(
        "lake",
        "PARTIAL",
        PASSED,
        "{\"id\":\"CALL-8\",\"title\":\"Lost\",\"verdict\":\"NOT_RUN\"}");

    Answer answer = run("tck-report", "--json", folder.toString());

    assertEquals(1, answer.code());
    assertEquals(
        "{\"passed\":false,\"rules\":2,\"backends\":[{\"provider\":\"lake\",\"status\":\"PARTIAL\","
            + "\"verdicts\":{\"WRITE-1\":\"PASSED\",\"CALL-8\":\"NOT_RUN\"}}]}",
        answer.out().strip());
  }

  @Test
  void anInconclusiveReportGivesExitCodeOne() throws IOException {
    report("lake", "INCONCLUSIVE", PASSED.replace("PASSED", "INCONCLUSIVE"));

    Answer answer = run("tck-report", folder.toString());

    assertEquals(1, answer.code());
    assertThat(answer.out()).contains("WRITE-1  inconclusive");
  }

  @Test
  void aReportOfAnOlderKitGivesExitCodeOne() throws IOException {
    report("lake", "PASSED", PASSED, notClaimed());
    report("shelf", "PASSED", PASSED);

    assertEquals(1, run("tck-report", folder.toString()).code());
  }

  @Test
  void findingNoReportGivesExitCodeOne() {
    assertEquals(1, run("tck-report", folder.toString()).code());
  }

  @Test
  void aFileThatIsNotAReportIsRefused() throws IOException {
    Path file = folder.resolve("other.json");
    Files.writeString(file, "{\"rules\":7}");

    Answer answer = run("tck-report", file.toString());

    assertEquals(78, answer.code());
    assertEquals(
        file + " is not a report of the compatibility kit. Run the kit again.",
        answer.err().strip());
  }

  @Test
  void aPathThatDoesNotExistIsRefused() {
    Answer answer = run("tck-report", folder.resolve("nothing").toString());

    assertEquals(78, answer.code());
    assertThat(answer.err()).startsWith("No report at ");
  }

  @Test
  void thePageHasALineForEachStore() throws IOException {
    report("lake", "PASSED", PASSED, notClaimed());

    Answer answer = run("tck-report", "--markdown", folder.toString());

    assertThat(answer.out())
        .contains(" the 2 rules of the [specification](../vendors/spec.md)")
        .contains("\n| lake | ")
        .endsWith(
            " | passed: 1 of 2 | remote clients"
                + " | the harness cannot inject: stop one server (CALL-8) |\n");
  }

  @Test
  void thePageKeepsExamplesApartFromTheStoresThatShip() throws IOException {
    report("etcd", "PASSED", PASSED);
    report("postgres", "PASSED", PASSED);

    Answer answer = run("tck-report", "--markdown", folder.toString());

    assertThat(answer.out()).containsSubsequence("| postgres |", "## Examples", "| etcd |");
    assertThat(answer.out()).containsOnlyOnce("| etcd |").containsOnlyOnce("| postgres |");
  }

  @Test
  void thePageOfAStoreSaysWhyARuleIsNotClaimed() throws IOException {
    report("lake", "PASSED", PASSED, notClaimed());
    Path pages = folder.resolve("pages");

    run("tck-report", "--pages", pages.toString(), folder.toString());

    String page = Files.readString(pages.resolve("lake.md"));
    assertThat(page)
        .endsWith("* not claimed, because the harness cannot inject: stop one server (CALL-8)\n");
  }

  private static String notClaimed() {
    return "{\"id\":\"CALL-8\",\"title\":\"Lost\",\"verdict\":\"NOT_CLAIMED\","
        + "\"detail\":\"the harness cannot inject STOP_ONE_SERVER\"}";
  }

  private void report(String provider, String status, String... rules) throws IOException {
    Files.writeString(
        folder.resolve(provider + ".json"),
        "{\"provider\":\""
            + provider
            + "\",\"status\":\""
            + status
            + "\",\"capabilities\":[\"REMOTE_CLIENTS\"],\"about\":{},\"rules\":["
            + String.join(",", rules)
            + "],\"mutants\":[]}");
  }
}
