package io.primacy.lab.bench.report;

import io.primacy.election.node.console.Table;
import io.primacy.lab.bench.report.Result.Figure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Help.Ansi;

/** The results of several measurements as tables, for Markdown pages and for a terminal. */
public final class Report {

  private record Column(String title, boolean isNumber, Function<Section.Line, String> cell) {}

  private static final Column LEASE = new Column("Lease", true, Section.Line::lease);
  private static final Column VALUES =
      new Column("Values", true, line -> Figure.format(line.figure().values().size()));
  private static final List<Column> COLUMNS =
      List.of(
          new Column("Measured", false, Section.Line::title),
          new Column("Using", false, Section.Line::name),
          LEASE,
          new Column("Median", true, line -> line.figure().median()),
          new Column("Range", true, line -> range(line.figure())),
          VALUES,
          new Column("Result", false, Section.Line::verdict));

  private final List<Section> sections;

  public Report(List<Section> sections) {
    this.sections = List.copyOf(sections);
  }

  /** The page: the table and the method of each measurement, and the machine. */
  public String page() {
    StringBuilder page = new StringBuilder();
    Map<String, Set<String>> dates = new LinkedHashMap<>();
    for (Section section : sections) {
      page.append("\n## ").append(section.title()).append("\n\n");
      page.append(figures(section.lines()));
      page.append(section.method()).append(" ");
      page.append(circumstances(section.result())).append("\n");
      Result.Setting setting = section.result().setting();
      dates.computeIfAbsent(machine(setting), machine -> new TreeSet<>()).add(setting.date());
    }
    page.append("\n## Machine and versions\n\n");
    dates.forEach((machine, days) ->
        page.append("* ").append(String.join(", ", days)).append(": ").append(machine + "\n"));
    return page.append("\n").toString();
  }

  /** A table. A lease or a number of values that all rows share is stated once, below it. */
  private static String figures(List<Section.Line> lines) {
    List<Column> columns = new ArrayList<>(COLUMNS);
    StringBuilder shared = new StringBuilder();
    for (Column column : List.of(LEASE, VALUES)) {
      if (lines.size() > 1 && lines.stream().map(column.cell).distinct().count() == 1) {
        shared.append(column.title + ": " + column.cell.apply(lines.get(0)) + ". ");
        columns.remove(column);
      }
    }
    StringBuilder text = new StringBuilder();
    text.append(row(columns.stream().map(Column::title).toArray(String[]::new)));
    columns.forEach(column -> text.append(column.isNumber ? "|---:" : "|---"));
    text.append("|\n");
    for (Section.Line line : lines) {
      text.append(
          row(columns.stream().map(column -> column.cell.apply(line)).toArray(String[]::new)));
    }
    return text + "\n" + shared;
  }

  private static String range(Figure figure) {
    return figure.values().size() == 1 ? "" : figure.range();
  }

  private static String circumstances(Result result) {
    Result.Setting setting = result.setting();
    StringBuilder text =
        new StringBuilder("Run: `--only %s`, %s".formatted(result.name(), setting.date()));
    if (setting.seconds() > 0) {
      text.append(" (").append(Math.max(1, Math.round(setting.seconds() / 60.0))).append(" min)");
    }
    text.append(".");
    if (setting.quick()) {
      text.append(" This was a quick run, which gives only a first impression.");
    }
    if (setting.wasDisturbed()) {
      text.append(" It was **disturbed**: other programs used ")
          .append(Figure.format(setting.loadOfOthers()))
          .append(" processors, so it must be repeated.");
    }
    return text.toString();
  }

  /** The table in the project's README. */
  public String readme() {
    return table(Claim.HEADLINES);
  }

  /** The table in docs/start/alternatives.md. */
  public String alternatives() {
    return table(Claim.ALL);
  }

  private String table(List<Claim> claims) {
    StringBuilder text = new StringBuilder();
    text.append(row("", "Lease", "Primacy", "Other", "Compared with", "Better"));
    text.append("|---|---:|---:|---:|---|---|\n");
    for (Claim claim : claims) {
      claim.row(sections).ifPresent(cells -> text.append(row(cells.toArray(String[]::new))));
    }
    return text.append("\n").toString();
  }

  /**
   * The tables for a terminal. Row titles become headings, because there is no room for that
   * column.
   */
  public String text(Ansi ansi) {
    StringBuilder text = new StringBuilder();
    for (Section section : sections) {
      text.append(ansi.string("@|bold " + section.title() + "|@")).append(System.lineSeparator());
      Map<String, Table> tables = new LinkedHashMap<>();
      String title = "";
      for (Section.Line line : section.lines()) {
        title = line.title().isEmpty() ? title : line.title();
        Figure figure = line.figure();
        tables
            .computeIfAbsent(
                title, _ -> new Table("using", "lease#", "median#", "range#", "result"))
            .row(line.name(), line.lease(), figure.median(), range(figure), line.verdict());
      }
      tables.forEach((heading, table) ->
          text.append(heading)
              .append(System.lineSeparator())
              .append(table.render(ansi, 2))
              .append(System.lineSeparator()));
    }
    return text.toString();
  }

  /**
   * The medians of two runs side by side, for example before and after a change. A figure is worse
   * or better only if the difference is larger than the measured spread. The machine may differ
   * between the runs, which the figures of unchanged libraries show.
   */
  public static String beforeAndAfter(List<Result> earlier, List<Result> later, Ansi ansi) {
    StringBuilder text = new StringBuilder();
    List<String> worse = new ArrayList<>();
    for (Result before : earlier) {
      for (Result after : later) {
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
          Verdict verdict = Verdict.ofIntervals(figure, old);
          boolean isWorse = verdict == Verdict.WORSE;
          table.row(
              old.quantity() + ", " + old.unit(),
              old.peer(),
              Figure.format(from),
              Figure.format(to),
              ratio,
              isWorse ? "worse" : verdict == Verdict.BETTER ? "better" : "");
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
