package io.primacy.election.node.operate;

import io.primacy.election.ElectionView;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.service.internal.ClusterSnapshot;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.service.internal.Succession;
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
  private static final Duration LIST_INTERVAL = Duration.ofSeconds(5);

  /**
   * The delay between polls, as a multiple of the last poll's duration. It limits the load if there
   * are many elections to read.
   */
  private static final int POLL_DELAY_FACTOR = 3;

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

  /** What was printed last, by election. */
  private final Map<String, WatchedElection> shown = new LinkedHashMap<>();

  @Override
  public Integer call() throws InterruptedException {
    try (NamespaceConnection operator = options.open()) {
      List<String> names =
          elections.isEmpty()
              ? operator.catalog().electionNames()
              : elections.stream().map(operator.catalog()::requireElection).toList();
      operator.views(names); // Fails if the store does not answer.
      names.forEach(name -> observe(operator, name));
      operator.capTimeout(operator.config().timing().lease());
      watchLoop(operator);
      return ExitCode.OK;
    }
  }

  private void watchLoop(NamespaceConnection operator) throws InterruptedException {
    Snapshots snapshots = operator.snapshots();
    long startNanos = System.nanoTime();
    long deadline =
        startNanos + TimeUnit.SECONDS.toNanos(seconds == 0 ? Integer.MAX_VALUE : seconds);
    long nextPoll = startNanos + CHECK_INTERVAL.toNanos();
    long nextListing = startNanos + LIST_INTERVAL.toNanos();
    for (long now = startNanos; now - deadline < 0; now = System.nanoTime()) {
      if (now - nextPoll >= 0) {
        printChanges(
            snapshots,
            shown.values().stream().map(WatchedElection::view).toList(),
            /* fromObserver= */ false);
        long delayNanos =
            Math.min(
                (System.nanoTime() - now) * POLL_DELAY_FACTOR,
                operator.config().timing().lease().toNanos() / 4);
        nextPoll = System.nanoTime() + Math.max(CHECK_INTERVAL.toNanos(), delayNanos);
        continue;
      }
      if (elections.isEmpty() && now - nextListing >= 0) {
        nextListing = now + LIST_INTERVAL.toNanos();
        // If this fails, the next check fails too and reports it.
        operator
            .catalog()
            .listAgain()
            .thenAccept(names -> names.forEach(name -> observe(operator, name)));
      }
      ElectionView change =
          changes.poll(Math.min(deadline - now, nextPoll - now), TimeUnit.NANOSECONDS);
      if (change != null) {
        printChanges(snapshots, List.of(change), /* fromObserver= */ true);
      }
    }
  }

  private synchronized void observe(NamespaceConnection operator, String election) {
    if (observed.add(election)) {
      operator.elections().election(election).observe(changes::add);
    }
  }

  /**
   * Prints the elections whose state has changed. The views come from the observers, which deliver
   * changes in order. A fresh snapshot adds only the sessions and the work state.
   */
  private void printChanges(Snapshots snapshots, List<ElectionView> views, boolean fromObserver) {
    ClusterSnapshot snapshot;
    try {
      snapshot = snapshots.withSessionsOf(views);
    } catch (CommandException e) {
      views.forEach(view ->
          printIfChanged(
              WatchedElection.unknown(view, String.valueOf(e.getMessage())), fromObserver));
      return;
    }
    Map<String, ElectionSnapshot> current = new HashMap<>();
    snapshot.elections().forEach(each -> current.put(each.name(), each));
    for (ElectionView view : views) {
      Optional<ElectionSnapshot> sameVersion =
          Optional.ofNullable(current.get(view.election()))
              .filter(found -> found.view().version() == view.version());
      Optional<String> problem = describeDamagedRecord(snapshot, view);
      if (problem.isPresent()) {
        printIfChanged(WatchedElection.unknown(view, problem.get()), fromObserver);
      } else if (fromObserver
          // A poll skips an outdated view, whose change an observer will report.
          || sameVersion.isPresent()) {
        Succession succession =
            new Succession(view, snapshot.sessions(), snapshot.readAt().toEpochMilli());
        printIfChanged(
            WatchedElection.of(succession, sameVersion.flatMap(ElectionSnapshot::work)),
            fromObserver);
      }
    }
  }

  private static Optional<String> describeDamagedRecord(
      ClusterSnapshot snapshot, ElectionView view) {
    Set<String> needed = new HashSet<>(Set.of("elections/" + view.election()));
    view.leader().ifPresent(leader -> needed.add("sessions/" + leader.node()));
    return snapshot.damaged().stream()
        .filter(record -> needed.contains(record.key().toString()))
        .findFirst()
        .map(Throwable::getMessage);
  }

  private void printIfChanged(WatchedElection now, boolean fromObserver) {
    WatchedElection before = shown.put(now.view().election(), now);
    if (fromObserver || before == null || !now.hasSameStateAs(before)) {
      Clock clock = Clock.fixed(Instant.now().truncatedTo(ChronoUnit.MILLIS), ZoneOffset.UTC);
      options.print(() -> now.line(clock), () -> now.json(clock));
      // Java ignores SIGPIPE, so 'watch | grep -m 1' would never return without this check.
      if (options.hasLostOutput()) {
        throw new CommandException(
            ExitCode.CANNOT_WRITE, "The output is closed or its disk is full, so 'watch' ends.");
      }
    }
  }
}
