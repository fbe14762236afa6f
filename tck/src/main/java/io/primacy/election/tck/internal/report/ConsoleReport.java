package io.primacy.election.tck.internal.report;

import io.primacy.election.tck.internal.report.TckReport.Result;
import io.primacy.election.tck.internal.report.TckReport.Verdict;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** What a vendor sees in the build's output. JUnit itself only says that no rule has failed. */
public final class ConsoleReport {

  private ConsoleReport() {}

  /** The line for a rule that has ended. */
  public static String progress(Result result, int ended, long total) {
    return "[%d/%d] %s %s: %s"
        .formatted(ended, total, result.id(), result.verdict(), result.title());
  }

  /** The last lines of a run. */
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
