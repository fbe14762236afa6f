package io.primacy.election.node.console;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Help.ColorScheme;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;

/**
 * A table with at most {@value #WIDTH} characters in a line. The widest columns are wrapped. Cells
 * can contain text from the store, so characters that control a terminal are replaced.
 */
public final class Table {

  /** The default width of a terminal. */
  public static final int WIDTH = 80;

  private static final int GAP = 2;
  private static final int MIN_COLUMN_WIDTH = 6;

  private final List<String[]> rows = new ArrayList<>();
  private final boolean[] numeric;
  private boolean compact;

  /**
   * Creates a table. A column is aligned to the right if its heading ends with '#', which is not
   * printed.
   */
  public Table(String... headings) {
    numeric = new boolean[headings.length];
    String[] row = new String[headings.length];
    for (int i = 0; i < headings.length; i++) {
      numeric[i] = headings[i].endsWith("#");
      row[i] = numeric[i] ? headings[i].substring(0, headings[i].length() - 1) : headings[i];
    }
    rows.add(row);
  }

  /** Adds a row with one cell for each heading. */
  public Table row(String... cells) {
    if (cells.length != numeric.length) {
      throw new IllegalArgumentException(
          cells.length + " cells for " + numeric.length + " columns");
    }
    rows.add(Arrays.stream(cells).map(Output::printable).toArray(String[]::new));
    return this;
  }

  /**
   * Selects a layout that avoids splitting cells, so that names can be copied: empty columns are
   * left out, and the last columns move to a line below their row if they do not fit.
   */
  public Table compact() {
    compact = true;
    return this;
  }

  /** Returns the table as text. */
  public String render(Ansi ansi, int indent) {
    return compact ? renderCompact(ansi, indent) : renderWrapped(ansi, indent);
  }

  private String renderCompact(Ansi ansi, int indent) {
    List<Integer> used =
        IntStream.range(0, numeric.length)
            .filter(column ->
                column == 0 || rows.stream().skip(1).anyMatch(row -> !row[column].isEmpty()))
            .boxed()
            .toList();
    int fitting = used.size();
    while (fitting > 1 && !select(used.subList(0, fitting)).fits(WIDTH - indent)) {
      fitting--;
    }
    Table columns = select(used.subList(0, fitting));
    if (!columns.fits(WIDTH - indent)) {
      return select(used).renderWrapped(ansi, indent); // A name is longer than a line.
    }
    List<String> lines = columns.renderWrapped(ansi, indent).lines().toList();
    StringBuilder text = new StringBuilder(lines.get(0)).append(System.lineSeparator());
    for (int r = 1; r < rows.size(); r++) {
      text.append(lines.get(r)).append(System.lineSeparator());
      String[] row = rows.get(r);
      String moved =
          used.subList(fitting, used.size()).stream()
              .filter(column -> !row[column].isEmpty())
              .map(column -> rows.get(0)[column] + ": " + row[column])
              .collect(Collectors.joining("; "));
      if (!moved.isEmpty()) {
        text.append(wrapped(" ".repeat(indent + GAP) + moved, indent + GAP))
            .append(System.lineSeparator());
      }
    }
    return text.toString();
  }

  private Table select(List<Integer> columns) {
    Table selected =
        new Table(
            columns.stream()
                .map(i -> rows.get(0)[i] + (numeric[i] ? "#" : ""))
                .toArray(String[]::new));
    rows.stream()
        .skip(1)
        .forEach(row -> selected.row(columns.stream().map(i -> row[i]).toArray(String[]::new)));
    return selected;
  }

  private boolean fits(int available) {
    return Arrays.stream(widths(Integer.MAX_VALUE)).sum() + GAP * (numeric.length - 1) < available;
  }

  private String renderWrapped(Ansi ansi, int indent) {
    int[] widths = widths(WIDTH - indent);
    Column[] columns = new Column[widths.length];
    for (int i = 0; i < widths.length; i++) {
      int before = i == 0 ? indent : GAP;
      columns[i] = new Column(widths[i] + before, before, Column.Overflow.TRUNCATE);
    }
    ColorScheme colours = new ColorScheme.Builder(ansi).build();
    TextTable table = TextTable.forColumns(colours, columns);
    table.setAdjustLineBreaksForWideCJKCharacters(false);
    for (int r = 0; r < rows.size(); r++) {
      for (String[] line : wrapRow(rows.get(r), widths)) {
        Ansi.Text[] texts = new Ansi.Text[line.length];
        for (int i = 0; i < line.length; i++) {
          int padding = numeric[i] ? widths[i] - line[i].length() : 0;
          String cell = " ".repeat(padding) + line[i];
          texts[i] = r == 0 ? ansi.text("@|faint " + cell + "|@") : colours.apply(cell, List.of());
        }
        table.addRowValues(texts);
      }
    }
    return table.toString();
  }

  /* Wraps the cells of a row into lines, because picocli's table wraps only its last column. */
  private static List<String[]> wrapRow(String[] cells, int[] widths) {
    List<String[]> lines = new ArrayList<>();
    for (int i = 0; i < cells.length; i++) {
      String rest = cells[i];
      for (int l = 0; l == 0 || !rest.isEmpty(); l++) {
        if (l == lines.size()) {
          String[] empty = new String[cells.length];
          Arrays.fill(empty, "");
          lines.add(empty);
        }
        int end = breakIndex(rest, widths[i]);
        lines.get(l)[i] = rest.substring(0, end);
        rest = rest.substring(end).stripLeading();
      }
    }
    return lines;
  }

  /** Returns where to break the text: at the last space that fits, or else at the width. */
  private static int breakIndex(String text, int width) {
    if (text.length() <= width) {
      return text.length();
    }
    int space = text.lastIndexOf(' ', width);
    return space > 0 ? space : width;
  }

  /** Wraps a sentence at the width of a terminal, and indents all lines except the first. */
  public static String wrapped(String sentence, int indent) {
    StringBuilder lines = new StringBuilder();
    String rest = Output.printable(sentence);
    int width = WIDTH;
    while (rest.length() > width) {
      int end = moveBreakOutOfCommand(rest, breakIndex(rest, width));
      if (end == rest.length()) {
        break;
      }
      lines.append(rest, 0, end).append(System.lineSeparator()).append(" ".repeat(indent));
      rest = rest.substring(end).stripLeading();
      width = WIDTH - indent;
    }
    return lines.append(rest).toString();
  }

  /** Moves a line break out of a suggested command, which could otherwise not be pasted. */
  private static int moveBreakOutOfCommand(String text, int end) {
    int open = text.lastIndexOf("'primacy ", end);
    int close = open < 0 ? -1 : text.indexOf('\'', open + 1);
    if (close < 0 || (close < end && text.charAt(end) == ' ')) {
      return end;
    }
    int before = text.lastIndexOf(' ', open);
    int space = before > 0 ? before : text.indexOf(' ', close);
    return space < 0 ? text.length() : space;
  }

  /** Returns the column widths, shrinking the widest column until the table fits. */
  private int[] widths(int available) {
    int[] widths = new int[numeric.length];
    for (String[] row : rows) {
      for (int i = 0; i < row.length; i++) {
        widths[i] = Math.max(widths[i], row[i].length());
      }
    }
    while (Arrays.stream(widths).sum() + GAP * (widths.length - 1) >= available) {
      int widest = 0;
      for (int i = 1; i < widths.length; i++) {
        widest = widths[i] > widths[widest] ? i : widest;
      }
      if (widths[widest] <= MIN_COLUMN_WIDTH) {
        break;
      }
      widths[widest]--;
    }
    return widths;
  }
}
