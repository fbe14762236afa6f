package io.primacy.lab.demo;

import io.primacy.election.internal.text.Plural;
import io.primacy.lab.cluster.Ledger;
import io.primacy.lab.cluster.Timeline;
import io.primacy.lab.cluster.Timeline.Accepted;
import io.primacy.lab.cluster.Timeline.Action;
import io.primacy.lab.cluster.Timeline.CommandStarted;
import io.primacy.lab.cluster.Timeline.Event;
import io.primacy.lab.cluster.Timeline.NodeEvent;
import io.primacy.lab.cluster.Timeline.ProcessEvent;
import io.primacy.lab.cluster.Timeline.Refused;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The timeline of the demo as a picture: one lane for each node with its runs, its leaderships and
 * what happened to it, and the ledger below. Colours and fonts are in report.css.
 */
final class TimelineSvg {

  /** Close to the width of a page on GitHub, so that the text keeps its size there. */
  private static final int WIDTH = 920;

  private static final int MARGIN = 14;
  private static final int LEFT = 72;
  private static final int RIGHT = 24;
  private static final int BELOW_LEGEND = 80;
  private static final int FIRST_LANE = BELOW_LEGEND + 56;
  private static final int LANE_HEIGHT = 96;
  private static final int BAR = 34;
  private static final int LEDGER_HEIGHT = 30;
  private static final int ROW = 19;
  private static final int KEY_COLUMNS = 3;
  private static final int MOST_TICKS = 12;
  private static final double CHARACTER_WIDTH = 8;

  /** A period of time. */
  record Span(Duration begin, Duration end) {}

  /** The accepted appends with one token. */
  record Term(long token, Span span, int appends) {}

  /** A row of labels, filled from left to right. A label that would overlap is left out. */
  private static final class LabelRow {

    private double free;

    /** Reserves the place for a label around this point, unless it is taken. */
    boolean reserve(double middle, String label) {
      double half = width(label) / 2;
      if (middle - half < free) {
        return false;
      }
      free = middle + half + 4;
      return true;
    }
  }

  private final DemoResult result;
  private final List<Accepted> accepted;
  private final List<Refused> refused;
  private final List<String> nodes;
  private final int ledgerTop;
  private final int axisTop;
  private final StringBuilder svg = new StringBuilder();

  private TimelineSvg(DemoResult result) {
    this.result = result;
    this.accepted = Timeline.only(result.events(), Accepted.class).toList();
    this.refused = Timeline.only(result.events(), Refused.class).toList();
    this.nodes =
        Timeline.only(result.events(), NodeEvent.class)
            .map(NodeEvent::node)
            .distinct()
            .sorted()
            .toList();
    this.ledgerTop = FIRST_LANE + nodes.size() * LANE_HEIGHT - 12;
    this.axisTop = ledgerTop + LEDGER_HEIGHT + 16 + 2 * ROW;
  }

  static String of(DemoResult result) {
    return new TimelineSvg(result).draw();
  }

  private String draw() {
    int keyTop = axisTop + 50;
    int keyRows = (result.scenarios().size() + KEY_COLUMNS - 1) / KEY_COLUMNS;
    add(
        "<svg viewBox='0 0 %d %d' role='img' aria-label='Leaders over time'>",
        WIDTH, keyTop + keyRows * ROW);
    add(
        "<defs><pattern id='ice' width='7' height='7' patternUnits='userSpaceOnUse'"
            + " patternTransform='rotate(45)'><rect class='ice' width='3' height='7'/></pattern>"
            + "</defs>");
    legend();
    LabelRow numbers = new LabelRow();
    result.scenarios().forEach(scenario -> scenario(scenario, numbers));
    axis();
    for (Refused attempt : refused) { // Behind the lanes.
      int from = FIRST_LANE + nodes.indexOf(attempt.entry().node()) * LANE_HEIGHT + BAR / 2;
      line("attempt", x(attempt.at()), from, ledgerTop);
    }
    for (int i = 0; i < nodes.size(); i++) {
      lane(nodes.get(i), i);
    }
    ledger();
    List<LabelRow> gaps = List.of(new LabelRow(), new LabelRow());
    result.scenarios().stream()
        .flatMap(scenario -> scenario.events().changes().stream())
        .forEach(change -> gap(change, gaps));
    key(keyTop, keyRows);
    add("</svg>");
    return svg.toString();
  }

  private void legend() {
    String lease = DemoCluster.TIMING.lease().toSeconds() + " s";
    text(
        "heading",
        MARGIN,
        30,
        "Two nodes take turns writing to one ledger, with a lease of " + lease);
    double x = MARGIN;
    for (int i = 0; i < nodes.size(); i++) {
      x = legendEntry(x, "term node" + i, 12, nodes.get(i) + " leads");
    }
    x = legendEntry(x, "running", 4, "standby");
    x = legendEntry(x, "frozen", 12, "frozen");
    x = legendEntry(x, "gap", 12, "no leader");
    x = legendEntry(x, "late", 12, "write refused");
    legendEntry(x, "operator", 12, "operator's command");
  }

  /* Returns where the next entry begins. */
  private double legendEntry(double x, String style, int height, String meaning) {
    int middle = 56;
    boolean dot = style.equals("late") || style.equals("operator");
    int width = dot ? height : 20;
    add(
        "<rect class='%s' x='%.1f' y='%d' width='%d' height='%d' rx='%d'/>",
        style, x, middle - height / 2, width, height, dot ? height / 2 : 2);
    text("note", x + width + 6, middle + 5, meaning);
    return x + width + width(meaning) + 22;
  }

  /*
   * A key with the scenarios' names, because many bands are too narrow for a name above them.
   */
  private void key(int top, int rows) {
    for (int i = 0; i < result.scenarios().size(); i++) {
      Scenario scenario = result.scenarios().get(i).scenario();
      int x = LEFT + i / rows * ((WIDTH - LEFT - RIGHT) / KEY_COLUMNS);
      int y = top + i % rows * ROW;
      text("number", x + 4, y, Integer.toString(scenario.number()));
      text("note", x + 18, y, scenario.title());
    }
  }

  private void scenario(ScenarioResult played, LabelRow numbers) {
    double begin = x(played.begin());
    double width = x(played.end()) - begin;
    int number = played.scenario().number();
    add(
        "<rect class='scenario %s' x='%.1f' y='%d' width='%.1f' height='%d'/>",
        number % 2 == 1 ? "odd" : "even", begin, BELOW_LEGEND, width, axisTop - BELOW_LEGEND);
    String label = Integer.toString(number);
    if (numbers.reserve(begin + width / 2, label)) {
      text("number", begin + width / 2, BELOW_LEGEND + 18, label);
    }
  }

  private void axis() {
    add(
        "<line class='axis' x1='%d' y1='%d' x2='%d' y2='%d'/>",
        LEFT, axisTop, WIDTH - RIGHT, axisTop);
    long seconds = result.duration().toSeconds();
    long step = 5 * (seconds / (5 * MOST_TICKS) + 1);
    for (long second = 0; second <= seconds; second += step) {
      double x = x(Duration.ofSeconds(second));
      line("axis", x, axisTop, axisTop + 6);
      text("tick", x, axisTop + 20, second + " s");
    }
  }

  private void lane(String node, int index) {
    int middle = FIRST_LANE + index * LANE_HEIGHT + BAR / 2;
    text("lane", MARGIN, middle + 6, node);
    add(
        "<line class='down' x1='%d' y1='%d' x2='%d' y2='%d'/>",
        LEFT, middle, WIDTH - RIGHT, middle);
    List<ProcessEvent> changes =
        Timeline.only(result.events(), ProcessEvent.class)
            .filter(change -> change.process().equals(node))
            .toList();
    for (Span span : running(changes, result.duration())) {
      bar("alive node" + index, span, middle - 3, 6, "");
    }
    for (Span span : frozen(changes, result.duration())) {
      bar("frozen", span, middle - BAR / 2, BAR, "frozen for " + length(span));
    }
    for (Term term : terms(accepted, node)) {
      String title =
          "token "
              + term.token()
              + ", "
              + Plural.of(term.appends(), "append")
              + " in "
              + length(term.span());
      bar("term node" + index, term.span(), middle - BAR / 2, BAR, title);
      double begin = x(term.span().begin());
      double width = x(term.span().end()) - begin;
      Stream.of("token " + term.token(), Long.toString(term.token()))
          .filter(label -> width(label) + 8 < width)
          .findFirst()
          .ifPresent(label -> text("token", begin + width / 2, middle + 5, label));
    }
    // Actions are below the bar, commands of the operator above it.
    LabelRow actions = new LabelRow();
    int bottom = middle + BAR / 2 + 6;
    for (ProcessEvent change : changes) {
      String label = change.action().label();
      if (!label.isEmpty()) {
        String style = change.action().name().toLowerCase(Locale.ROOT);
        mark("action " + style, change, change.detail(), label, bottom, bottom + 18, actions);
        line("action " + style, x(change.at()), middle - BAR / 2 - 4, bottom);
      }
    }
    LabelRow commands = new LabelRow();
    int top = middle - BAR / 2 - 6;
    for (CommandStarted command :
        Timeline.only(result.events(), CommandStarted.class)
            .filter(command -> command.node().equals(node))
            .toList()) {
      mark("command", command, command.command(), command.name(), top, top - 8, commands);
      line("command", x(command.at()), top, top + 12);
    }
  }

  /* A dot with a label, unless the previous label covers that place. */
  private void mark(
      String style, Event event, String detail, String label, int y, int labelY, LabelRow row) {
    double x = x(event.at());
    add(
        "<g class='%s'><title>%s at %s</title><circle cx='%.1f' cy='%d' r='4'/>",
        style, escape(detail), Timeline.text(event.at()), x, y);
    text("label", x, labelY, row.reserve(x, label) ? label : "");
    add("</g>");
  }

  private void ledger() {
    text("lane", MARGIN, ledgerTop + LEDGER_HEIGHT / 2 + 6, "ledger");
    add(
        "<rect class='ledger' x='%d' y='%d' width='%d' height='%d'/>",
        LEFT, ledgerTop, WIDTH - LEFT - RIGHT, LEDGER_HEIGHT);
    for (Accepted append : accepted) {
      line(
          "append node" + nodes.indexOf(append.entry().node()),
          x(append.at()),
          ledgerTop + 3,
          ledgerTop + LEDGER_HEIGHT - 3);
    }
    for (Refused attempt : refused) {
      double x = x(attempt.at());
      int y = ledgerTop + LEDGER_HEIGHT / 2;
      Ledger.Entry entry = attempt.entry();
      add(
          "<g class='refused'><title>%s refused at %s: token %d is lower than %d</title>"
              + "<circle cx='%.1f' cy='%d' r='10'/><path d='M%.1f %d l8 8 m0 -8 l-8 8'/>",
          escape(entry.id()),
          Timeline.text(attempt.at()),
          entry.token(),
          entry.highest(),
          x,
          y,
          x - 4,
          y - 4);
      text("label", x - 8, ledgerTop - 8, "token " + entry.token() + " refused");
      add("</g>");
    }
  }

  private void gap(ScenarioEvents.Change change, List<LabelRow> rows) {
    int y = ledgerTop + LEDGER_HEIGHT + 4;
    double begin = x(change.last().at());
    double end = x(change.first().at());
    double middle = (begin + end) / 2;
    add("<path class='gap' d='M%.1f %d v6 H%.1f v-6'/>", begin, y, Math.max(end, begin + 2));
    String full = Timeline.text(change.gap()) + " without a leader";
    String label = width(full) < end - begin ? full : Timeline.text(change.gap());
    for (int row = 0; row < rows.size(); row++) {
      if (rows.get(row).reserve(middle, label)) {
        text("gap", middle, y + 22 + row * ROW, label);
        break;
      }
    }
    add(
        "<rect class='gap' x='%.1f' y='%d' width='%.1f' height='%d'/>",
        begin + 1, ledgerTop, Math.max(0, end - begin - 2), LEDGER_HEIGHT);
  }

  /** When a process ran. */
  static List<Span> running(List<ProcessEvent> changes, Duration end) {
    return spans(
        changes,
        Set.of(Action.STARTED),
        Set.of(Action.KILLED, Action.POWERED_OFF, Action.EXITED),
        end);
  }

  /** When a process was frozen. */
  static List<Span> frozen(List<ProcessEvent> changes, Duration end) {
    return spans(changes, Set.of(Action.FROZEN), Set.of(Action.RESUMED), end);
  }

  private static List<Span> spans(
      List<ProcessEvent> changes, Set<Action> begins, Set<Action> ends, Duration last) {
    List<Span> spans = new ArrayList<>();
    @Nullable Duration begin = null;
    for (ProcessEvent change : changes) {
      if (begin == null && begins.contains(change.action())) {
        begin = change.at();
      } else if (begin != null && ends.contains(change.action())) {
        spans.add(new Span(begin, change.at()));
        begin = null;
      }
    }
    if (begin != null) {
      spans.add(new Span(begin, last));
    }
    return spans;
  }

  /** The leaderships of a node, as the ledger shows them. */
  static List<Term> terms(List<Accepted> appends, String node) {
    Map<Long, List<Accepted>> byToken =
        appends.stream()
            .filter(append -> append.entry().node().equals(node))
            .collect(
                Collectors.groupingBy(
                    append -> append.entry().token(), TreeMap::new, Collectors.toList()));
    return byToken.entrySet().stream()
        .map(entry -> {
          List<Accepted> term = entry.getValue();
          Span span = new Span(term.get(0).at(), term.getLast().at());
          return new Term(entry.getKey(), span, term.size());
        })
        .toList();
  }

  private static String length(Span span) {
    return Timeline.text(span.end().minus(span.begin()));
  }

  private static double width(String text) {
    return text.length() * CHARACTER_WIDTH;
  }

  private double x(Duration at) {
    double share = (double) at.toNanos() / Math.max(1, result.duration().toNanos());
    return LEFT + share * (WIDTH - LEFT - RIGHT);
  }

  private void bar(String style, Span span, int y, int height, String title) {
    double begin = x(span.begin());
    add(
        "<rect class='%s' x='%.1f' y='%d' width='%.1f' height='%d' rx='4'><title>%s</title></rect>",
        style, begin, y, Math.max(2, x(span.end()) - begin), height, title);
  }

  private void line(String style, double x, int from, int to) {
    add("<line class='%s' x1='%.1f' y1='%d' x2='%.1f' y2='%d'/>", style, x, from, x, to);
  }

  private void text(String style, double x, int y, String text) {
    if (!text.isEmpty()) {
      add("<text class='%s' x='%.1f' y='%d'>%s</text>", style, x, y, escape(text));
    }
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation would need a library.
  private void add(String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }

  static String escape(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("'", "&#39;");
  }
}
