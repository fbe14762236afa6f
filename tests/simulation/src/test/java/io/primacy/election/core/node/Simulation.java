package io.primacy.election.core.node;

import io.primacy.election.ElectionView;
import io.primacy.election.Leadership;
import io.primacy.election.SessionView;
import io.primacy.election.Timing;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.tck.sim.FaultyStore;
import io.primacy.election.tck.sim.SeededScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One random run of a small cluster, determined by a seed. It has three phases: random faults, a
 * period without faults, and the shutdown of one node after the other.
 *
 * <p>Safety is checked after every event. After the faults, each election must have one stable
 * leader that every node knows. During the shutdown, every remaining candidate must get its turn.
 */
final class Simulation {

  /** What happens in addition to the usual faults. */
  enum Scenario {
    PLAIN,
    /** Nodes change their lease with each renewal. */
    CHANGING_LEASES,
    /** Somebody writes back old records. */
    OLD_RECORDS,
    /** Writes take up to half a lease during the faults, and a third of a lease afterwards. */
    SLOW_WRITES,
    /** Nodes write in batches, as on an SQL store. Batches or rows are slow during the faults. */
    BATCHED_WRITES,
    /** The store loses some or all hints during the faults. */
    LOST_HINTS,
    /** Work that is asked to stop during the faults is often slow, or hangs. */
    SLOW_WORK
  }

  static final long LEASE = 200_000_000; // 200 ms, in true nanoseconds.
  private static final double DRIFT = 0.05;

  /* Long enough for the slowest recovery: the expiry of a lease, the backoff of a failed contender, and a call that was in progress when the faults ended. */
  private static final long HEALING = 10 * LEASE;
  private static final long CLEARING = 4 * LEASE;

  /** The promised limit for a lost hint, which a shorter lease does not lower. */
  private static final long REREADING = Duration.ofSeconds(30).toNanos();

  private final SeededScheduler scheduler;
  private final FaultyStore store;
  private final SafetyChecker checker;
  private final SimulatedLedger ledger = new SimulatedLedger();
  private final SimulatedCluster cluster;
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final List<SimulatedSupervisor> supervisors = new ArrayList<>();
  private final List<String> elections;
  private final RandomFaults faults;
  private final boolean slowWrites;
  private final boolean losesHints;
  private boolean clearedMissingRecord;

  Simulation(long seed, Mutations mutations, boolean keepNotes) {
    this(seed, Scenario.PLAIN, mutations, keepNotes);
  }

  Simulation(long seed, Scenario scenario, Mutations mutations, boolean keepNotes) {
    this.cluster = new SimulatedCluster(seed, mutations, keepNotes);
    this.scheduler = cluster.scheduler;
    this.store = cluster.store;
    this.checker = cluster.checker;
    cluster.changesLeases = scenario == Scenario.CHANGING_LEASES;
    cluster.batchesWrites = scenario == Scenario.BATCHED_WRITES;
    cluster.hasSlowWork = scenario == Scenario.SLOW_WORK;
    store.onCommit(new CommitChecker(cluster));
    this.slowWrites = scenario == Scenario.SLOW_WRITES;
    this.losesHints = scenario == Scenario.LOST_HINTS;
    this.elections = scheduler.chance(0.3) ? List.of("ledger", "orders") : List.of("ledger");
    int size = 2 + scheduler.random.nextInt(2);
    for (int i = 1; i <= size; i++) {
      nodes.add(node("n" + i));
    }
    if (scheduler.chance(0.5)) {
      nodes.forEach(node -> supervisors.add(new SimulatedSupervisor(cluster, node)));
    }
    this.faults =
        new RandomFaults(cluster, nodes, supervisors, elections, scenario == Scenario.OLD_RECORDS);
  }

  SafetyChecker checker() {
    return checker;
  }

  /** The records and the sessions as text, for the message of a failed test. */
  String describe() {
    StringBuilder text = new StringBuilder(store.describe());
    nodes.forEach(
        node -> text.append(node.name).append(": ").append(node.process.session()).append('\n'));
    return text.toString();
  }

  /** Runs all phases, and returns the first violation if there is one. */
  Optional<String> run() {
    nodes.forEach(faults::campaign);
    long faultsEnd = (4 + scheduler.random.nextInt(8)) * LEASE;
    faults.scheduleUntil(faultsEnd);
    for (long at = 0; slowWrites && at < faultsEnd; at += LEASE / 2) {
      scheduler.schedule(at, () -> store.faults.writeTime = scheduler.random.nextLong(LEASE / 2));
    }
    for (long at = 0; cluster.batchesWrites && at < faultsEnd; at += 2 * LEASE) {
      scheduler.schedule(at, this::slowDownBatches);
    }
    if (losesHints) {
      store.faults.hintLoss = scheduler.chance(0.3) ? 1 : scheduler.random.nextDouble();
      scheduler.schedule(faultsEnd, () -> store.faults.hintLoss = 0);
    }
    runUntil(faultsEnd);
    heal();
    runFor(CLEARING + HEALING);
    if (cluster.hasSlowWork) {
      requireFailoverFromHangingWork();
    }
    if (losesHints) {
      awaitRereads(faultsEnd + REREADING);
    }
    requireLeaders();
    requireNoOpenRequest();
    requireFailback();
    requireStability();
    if (slowWrites) {
      requireLeadersWhileWritesAreSlow();
    }
    if (supervisors.isEmpty() && scheduler.chance(0.3)) {
      runTwice(scheduler.random.nextInt(nodes.size()));
    }
    while (checker.violation() == null && nodes.stream().anyMatch(SimulatedNode::isUp)) {
      closeTheLeader();
    }
    return Optional.ofNullable(checker.violation());
  }

  private SimulatedNode node(String name) {
    // Nodes can have different leases, so each must use the lease in the record of the other.
    Duration lease = Duration.ofNanos(scheduler.chance(0.2) ? LEASE / 2 : LEASE);
    Timing usual = Timing.ofLease(lease);
    Timing timing =
        new Timing(
            lease,
            usual.renewEvery(),
            usual.callTimeout(),
            DRIFT,
            Duration.ofMillis(1),
            usual.stagger(),
            lease);
    double rate = 1 + (scheduler.random.nextDouble() - 0.5) * DRIFT * 0.97;
    return new SimulatedNode(cluster, name, timing, rate, ledger);
  }

  private void slowDownBatches() {
    long time = scheduler.random.nextLong(LEASE / 3);
    store.faults.rowTime = scheduler.chance(0.5) ? time : 0;
    store.faults.batchTime = time - store.faults.rowTime;
  }

  private void heal() {
    checker.note(() -> "all faults end");
    store.faults.loss = 0;
    store.faults.staleness = 0;
    store.faults.writeTime = 0;
    store.faults.batchTime = 0;
    store.faults.rowTime = 0;
    store.resume();
    for (SimulatedNode node : nodes) {
      node.link.cutOff = false;
      faults.restart(node);
      node.contenders.values().forEach(contender -> contender.failing = false);
    }
    // By then, every operator command from the time of the faults has completed or failed.
    scheduler.schedule(CLEARING, this::clearDirectives);
  }

  private void clearDirectives() {
    clearedMissingRecord = elections.stream().anyMatch(election -> storedVersion(election) == 0);
    faults.clear();
  }

  /* Most runs heal through a later hint, and the whole limit is 150 leases. */
  private void awaitRereads(long limit) {
    while (checker.violation() == null
        && scheduler.now() + HEALING < limit
        && elections.stream().anyMatch(this::hasOutdatedView)) {
      runFor(LEASE);
    }
    runFor(HEALING);
    if (clearedMissingRecord) {
      // A node has noticed the deletion by now, and restored the directives that it remembered.
      clearDirectives();
      runFor(HEALING);
    }
  }

  private long storedVersion(String election) {
    return store
        .current(new RecordKey("elections", election))
        .map(StoredRecord::version)
        .orElse(0L);
  }

  private boolean hasOutdatedView(String election) {
    long stored = storedVersion(election);
    return nodes.stream()
        .filter(SimulatedNode::isUp)
        .flatMap(node -> node.election(election).view().stream())
        .anyMatch(view -> view.version() != stored);
  }

  /** Work that hangs keeps an election without a leader only until something fails. */
  private void requireFailoverFromHangingWork() {
    cluster.hasSlowWork = false;
    for (String election : elections) {
      Optional<LateWork> awaited = lateWork(election).filter(LateWork::mustBeAwaited).findFirst();
      if (awaited.isPresent() && leader(election).isEmpty()) {
        long before = checker.highestToken(election);
        awaited.get().injectFailure();
        runFor(4 * LEASE);
        if (checker.highestToken(election) == before
            && nodes.stream().anyMatch(node -> node.mayLead(election))) {
          checker.fail("L16: " + election + " still waits for work that hangs, after a failure");
        }
      }
    }
    elections.forEach(election -> lateWork(election).toList().forEach(LateWork::end));
    runFor(HEALING);
  }

  private Stream<LateWork> lateWork(String election) {
    return nodes.stream()
        .flatMap(node -> Stream.ofNullable(node.contenders.get(election)))
        .flatMap(contender -> Stream.ofNullable(contender.lateWork));
  }

  private void requireLeaders() {
    for (String election : elections) {
      Optional<Leadership> leader = leader(election);
      if (leader.isEmpty() && nodes.stream().anyMatch(node -> node.mayLead(election))) {
        checker.fail("L1: nobody leads " + election + ", long after the faults ended");
      }
      leader.ifPresent(leadership -> requireKnown(election, leadership));
      leader.ifPresent(leadership -> requireAcceptedByLedger(election, leadership));
    }
    for (SimulatedNode node : nodes) {
      if (node.isUp() && node.process.session().state() == SessionView.State.REFUSED) {
        checker.fail("L9: " + node.name + " waits for another process, though it runs once");
      }
    }
  }

  /** After a wipe, the tokens must rise above those that the ledger has already seen. */
  private void requireAcceptedByLedger(String election, Leadership leadership) {
    if (ledger.floor(election) != leadership.token().value()) {
      checker.fail("L14: the ledger refuses " + leadership + " after " + ledger.floor(election));
    }
  }

  private void requireKnown(String election, Leadership leadership) {
    for (SimulatedNode node : nodes) {
      Optional<ElectionView> view = node.isUp() ? node.election(election).view() : Optional.empty();
      boolean knows =
          !node.isUp() || view.flatMap(ElectionView::token).equals(Optional.of(leadership.token()));
      if (!knows) {
        checker.fail("L5: " + node.name + " sees " + view + ", not leader " + leadership);
      }
    }
  }

  private void requireFailback() {
    if (!faults.failsBack()) {
      return;
    }
    for (String election : elections) {
      int best =
          nodes.stream()
              .filter(node -> node.mayLead(election))
              .mapToInt(node -> node.contenders.get(election).priority)
              .max()
              .orElse(0);
      nodes.stream()
          .filter(node -> node.isUp() && node.election(election).leadership().isPresent())
          .filter(node -> node.contenders.get(election).priority < best)
          .findFirst()
          .ifPresent(
              node -> checker.fail("L12: " + node.name + " does not fail back in " + election));
    }
  }

  /** Every request for a handover gets an answer, even if the leader has changed. */
  private void requireNoOpenRequest() {
    for (String election : elections) {
      nodes.stream()
          .filter(SimulatedNode::isUp)
          .map(node -> node.election(election).view())
          .flatMap(view -> view.flatMap(ElectionView::request).stream())
          .findFirst()
          .ifPresent(request -> checker.fail("L10: nobody answers " + request));
    }
  }

  private void requireStability() {
    long before = checker.grants;
    runFor(3 * LEASE);
    if (checker.grants != before) {
      checker.fail("L7: leadership changed though nothing happened");
    }
  }

  /** Slow writes cost no leadership, and a leader that dies meanwhile is replaced. */
  private void requireLeadersWhileWritesAreSlow() {
    store.faults.writeTime =
        nodes.stream().mapToLong(node -> node.timing.lease().toNanos()).min().orElseThrow() / 3;
    requireStability();
    nodes.stream()
        .filter(node -> node.isUp() && node.election(elections.get(0)).leadership().isPresent())
        .forEach(SimulatedNode::kill);
    runFor(HEALING);
    requireLeaders();
    requireStability();
    store.faults.writeTime = 0;
    runFor(LEASE);
  }

  /** A second process of the same node disturbs nobody, and takes over when the first one ends. */
  private void runTwice(int index) {
    SimulatedNode first = nodes.get(index);
    if (!first.isUp() || first.process.session().state() != SessionView.State.OPEN) {
      return;
    }
    long before = checker.grants;
    SimulatedNode second = new SimulatedNode(cluster, first.name, first.timing, 1, ledger);
    faults.campaign(second);
    runFor(4 * LEASE);
    if (checker.grants != before || first.process.session().state() != SessionView.State.OPEN) {
      checker.fail("L15: " + first.name + " is disturbed by a second process");
    }
    if (scheduler.chance(0.5)) {
      first.close();
    } else {
      first.kill();
    }
    nodes.set(index, second);
    runFor(4 * LEASE);
    if (second.process.session().state() != SessionView.State.OPEN) {
      checker.fail("L15: the second process of " + first.name + " does not take over");
    }
  }

  /** Every remaining candidate must lead eventually. This finds nodes that silently dropped out. */
  private void closeTheLeader() {
    String election = elections.get(0);
    SimulatedNode leading =
        nodes.stream()
            .filter(SimulatedNode::isUp)
            .filter(node -> node.election(election).leadership().isPresent())
            .findFirst()
            .orElseGet(() -> nodes.stream().filter(SimulatedNode::isUp).findFirst().orElseThrow());
    String property = leave(leading);
    if (!leading.machine.isKilled()) {
      checker.fail("L6: " + leading.name + " is not closed after half a lease");
    }
    if (nodes.stream().anyMatch(SimulatedNode::isUp)) {
      elections.forEach(e -> {
        if (leader(e).isEmpty() && nodes.stream().anyMatch(node -> node.mayLead(e))) {
          checker.fail(property + ": nobody leads " + e + " after " + leading.name + " left");
        }
      });
    }
  }

  /* Ends the leader, waits as long as the failover may take, and returns the property for that limit. */
  private String leave(SimulatedNode leading) {
    if (scheduler.chance(0.7)) {
      leading.close();
      runFor(LEASE / 2);
      return "L2";
    }
    if (!supervisors.isEmpty()) {
      supervisors.get(nodes.indexOf(leading)).crash();
      runFor(LEASE / 2);
      return "L13";
    }
    leading.kill();
    runFor(3 * LEASE);
    return "L1";
  }

  private Optional<Leadership> leader(String election) {
    return nodes.stream()
        .filter(SimulatedNode::isUp)
        .flatMap(node -> node.election(election).leadership().stream())
        .findFirst();
  }

  private void runFor(long time) {
    runUntil(scheduler.now() + time);
  }

  private void runUntil(long until) {
    while (checker.violation() == null && scheduler.step(until)) {
      checker.check();
    }
  }
}
