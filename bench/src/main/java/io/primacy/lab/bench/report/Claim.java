package io.primacy.lab.bench.report;

import io.primacy.lab.bench.report.Result.Figure;
import java.util.List;
import java.util.Optional;

/**
 * A row of the table in the project's README, which compares Primacy with Curator's LeaderLatch.
 *
 * @param measurement the name of the measurement
 * @param ours what is compared: Primacy, or a variant of it
 * @param theirs the other side
 * @param highest whether the highest values are compared instead of the medians
 */
record Claim(
    String title,
    String measurement,
    String quantity,
    String ours,
    String theirs,
    boolean highest) {

  private static final String LATE_WRITES = "writes after another one led";

  /** All rows in their order. */
  static final List<Claim> ALL =
      List.of(
          median("Time without a leader in a planned handover", "handover", "close", "Primacy"),
          median(
              "The same, in the first handover of new processes",
              "handover",
              "first handover",
              "Primacy"),
          median("Time without a leader after a crash", "crash", "kill -9", "Primacy"),
          median("The same, with supervisor", "crash", "kill -9", "Primacy supervised"),
          highest(
              "Time with two leaders after a frozen leader resumes", "belief", "frozen", "Primacy"),
          highest(
              "Writes of a leader that was frozen and replaced", "frozen", LATE_WRITES, "Primacy"),
          highest(
              "The same, if the database checks the token",
              "frozen",
              LATE_WRITES,
              "Primacy with fence"),
          median(
              "Time per election to acquire 1,000 elections",
              "elections",
              "acquire each of 1,000",
              "Primacy"),
          new Claim(
              "Time to ask whether this process is the leader",
              "calls",
              "time of a call",
              "Leadership.isHeld()",
              "LeaderLatch.hasLeadership()",
              false));

  private static Claim median(String title, String measurement, String quantity, String ours) {
    return new Claim(title, measurement, quantity, ours, "LeaderLatch", false);
  }

  private static Claim highest(String title, String measurement, String quantity, String ours) {
    return new Claim(title + " (highest value)", measurement, quantity, ours, "LeaderLatch", true);
  }

  /** The cells of the row; empty if one side was not measured. */
  Optional<List<String>> row(List<Result> results) {
    return value(ours, results)
        .flatMap(own -> value(theirs, results).map(other -> List.of(title, own, other)));
  }

  private Optional<String> value(String peer, List<Result> results) {
    return results.stream()
        .filter(result -> result.name().equals(measurement))
        .flatMap(result -> result.figure(peer, quantity).stream())
        .findFirst()
        .map(this::format);
  }

  private String format(Figure figure) {
    Figure.Summary summary = figure.summary();
    return Figure.format(highest ? summary.highest() : summary.median()) + " " + figure.unit();
  }
}
