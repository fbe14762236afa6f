package io.primacy.lab.torture;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Timing;
import io.primacy.election.internal.text.Plural;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import io.primacy.election.tck.internal.history.Event.Kind;
import io.primacy.election.tck.internal.history.HistoryFile;
import io.primacy.lab.cluster.AdaptiveLease;
import io.primacy.lab.cluster.Check;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterException;
import io.primacy.lab.cluster.ClusterProcess;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.ClusterStores;
import io.primacy.lab.cluster.EmbeddedStore;
import io.primacy.lab.cluster.Ledger;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.Operator;
import io.primacy.lab.cluster.Timeline;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/**
 * The command {@code upgrade-test}: performs a rolling upgrade from an earlier build to this one,
 * and a rollback, while the leader keeps working.
 */
@Command(
    name = "upgrade-test",
    description = {
      "Run two nodes of an earlier build on this machine, upgrade them to this build one"
          + " at a time, and roll them back. Check that there is never more than one leader, that"
          + " the leader changes only by a handover when it is itself replaced, and that operator"
          + " directives persist.",
      "The exit code is 0 only if all checks pass."
    },
    mixinStandardHelpOptions = true)
public final class UpgradeTestCommand implements Callable<Integer> {

  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(4));

  /** The limit for the start or the end of a process on a busy machine. */
  private static final Duration PROCESS_LIMIT = Duration.ofSeconds(30);

  private static final int STABLE_APPENDS = 10;

  /** The shortest lease of this build's nodes, if their lease is adaptive. */
  private static final Duration SHORTEST_LEASE = Duration.ofSeconds(1);

  @Option(
      names = "--from",
      paramLabel = "DIR",
      required = true,
      description = "The source tree of the earlier build, with its demo built for this store.")
  private @Nullable Path from;

  @Option(
      names = "--adaptive-lease",
      description =
          "Let the lease of this build's nodes adapt (timing.lease = auto), and kill the leader of"
              + " each build while both run.")
  private boolean adaptive;

  @Mixin private final ClusterStores.BackendOption backend = new ClusterStores.BackendOption();

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    CommandSpec command = requireNonNull(spec);
    ClusterStore store = ClusterStores.find(ClusterStores.redundant(), backend.name, command);
    Path earlier = EarlierBuild.require("--from", requireNonNull(from), store, command);
    PrintWriter out = command.commandLine().getOut();
    try (Cluster cluster = Cluster.open()) {
      List<Check> checks = new Run(cluster, store, earlier, adaptive, out).checks();
      checks.forEach(check -> out.println(check.text(Ansi.AUTO)));
      out.flush();
      boolean held = checks.stream().allMatch(Check::held);
      if (!held) {
        PrintWriter err = command.commandLine().getErr();
        err.println("History, ledger and logs are in " + cluster.keepFiles() + ".");
        err.flush();
      }
      return held ? ExitCode.OK : ExitCode.NO;
    }
  }

  /** The upgrade and rollback of one cluster. */
  private static final class Run {

    private final Cluster cluster;
    private final Timeline timeline;
    private final ClusterStore store;
    private final Path earlier;
    private final boolean adaptive;
    private final Leaders leaders;
    private final PrintWriter out;
    private final Path historyFile;
    private final HistoryFile history;
    private final List<ClusterProcess> nodes = new ArrayList<>();
    private final List<String> unexpected = new ArrayList<>();
    private final List<String> lost = new ArrayList<>(); // Operator directives that were lost.
    private final List<String> late = new ArrayList<>(); // Crash failovers that took too long.
    private Duration longestGap = Duration.ZERO;
    private int seenEvents; // Until the end of the last replacement.
    private Duration seenUntil = Duration.ZERO;

    Run(Cluster cluster, ClusterStore store, Path earlier, boolean adaptive, PrintWriter out)
        throws IOException {
      this.cluster = cluster;
      this.timeline = cluster.timeline();
      this.store = store;
      this.earlier = earlier;
      this.adaptive = adaptive;
      this.leaders = new Leaders(timeline);
      this.out = out;
      this.historyFile = cluster.directory().resolve("history.jsonl");
      this.history = HistoryFile.open(historyFile);
    }

    List<Check> checks() throws IOException, InterruptedException {
      List<Check> checks = new ArrayList<>();
      try {
        start();
        Set<String> directives = setDirectives(operator(Optional.of(earlier)));
        replaceAll(Optional.empty(), "this build");
        compare(directives, operator(Optional.empty()), "this build");
        replaceAll(Optional.of(earlier), "the earlier build");
        compare(directives, operator(Optional.of(earlier)), "the earlier build");
        for (ClusterProcess node : nodes) {
          terminate(node);
        }
      } catch (ClusterException e) {
        checks.add(
            new Check("each process can be replaced", false, String.valueOf(e.getMessage())));
      }
      List<Timeline.Event> events = timeline.events();
      checks.addAll(Check.ofLedger(Ledger.read(cluster.ledger()), events));
      checks.add(Check.ofSafety(historyFile));
      checks.add(
          new Check(
              "the leader changes only when it is replaced",
              unexpected.isEmpty(),
              unexpected.isEmpty() ? "as expected" : String.join("; ", unexpected)));
      checks.add(
          new Check(
              "the operator's directives persist",
              lost.isEmpty(),
              lost.isEmpty() ? "as expected" : String.join("; ", lost)));
      Duration limit = limit();
      checks.add(
          new Check(
              "at most " + Timeline.text(limit) + " without a leader",
              longestGap.compareTo(limit) <= 0,
              Timeline.text(longestGap)));
      if (adaptive) {
        checks.add(
            new Check(
                "after a crash, another node leads at most "
                    + Timeline.text(limit)
                    + " after the lease of the last leader",
                late.isEmpty(),
                late.isEmpty() ? "as expected" : String.join("; ", late)));
      }
      return checks;
    }

    /*
     * Half a lease is enough for a handover, but too short for a failover that waits for the lease
     * to expire.
     */
    private Duration limit() {
      return TIMING.lease().dividedBy(2).plus(store.electionTime(TIMING));
    }

    private void start() throws InterruptedException {
      cluster.followLedger();
      for (String process : List.of("n1", "n2", EmbeddedStore.WITNESS)) {
        cluster.useBuild(process, Optional.of(earlier));
      }
      store.start(cluster, TIMING, PROCESS_LIMIT);
      for (String name : List.of("n1", "n2")) {
        nodes.add(
            LedgerNode.process(
                cluster,
                store,
                name,
                TIMING,
                "",
                "--interval",
                "PT0.02S",
                "--history",
                historyFile.toString()));
      }
      nodes.forEach(ClusterProcess::start);
      for (ClusterProcess node : nodes) {
        awaitCandidate(node);
      }
      store.awaitReady(PROCESS_LIMIT);
      awaitAppends();
      startPeriod();
    }

    private Operator operator(Optional<Path> build) {
      cluster.useBuild(Operator.PROCESS, build);
      return Operator.start(cluster);
    }

    /* Without failback, a preferred node or a priority does not change the leader. */
    private Set<String> setDirectives(Operator operator) throws InterruptedException {
      for (List<String> command :
          List.of(
              List.of("prefer", LedgerNode.ELECTION, "n2"),
              List.of("priority", LedgerNode.ELECTION, "n1", "7"),
              List.of("priority", LedgerNode.ELECTION, "n2", "3"))) {
        List<String> all = new ArrayList<>(command);
        all.addAll(List.of("--by", "upgrade-test", "--reason", "must persist"));
        operator.run(nodes.get(0), PROCESS_LIMIT, all.toArray(String[]::new));
      }
      return directives(operator);
    }

    private void compare(Set<String> before, Operator operator, String title)
        throws InterruptedException {
      Set<String> now = directives(operator);
      if (!now.equals(before)) {
        lost.add("with " + title + " " + now + " instead of " + before);
      }
    }

    private Set<String> directives(Operator operator) throws InterruptedException {
      String status = operator.run(nodes.get(0), PROCESS_LIMIT, "status", "--json");
      Set<String> directives = new TreeSet<>();
      for (JsonNode election : Json.parse(status).orElseThrow().path("elections")) {
        for (JsonNode directive : election.path("directives")) {
          directives.add(
              Stream.of("kind", "node", "priority", "by", "reason", "at")
                  .map(field -> directive.path(field).asString())
                  .collect(Collectors.joining(" ")));
        }
      }
      return directives;
    }

    /*
     * Replaces the standby first and then the leader, as operators do, and the witness last.
     */
    private void replaceAll(Optional<Path> build, String title) throws InterruptedException {
      String leader = leaders.currentLeader();
      List<ClusterProcess> voters =
          store.processes().stream()
              .filter(process -> process.name().equals(EmbeddedStore.WITNESS))
              .toList();
      List<ClusterProcess> order =
          Stream.of(
                  nodes.stream().filter(node -> !node.name().equals(leader)),
                  nodes.stream().filter(node -> node.name().equals(leader)),
                  voters.stream())
              .flatMap(processes -> processes)
              .toList();
      for (ClusterProcess process : order) {
        replace(process, build, title);
        if (adaptive && process == order.get(0)) {
          crash(); // Both builds run now.
          crash(); // Makes the original leader lead again.
        }
      }
    }

    /** Kills the leader when its lease has adapted, and measures until the other node leads. */
    private void crash() throws InterruptedException {
      Duration adapted = timeline.now().plus(TIMING.lease().multipliedBy(2));
      while (timeline.now().compareTo(adapted) < 0) {
        awaitAppends();
      }
      String name = leaders.currentLeader();
      ClusterProcess leader =
          nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
      Duration lease = leaders.lease(name);
      startPeriod();
      leader.kill(PROCESS_LIMIT);
      history.add(leader.runName(), LedgerNode.ELECTION, Kind.DIED, 0, "");
      awaitAppends();
      Duration gap = leaders.longestGap(seenEvents, seenUntil);
      String result =
          "%s was killed with a lease of %s: %s without a leader, %s leads"
              .formatted(name, Timeline.text(lease), Timeline.text(gap), leaders.currentLeader());
      out.println(result);
      out.flush();
      if (gap.compareTo(lease.plus(limit())) > 0) {
        late.add(result);
      }
      leader.start();
      awaitCandidate(leader);
      startPeriod();
    }

    /*
     * An adaptive lease shrinks only after a week, so give the node a history of one calm week.
     */
    private void configure(ClusterProcess node, Optional<Path> build) throws InterruptedException {
      LedgerNode.configure(cluster, store, node.name(), TIMING, "");
      if (build.isEmpty()) {
        AdaptiveLease.configure(cluster.configFile(node.name()), SHORTEST_LEASE);
        AdaptiveLease.pretendCalmWeek(operator(Optional.empty()), node, PROCESS_LIMIT);
      }
    }

    private void replace(ClusterProcess process, Optional<Path> build, String title)
        throws InterruptedException {
      boolean leads = leaders.currentLeader().equals(process.name());
      long leaderships = leaders.count();
      cluster.useBuild(process.name(), build);
      terminate(process);
      if (adaptive && nodes.contains(process)) {
        configure(process, build);
      }
      process.start();
      if (nodes.contains(process)) {
        awaitCandidate(process);
      } else {
        store.awaitReady(PROCESS_LIMIT);
      }
      awaitAppends();
      Duration gap = leaders.longestGap(seenEvents, seenUntil);
      longestGap = gap.compareTo(longestGap) > 0 ? gap : longestGap;
      long changes = leaders.count() - leaderships;
      String result =
          "%s runs %s: %s without a leader, %s of the leader, %s leads"
              .formatted(
                  process.name(),
                  title,
                  Timeline.text(gap),
                  Plural.of(changes, "change"),
                  leaders.currentLeader());
      out.println(result);
      out.flush();
      if (changes != (leads ? 1 : 0)) {
        unexpected.add(result);
      }
      startPeriod();
    }

    private void startPeriod() {
      seenUntil = timeline.now();
      seenEvents = timeline.size();
    }

    private void terminate(ClusterProcess process) throws InterruptedException {
      process.terminate(PROCESS_LIMIT);
      if (nodes.contains(process)) {
        history.add(process.runName(), LedgerNode.ELECTION, Kind.CLOSED, 0, "");
      }
    }

    private void awaitCandidate(ClusterProcess node) throws InterruptedException {
      timeline.await(
          0,
          node.name() + " is a candidate after its start",
          PROCESS_LIMIT,
          events -> Timeline.isCandidate(events, node.name()));
    }

    private void awaitAppends() throws InterruptedException {
      timeline.awaitAppends(
          timeline.size(), "a node leads", PROCESS_LIMIT, entry -> true, STABLE_APPENDS);
    }
  }
}
