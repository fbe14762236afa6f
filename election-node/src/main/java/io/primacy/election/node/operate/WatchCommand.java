package io.primacy.election.node.operate;

import io.primacy.election.ElectionView;
import io.primacy.election.NodeView;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.service.internal.RenewalTimes;
import io.primacy.election.service.Succession;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Prints every change of the elections. It also polls the sessions, because neither a dead node nor
 * a store outage changes a record.
 */
@Command(
    name = "watch",
    description = {
      "Print every change of the elections when it happens.",
      "Also reports when a node stops renewing its session, and when the store stops answering."
    },
    mixinStandardHelpOptions = true)
public final class WatchCommand implements Callable<Integer> {

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration LIST_EVERY = Duration.ofSeconds(5);

  /**
   * The pause between reads, as a multiple of their duration, because reading many elections is
   * slow.
   */
  private static final int PAUSE_FACTOR = 3;

  @Mixin private final CommandOptions options = new CommandOptions();

  @Parameters(paramLabel = "ELECTION", description = "Watch only these elections.")
  private List<String> elections = List.of();

  @Option(
      names = "--for",
      paramLabel = "LENGTH",
      converter = Seconds.class,
      defaultValue = "0",
      description =
          "Exit after this time, for example 30s. Default: run until stopped with Ctrl-C.")
  private int seconds;

  private final BlockingQueue<ElectionView> changes = new LinkedBlockingQueue<>();
  private final Set<String> observed = new HashSet<>();
  private final RenewalTimes renewals = new RenewalTimes();

  /** What was printed last, by election. */
  private final Map<String, WatchedElection> shown = new LinkedHashMap<>();

  @Override
  public Integer call() throws InterruptedException {
    try (OperatorSession operator = options.open()) {
      List<String> names =
          elections.isEmpty() ? operator.names() : elections.stream().map(operator::known).toList();
      operator.views(names); // Fails if the store does not answer.
      names.forEach(name -> observe(operator, name));
      operator.waitAtMost(operator.config().timing().lease());
      follow(operator);
      return ExitCode.OK;
    }
  }

  private void follow(OperatorSession operator) throws InterruptedException {
    long begun = System.nanoTime();
    long end = begun + TimeUnit.SECONDS.toNanos(seconds == 0 ? Integer.MAX_VALUE : seconds);
    long nextLook = begun + CHECK_INTERVAL.toNanos();
    long nextListing = begun + LIST_EVERY.toNanos();
    for (long now = begun; now - end < 0; now = System.nanoTime()) {
      if (now - nextLook >= 0) {
        checkAll(operator);
        long pause =
            Math.min(
                (System.nanoTime() - now) * PAUSE_FACTOR,
                operator.config().timing().lease().toNanos() / 4);
        nextLook = System.nanoTime() + Math.max(CHECK_INTERVAL.toNanos(), pause);
        continue;
      }
      if (elections.isEmpty() && now - nextListing >= 0) {
        nextListing = now + LIST_EVERY.toNanos();
        // If this fails, the next check fails too and reports it.
        operator.listAgain().thenAccept(names -> names.forEach(name -> observe(operator, name)));
      }
      ElectionView change = changes.poll(Math.min(end - now, nextLook - now), TimeUnit.NANOSECONDS);
      if (change != null) {
        judge(operator, List.of(change), new HashMap<>(), true);
      }
    }
  }

  private synchronized void observe(OperatorSession operator, String election) {
    if (observed.add(election)) {
      operator.elections().election(election).observe(changes::add);
    }
  }

  /*
   * Reads the elections only to detect problems. The views come from the observers, which deliver
   * them in order.
   */
  private void checkAll(OperatorSession operator) {
    List<ElectionView> views = shown.values().stream().map(WatchedElection::view).toList();
    Map<String, String> problems = new HashMap<>();
    try {
      operator.reread(
          shown.keySet(),
          damaged -> problems.put(damaged.key().name(), String.valueOf(damaged.getMessage())));
    } catch (CommandException e) {
      views.forEach(
          view -> show(WatchedElection.unknown(view, String.valueOf(e.getMessage())), false));
      return;
    }
    if (changes.isEmpty()) { // Otherwise these views are out of date.
      judge(operator, views, problems, false);
    }
  }

  private void judge(
      OperatorSession operator,
      List<ElectionView> views,
      Map<String, String> problems,
      boolean isChange) {
    Map<String, NodeView> sessions = Map.of();
    Map<String, String> unreadable = new HashMap<>();
    try {
      sessions =
          operator.sessions(
              views,
              renewals,
              damaged ->
                  unreadable.put(damaged.key().name(), String.valueOf(damaged.getMessage())));
    } catch (CommandException e) {
      views.forEach(view -> problems.put(view.election(), String.valueOf(e.getMessage())));
    }
    long now = System.currentTimeMillis();
    for (ElectionView view : views) {
      Optional<String> problem =
          Optional.ofNullable(problems.get(view.election()))
              .or(() -> view.leader().map(leader -> unreadable.get(leader.node())));
      show(
          problem.isPresent()
              ? WatchedElection.unknown(view, problem.get())
              : WatchedElection.of(new Succession(view, sessions, now)),
          isChange);
    }
  }

  private void show(WatchedElection now, boolean isChange) {
    WatchedElection before = shown.put(now.view().election(), now);
    if (isChange || before == null || !now.hasStateOf(before)) {
      Clock clock = Clock.fixed(Instant.now().truncatedTo(ChronoUnit.MILLIS), ZoneOffset.UTC);
      options.print(() -> now.line(clock), () -> now.json(clock));
      // Java ignores SIGPIPE, so 'watch | grep -m 1' would never return.
      if (options.hasLostOutput()) {
        throw new CommandException(
            ExitCode.CANNOT_WRITE, "The output is closed or its disk is full, so 'watch' ends.");
      }
    }
  }
}
