package io.primacy.election.tck.internal.timing;

import io.primacy.election.tck.BackendHarness;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The allowances that the compatibility kit made for one rule: a lease or time limits that were
 * stretched for a busy machine, and repeated attempts. A rule that passed with allowances proves
 * less, so the report lists them.
 *
 * @param leaseFactor the longest lease, divided by the harness's lease
 * @param limitFactor the corresponding ratio for {@link BackendHarness#eventually} and {@link
 *     BackendHarness#quietly}
 * @param repetitions the reason for each attempt after the first
 */
public record Leniency(double leaseFactor, double limitFactor, List<String> repetitions) {

  public static final Leniency NONE = new Leniency(1, 1, List.of());

  public static Leniency forStretchedLease(Duration usual, Duration used) {
    return new Leniency(factor(usual, used), 1, List.of());
  }

  public static Leniency forStretchedLimit(Duration usual, Duration used) {
    return new Leniency(1, factor(usual, used), List.of());
  }

  public static Leniency forRepetition(String reason) {
    return new Leniency(1, 1, List.of(reason));
  }

  /*
   * Returns used / usual, rounded up to one decimal so that a small stretch is not reported as
   * none.
   */
  private static double factor(Duration usual, Duration used) {
    return used.compareTo(usual) <= 0
        ? 1
        : BigDecimal.valueOf(used.toNanos())
            .divide(BigDecimal.valueOf(usual.toNanos()), 1, RoundingMode.UP)
            .doubleValue();
  }

  /** Combines two leniencies: takes the larger factors, and the repetitions of both. */
  public Leniency and(Leniency other) {
    return new Leniency(
        Math.max(leaseFactor, other.leaseFactor),
        Math.max(limitFactor, other.limitFactor),
        Stream.concat(repetitions.stream(), other.repetitions.stream()).toList());
  }

  public boolean isStretched() {
    return leaseFactor > 1 || limitFactor > 1;
  }

  public boolean isRepeated() {
    return !repetitions.isEmpty();
  }

  /** Describes each allowance in a sentence for the report. */
  public List<String> descriptions() {
    List<String> descriptions = new ArrayList<>();
    if (leaseFactor > 1) {
      descriptions.add("Lease stretched by a factor of " + leaseFactor + ".");
    }
    if (limitFactor > 1) {
      descriptions.add("Time limits stretched by a factor of " + limitFactor + ".");
    }
    repetitions.forEach(reason -> descriptions.add("Repeated because " + reason + "."));
    return descriptions;
  }
}
