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
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.statistics.descriptive.Quantile;

/**
 * The result of one measurement, stored as one JSON file.
 *
 * @param name the name for {@code --only}
 * @param title the heading
 * @param about what is measured, in a few sentences
 * @param setting the machine, the versions and the date
 * @param figures all values, in the order in which they were measured
 */
public record Result(
    String name, String title, String about, Setting setting, List<Figure> figures) {

  public Result {
    figures = List.copyOf(figures);
  }

  /** This result with the additional values of a repeated measurement. */
  Result with(Result repeated) {
    Map<List<String>, Figure> all = new LinkedHashMap<>();
    Stream.of(this, repeated)
        .flatMap(result -> result.figures.stream())
        .forEach(figure -> all.merge(List.of(figure.peer, figure.quantity), figure, Figure::with));
    return new Result(name, title, about, setting, List.copyOf(all.values()));
  }

  /** The figure of one peer; empty if it was not measured. */
  public Optional<Figure> figure(String peer, String quantity) {
    return figures.stream()
        .filter(figure -> figure.peer.equals(peer) && figure.quantity.equals(quantity))
        .findFirst();
  }

  /**
   * The circumstances of a run.
   *
   * @param quick whether it was a short run, whose figures are only a first impression
   * @param loadBefore the load average of the machine before the measurement
   * @param loadOfOthers the processors that other programs used during the measurement on average;
   *     negative if unknown or irrelevant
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
      } catch (IOException _) {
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

    private static final Set<String> COUNTED =
        Set.of("bytes", "changes", "leaderships", "runs", "shards", "times", "writes");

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

    /** The median with its unit, for example "1 write". */
    String median() {
      double median = summary().median();
      return format(median) + " " + unitOf(median);
    }

    /** The lowest and the highest value, or the one value that all runs had. */
    String range() {
      String lowest = format(summary().lowest());
      String highest = format(summary().highest());
      return lowest.equals(highest) ? lowest : lowest + " to " + highest;
    }

    /** The unit in the singular or plural, as it follows this value. */
    String unitOf(double value) {
      return value == 1 && COUNTED.contains(unit) ? unit.substring(0, unit.length() - 1) : unit;
    }

    /** The lower end of the 95 % confidence interval of the median. */
    double medianAtLeast() {
      return medianAt(-1);
    }

    /** The upper end of that interval. */
    double medianAtMost() {
      return medianAt(1);
    }

    /*
     * Uses order statistics, so it assumes no distribution. With few values, the interval is their
     * whole range.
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
     */
    public record Summary(int count, double median, double lowest, double highest) {

      /** The summary of at least one value. */
      public static Summary of(List<Double> values) {
        double[] all = values.stream().mapToDouble(Double::doubleValue).toArray();
        double[] quantiles = Quantile.withDefaults().evaluate(all, 0.5, 0, 1);
        return new Summary(all.length, quantiles[0], quantiles[1], quantiles[2]);
      }
    }

    /** Formats a number with three significant digits, or as an integer from 100 upwards. */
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
}
