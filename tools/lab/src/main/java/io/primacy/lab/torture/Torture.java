package io.primacy.lab.torture;

import io.primacy.election.Timing;
import io.primacy.election.tck.internal.history.Bounds;
import io.primacy.election.tck.internal.history.Event.Kind;
import io.primacy.election.tck.internal.history.HistoryFile;
import io.primacy.lab.cluster.AdaptiveLease;
import io.primacy.lab.cluster.Check;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterException;
import io.primacy.lab.cluster.ClusterProcess;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.Ledger;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.LockHistory;
import io.primacy.lab.cluster.LockWorkers;
import io.primacy.lab.cluster.Operator;
import io.primacy.lab.cluster.Pause;
import io.primacy.lab.cluster.Timeline;
import io.primacy.lab.torture.FaultSchedule.Fault;
import io.primacy.lab.torture.FaultSchedule.Target;
import io.primacy.lab.torture.FaultSchedule.Window;
import io.primacy.lab.torture.TortureResult.Effect;
import io.primacy.lab.torture.TortureResult.Figures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Injects faults into a cluster, repairs them, and requires a leader after each repair. */
final class Torture {

  /** The limit for the start or the end of a process on a busy machine. */
  private static final Duration PROCESS_LIMIT = Duration.ofSeconds(20);

  private static final Duration STORE_LIMIT = Duration.ofSeconds(30);
  private static final Duration APPEND_INTERVAL = Duration.ofMillis(20);
  private static final int STABLE_APPENDS = 3;

  /** Counts appends. Events and requests come from different threads. */
  private static final class AppendCounter {

    // All guarded by this.
    private Figures figures = new Figures("", Duration.ZERO, 0, 0, 0, 0);
    private final Set<Long> tokens = new HashSet<>();
    private Duration lastAppend = Duration.ZERO;
    private Duration longestGap = Duration.ZERO;

    synchronized void add(Timeline.Event event) {
      switch (event) {
        case Timeline.Accepted append -> {
          updateGap(append.at());
          lastAppend = append.at();
          tokens.add(append.entry().token());
          figures =
              new Figures(
                  append.entry().node(),
                  figures.lease(),
                  tokens.size(),
                  Math.max(figures.highestToken(), append.entry().token()),
                  figures.accepted() + 1,
                  figures.refused());
        }
        case Timeline.Refused _ ->
            figures =
                new Figures(
                    figures.leader(),
                    figures.lease(),
                    figures.leaders(),
                    figures.highestToken(),
                    figures.accepted(),
                    figures.refused() + 1);
        case Timeline.NodeEvent printed when printed.name().equals("appended") ->
            figures =
                new Figures(
                    figures.leader(),
                    Duration.ofMillis(printed.details().path("leaseMillis").asLong()),
                    figures.leaders(),
                    figures.highestToken(),
                    figures.accepted(),
                    figures.refused());
        case Timeline.NodeEvent _,
            Timeline.ProcessEvent _,
            Timeline.CommandStarted _,
            Timeline.CommandEnded _ -> {}
      }
    }

    synchronized Figures figures() {
      return figures;
    }

    /** The longest time without an accepted append since the last call. */
    synchronized Duration takeLongestGap(Duration now) {
      updateGap(now);
      Duration gap = longestGap;
      longestGap = Duration.ZERO;
      return gap;
    }

    private void updateGap(Duration now) {
      longestGap = max(longestGap, now.minus(lastAppend));
    }
  }

  private final ClusterStore store;
  private final FaultSchedule schedule;
  private final Timing timing;
  private final TortureOutput output;
  private final Cluster cluster;
  private final Timeline timeline;
  private final List<ClusterProcess> nodes;
  private final Path historyFile;
  private final HistoryFile history;
  private final Optional<Path> lockHistory; // Empty if the nodes take no locks.
  private final AppendCounter appends = new AppendCounter();
  private final Map<String, Effect> faults = new TreeMap<>();
  private final List<Duration> leases = new ArrayList<>(); // When each window began.
  private Optional<Operator> operator = Optional.empty(); // With an adaptive lease.
  private Duration longestRecovery = Duration.ZERO;
  private Duration longestQuietGap = Duration.ZERO;

  /** Prepares a run in a cluster that the caller closes. */
  Torture(
      ClusterStore store,
      FaultSchedule schedule,
      boolean locks,
      Cluster cluster,
      TortureOutput output)
      throws IOException {
    this.store = store;
    this.schedule = schedule;
    this.timing = Timing.ofLease(schedule.longestLease());
    this.output = output;
    this.cluster = cluster;
    this.timeline = cluster.timeline();
    this.nodes = new ArrayList<>();
    this.historyFile = cluster.directory().resolve("history.jsonl");
    this.history = HistoryFile.open(historyFile);
    this.lockHistory =
        locks ? Optional.of(cluster.directory().resolve("locks.txt")) : Optional.empty();
    timeline.onEvent(appends::add);
  }

  /** Runs for the given time, and then finishes the current window. */
  TortureResult run(Duration length) throws InterruptedException, IOException {
    Optional<String> failure = Optional.empty();
    try {
      start();
      do { // On a busy machine, the start alone may take longer than a short run.
        int next = leases.size() + 1;
        if (schedule.followsCalmWeek(next)) {
          passCalmWeek();
        }
        run(schedule.window(next));
      } while (timeline.now().compareTo(length) < 0);
      recordFault(Kind.FAULT_BEGAN, "only one node runs");
      requireThatEachNodeCanLead();
      for (ClusterProcess node : nodes) {
        terminate(node);
      }
    } catch (ClusterException e) {
      failure = Optional.of(String.valueOf(e.getMessage()));
    }
    return new TortureResult(
        store.title(),
        schedule,
        leases,
        faults,
        appends.figures(),
        longestQuietGap,
        longestRecovery,
        check(),
        failure,
        timeline.now());
  }

  private void start() throws InterruptedException {
    cluster.followLedger();
    store.start(cluster, timing, STORE_LIMIT);
    List<String> options =
        new ArrayList<>(
            List.of("--interval", APPEND_INTERVAL.toString(), "--history", historyFile.toString()));
    lockHistory.ifPresent(file -> options.addAll(List.of("--lock-history", file.toString())));
    for (String name : List.of("n1", "n2")) {
      nodes.add(
          LedgerNode.process(cluster, store, name, timing, "", options.toArray(String[]::new)));
      if (schedule.isAdaptive()) {
        AdaptiveLease.configure(cluster.configFile(name), schedule.lease());
      }
    }
    if (schedule.isAdaptive()) {
      operator = Optional.of(Operator.start(cluster));
    }
    recordFault(Kind.FAULT_BEGAN, "no node runs");
    nodes.forEach(ClusterProcess::start);
    awaitLeader("a node leads", PROCESS_LIMIT.plus(failoverLimit()));
    for (ClusterProcess node : nodes) {
      awaitCandidate(node, "the start");
    }
    store.awaitReady(STORE_LIMIT);
    recordFault(Kind.FAULT_ENDED, "no node runs");
  }

  /*
   * Restarts the nodes with a clean interruption history, and waits until their lease has shrunk.
   */
  private void passCalmWeek() throws InterruptedException {
    recordFault(Kind.FAULT_BEGAN, "a calm week");
    for (ClusterProcess node : nodes) {
      terminate(node);
    }
    AdaptiveLease.pretendCalmWeek(operator.orElseThrow(), nodes, STORE_LIMIT);
    nodes.forEach(ClusterProcess::start);
    for (ClusterProcess node : nodes) {
      awaitCandidate(node, "a calm week");
    }
    store.awaitReady(STORE_LIMIT);
    awaitLeader("a node leads after a calm week", recoveryLimit());
    recordFault(Kind.FAULT_ENDED, "a calm week");
    Pause.take(schedule.longestLease());
  }

  private void run(Window window) throws InterruptedException {
    processes().forEach(ClusterProcess::requireRunning);
    output.windowStarted(window, appends.figures(), timeline.now());
    String leader = appends.figures().leader();
    leases.add(appends.figures().lease());
    List<List<ClusterProcess>> targets =
        window.faults().stream().map(fault -> find(fault.target(), leader)).toList();
    recordFault(Kind.FAULT_BEGAN, "window " + window.number());
    appends.takeLongestGap(timeline.now());
    for (int i = 0; i < targets.size(); i++) {
      for (ClusterProcess process : targets.get(i)) {
        inject(window.faults().get(i).kind(), process);
      }
    }
    Duration begin = timeline.now();
    for (int i = 0; i < targets.size(); i++) {
      Fault fault = window.faults().get(i);
      Pause.take(begin.plus(fault.duration()).minus(timeline.now()));
      if (fault.kind() == FaultSchedule.Kind.POWER_OFF // The only fault in its window.
          && targets.get(i).stream().noneMatch(store::isRequired)) {
        awaitLeader("a node leads during " + window.text(), recoveryLimit());
      }
      if (fault.kind() == FaultSchedule.Kind.NO_THREADS) {
        targets.get(i).forEach(ClusterProcess::resume);
        Pause.take(schedule.longestLease());
      }
      for (ClusterProcess process : targets.get(i)) {
        repair(fault.kind(), process);
      }
    }
    Duration repaired = timeline.now();
    awaitLeader("a node leads after " + window.text(), PROCESS_LIMIT.plus(recoveryLimit()));
    longestRecovery = max(longestRecovery, timeline.now().minus(repaired));
    Duration gap = appends.takeLongestGap(timeline.now());
    Optional<Duration> single = window.faults().size() == 1 ? Optional.of(gap) : Optional.empty();
    for (Fault fault : window.faults()) {
      faults.put(fault.text(), faults.getOrDefault(fault.text(), Effect.NONE).add(single));
    }
    nodes.forEach(ClusterProcess::requireRunning);
    store.awaitReady(STORE_LIMIT);
    for (ClusterProcess node : nodes) {
      awaitCandidate(node, window.text());
    }
    recordFault(Kind.FAULT_ENDED, "window " + window.number());
    if (lockHistory.isPresent()) {
      awaitAllKeys(window.text());
    }
    awaitLeader("the leader continues to append", failoverLimit());
    appends.takeLongestGap(timeline.now());
    Pause.take(window.quiet());
    longestQuietGap = max(longestQuietGap, appends.takeLongestGap(timeline.now()));
  }

  private List<ClusterProcess> processes() {
    return Stream.concat(store.processes().stream(), nodes.stream()).toList();
  }

  private List<ClusterProcess> find(Target target, String leader) {
    if (target == Target.ALL) {
      return processes();
    }
    if (!target.isServer()) {
      boolean leads = target == Target.LEADER;
      return nodes.stream().filter(node -> node.name().equals(leader) == leads).toList();
    }
    ClusterProcess first = store.leader().orElseGet(() -> store.processes().get(0));
    if (target == Target.SERVER_LEADER) {
      return List.of(first);
    }
    return store.processes().stream().filter(server -> server != first).limit(1).toList();
  }

  private void inject(FaultSchedule.Kind kind, ClusterProcess process) throws InterruptedException {
    switch (kind) {
      case KILL, POWER_CUT -> process.kill(PROCESS_LIMIT);
      case POWER_OFF -> process.powerOff(store.ports(process.name()), PROCESS_LIMIT);
      case FREEZE -> process.freeze();
      case TERMINATE -> process.terminate(PROCESS_LIMIT);
      case DISCONNECT -> process.disconnect(store.connections(process.name()));
      case NO_ANSWERS -> process.dropAnswers(store.connections(process.name()));
      case CLOSE_CONNECTIONS -> process.closeConnections(store.connections(process.name()));
      case FULL_DISK -> process.fillDisk();
      case NO_THREADS -> {
        process.limitThreads();
        process.freeze();
      }
    }
    if (nodes.contains(process) && kind.stopsProcess()) {
      recordEnd(process, kind == FaultSchedule.Kind.TERMINATE ? Kind.CLOSED : Kind.DIED);
    }
  }

  private void repair(FaultSchedule.Kind kind, ClusterProcess process) throws InterruptedException {
    switch (kind) {
      case KILL, POWER_OFF, POWER_CUT, TERMINATE -> process.start();
      case FREEZE -> process.resume();
      case DISCONNECT -> process.reconnect(store.connections(process.name()));
      case NO_ANSWERS, CLOSE_CONNECTIONS ->
          process.closeConnections(store.connections(process.name()));
      case FULL_DISK -> process.restart(PROCESS_LIMIT);
      case NO_THREADS -> process.allowThreads();
    }
  }

  private void terminate(ClusterProcess node) throws InterruptedException {
    node.terminate(PROCESS_LIMIT);
    recordEnd(node, Kind.CLOSED);
  }

  private void recordEnd(ClusterProcess node, Kind kind) {
    history.add(node.runName(), LedgerNode.ELECTION, kind, 0, "");
  }

  private void recordFault(Kind kind, String text) {
    history.add("", "", kind, 0, text);
  }

  private void awaitCandidate(ClusterProcess node, String cause) throws InterruptedException {
    timeline.await(
        0,
        node.name() + " is a candidate after " + cause,
        PROCESS_LIMIT.plus(recoveryLimit()),
        events -> Timeline.isCandidate(events, node.name()));
  }

  /* Finds a claim that a fault left behind. A node's first event may count keys from before. */
  private void awaitAllKeys(String cause) throws InterruptedException {
    int from = timeline.size();
    for (ClusterProcess node : nodes) {
      timeline.await(
          from,
          node.name() + " locks every key after " + cause,
          PROCESS_LIMIT.plus(recoveryLimit()),
          events ->
              Timeline.only(events, Timeline.NodeEvent.class)
                      .filter(event -> event.node().equals(node.name()))
                      .filter(event -> event.name().equals(LockWorkers.LOCKED_ALL))
                      .count()
                  >= 2);
    }
  }

  private void awaitLeader(String condition, Duration limit) throws InterruptedException {
    timeline.awaitAppends(timeline.size(), condition, limit, entry -> true, STABLE_APPENDS);
  }

  /*
   * Detects a candidate that can no longer win: each node must lead while it is the only one.
   */
  private void requireThatEachNodeCanLead() throws InterruptedException {
    for (ClusterProcess node : nodes) {
      List<ClusterProcess> others = nodes.stream().filter(other -> other != node).toList();
      for (ClusterProcess other : others) {
        terminate(other);
      }
      timeline.awaitAppends(
          timeline.size(),
          node.name() + " leads as the only node",
          PROCESS_LIMIT.plus(recoveryLimit()),
          entry -> entry.node().equals(node.name()),
          STABLE_APPENDS);
      for (ClusterProcess other : others) {
        other.start();
        awaitCandidate(other, "its restart");
      }
    }
  }

  private List<Check> check() throws IOException {
    // Events first: a node that still runs continues to append, and the ledger must contain all.
    List<Timeline.Event> events = timeline.events();
    List<Check> checks = new ArrayList<>(Check.ofLedger(Ledger.read(cluster.ledger()), events));
    Duration failover = failoverLimit();
    // No settle time is needed, because a fault is recorded as ended only after all processes have
    // recovered.
    Bounds bounds = new Bounds(Duration.ZERO, failover, failover, failover, timing.lease());
    checks.addAll(Check.ofHistory(historyFile, bounds));
    checks.add(
        new Check(
            "without a fault, at most " + Timeline.text(failover) + " without a leader",
            longestQuietGap.compareTo(failover) <= 0,
            Timeline.text(longestQuietGap)));
    if (lockHistory.isPresent()) {
      checks.addAll(LockHistory.check(lockHistory.get()));
    }
    if (schedule.isAdaptive()) {
      checks.add(ofShortLeases(schedule, leases));
    }
    return checks;
  }

  /**
   * A run in which all faults hit the longest lease proves nothing about an adaptive one. Only half
   * are required to hit a shorter lease, because starting a node on a busy machine counts as an
   * interruption too and can undo a calm week.
   *
   * @param leases the leader's lease at the start of each window
   */
  static Check ofShortLeases(FaultSchedule schedule, List<Duration> leases) {
    List<Duration> met =
        IntStream.range(0, leases.size())
            .filter(i -> schedule.followsCalmWeek(i + 1))
            .mapToObj(leases::get)
            .toList();
    long shorter = met.stream().filter(one -> one.compareTo(schedule.longestLease()) < 0).count();
    return new Check(
        "at least half of the faults after a calm week meet a shortened lease",
        2 * shorter >= met.size(),
        shorter + " of " + met.size());
  }

  /*
   * The worst-case failover, plus one lease for the previous leader to stop, plus slack for a busy
   * machine.
   */
  private Duration failoverLimit() {
    return timing.worstCaseFailover(0).plus(timing.lease()).plusSeconds(2);
  }

  /* After a fault of the store, its servers must first elect their own leader. */
  private Duration recoveryLimit() {
    return failoverLimit().plus(timing.lease().multipliedBy(2)).plusSeconds(5);
  }

  private static Duration max(Duration a, Duration b) {
    return a.compareTo(b) >= 0 ? a : b;
  }
}
