package io.primacy.election.node.console;

import io.primacy.election.internal.text.Advice;
import java.io.PrintWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/**
 * Prints each event of a node on one line, as text or JSON. Lines are queued, so callers do not
 * block if nobody reads the output.
 */
public final class EventPrinter implements EventSink {

  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(1);

  private volatile Supplier<String> node;
  private final boolean json;
  private final PrintWriter out;
  private final Clock clock;
  // Adds --namespace to the commands that an event suggests.
  private final Advice advice;
  private final OutputQueue<String> lines;

  public EventPrinter(String node, boolean json, PrintWriter out, Clock clock) {
    this(node, json, out, clock, Advice.UNCHANGED);
  }

  public EventPrinter(String node, boolean json, PrintWriter out, Clock clock, Advice advice) {
    this.advice = advice;
    this.node = () -> node;
    this.json = json;
    this.out = out;
    this.clock = clock;
    this.lines =
        new OutputQueue<>("events", this::print, count -> format(NodeEvents.dropped(count)));
  }

  @Override
  public synchronized void accept(NodeEvent event) {
    lines.add(format(event));
  }

  @Override
  public void setNodeName(Supplier<String> name) {
    node = name;
  }

  @Override
  public void flush() {
    lines.flush(FLUSH_TIMEOUT);
  }

  private void print(String line) {
    out.println(line);
    out.flush();
  }

  private String format(NodeEvent event) {
    Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
    return json ? formatJson(now, event) : advice.complete(formatText(now, event));
  }

  private String formatText(Instant now, NodeEvent event) {
    return TIME.format(now.atZone(zone()))
        + "  "
        + node.get()
        + "  "
        + Output.printable(event.sentence())
        + (event.kind().equals(NodeEvents.STARTED) ? "; times are in " + zone() : "");
  }

  private ZoneId zone() {
    return clock.getZone();
  }

  private String formatJson(Instant now, NodeEvent event) {
    ObjectNode object = Json.object();
    object.put("at", now.toString()).put("node", node.get()).put("event", event.kind());
    object.setAll(Json.object(event.fields()));
    return Json.toLine(Json.mapStrings(object, advice::complete));
  }
}
