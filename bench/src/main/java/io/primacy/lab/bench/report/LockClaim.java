package io.primacy.lab.bench.report;

import io.primacy.lab.bench.report.Result.Figure;
import java.util.List;
import java.util.Optional;

/** The sentence in the project's README about a lock for each run of a periodic job. */
public final class LockClaim {

  /** The name of the measurement that it needs. */
  public static final String MEASUREMENT = "jobs";

  public static final String RUNS = "runs";
  public static final String OTHER = "runs on the less busy instance";

  private LockClaim() {}

  /** The sentence; empty if it was not measured. */
  static Optional<String> sentence(List<Result> results) {
    return results.stream()
        .filter(result -> result.name().equals(MEASUREMENT))
        .findFirst()
        .flatMap(
            result ->
                runs(result, "ShedLock", RUNS)
                    .flatMap(
                        all ->
                            runs(result, "ShedLock", OTHER)
                                .flatMap(
                                    other ->
                                        runs(result, "Primacy", OTHER)
                                            .map(ours -> sentence(all, other, ours)))));
  }

  private static String sentence(String all, String other, String ours) {
    return """
        A lock for each run elects nobody: with its documented settings, ShedLock ran a job that is \
        due every second on both instances, %s of %s times on the less busy one (`@LeaderOnly`: %s).
        """
        .formatted(other, all, ours);
  }

  private static Optional<String> runs(Result result, String peer, String quantity) {
    return result.figure(peer, quantity).map(runs -> Figure.format(runs.summary().median()));
  }
}
