package io.primacy.election.tck.internal.report;

import io.primacy.election.tck.internal.report.TckReport.Result;
import io.primacy.election.tck.internal.report.TckReport.Verdict;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Formats the progress and the verdict of the compatibility kit for the build's output. JUnit
 * itself reports only whether a rule has failed, not whether the store is certified.
 */
public final class ConsoleReport {

  private ConsoleReport() {}

  /** Returns the progress line for a rule that has ended. */
  public static String progress(Result result, int rulesEnded, long total) {
    return "[%d/%d] %s %s: %s"
        .formatted(rulesEnded, total, result.id(), result.verdict(), result.title());
  }

  /** Returns the closing lines of a run, with its verdict and the path of the full report. */
  public static String verdict(TckReport report, Path folder) {
    List<String> lines = new ArrayList<>();
    report.results().stream()
        .filter(result -> result.verdict() == Verdict.INCONCLUSIVE)
        .forEach(result -> lines.add(result.detail()));
    report.warnings().orElse(List.of()).forEach(text -> lines.add("The store warns: " + text));
    lines.add(report.provider() + ": " + report.summary());
    lines.add(report.meaning());
    lines.add("Report: " + folder.resolve(report.provider() + ".html").toAbsolutePath());
    return String.join(System.lineSeparator(), lines);
  }
}
