package io.primacy.lab.bench;

import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Result;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.bench.report.Section;
import java.util.List;
import java.util.Optional;

/** A measurement that compares several libraries or variants in one run. */
abstract class Measurement {

  private final String name;
  private final String title;

  /**
   * Describes the measurement.
   *
   * @param name the name for {@code --only}
   * @param title the heading in reports
   */
  Measurement(String name, String title) {
    this.name = name;
    this.title = title;
  }

  final Section section(Result result) {
    return new Section(title, about(), comparisons(result.setting().quick()), result);
  }

  final String name() {
    return name;
  }

  final String title() {
    return title;
  }

  /** What this machine is missing for the measurement, and how to fix that; usually empty. */
  Optional<String> missing() {
    return Optional.empty();
  }

  /** Whether it runs when {@code --only} is not given. */
  boolean runsByDefault() {
    return true;
  }

  /** Whether other programs make the figures unreliable. If not, their load is not recorded. */
  boolean needsQuietMachine() {
    return true;
  }

  /** What is measured from when to when, and under which conditions. */
  abstract String about();

  /**
   * The rows of the table.
   *
   * @param quick whether the result is from a quick run
   */
  abstract List<Comparison> comparisons(boolean quick);

  /**
   * Runs the measurement.
   *
   * @param quick whether a rough result within about a minute is enough
   */
  abstract List<Figure> run(boolean quick, Progress progress) throws Exception;

  /** Receives the progress of a measurement. */
  @FunctionalInterface
  interface Progress {

    /** Reports the current step after a number of completed steps. */
    void at(int done, int of, String step);
  }
}
