package io.primacy.lab.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.bench.report.Result.Goal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Help.Ansi;

class ReportTest {

  private static final Figure OURS = new Figure("Primacy", "close", "ms", List.of(1.0, 2.0, 9.0));
  private static final Figure THEIRS =
      new Figure("LeaderLatch", "close", "ms", List.of(3.0, 4.0, 5.0));
  private static final Figure ALONE =
      new Figure("Primacy", "targeted handover", "ms", List.of(6.0));
  private static final Result.Setting SETTING =
      new Result.Setting(
          "2026-01-02", true, "VM 17", "Linux", "a CPU", 2, 0.5, 0.1, 90, Map.of("Curator", "5"));
  private static final Goal REACHED = Goal.ratio("Close", "Primacy", "close", "LeaderLatch", 0.5);
  private static final Goal MISSED = Goal.limit("Targeted", "Primacy", "targeted handover", 5);

  private static final String HALF = "reached: 0.500 × LeaderLatch ≤ 0.500 |\n";

  private static Result result(Goal... goals) {
    return new Result(
        "handover",
        "Handover",
        "About.",
        "LeaderLatch",
        SETTING,
        List.of(OURS, THEIRS, ALONE),
        List.of(goals));
  }

  @Test
  void aSummaryHasTheMedianAndTheSpread() {
    Figure.Summary summary = Figure.Summary.of(List.of(5.0, 1.0, 4.0, 2.0, 3.0));
    assertEquals(5, summary.count());
    assertEquals(3, summary.median());
    assertEquals(5, summary.highest());
    assertTrue(summary.tenth() < summary.median() && summary.median() < summary.ninetieth());
  }

  @Test
  void aFigureWithoutValuesIsRefused() {
    assertThrows(
        IllegalArgumentException.class, () -> new Figure("Primacy", "close", "ms", List.of()));
  }

  @Test
  void aRatioIsRelativeToTheBaselineOfTheSameQuantity() {
    assertEquals(Optional.of(0.5), result().ratio(OURS));
    assertEquals(Optional.empty(), result().ratio(THEIRS));
    assertEquals(Optional.empty(), result().ratio(ALONE), "not measured for the baseline");
  }

  @Test
  void aGoalIsReachedOrMissed() {
    assertTrue(only(REACHED).isReached());
    assertFalse(only(Goal.ratio("", "Primacy", "close", "LeaderLatch", 0.49)).isReached());
    Goal ofOtherQuantities =
        Goal.ratio("", "Primacy", "targeted handover", "LeaderLatch", "close", 1);
    assertEquals(1.5, only(ofOtherQuantities).measured());
    assertFalse(only(MISSED).isReached());
    assertTrue(only(Goal.never("", "Primacy", "close")).measured() == 9, "the highest value");
    assertEquals(List.of(), result(Goal.limit("", "Primacy", "unknown", 5)).outcomes());
  }

  @Test
  void aStoredResultIsReadAndHasAPage(@TempDir Path folder) throws IOException {
    Result result = result(REACHED);
    ResultFolder files = new ResultFolder(folder, List.of("other", "handover"));
    files.write(result);
    files.writePage();
    assertEquals(List.of(result), files.read());
    String page = Files.readString(folder.resolve(ResultFolder.PAGE));
    assertTrue(page.contains("| Handover | close, ms | 2 | LeaderLatch 4 | " + HALF), page);
    assertFalse(page.contains("targeted handover"), "measured for one library only");
    assertTrue(page.contains("* 2026-01-02: 2 cores, a CPU, Linux, VM 17; Curator 5.\n"), page);
    assertTrue(
        page.contains(
            "### Handover\n\nAbout. (2026-01-02, 1.5 min, other load 0.100, in a quick run"),
        page);
    assertFalse(page.contains("disturbed"), page);
  }

  @Test
  void aGoalWithoutAnotherLibraryIsShownWithItsQuantity() {
    String page = new Report(List.of(result(MISSED))).page();
    assertTrue(page.contains("|  | targeted handover, ms | 6 |  | **missed**: 6 ≤ 5 |"), page);
  }

  @Test
  void aDisturbedMeasurementMustBeRepeated() {
    Result.Setting quiet = SETTING.after(Duration.ofMinutes(2), 0.1);
    Result.Setting unknown = SETTING.after(Duration.ofMinutes(2), -1);
    Result.Setting disturbed = SETTING.after(Duration.ofMinutes(2), 0.11);
    assertFalse(quiet.wasDisturbed());
    assertFalse(unknown.wasDisturbed());
    assertTrue(disturbed.wasDisturbed());
    Result result = new Result("a", "A", "", "LeaderLatch", disturbed, List.of(OURS), List.of());
    String page = new Report(List.of(result)).page();
    assertTrue(
        page.contains("**disturbed**: other programs used 0.110 processors, so it must be"), page);
  }

  /** Text outside the generated part belongs to its authors. */
  @Test
  void onlyTheGeneratedPartOfAPageIsReplaced(@TempDir Path folder) throws IOException {
    ResultFolder files = new ResultFolder(folder, List.of("handover"));
    files.write(result());
    files.writePage();
    Path page = folder.resolve(ResultFolder.PAGE);
    Files.writeString(page, "Method.\n" + Files.readString(page) + "Notes.\n");
    files.write(result(REACHED));
    files.writePage();
    String text = Files.readString(page);
    assertTrue(text.startsWith("Method.\n") && text.endsWith("Notes.\n"), text);
    assertTrue(text.contains(HALF), text);
  }

  @Test
  void theReadmeSaysHowOftenALockChangesTheInstance() {
    List<Figure> figures =
        List.of(
            new Figure("Primacy", LockClaim.OTHER, "runs", List.of(0.0)),
            new Figure("ShedLock", LockClaim.RUNS, "runs", List.of(30.0)),
            new Figure("ShedLock", LockClaim.OTHER, "runs", List.of(14.0)));
    Result jobs =
        new Result(
            LockClaim.MEASUREMENT, "Jobs", "About.", "ShedLock", SETTING, figures, List.of());
    String text = new Report(List.of(jobs)).readme("docs/bench");
    assertTrue(text.contains("14 of 30 times on the less busy one (`@LeaderOnly`: 0)."), text);
    String without = new Report(List.of(result())).readme("docs/bench");
    assertFalse(without.contains("ShedLock"), without);
  }

  @Test
  void theReadmeHasARowForEachMeasuredClaim() {
    String text = new Report(List.of(result(REACHED, MISSED))).readme("docs/bench");
    assertTrue(text.contains("| 2 ms | 4 ms |"), text);
    assertTrue(text.contains("1 of 2 [goals](docs/bench/README.md#results) are reached"), text);
  }

  @Test
  void theReadmeShowsTheMostWritesOfAFrozenLeader() {
    List<Figure> figures =
        List.of(
            new Figure("Primacy", "writes after another one led", "writes", List.of(0.0, 0.0, 1.0)),
            new Figure("LeaderLatch", "writes after another one led", "writes", List.of(7.0, 9.0)));
    Result frozen = new Result("frozen", "", "", "LeaderLatch", SETTING, figures, List.of());
    String text = new Report(List.of(frozen)).readme("docs/bench");
    assertTrue(text.contains(" (highest value) | 1 writes | 9 writes |\n"), text);
  }

  @Test
  void theTerminalShowsReachedAndMissedGoals() {
    String text = new Report(List.of(result(REACHED, MISSED))).text(Ansi.OFF);
    assertTrue(text.contains("reached Close: at most 0.500, measured 0.500"), text);
    assertTrue(text.contains("missed  Targeted: at most 5, measured 6"), text);
    assertTrue(text.lines().allMatch(line -> line.length() <= 80), text);
  }

  private static Goal.Outcome only(Goal goal) {
    List<Goal.Outcome> outcomes = result(goal).outcomes();
    assertEquals(1, outcomes.size());
    return outcomes.get(0);
  }
}
