package io.primacy.lab.cluster;

import io.primacy.election.node.console.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Creates the events of a scenario without any process. All times are in milliseconds. */
public final class TestTimeline {

  private static final int STABLE_APPENDS = 10;

  private final List<Timeline.Event> before = new ArrayList<>();
  private final List<Timeline.Event> during = new ArrayList<>();
  private List<Timeline.Event> current = before;
  private long sequence;
  private long highest;

  /** Starts the scenario: the following events belong to it. */
  public TestTimeline scenario() {
    current = during;
    return this;
  }

  /** Adds as many appends as a stable leader needs, one every 50 ms. */
  public TestTimeline leads(String node, long token, long from) {
    for (int i = 0; i < STABLE_APPENDS; i++) {
      append(node, token, i + 1, from + 50L * i);
    }
    return this;
  }

  public TestTimeline append(String node, long token, int count, long at) {
    Ledger.Entry entry =
        new Ledger.Entry(++sequence, token, highest, node, node + "-" + token + "-" + count);
    highest = Math.max(highest, token);
    current.add(new Timeline.Accepted(Duration.ofMillis(at), entry));
    return node(node, "appended", Json.object().put("id", entry.id()), at);
  }

  public TestTimeline refused(String node, long token, int count, long at) {
    Ledger.Entry entry =
        new Ledger.Entry(sequence + 1, token, highest, node, node + "-" + token + "-" + count);
    current.add(new Timeline.Refused(Duration.ofMillis(at), entry));
    return this;
  }

  public TestTimeline candidate(String node, long incarnation, long at) {
    return node(node, "candidate", Json.object().put("incarnation", incarnation), at);
  }

  private TestTimeline node(String node, String name, JsonNode details, long at) {
    current.add(new Timeline.NodeEvent(Duration.ofMillis(at), node, name, details));
    return this;
  }

  public TestTimeline process(String name, Timeline.Action action, long at) {
    current.add(new Timeline.ProcessEvent(Duration.ofMillis(at), name, action, "kill <1>"));
    return this;
  }

  /** Adds a command of the operator and its end. */
  public TestTimeline command(String node, String name, int exitCode, long at) {
    Duration time = Duration.ofMillis(at);
    Timeline.CommandStarted started =
        new Timeline.CommandStarted(time, node, name, name + " <ledger>");
    current.add(started);
    current.add(new Timeline.CommandEnded(time, started, exitCode, "Done."));
    return this;
  }

  /** Adds the report of a supervisor that tried to close the session of its dead node. */
  public TestTimeline sessionClosed(String node, String outcome, long at) {
    return node(node, "session-closed", Json.object().put("outcome", outcome), at);
  }

  public List<Timeline.Event> before() {
    return before;
  }

  public List<Timeline.Event> during() {
    return during;
  }

  public List<Timeline.Event> events() {
    return Stream.concat(before.stream(), during.stream()).toList();
  }

  public List<Ledger.Entry> ledger() {
    return Timeline.only(events(), Timeline.Accepted.class).map(Timeline.Accepted::entry).toList();
  }
}
