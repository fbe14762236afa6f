package io.primacy.election.tck;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the kit granted a rule beyond the lease and the limits of the harness, and beyond one
 * attempt. A rule that passed with it proves less, so the report states it.
 *
 * @param leaseFactor the longest lease, divided by the harness's lease
 * @param limitFactor the same for {@link BackendHarness#eventually} and {@link
 *     BackendHarness#quietly}
 * @param repetitions the reason for each attempt after the first
 */
record Leniency(double leaseFactor, double limitFactor, List<String> repetitions) {

  static final Leniency NONE = new Leniency(1, 1, List.of());

  static Leniency ofLease(Duration usual, Duration used) {
    return new Leniency(factor(usual, used), 1, List.of());
  }

  static Leniency ofLimit(Duration usual, Duration used) {
    return new Leniency(1, factor(usual, used), List.of());
  }

  static Leniency ofRepetition(String reason) {
    return new Leniency(1, 1, List.of(reason));
  }

  /* Rounded up, so that a small stretch is not reported as none. */
  private static double factor(Duration usual, Duration used) {
    return used.compareTo(usual) <= 0
        ? 1
        : BigDecimal.valueOf(used.toNanos())
            .divide(BigDecimal.valueOf(usual.toNanos()), 1, RoundingMode.UP)
            .doubleValue();
  }

  /** Combines two leniencies: takes the larger factors, and the repetitions of both. */
  Leniency and(Leniency other) {
    return new Leniency(
        Math.max(leaseFactor, other.leaseFactor),
        Math.max(limitFactor, other.limitFactor),
        Stream.concat(repetitions.stream(), other.repetitions.stream()).toList());
  }

  boolean isStretched() {
    return leaseFactor > 1 || limitFactor > 1;
  }

  boolean isRepeated() {
    return !repetitions.isEmpty();
  }

  /** One sentence for each thing that was granted. */
  List<String> sentences() {
    List<String> sentences = new ArrayList<>();
    if (leaseFactor > 1) {
      sentences.add("Lease stretched by a factor of " + leaseFactor + ".");
    }
    if (limitFactor > 1) {
      sentences.add("Time limits stretched by a factor of " + limitFactor + ".");
    }
    repetitions.forEach(reason -> sentences.add("Repeated because " + reason + "."));
    return sentences;
  }
}
