package io.primacy.lab.bench.report;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.statistics.descriptive.Quantile;

/**
 * The result of one measurement, stored as one JSON file.
 *
 * @param name the name for {@code --only}
 * @param title the heading
 * @param about what is measured, in a few sentences
 * @param baseline the peer with which the others are compared
 * @param setting the machine, the versions and the date
 * @param figures all values, in the order in which they were measured
 */
public record Result(
    String name,
    String title,
    String about,
    String baseline,
    Setting setting,
    List<Figure> figures,
    List<Goal> goals) {

  public Result {
    figures = List.copyOf(figures);
    goals = List.copyOf(goals);
  }

  /** This result with the additional values of a repeated measurement. */
  Result with(Result repeated) {
    Map<List<String>, Figure> all = new LinkedHashMap<>();
    Stream.of(this, repeated)
        .flatMap(result -> result.figures.stream())
        .forEach(figure -> all.merge(List.of(figure.peer, figure.quantity), figure, Figure::with));
    return new Result(name, title, about, baseline, setting, List.copyOf(all.values()), goals);
  }

  /** The measured quantities, in the order in which they were measured. */
  public List<String> quantities() {
    return figures.stream().map(Figure::quantity).distinct().toList();
  }

  /** The figures of one quantity. */
  public List<Figure> figures(String quantity) {
    return figures.stream().filter(figure -> figure.quantity().equals(quantity)).toList();
  }

  /** The figure of one peer; empty if it was not measured. */
  public Optional<Figure> figure(String peer, String quantity) {
    return figures(quantity).stream().filter(figure -> figure.peer().equals(peer)).findFirst();
  }

  /**
   * The median of a figure divided by the median of the baseline; empty for the baseline itself and
   * for a quantity that was not measured for the baseline.
   */
  public Optional<Double> ratio(Figure figure) {
    return figure(baseline, figure.quantity())
        .filter(other -> !figure.peer().equals(baseline))
        .map(other -> figure.summary().median() / other.summary().median())
        .filter(Double::isFinite);
  }

  /** The outcomes of all goals whose figures were measured. */
  public List<Goal.Outcome> outcomes() {
    return goals.stream().flatMap(goal -> goal.evaluate(this).stream()).toList();
  }

  /**
   * The circumstances of a run.
   *
   * @param quick whether it was a short run, whose figures are only a first impression
   * @param loadBefore the load average of the machine before the measurement
   * @param loadOfOthers the processors that other programs used during the measurement on average;
   *     negative if the system does not tell, or if it does not matter
   * @param seconds the duration of the measurement
   * @param versions the versions of the compared libraries
   */
  public record Setting(
      String date,
      boolean quick,
      String java,
      String system,
      String processor,
      int processors,
      double loadBefore,
      double loadOfOthers,
      long seconds,
      Map<String, String> versions) {

    private static final Path CPU = Path.of("/proc/cpuinfo");
    private static final double DISTURBANCE = 0.05;

    /** Whether others used so much of the processors that the measurement must be repeated. */
    public boolean wasDisturbed() {
      return loadOfOthers > DISTURBANCE * processors;
    }

    /** This setting after the measurement. */
    public Setting after(Duration time, double loadOfOthers) {
      return new Setting(
          date,
          quick,
          java,
          system,
          processor,
          processors,
          loadBefore,
          loadOfOthers,
          time.toSeconds(),
          versions);
    }

    /** The current time and this machine, before a measurement. */
    public static Setting here(boolean quick, Map<String, String> versions) {
      return new Setting(
          LocalDate.now(ZoneOffset.UTC).toString(),
          quick,
          System.getProperty("java.vm.name") + " " + System.getProperty("java.runtime.version"),
          System.getProperty("os.name") + " " + System.getProperty("os.version"),
          processorName(),
          Runtime.getRuntime().availableProcessors(),
          ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
          0,
          0,
          new TreeMap<>(versions));
    }

    private static String processorName() {
      try {
        return Files.readAllLines(CPU).stream()
            .filter(line -> line.startsWith("model name"))
            .map(line -> line.substring(line.indexOf(':') + 1).strip())
            .findFirst()
            .orElse(System.getProperty("os.arch"));
      } catch (IOException e) {
        return System.getProperty("os.arch");
      }
    }
  }

  /**
   * All measured values of one quantity of one peer.
   *
   * @param peer what was measured: usually an election library, otherwise a call or a variant
   * @param quantity what the values mean; only figures of the same quantity are compared
   * @param unit the unit of each value
   */
  public record Figure(String peer, String quantity, String unit, List<Double> values) {

    private static final int FEWEST_TO_COMPARE = 3;
    private static final double IRRELEVANT = 1.02; // A ratio that no user notices.

    public Figure {
      if (values.isEmpty()) {
        throw new IllegalArgumentException("No value of " + quantity + " of " + peer);
      }
      values = List.copyOf(values);
    }

    private Figure with(Figure repeated) {
      return new Figure(
          peer, quantity, unit, Stream.concat(values.stream(), repeated.values.stream()).toList());
    }

    /** The median and the spread of the values. */
    public Summary summary() {
      return Summary.of(values);
    }

    /** Whether the whole range of the median is above that of another figure by at least 2 %. */
    boolean isClearlyAbove(Figure other) {
      return Math.min(values.size(), other.values.size()) >= FEWEST_TO_COMPARE
          && medianAt(-1) > IRRELEVANT * other.medianAt(1);
    }

    /**
     * The lower (-1) or upper (1) end of the range that contains the median of further runs with a
     * probability of 95 %, according to the order statistics.
     */
    private double medianAt(int end) {
      double distance = Math.min(0.5, 0.98 / Math.sqrt(values.size()));
      return Quantile.withDefaults()
          .evaluate(
              values.stream().mapToDouble(Double::doubleValue).toArray(), 0.5 + end * distance);
    }

    /**
     * The median and the spread of some values. Pauses of a shared machine distort a mean, so it is
     * not used.
     *
     * @param tenth the value below which 10 % of the values are
     * @param ninetieth the value below which 90 % of the values are
     */
    public record Summary(
        int count, double median, double tenth, double ninetieth, double highest) {

      /** The summary of at least one value. */
      public static Summary of(List<Double> values) {
        double[] all = values.stream().mapToDouble(Double::doubleValue).toArray();
        double[] quantiles = Quantile.withDefaults().evaluate(all, 0.5, 0.1, 0.9, 1);
        return new Summary(all.length, quantiles[0], quantiles[1], quantiles[2], quantiles[3]);
      }
    }

    /** A number with three significant digits, or without a fraction from 100. */
    public static String format(double value) {
      double size = Math.abs(value);
      if (size >= 100 || value == Math.rint(value)) {
        return String.format(Locale.ROOT, "%,.0f", value);
      }
      return String.format(
          Locale.ROOT,
          size >= 10 ? "%.1f" : size >= 1 ? "%.2f" : size >= 0.01 ? "%.3f" : "%.4f",
          value);
    }
  }

  /**
   * An upper limit for a figure, or for the ratio of two figures.
   *
   * @param title what is limited, for example "Crash failover, relative to LeaderLatch"
   * @param peer the peer whose figure is limited
   * @param against the peer whose figure it is divided by; empty for a limit in the figure's own
   *     unit
   * @param againstQuantity the quantity of the other figure
   * @param everyRun whether the highest value is limited instead of the median
   */
  public record Goal(
      String title,
      String peer,
      String quantity,
      String against,
      String againstQuantity,
      double atMost,
      boolean everyRun) {

    /** A limit for the ratio of two medians of the same quantity. */
    public static Goal ratio(
        String title, String peer, String quantity, String against, double atMost) {
      return ratio(title, peer, quantity, against, quantity, atMost);
    }

    /** A limit for the ratio of two medians. */
    public static Goal ratio(
        String title,
        String peer,
        String quantity,
        String against,
        String againstQuantity,
        double atMost) {
      return new Goal(title, peer, quantity, against, againstQuantity, atMost, false);
    }

    /** A limit for a median in its own unit. */
    public static Goal limit(String title, String peer, String quantity, double atMost) {
      return new Goal(title, peer, quantity, "", "", atMost, false);
    }

    /** A limit for the highest value, in its own unit. */
    public static Goal worst(String title, String peer, String quantity, double atMost) {
      return new Goal(title, peer, quantity, "", "", atMost, true);
    }

    /** For what must not happen even once: every run measured 0. */
    public static Goal never(String title, String peer, String quantity) {
      return worst(title, peer, quantity, 0);
    }

    /**
     * The outcome of a goal.
     *
     * @param measured a ratio, or a value in the unit of the figure
     */
    public record Outcome(Goal goal, double measured) {

      /** Whether the measured value is within the limit. */
      public boolean isReached() {
        return measured <= goal.atMost;
      }
    }

    /** Compares the figures with the limit; empty if they were not measured. */
    Optional<Outcome> evaluate(Result result) {
      Optional<Double> own =
          result
              .figure(peer, quantity)
              .map(Figure::summary)
              .map(summary -> everyRun ? summary.highest() : summary.median());
      if (against.isEmpty()) {
        return own.map(value -> new Outcome(this, value));
      }
      return own.flatMap(
          value ->
              result
                  .figure(against, againstQuantity)
                  .map(other -> new Outcome(this, value / other.summary().median())));
    }
  }
}
