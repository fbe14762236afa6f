package io.primacy.lab.bench.report;

import io.primacy.election.node.console.Table;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.bench.report.Result.Goal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Help.Ansi;

/** The results of several measurements as tables, for Markdown pages and for a terminal. */
public final class Report {

  private final List<Result> results;

  public Report(List<Result> results) {
    this.results = List.copyOf(results);
  }

  /** The page: one table with all figures and goals, and the method of each measurement. */
  public String page() {
    StringBuilder page = new StringBuilder("\n## Results\n\n");
    page.append("| Measurement | Median of | Primacy | Others | Goal |\n|---|---|---|---|---|\n");
    for (Result result : results) {
      String title = result.title() + (result.setting().wasDisturbed() ? " (**disturbed**)" : "");
      for (String quantity : shown(result)) {
        List<Goal.Outcome> outcomes =
            result.outcomes().stream()
                .filter(outcome -> outcome.goal().quantity().equals(quantity))
                .toList();
        page.append(
            row(
                title,
                quantity + ", " + unit(result, quantity),
                medians(result, quantity, true),
                medians(result, quantity, false),
                outcomes.stream().map(Report::limit).collect(Collectors.joining("<br>"))));
        title = "";
      }
    }
    page.append("\n## Method of each measurement\n");
    for (Result result : results) {
      page.append("\n### ").append(result.title()).append("\n\n");
      page.append(result.about()).append(" (" + circumstances(result.setting()) + ")\n");
    }
    page.append("\n## Machine and versions\n\n");
    Map<String, Set<String>> dates = new LinkedHashMap<>();
    for (Result result : results) {
      dates
          .computeIfAbsent(machine(result.setting()), machine -> new TreeSet<>())
          .add(result.setting().date());
    }
    dates.forEach(
        (machine, days) ->
            page.append("* ").append(String.join(", ", days)).append(": ").append(machine + "\n"));
    return page.append("\n").toString();
  }

  /** The quantities with a goal, and those that were measured for several libraries or variants. */
  private static List<String> shown(Result result) {
    Set<String> limited =
        result.outcomes().stream()
            .map(outcome -> outcome.goal().quantity())
            .collect(Collectors.toSet());
    return result.quantities().stream()
        .filter(quantity -> limited.contains(quantity) || result.figures(quantity).size() > 1)
        .toList();
  }

  private static String unit(Result result, String quantity) {
    return result.figures(quantity).get(0).unit();
  }

  /** The medians of Primacy and its variants, or those of the others. */
  private static String medians(Result result, String quantity, boolean ours) {
    return result.figures(quantity).stream()
        .filter(figure -> isOurs(figure.peer()) == ours)
        .map(
            figure ->
                (variant(figure.peer()) + " " + Figure.format(figure.summary().median())).strip())
        .collect(Collectors.joining("; "));
  }

  private static boolean isOurs(String peer) {
    return peer.startsWith("Primacy") || peer.startsWith("Leadership.");
  }

  /** What distinguishes a peer from the others in its column. */
  private static String variant(String peer) {
    return peer.replaceFirst("^(Primacy,? ?|Leadership\\.)", "");
  }

  /** For example "reached: 1.15 × bare ZooKeeper ≤ 1.50". */
  private static String limit(Goal.Outcome outcome) {
    Goal goal = outcome.goal();
    boolean sameQuantity = goal.quantity().equals(goal.againstQuantity());
    return (outcome.isReached() ? "reached: " : "**missed**: ")
        + (variant(goal.peer()) + " ").stripLeading()
        + Figure.format(outcome.measured())
        + (goal.against().isEmpty()
            ? ""
            : " × " + (sameQuantity ? goal.against() : goal.againstQuantity()))
        + " ≤ "
        + Figure.format(goal.atMost());
  }

  private static String circumstances(Result.Setting setting) {
    StringBuilder text = new StringBuilder(setting.date());
    if (setting.seconds() > 0) {
      text.append(", %.1f min".formatted(setting.seconds() / 60.0));
    }
    if (setting.loadOfOthers() > 0 && !setting.wasDisturbed()) {
      text.append(", other load ").append(Figure.format(setting.loadOfOthers()));
    }
    if (setting.quick()) {
      text.append(", in a quick run, which gives only a first impression");
    }
    if (setting.wasDisturbed()) {
      text.append(", **disturbed**: other programs used ")
          .append(Figure.format(setting.loadOfOthers()))
          .append(" processors, so it must be repeated");
    }
    return text.toString();
  }

  /**
   * The part of the project's README: a row for each claim, and what a lock does.
   *
   * @param folder the folder of the results, relative to the README
   */
  public String readme(String folder) {
    StringBuilder text = new StringBuilder();
    text.append("| | Primacy | Curator LeaderLatch |\n|---|---:|---:|\n");
    for (Claim claim : Claim.ALL) {
      claim.row(results).ifPresent(cells -> text.append(row(cells.toArray(String[]::new))));
    }
    LockClaim.sentence(results).ifPresent(sentence -> text.append("\n").append(sentence));
    List<Goal.Outcome> outcomes = outcomes();
    return text.append("\n")
        .append(outcomes.stream().filter(Goal.Outcome::isReached).count())
        .append(" of ")
        .append(outcomes.size())
        .append(" [goals](" + folder + "/README.md#results) are reached.\n\n")
        .toString();
  }

  /** The tables and goals for a terminal. */
  public String text(Ansi ansi) {
    StringBuilder text = new StringBuilder();
    for (Result result : results) {
      text.append(ansi.string("@|bold " + result.title() + "|@")).append(System.lineSeparator());
      for (String quantity : result.quantities()) {
        String unit = result.figures(quantity).get(0).unit();
        Table table =
            new Table(quantity + ", " + unit, "median#", "10 %#", "90 %#", "values#", "ratio#");
        for (Figure figure : result.figures(quantity)) {
          Figure.Summary summary = figure.summary();
          table.row(
              figure.peer(),
              Figure.format(summary.median()),
              Figure.format(summary.tenth()),
              Figure.format(summary.ninetieth()),
              Integer.toString(summary.count()),
              result.ratio(figure).map(Figure::format).orElse(""));
        }
        text.append(table.render(ansi, 2)).append(System.lineSeparator());
      }
    }
    for (Goal.Outcome outcome : outcomes()) {
      text.append(ansi.string(outcome.isReached() ? "@|green reached|@ " : "@|red missed|@  "))
          .append(Table.wrapped(sentence(outcome), 8))
          .append(System.lineSeparator());
    }
    return text.toString();
  }

  /**
   * The medians of two runs side by side, for example before and after a change. A figure is worse
   * or better only if the difference is larger than the measured spread. The machine may differ
   * between the runs, which the figures of unchanged libraries show.
   */
  public String comparedWith(Report later, Ansi ansi) {
    StringBuilder text = new StringBuilder();
    List<String> worse = new ArrayList<>();
    for (Result before : results) {
      for (Result after : later.results) {
        if (!after.name().equals(before.name())) {
          continue;
        }
        text.append(ansi.string("@|bold " + after.title() + "|@")).append(System.lineSeparator());
        Table table = new Table("quantity", "measured for", "before#", "after#", "ratio#", "");
        for (Figure old : before.figures()) {
          Optional<Figure> found = after.figure(old.peer(), old.quantity());
          if (found.isEmpty()) {
            continue;
          }
          Figure figure = found.get();
          double from = old.summary().median();
          double to = figure.summary().median();
          String ratio = from == to ? "1" : from == 0 ? "" : Figure.format(to / from);
          boolean isWorse = figure.isClearlyAbove(old);
          table.row(
              old.quantity() + ", " + old.unit(),
              old.peer(),
              Figure.format(from),
              Figure.format(to),
              ratio,
              isWorse ? "worse" : old.isClearlyAbove(figure) ? "better" : "");
          if (isWorse) {
            worse.add("%s, %s, %s: %s".formatted(after.title(), old.quantity(), old.peer(), ratio));
          }
        }
        text.append(table.render(ansi, 2)).append(System.lineSeparator());
      }
    }
    text.append(
        worse.isEmpty()
            ? "No figure is worse by more than the measured spread."
            : "Worse by more than the measured spread:");
    worse.forEach(line -> text.append(System.lineSeparator()).append("  ").append(line));
    return text.append(System.lineSeparator()).toString();
  }

  private List<Goal.Outcome> outcomes() {
    return results.stream().flatMap(result -> result.outcomes().stream()).toList();
  }

  private static String sentence(Goal.Outcome outcome) {
    return outcome.goal().title()
        + ": at most "
        + Figure.format(outcome.goal().atMost())
        + ", measured "
        + Figure.format(outcome.measured());
  }

  private static String row(String... cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }

  private static String machine(Result.Setting setting) {
    return "%d cores, %s, %s, %s; %s."
        .formatted(
            setting.processors(),
            setting.processor(),
            setting.system(),
            setting.java(),
            versions(setting));
  }

  private static String versions(Result.Setting setting) {
    return setting.versions().entrySet().stream()
        .map(library -> library.getKey() + " " + library.getValue())
        .collect(Collectors.joining(", "));
  }
}
