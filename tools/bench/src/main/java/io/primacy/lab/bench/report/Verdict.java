package io.primacy.lab.bench.report;

import io.primacy.lab.bench.report.Result.Figure;

/** How a figure compares with another one, if lower is better. docs/bench states these rules. */
enum Verdict {
  BETTER,
  WORSE,
  TIE,
  TOO_FEW_VALUES;

  // With fewer values, no result can be significant.
  private static final int MIN_VALUES_TO_RANK = 4;
  private static final int MIN_VALUES_FOR_INTERVALS = 3;
  private static final double SIGNIFICANT = 1.96; // Standard deviations: 5 %, two-sided.
  private static final double IRRELEVANT = 1.02; // A ratio that no user notices.

  /**
   * Compares two figures.
   *
   * @param eventsPerUnit turns a value into a number of counted events; 0 if nothing is counted
   */
  static Verdict of(Figure figure, Figure other, long eventsPerUnit) {
    return eventsPerUnit == 0
        ? ofRanks(figure, other)
        : ofCounts(
            figure.summary().median() * eventsPerUnit, other.summary().median() * eventsPerUnit);
  }

  /** A tie unless the Mann-Whitney U test finds a difference, and the medians differ by 2 %. */
  private static Verdict ofRanks(Figure figure, Figure other) {
    int n = figure.values().size();
    int m = other.values().size();
    if (Math.min(n, m) < MIN_VALUES_TO_RANK) {
      return TOO_FEW_VALUES;
    }
    double excess = 0; // How far U exceeds its expected value.
    for (double own : figure.values()) {
      for (double theirs : other.values()) {
        excess += Math.signum(own - theirs) / 2;
      }
    }
    // The normal approximation, with continuity correction.
    double noise = SIGNIFICANT * Math.sqrt((double) n * m * (n + m + 1) / 12) + 0.5;
    double median = figure.summary().median();
    double otherMedian = other.summary().median();
    if (excess > noise && median > IRRELEVANT * otherMedian) {
      return WORSE;
    }
    return -excess > noise && otherMedian > IRRELEVANT * median ? BETTER : TIE;
  }

  /**
   * A tie unless the confidence intervals of the medians are at least 2 % apart. This is stricter
   * than {@link #of}, because a comparison of all figures of two builds would raise false alarms.
   */
  static Verdict ofIntervals(Figure figure, Figure other) {
    if (Math.min(figure.values().size(), other.values().size()) < MIN_VALUES_FOR_INTERVALS) {
      return TOO_FEW_VALUES;
    }
    if (figure.medianAtLeast() > IRRELEVANT * other.medianAtMost()) {
      return WORSE;
    }
    return other.medianAtLeast() > IRRELEVANT * figure.medianAtMost() ? BETTER : TIE;
  }

  /** A tie within two standard deviations of the difference of two Poisson counts. */
  private static Verdict ofCounts(double count, double other) {
    if (Math.abs(count - other) <= 2 * Math.sqrt(count + other)) {
      return TIE;
    }
    return count < other ? BETTER : WORSE;
  }
}
