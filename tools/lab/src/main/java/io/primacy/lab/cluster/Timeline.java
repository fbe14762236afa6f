package io.primacy.lab.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Everything that happened in a cluster, in the order in which this program observed it. All times
 * are measured from the start of the cluster on one monotonic clock.
 */
public final class Timeline {

  /** Something that happened, with the time at which this program observed it. */
  public sealed interface Event {
    Duration at();
  }

  /** The ledger accepted an append. */
  public record Accepted(Duration at, Ledger.Entry entry) implements Event {}

  /** The ledger refused an append. */
  public record Refused(Duration at, Ledger.Entry entry) implements Event {}

  /** A node printed an event. */
  public record NodeEvent(Duration at, String node, String name, JsonNode details)
      implements Event {}

  /** This program started a process, injected a fault into it, or observed its end. */
  public record ProcessEvent(Duration at, String process, Action action, String detail)
      implements Event {}

  /**
   * The operator ran a command.
   *
   * @param name the command without its arguments
   */
  public record CommandStarted(Duration at, String node, String name, String command)
      implements Event {}

  /**
   * A command of the operator ended.
   *
   * @param output the line with its result
   */
  public record CommandEnded(Duration at, CommandStarted command, int exitCode, String output)
      implements Event {}

  /** What can happen to a process. */
  public enum Action {
    STARTED("started", "start"),
    KILLED("killed", "kill -9"),
    /** The process is the supervisor of the killed node. */
    NODE_KILLED("its node was killed", "kill -9"),
    POWERED_OFF("power failure", "power off"),
    FROZEN("frozen", "freeze"),
    RESUMED("resumed", "resume"),
    DISCONNECTED("disconnected", "disconnect"),
    RECONNECTED("reconnected", "reconnect"),
    DISK_FULL("full disk", "full disk"),
    THREADS_LIMITED("no new threads", "no threads"),
    THREADS_ALLOWED("new threads allowed", "threads"),
    TERMINATED("asked to stop", "stop"),
    EXITED("ended", "");

    private final String text;
    private final String label;

    Action(String text, String label) {
      this.text = text;
      this.label = label;
    }

    /** For a sentence about the process. */
    public String text() {
      return text;
    }

    /** For a picture; empty if the action is not shown there. */
    public String label() {
      return label;
    }
  }

  private final long start = System.nanoTime();
  private final List<Event> events = new ArrayList<>(); // Guarded by this.
  private Consumer<Event> listener = event -> {}; // Guarded by this.

  /** Formats a duration: {@code 34 ms} below one second, {@code 3.41 s} above. */
  public static String text(Duration duration) {
    return duration.toMillis() < 1000
        ? duration.toMillis() + " ms"
        : String.format(Locale.ROOT, "%.2f s", duration.toNanos() / 1e9);
  }

  public static <T extends Event> Stream<T> only(List<Event> events, Class<T> type) {
    return events.stream().filter(type::isInstance).map(type::cast);
  }

  /** Whether a node has recorded its candidacy since its last start. */
  public static boolean isCandidate(List<Event> events, String node) {
    for (int i = events.size() - 1; i >= 0; i--) { // Backwards: a long run has millions of events.
      if (events.get(i) instanceof NodeEvent printed
          && printed.name().equals("candidate")
          && printed.node().equals(node)) {
        return true;
      }
      if (events.get(i) instanceof ProcessEvent change
          && change.action() == Action.STARTED
          && change.process().equals(node)) {
        return false;
      }
    }
    return false;
  }

  /** Passes each new event to a listener, one at a time. Replaces the previous listener. */
  public synchronized void onEvent(Consumer<Event> newListener) {
    listener = newListener;
  }

  /** The time since the start of the cluster. */
  public Duration now() {
    return Duration.ofNanos(System.nanoTime() - start);
  }

  /** Adds an event that happens now. */
  public synchronized void add(Function<Duration, Event> create) {
    Event event = create.apply(now());
    events.add(event);
    listener.accept(event);
    notifyAll();
  }

  public synchronized List<Event> events() {
    return List.copyOf(events);
  }

  /** The number of events. */
  public synchronized int size() {
    return events.size();
  }

  /**
   * Waits until the events from an index on satisfy a condition.
   *
   * @param condition a clause for the error message, for example "n1 leads"
   * @throws ClusterException if this takes longer than the limit
   */
  public synchronized void await(
      int from, String condition, Duration limit, Predicate<List<Event>> holds)
      throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!holds.test(events.subList(from, events.size()))) {
      long left = deadline - System.nanoTime();
      if (left <= 0) {
        throw new ClusterException(
            "Expected within " + text(limit) + ": " + condition + ". This did not happen.");
      }
      wait(left / 1_000_000 + 1); // Zero would wait without a limit.
    }
  }

  /** Waits until the ledger has accepted a number of appends after an index. */
  public void awaitAppends(
      int from, String condition, Duration limit, Predicate<Ledger.Entry> which, int count)
      throws InterruptedException {
    await(
        from,
        condition,
        limit,
        all -> only(all, Accepted.class).filter(a -> which.test(a.entry())).count() >= count);
  }
}
