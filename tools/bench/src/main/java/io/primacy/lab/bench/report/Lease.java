package io.primacy.lab.bench.report;

import io.primacy.lab.bench.report.Result.Figure;
import java.time.Duration;
import java.util.Optional;

/**
 * The lease or session timeout of a row.
 *
 * @param expected the configured lease, or the initial value of an adaptive one
 * @param observed the quantity under which an adaptive lease's actual lengths are stored, in ms
 */
public record Lease(String expected, Optional<String> observed) {

  /** For rows that do not involve an election. */
  public static final Lease NONE = new Lease("none", Optional.empty());

  private static final String AUTO = "auto: ";

  /** A fixed lease. */
  public static Lease of(Duration lease) {
    return new Lease(text((double) lease.toMillis()), Optional.empty());
  }

  /** An adaptive lease that begins with this length. */
  public static Lease auto(Duration lease) {
    return new Lease(AUTO + text((double) lease.toMillis()) + " at first", Optional.empty());
  }

  /** This adaptive lease, in a measurement that also stores how long it really was. */
  public Lease observedAs(String quantity) {
    return new Lease(expected, Optional.of(quantity));
  }

  /** The observed leases if the result has them, otherwise the expected one. */
  String text(String peer, Result result) {
    return observed
        .flatMap(quantity -> result.figure(peer, quantity))
        .map(Figure::summary)
        .map(leases -> AUTO + range(text(leases.lowest()), text(leases.highest())))
        .orElse(expected);
  }

  private static String range(String lowest, String highest) {
    return lowest.equals(highest) ? lowest : lowest + " to " + highest;
  }

  private static String text(double millis) {
    if (millis < 1000) {
      return Figure.format(millis) + " ms";
    }
    return millis < 60_000
        ? Figure.format(millis / 1000) + " s"
        : Figure.format(millis / 60_000) + " min";
  }
}
