package io.primacy.lab.bench.report;

import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Result.Figure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A stored result, and how to present it.
 *
 * @param method what is measured from when to when, and under which conditions
 */
public record Section(String title, String method, List<Comparison> comparisons, Result result) {

  public Section {
    comparisons = List.copyOf(comparisons);
  }

  /**
   * One row of the table.
   *
   * @param title empty if it continues the row above
   * @param verdict for example "worse than Primacy"; empty if it is not compared
   */
  record Line(String title, String name, String lease, Figure figure, String verdict) {}

  /** A line for each stored figure. */
  List<Line> lines() {
    List<Line> lines = new ArrayList<>();
    List<Figure> unlisted = new ArrayList<>(result.figures());
    for (Comparison comparison : comparisons) {
      String title = comparison.title();
      for (Row row : comparison.rows()) {
        Optional<Figure> figure = comparison.figure(row, result);
        if (figure.isPresent()) {
          String lease = row.lease().text(row.peer(), result);
          lines.add(new Line(title, row.name(), lease, figure.get(), verdict(comparison, row)));
          title = "";
          unlisted.remove(figure.get());
        }
        row.lease()
            .observed()
            .flatMap(of -> result.figure(row.peer(), of))
            .ifPresent(unlisted::remove);
      }
    }
    // Unexpected figures, such as runs without a new leader, must still be shown.
    unlisted.forEach(
        figure -> lines.add(new Line(figure.quantity(), figure.peer(), "", figure, "")));
    return lines;
  }

  private String verdict(Comparison comparison, Row row) {
    String first = comparison.first().name();
    return comparison
        .verdict(row, result)
        .map(verdict ->
            switch (verdict) {
              case BETTER -> "better than " + first;
              case WORSE -> "worse than " + first;
              case TIE -> "tie";
              case TOO_FEW_VALUES -> "too few values";
            })
        .orElse("");
  }
}
