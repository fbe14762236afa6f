package io.primacy.lab.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Result.Figure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Help.Ansi;

class ReportTest {

  private static final Duration SESSION = Duration.ofSeconds(2);
  private static final Lease LEASE = Lease.of(SESSION);
  private static final Figure OURS = close("Primacy", 5, 6, 6, 7);
  private static final Result.Setting SETTING =
      new Result.Setting(
          "2026-01-02", true, "VM 17", "Linux", "a CPU", 2, 0.5, 0.1, 120, Map.of("Curator", "5"));
  private static final Comparison CLOSE =
      Comparison.of(
          "Leaving",
          "close",
          Row.primacy(SESSION),
          Row.rival("Slow", LEASE),
          Row.rival("Equal", LEASE),
          Row.rival("Fast", LEASE),
          Row.ours("Primacy tuned", LEASE),
          Row.uncompared("Plain", Lease.NONE));
  private static final Result ALL =
      result(
          OURS,
          close("Slow", 8, 9, 9, 10),
          close("Equal", 4, 5, 5, 9),
          close("Fast", 2, 3, 3, 4),
          close("Primacy tuned", 1, 1, 1, 1),
          close("Plain", 1, 1, 1, 1));

  private static Figure close(String peer, double... values) {
    return new Figure(peer, "close", "ms", DoubleStream.of(values).boxed().toList());
  }

  private static Result result(Figure... figures) {
    return new Result("handover", "Handover", "About.", SETTING, List.of(figures));
  }

  private static Report report(Result result, Comparison comparison) {
    return new Report(List.of(new Section("Handover", "Method.", List.of(comparison), result)));
  }

  @Test
  void aSummaryHasTheMedianAndTheRange() {
    assertEquals(
        new Figure.Summary(5, 3, 1, 5), Figure.Summary.of(List.of(5.0, 1.0, 4.0, 2.0, 3.0)));
  }

  @Test
  void aFigureWithoutValuesIsRefused() {
    assertThrows(
        IllegalArgumentException.class, () -> new Figure("Primacy", "close", "ms", List.of()));
  }

  @Test
  void aStoredResultIsReadAndHasAPage(@TempDir Path folder) throws IOException {
    ResultFolder files = new ResultFolder(folder, List.of("other", "handover"));
    files.write(ALL);
    files.writePage(report(ALL, CLOSE));
    assertEquals(List.of(ALL), files.read());
    assertEquals(
        """

        ## Handover

        | Measured | Using | Lease | Median | Range | Result |
        |---|---|---:|---:|---:|---|
        | Leaving | Primacy | 2 s | 6 ms | 5 to 7 |  |
        |  | Slow | 2 s | 9 ms | 8 to 10 | worse than Primacy |
        |  | Equal | 2 s | 5 ms | 4 to 9 | tie |
        |  | Fast | 2 s | 3 ms | 2 to 4 | better than Primacy |
        |  | Primacy tuned | 2 s | 1 ms | 1 | better than Primacy |
        |  | Plain | none | 1 ms | 1 |  |

        Values: 4. Method. \
        Run: `--only handover`, 2026-01-02 (2 min). \
        This was a quick run, which gives only a first impression.

        ## Machine and versions

        * 2026-01-02: 2 cores, a CPU, Linux, VM 17; Curator 5.

        """,
        ResultFolder.generated(folder.resolve(ResultFolder.PAGE)));
  }

  @Test
  void anUnexpectedFigureIsNotHidden() {
    Figure failed = new Figure("Primacy", "close, no new leader", "runs", List.of(1.0));
    String page = report(result(OURS, failed), CLOSE).page();
    assertThat(page).contains("| close, no new leader | Primacy |  | 1 run |");
  }

  @Test
  void anAdaptiveLeaseIsShownAsItWasObserved() {
    Lease auto = Lease.auto(Duration.ofSeconds(1)).observedAs("lease");
    Comparison comparison = Comparison.of("Leaving", "close", Row.ours("Primacy", auto));
    String expected = report(result(OURS), comparison).page();
    assertThat(expected).contains("| Primacy | auto: 1 s at first | 6 ms |");

    Figure leases = new Figure("Primacy", "lease", "ms", List.of(1000.0, 1500.0));
    String observed = report(result(OURS, leases), comparison).page();
    assertThat(observed).contains("| Primacy | auto: 1 s to 1.50 s | 6 ms |");
    assertThat(observed).doesNotContain("| lease |");
  }

  @Test
  void aDisturbedMeasurementMustBeRepeated() {
    Result.Setting quiet = SETTING.after(Duration.ofMinutes(2), 0.1);
    Result.Setting unknown = SETTING.after(Duration.ofMinutes(2), -1);
    Result.Setting disturbed = SETTING.after(Duration.ofMinutes(2), 0.11);
    assertFalse(quiet.wasDisturbed());
    assertFalse(unknown.wasDisturbed());
    assertTrue(disturbed.wasDisturbed());
    String page = report(new Result("a", "A", "", disturbed, List.of(OURS)), CLOSE).page();
    assertThat(page).contains("**disturbed**: other programs used 0.110 processors, so it must be");
  }

  /** Text outside the generated part belongs to its authors. */
  @Test
  void onlyTheGeneratedPartOfAPageIsReplaced(@TempDir Path folder) throws IOException {
    ResultFolder files = new ResultFolder(folder, List.of("handover"));
    files.writePage(report(result(OURS), CLOSE));
    Path page = folder.resolve(ResultFolder.PAGE);
    Files.writeString(page, "Before.\n" + Files.readString(page) + "Notes.\n");
    files.writePage(report(ALL, CLOSE));
    String text = Files.readString(page);
    assertThat(text).startsWith("Before.\n").endsWith("Notes.\n");
    assertThat(text).contains("| Fast |");
  }

  @Test
  void theTableComparesWithTheBestAlternativeAndNamesTheWinner() {
    assertRow("| 2 s | 6 ms | 3 ms | Fast | Fast |\n", ALL);
    assertRow("| 2 s | 6 ms | 5 ms | Equal | tie |\n", result(OURS, close("Equal", 4, 5, 5, 9)));
    assertRow("| 2 s | 6 ms | 9 ms | Slow | Primacy |\n", result(OURS, close("Slow", 8, 9, 9, 10)));
    assertThat(report(result(OURS), CLOSE).alternatives())
        .as("nothing to compare with")
        .doesNotContain("6 ms");
  }

  @Test
  void eachBackendIsComparedWithTheSameAlternative() {
    List<Figure> figures =
        List.of(
            new Figure("Lock", "kill -9", "ms", List.of(5.0, 6.0, 6.0, 7.0)),
            new Figure("Primacy on Raft", "kill -9", "ms", List.of(2.0, 3.0, 3.0, 4.0)),
            new Figure("Primacy on Atomix", "kill -9", "ms", List.of(8.0, 9.0, 9.0, 10.0)));
    Comparison killed =
        Comparison.of(
            "",
            "kill -9",
            Row.rival("Lock", LEASE),
            Row.ours("Primacy on Raft", LEASE),
            Row.ours("Primacy on Atomix", LEASE));
    assertThat(report(new Result("voters", "", "", SETTING, figures), killed).alternatives())
        .contains("Raft | 2 s | 3 ms | 6 ms | Lock | Primacy |")
        .contains("Atomix | 2 s | 9 ms | 6 ms | Lock | Lock |");
  }

  private static void assertRow(String row, Result result) {
    String text = report(result, CLOSE).alternatives();
    assertThat(text).contains(row);
  }

  @Test
  void theTableShowsTheMostWritesOfAFrozenLeader() {
    String late = "writes after another one led";
    List<Figure> figures =
        List.of(
            new Figure("Primacy", late, "writes", List.of(0.0, 0.0, 0.0, 1.0)),
            new Figure("LeaderLatch", late, "writes", List.of(7.0, 8.0, 8.0, 9.0)));
    String text =
        report(
                new Result("frozen", "", "", SETTING, figures),
                Comparison.of("", late, Row.primacy(SESSION), Row.rival("LeaderLatch", LEASE)))
            .alternatives();
    assertThat(text).contains("| 0 to 1 write | 7 to 9 writes | LeaderLatch | Primacy |\n");
  }

  @Test
  void theTerminalShowsLeasesAndResults() {
    String text = report(ALL, CLOSE).text(Ansi.OFF);
    assertThat(text).matches("(?s).*Fast +2 s +3 ms +2 to 4 +better than Primacy.*");
    assertTrue(text.lines().allMatch(line -> line.length() <= 80), text);
  }
}
