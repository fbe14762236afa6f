package io.primacy.election.core.node;

import io.primacy.election.ElectionView;
import io.primacy.election.Leadership;
import io.primacy.election.SessionView;
import io.primacy.election.Timing;
import io.primacy.election.tck.sim.FaultyStore;
import io.primacy.election.tck.sim.SeededScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One life of a small cluster, decided by a seed: a few nodes, elections, and everything that can
 * go wrong, then quiet, then one node after the other leaves.
 *
 * <p>Safety is judged after every event. In the quiet the cluster must have healed: each election
 * has one leader and keeps it, every observer knows it, and every candidate wins when its turn
 * comes.
 */
final class Simulation {

  /** What happens in addition to the usual trouble. */
  enum World {
    PLAIN,
    /** Nodes change their lease with each renewal. */
    CHANGING_LEASES,
    /** Somebody writes back old records. */
    OLD_RECORDS,
    /** Writes take up to half a lease during the trouble, and a third of the lease after it. */
    SLOW_WRITES
  }

  static final long LEASE = 200_000_000; // 200 ms, in true nanoseconds.
  private static final double DRIFT = 0.05;

  /* Long enough for the slowest way out: a fence, the back-off of a contender that failed, a call
   * that was under way when everything was healed. */
  private static final long HEALING = 10 * LEASE;
  private static final long LIFTING = 4 * LEASE;

  private final SeededScheduler scheduler;
  private final FaultyStore store;
  private final SafetyChecker checker;
  private final SimulatedLedger ledger = new SimulatedLedger();
  private final SimulatedCluster cluster;
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final List<SimulatedSupervisor> supervisors = new ArrayList<>();
  private final List<String> elections;
  private final RandomFaults trouble;
  private final boolean slowWrites;

  Simulation(long seed, Mutations mutations, boolean keepNotes) {
    this(seed, World.PLAIN, mutations, keepNotes);
  }

  Simulation(long seed, World world, Mutations mutations, boolean keepNotes) {
    this.cluster = new SimulatedCluster(seed, mutations, keepNotes);
    this.scheduler = cluster.scheduler;
    this.store = cluster.store;
    this.checker = cluster.checker;
    cluster.changesLeases = world == World.CHANGING_LEASES;
    store.onCommit(new CommitChecker(cluster));
    this.slowWrites = world == World.SLOW_WRITES;
    this.elections = scheduler.chance(0.3) ? List.of("ledger", "orders") : List.of("ledger");
    int size = 2 + scheduler.random.nextInt(2);
    for (int i = 1; i <= size; i++) {
      nodes.add(node("n" + i));
    }
    if (scheduler.chance(0.5)) {
      nodes.forEach(node -> supervisors.add(new SimulatedSupervisor(cluster, node)));
    }
    this.trouble =
        new RandomFaults(cluster, nodes, supervisors, elections, world == World.OLD_RECORDS);
  }

  SafetyChecker checker() {
    return checker;
  }

  /** What the store and the sessions look like, for people. */
  String describe() {
    StringBuilder text = new StringBuilder(store.describe());
    nodes.forEach(
        node -> text.append(node.name).append(": ").append(node.process.session()).append('\n'));
    return text.toString();
  }

  /** Runs it to its end, or to the first violation, which is returned. */
  Optional<String> run() {
    nodes.forEach(trouble::campaign);
    long chaosEnds = (4 + scheduler.random.nextInt(8)) * LEASE;
    trouble.brew(chaosEnds);
    for (long at = 0; slowWrites && at < chaosEnds; at += LEASE / 2) {
      scheduler.schedule(at, () -> store.faults.writeTime = scheduler.random.nextLong(LEASE / 2));
    }
    runUntil(chaosEnds);
    heal();
    runFor(LIFTING + HEALING);
    requireLeaders();
    requireNothingIsLeftOpen();
    requireTheBestWhereLeadersGiveWay();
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
    // Nodes may be configured differently; each believes what the others' records say.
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

  private void heal() {
    checker.note(() -> "everything is healed");
    store.faults.loss = 0;
    store.faults.staleness = 0;
    store.faults.writeTime = 0;
    store.resume();
    for (SimulatedNode node : nodes) {
      node.link.cutOff = false;
      trouble.restart(node);
      node.contenders.values().forEach(contender -> contender.failing = false);
    }
    // By then what was asked during the trouble has been done or given up.
    scheduler.schedule(LIFTING, trouble::clear);
  }

  private void requireLeaders() {
    for (String election : elections) {
      Optional<Leadership> leader = leader(election);
      if (leader.isEmpty() && nodes.stream().anyMatch(node -> node.mayLead(election))) {
        checker.fail("L1: nobody leads " + election + ", long after everything was healed");
      }
      leader.ifPresent(leadership -> requireKnown(election, leadership));
      leader.ifPresent(leadership -> requireEntered(election, leadership));
    }
    for (SimulatedNode node : nodes) {
      if (node.isUp() && node.process.session().state() == SessionView.State.REFUSED) {
        checker.fail("L9: " + node.name + " waits for another process, though it runs once");
      }
    }
  }

  /** Tokens of a store that counts from 1 again are no use to a resource that has seen others. */
  private void requireEntered(String election, Leadership leadership) {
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

  private void requireTheBestWhereLeadersGiveWay() {
    if (!trouble.leadersGiveWay()) {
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
              node -> checker.fail("L12: " + node.name + " does not give way in " + election));
    }
  }

  /** A request is answered, by whoever leads then. */
  private void requireNothingIsLeftOpen() {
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
    trouble.campaign(second);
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

  /** Every remaining candidate must win some time: the rule that finds silent drop-outs. */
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
      elections.forEach(
          e -> {
            if (leader(e).isEmpty() && nodes.stream().anyMatch(node -> node.mayLead(e))) {
              checker.fail(property + ": nobody leads " + e + " after " + leading.name + " left");
            }
          });
    }
  }

  /* What must hold of the next leader after as long as is waited here. */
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
