package io.primacy.election.tck.internal.cluster;

import io.primacy.election.Leadership;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.TimeSource;
import io.primacy.election.tck.internal.history.Event;
import io.primacy.election.tck.internal.history.Event.Kind;
import io.primacy.election.tck.internal.history.HistoryChecker;
import io.primacy.election.tck.internal.history.HistoryFile;
import io.primacy.election.tck.internal.history.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Records the events of all elections in one rule, so that they can be checked for violations. It
 * also samples {@code isHeld()} of every leadership at short intervals.
 */
public final class RuleHistory {

  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(2);
  private static final int MAX_SHOWN_EVENTS = 40;

  private final TimeSource time;
  private final EventLoop loop;
  private final List<Member> watched = new CopyOnWriteArrayList<>();
  private volatile boolean started; // Written by the rule, read by the loop.
  private final List<Event> events = new ArrayList<>(); // Guarded by this.
  private final Map<String, Samples> samples = new HashMap<>(); // Guarded by this.

  /**
   * A series of equal samples. {@code last} is the index of its last event, or -1 if it has only
   * one.
   */
  private record Samples(Kind kind, int last) {}

  /** A node from one start to its end, and the leaderships that it has been granted. */
  private record Member(String name, Supplier<Stream<Leadership>> leaderships) {}

  RuleHistory(TimeSource time, EventLoop loop) {
    this.time = time;
    this.loop = loop;
  }

  /** Starts sampling a node's leaderships. */
  void watch(String member, Supplier<Stream<Leadership>> leaderships) {
    watched.add(new Member(member, leaderships));
    if (!started) {
      started = true;
      scheduleSample();
    }
  }

  void forget(String member) {
    watched.removeIf(each -> each.name().equals(member));
  }

  private void scheduleSample() {
    loop.schedule(
        SAMPLE_INTERVAL,
        () -> {
          sample();
          scheduleSample();
        });
  }

  /** Samples every leadership once, now. */
  void sample() {
    for (Member member : watched) {
      member.leaderships().get().forEach(leadership -> sample(member.name(), leadership));
    }
  }

  private void sample(String member, Leadership leadership) {
    long begin = time.nanoTime();
    Kind kind = leadership.isHeld() ? Kind.HELD : Kind.NOT_HELD;
    long token = leadership.token().value();
    String election = leadership.election();
    addSample(new Event(begin, time.nanoTime(), member, election, kind, token, Event.NONE, ""));
  }

  /*
   * Adds a sample. In a series of equal samples, only the first and the last are kept. SampleFilter
   * would append the last one later, which reorders events that have the same virtual time.
   */
  private synchronized void addSample(Event sample) {
    String leadership = sample.member() + "/" + sample.election() + "/" + sample.token();
    Samples previous = samples.get(leadership);
    if (previous == null || previous.kind != sample.kind()) {
      samples.put(leadership, new Samples(sample.kind(), -1));
    } else if (previous.last < 0) {
      samples.put(leadership, new Samples(sample.kind(), events.size()));
    } else {
      events.set(previous.last, sample);
      return;
    }
    events.add(sample);
  }

  synchronized void add(String member, String election, Kind kind, long token, String detail) {
    events.add(Event.at(time.nanoTime(), member, election, kind, token, detail));
  }

  public synchronized List<Event> events() {
    return List.copyOf(events);
  }

  /** Returns the events of one kind in an election, oldest first. */
  public List<Event> events(String election, Kind kind) {
    return events().stream()
        .filter(event -> event.election().equals(election) && event.kind() == kind)
        .toList();
  }

  List<Violation> violations() {
    return HistoryChecker.check(events());
  }

  /** Returns the last events in readable form, one per line; empty if there are none. */
  public String lastEvents() {
    List<Event> all = events();
    int omitted = Math.max(0, all.size() - MAX_SHOWN_EVENTS);
    return (omitted == 0 ? "" : "(" + omitted + " earlier events)\n")
        + Event.table(all.subList(omitted, all.size()));
  }

  /** Writes all events to a file and replaces its content. */
  public void write(Path file) throws IOException {
    Files.deleteIfExists(file);
    try (HistoryFile writer = HistoryFile.open(file)) {
      events().forEach(writer::add);
    }
  }
}
