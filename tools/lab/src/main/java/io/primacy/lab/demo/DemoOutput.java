package io.primacy.lab.demo;

import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.Table;
import io.primacy.lab.cluster.Check;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.Ledger;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.Timeline;
import io.primacy.lab.cluster.Timeline.Accepted;
import io.primacy.lab.cluster.Timeline.CommandEnded;
import io.primacy.lab.cluster.Timeline.CommandStarted;
import io.primacy.lab.cluster.Timeline.Event;
import io.primacy.lab.cluster.Timeline.NodeEvent;
import io.primacy.lab.cluster.Timeline.ProcessEvent;
import io.primacy.lab.cluster.Timeline.Refused;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Ansi;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Prints the demo while it runs, as text or as JSON. Events arrive on several threads. */
abstract class DemoOutput {

  private static final String OPERATOR = "operator";
  private static final String LEDGER = "ledger";

  /** How a line is highlighted. */
  private enum Style {
    PLAIN,
    ACTION,
    LEADER,
    PROBLEM
  }

  /**
   * An event as text.
   *
   * @param source a process, {@code ledger} or {@code operator}
   */
  record Line(String source, String text, Style style) {}

  final PrintWriter out;
  // Start times of nodes that are not candidates yet.
  private final Map<String, Duration> starts = new HashMap<>();
  private @Nullable Duration firstCandidacy;
  private @Nullable Accepted lastAppend;

  private DemoOutput(PrintWriter out) {
    this.out = out;
  }

  static DemoOutput text(PrintWriter out, Ansi ansi) {
    return new Text(out, ansi);
  }

  /**
   * One object on each line: {@code demo} (backend, lease_ms, worst_case_ms), {@code act}, {@code
   * moment} (at_ms, who, text), {@code judged} (act, held, without_leader_ms, tokens, accepted,
   * refused, failure, checks), and at the end {@code result} (held, took_ms, acts, audit). A check
   * has claim, held and found.
   */
  static DemoOutput json(PrintWriter out) {
    return new Lines(out);
  }

  abstract void started(ClusterStore store);

  abstract void scenarioStarted(Scenario scenario);

  /** Prints an event if it is of interest. */
  final synchronized void event(Event event) {
    line(event).ifPresent(line -> print(event.at(), line));
  }

  abstract void print(Duration at, Line line);

  abstract void scenarioEnded(ScenarioResult result);

  abstract void ended(DemoResult result);

  private Optional<Line> line(Event event) {
    return switch (event) {
      case Accepted accepted -> line(accepted);
      case Refused(_, Ledger.Entry entry) ->
          line(
              LEDGER,
              "REFUSES "
                  + entry.id()
                  + ": token "
                  + entry.token()
                  + " is lower than "
                  + entry.highest(),
              Style.PROBLEM);
      case ProcessEvent change -> {
        if (change.action() == Timeline.Action.STARTED) {
          starts.put(change.process(), change.at());
        }
        String detail = change.detail().isEmpty() ? "" : ": " + change.detail();
        yield line(change.process(), change.action().text() + detail, Style.ACTION);
      }
      case CommandStarted command -> line(OPERATOR, "$ " + command.command(), Style.ACTION);
      case CommandEnded ended -> {
        String code = ended.exitCode() == 0 ? "" : "exit code " + ended.exitCode() + ": ";
        yield line(OPERATOR, code + ended.output(), Style.PLAIN);
      }
      case NodeEvent printed -> line(printed);
    };
  }

  /* Only the first append of each leader is of interest. */
  private Optional<Line> line(Accepted append) {
    Accepted last = lastAppend;
    lastAppend = append;
    long token = append.entry().token();
    if (last != null && last.entry().token() == token) {
      return Optional.empty();
    }
    String since = "";
    if (last != null) {
      since = since(last.at(), append.at(), last.entry().node() + "'s last append");
    } else if (firstCandidacy != null) {
      since = since(firstCandidacy, append.at(), "the first candidacy");
    }
    return line(
        LEDGER, "accepts token " + token + " from " + append.entry().node() + since, Style.LEADER);
  }

  private Optional<Line> line(NodeEvent event) {
    JsonNode details = event.details();
    String token = " with token " + details.path("token").asLong();
    return switch (event.name()) {
      case "candidate" -> {
        firstCandidacy = firstCandidacy == null ? event.at() : firstCandidacy;
        Duration start = starts.remove(event.node());
        yield line(
            event.node(),
            "is a candidate" + (start == null ? "" : since(start, event.at(), "its start")),
            Style.PLAIN);
      }
      case "leads" -> line(event.node(), "LEADS" + token, Style.LEADER);
      case "ended" ->
          line(
              event.node(),
              "no longer leads" + token + ": " + details.path("reason").asString(),
              Style.PLAIN);
      case "http" ->
          line(
              event.node(),
              "shows its status page at http://" + details.path("address").asString() + "/",
              Style.PLAIN);
      // A node that stops cleanly closes its own session, which is not worth a line.
      case "session-closed" ->
          details.path("outcome").asString().equals("closed")
              ? line(
                  event.node(),
                  "its supervisor tells the other node, "
                      + details.path("millis").asLong()
                      + " ms after the crash",
                  Style.PLAIN)
              : Optional.empty();
      case "broken" ->
          line(event.node(), "FAILS: " + details.path("message").asString(), Style.PROBLEM);
      case "error" ->
          line(
              event.node(), "FAILS: " + details.path("problems").path(0).asString(), Style.PROBLEM);
      default -> Optional.empty();
    };
  }

  private static Optional<Line> line(String source, String text, Style style) {
    return Optional.of(new Line(source, text, style));
  }

  private static String since(Duration begin, Duration end, String event) {
    return ", " + Timeline.text(end.minus(begin)) + " after " + event;
  }

  /** Text for a terminal of 80 columns. */
  private static final class Text extends DemoOutput {

    private final Ansi ansi;

    Text(PrintWriter out, Ansi ansi) {
      super(out);
      this.ansi = ansi;
    }

    @Override
    synchronized void started(ClusterStore store) {
      print("@|bold Two nodes and one ledger|@");
      print("Nodes n1 and n2 and " + store.title() + " run here as separate processes.");
      print(
          "The leader appends to a ledger every "
              + Timeline.text(LedgerNode.INTERVAL)
              + ". The ledger refuses old tokens.");
      print(
          "The lease is "
              + Timeline.text(DemoCluster.TIMING.lease())
              + ". After a crash, the next node leads within "
              + Timeline.text(DemoCluster.TIMING.worstCaseFailover(0))
              + ".");
      print("");
    }

    @Override
    synchronized void scenarioStarted(Scenario scenario) {
      print("");
      print("@|bold " + scenario.number() + ". " + scenario.title() + "|@");
      print(scenario.description());
    }

    @Override
    void print(Duration at, Line line) {
      String style =
          switch (line.style()) {
            case PLAIN -> "";
            case ACTION -> "yellow";
            case LEADER -> "green";
            case PROBLEM -> "bold,red";
          };
      String text =
          style.isEmpty() ? line.text() : ansi.string("@|" + style + " " + line.text() + "|@");
      out.printf(Locale.ROOT, "%7.2f s  %-9s  %s%n", at.toNanos() / 1e9, line.source(), text);
      out.flush();
    }

    @Override
    synchronized void scenarioEnded(ScenarioResult result) {
      result.failure().ifPresent(failure -> print("  @|bold,red FAILED|@  " + failure));
      print(result.checks());
    }

    @Override
    synchronized void ended(DemoResult result) {
      print("");
      print("@|bold The complete ledger|@");
      print(result.ledger());
      print("");
      Table table =
          new Table("scenario", "no leader#", "tokens", "accepted#", "refused#", "result");
      for (ScenarioResult scenario : result.scenarios()) {
        ScenarioEvents events = scenario.events();
        table.row(
            scenario.scenario().title(),
            events.withoutLeader().map(Timeline::text).orElse("-"),
            events.tokens(),
            Integer.toString(events.accepted().size()),
            Integer.toString(events.refused().size()),
            scenario.held() ? "ok" : "FAILED");
      }
      out.print(table.render(ansi, 0));
      print("");
      print("No leader: time between the last accepted append of the old leader and the");
      print("first accepted append of the new leader. In the first election: time since the");
      print("first candidacy.");
      print("");
      String duration = " after " + Timeline.text(result.duration()) + ".";
      print(
          result.held()
              ? "@|bold,green All checks passed|@" + duration
              : "@|bold,red The demo failed|@" + duration);
    }

    private void print(List<Check> checks) {
      checks.forEach(check -> out.println(check.text(ansi)));
      out.flush();
    }

    private void print(String markup) {
      out.println(ansi.string(markup));
      out.flush();
    }
  }

  /** JSON, one object on each line. */
  private static final class Lines extends DemoOutput {

    Lines(PrintWriter out) {
      super(out);
    }

    @Override
    synchronized void started(ClusterStore store) {
      print(
          object("demo")
              .put("backend", store.provider())
              .put("lease_ms", DemoCluster.TIMING.lease().toMillis())
              .put("worst_case_ms", DemoCluster.TIMING.worstCaseFailover(0).toMillis()));
    }

    @Override
    synchronized void scenarioStarted(Scenario scenario) {
      print(object("act").put("act", scenario.title()));
    }

    @Override
    void print(Duration at, Line line) {
      print(
          object("moment")
              .put("at_ms", at.toMillis())
              .put("who", line.source())
              .put("text", line.text()));
    }

    @Override
    synchronized void scenarioEnded(ScenarioResult result) {
      print(object("judged").setAll(json(result)));
    }

    @Override
    synchronized void ended(DemoResult result) {
      ObjectNode object = object("result").put("held", result.held());
      object.put("took_ms", result.duration().toMillis());
      ArrayNode scenarios = object.putArray("acts");
      result.scenarios().forEach(scenario -> scenarios.add(json(scenario)));
      result.ledger().forEach(object.putArray("audit")::addPOJO);
      print(object);
    }

    private static ObjectNode json(ScenarioResult result) {
      ScenarioEvents events = result.events();
      ObjectNode object =
          Json.object().put("act", result.scenario().title()).put("held", result.held());
      object.put("without_leader_ms", events.withoutLeader().map(Duration::toMillis).orElse(null));
      object.put("tokens", events.tokens());
      object.put("accepted", events.accepted().size());
      object.put("refused", events.refused().size());
      object.put("failure", result.failure().orElse(null));
      result.checks().forEach(object.putArray("checks")::addPOJO);
      return object;
    }

    private static ObjectNode object(String event) {
      return Json.object().put("event", event);
    }

    private void print(ObjectNode object) {
      out.println(Json.toLine(object));
      out.flush();
    }
  }
}
