package io.primacy.election.core.node;

import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.core.node.SimulatedNode.SimulatedContender;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.tck.sim.FaultyStore;
import io.primacy.election.tck.sim.SeededScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Injects the random faults and operator actions of a {@link Simulation}. */
final class RandomFaults {

  static final Failback FAILBACK =
      new Failback(Duration.ofNanos(Simulation.LEASE), Failback.MOST_MOVES);

  private final SeededScheduler scheduler;
  private final FaultyStore store;
  private final SafetyChecker checker;
  private final List<SimulatedNode> nodes;
  private final List<SimulatedSupervisor> supervisors; // One for each node, or none.
  private final List<String> elections;
  private final double intensity;
  private final boolean deletions;
  private final boolean sessionDeletions; // These alone must never cause two leaders.
  private final boolean suspensions;
  private final boolean wipes;
  private final boolean writesBack;
  private final boolean failsBack;
  private final RandomOperator operator;

  RandomFaults(
      SimulatedCluster cluster,
      List<SimulatedNode> nodes,
      List<SimulatedSupervisor> supervisors,
      List<String> elections,
      boolean writesBack) {
    this.writesBack = writesBack;
    this.supervisors = supervisors;
    this.scheduler = cluster.scheduler;
    this.store = cluster.store;
    this.checker = cluster.checker;
    this.nodes = nodes;
    this.elections = elections;
    this.intensity = scheduler.random.nextDouble();
    this.deletions = scheduler.chance(0.1);
    this.suspensions = scheduler.chance(0.5);
    this.failsBack = scheduler.chance(0.3);
    this.wipes =
        scheduler.chance(0.1) && !writesBack; // Together, tokens can repeat: docs/adr/0003.
    this.operator = new RandomOperator(scheduler, checker, nodes, elections);
    this.sessionDeletions = cluster.changesLeases && !deletions && scheduler.chance(0.5);
    if (deletions || writesBack) {
      checker.operatorDeletes();
    }
  }

  /** Makes the node a candidate in all elections. */
  void campaign(SimulatedNode node) {
    elections.forEach(election -> campaign(node, election));
  }

  private void campaign(SimulatedNode node, String election) {
    Candidacy candidacy = Candidacy.plain().withPriority(scheduler.random.nextInt(3));
    if (scheduler.chance(0.5)) {
      node.stand(election, candidacy).raise(); // Otherwise only after the ledger refuses it.
    }
    node.campaign(election, failsBack ? candidacy.withFailback(FAILBACK) : candidacy);
  }

  void scheduleUntil(long until) {
    store.faults.loss = scheduler.chance(0.5) ? 0 : intensity * 0.4;
    store.faults.staleness = scheduler.chance(0.5) ? 0 : intensity * 0.8;
    if (wipes) {
      scheduler.schedule((long) (until * scheduler.random.nextDouble()), this::wipe);
    }
    for (long at = Simulation.LEASE;
        at < until;
        at += scheduler.delay((long) (Simulation.LEASE / (0.2 + 2 * intensity)))) {
      scheduler.schedule(at, this::injectOne);
    }
    for (int i = 0; writesBack && i < 3; i++) {
      scheduler.schedule((long) (until * scheduler.random.nextDouble()), this::writeBack);
    }
  }

  /* A backup tool copies one record after the other, so they can be from different times. */
  private void writeBack() {
    if (scheduler.chance(0.3)) {
      nodes.forEach(this::crash); // Then no process remembers what was lost.
    }
    for (String election : elections) {
      RecordKey key = new RecordKey("elections", election);
      checker.writtenBack(election, epoch(key));
      store.writeBack(key);
    }
    for (SimulatedNode node : nodes) {
      if (scheduler.chance(0.5)) {
        checker.note(() -> "somebody writes back an old session of " + node.name);
        store.writeBack(new RecordKey("sessions", node.name));
      }
    }
  }

  /* As after a new installation of the store, all processes that used it are restarted. */
  private void wipe() {
    checker.note(() -> "the store is wiped");
    nodes.forEach(SimulatedNode::kill);
    store.wipe();
    checker.storeWiped();
    supervisors.forEach(SimulatedSupervisor::restart);
    nodes.forEach(
        node -> scheduler.schedule(scheduler.delay(Simulation.LEASE / 2), () -> restart(node)));
  }

  private void injectOne() {
    SimulatedNode node = nodes.get(scheduler.random.nextInt(nodes.size()));
    switch (scheduler.random.nextInt(18)) {
      case 0, 1 -> pause(node);
      case 2 -> suspend(node);
      case 3, 4 -> crash(node);
      case 5, 6 -> cutOff(node);
      case 7 -> stall();
      case 8 -> stepClock(node);
      case 9 -> withdrawForAWhile(node);
      case 10 -> ineligibleForAWhile(node);
      case 11 -> handOver(node);
      case 12 -> failForAWhile(node);
      case 13, 14, 15, 16 -> operator.operate(node);
      default -> {
        if (deletions || sessionDeletions) {
          delete(node);
        } else {
          restartCleanly(node);
        }
      }
    }
  }

  /**
   * A random duration. Those just below and just above a lease are the most likely to find bugs.
   */
  private long aroundALease() {
    double[] leases = {0.1, 0.5, 0.9, 0.95, 0.99, 1.01, 1.05, 1.1, 1.5, 3};
    return (long) (leases[scheduler.random.nextInt(leases.length)] * Simulation.LEASE);
  }

  private void pause(SimulatedNode node) {
    long time = aroundALease();
    checker.note(() -> node.name + " is paused for " + time / 1e6 + " ms");
    node.machine.pause(time);
  }

  private void suspend(SimulatedNode node) {
    if (!suspensions) {
      pause(node);
      return;
    }
    long time = aroundALease();
    checker.note(() -> node.name + "'s machine is suspended for " + time / 1e6 + " ms");
    node.machine.suspend(time);
  }

  private void crash(SimulatedNode node) {
    if (supervisors.isEmpty()) {
      node.kill();
      scheduler.schedule(scheduler.delay(Simulation.LEASE / 2), () -> restart(node));
      return;
    }
    SimulatedSupervisor supervisor = supervisors.get(nodes.indexOf(node));
    if (scheduler.chance(0.3)) {
      supervisor.pause(aroundALease()); // It then acts after the node has restarted.
    }
    supervisor.crash();
    scheduler.schedule(scheduler.delay(Simulation.LEASE / 10), () -> restart(node));
  }

  boolean failsBack() {
    return failsBack;
  }

  /** Removes all directives of operators. */
  void clear() {
    operator.clear();
  }

  void restart(SimulatedNode node) {
    if (node.machine.isKilled() && !node.isUp()) {
      node.start();
      campaign(node);
    }
  }

  private void cutOff(SimulatedNode node) {
    long time = aroundALease();
    checker.note(() -> node.name + " is cut off for " + time / 1e6 + " ms");
    node.link.cutOff = true;
    scheduler.schedule(time, () -> node.link.cutOff = false);
  }

  private void stall() {
    checker.note(() -> "the store stalls");
    store.faults.stalled = true;
    scheduler.schedule(aroundALease(), store::resume);
  }

  /* A node cannot notice a suspension if its wall clock is also set back by the same amount within one lease. The lease does not promise safety then, so no run has both faults. */
  private void stepClock(SimulatedNode node) {
    if (operator.pauses()) {
      return; // CommitChecker compares the end of a pause with the true time.
    }
    boolean back = !suspensions && scheduler.chance(0.5);
    long step = back ? -aroundALease() : aroundALease();
    checker.note(() -> node.name + "'s wall clock is set by " + step / 1e6 + " ms");
    node.machine.stepWallClock(step);
  }

  private void withdrawForAWhile(SimulatedNode node) {
    temporarily(
        node,
        contender -> {
          checker.note(() -> contender + " withdraws");
          node.withdraw(contender);
        },
        contender -> {
          checker.note(() -> contender + " campaigns again");
          campaign(node, contender.election);
        });
  }

  private void ineligibleForAWhile(SimulatedNode node) {
    temporarily(
        node,
        contender -> {
          checker.note(() -> contender + " is not eligible");
          node.eligible(contender, false);
        },
        contender -> {
          checker.note(() -> contender + " is eligible again");
          node.eligible(contender, true);
        });
  }

  private void failForAWhile(SimulatedNode node) {
    temporarily(
        node, contender -> contender.failing = true, contender -> contender.failing = false);
  }

  private void handOver(SimulatedNode node) {
    SimulatedNode target = nodes.get(scheduler.random.nextInt(nodes.size()));
    temporarily(
        node,
        contender -> {
          checker.note(() -> contender + " is asked to hand over to " + target.name);
          checker.handover(contender.election, target.name, contender.handle.handOver(target.name));
        },
        contender -> {});
  }

  private void restartCleanly(SimulatedNode node) {
    if (node.isUp()) {
      node.close();
      scheduler.schedule(3 * Simulation.LEASE, () -> restart(node));
    }
  }

  private void delete(SimulatedNode node) {
    RecordKey key =
        deletions && scheduler.chance(0.5)
            ? new RecordKey("elections", elections.get(0))
            : new RecordKey("sessions", node.name);
    checker.note(() -> "an operator deletes " + key);
    if (key.kind().equals("elections")) {
      checker.electionDeleted(key.name(), epoch(key), store.lastVersion());
    }
    store.delete(key);
    if (sessionDeletions) {
      cutOff(node); // A leader that does not notice the deletion relies on its whole lease.
    }
  }

  /** The epoch in the record of an election; 0 if there is no record. */
  private long epoch(RecordKey election) {
    Optional<StoredRecord> record = store.current(election);
    try {
      return record.isEmpty() ? 0 : ElectionRecord.decode(record.get().value()).epoch();
    } catch (UnreadableRecordException e) {
      throw new AssertionError("S12: " + election + " cannot be read", e);
    }
  }

  private void temporarily(
      SimulatedNode node, Consumer<SimulatedContender> change, Consumer<SimulatedContender> undo) {
    if (!node.isUp()) {
      return;
    }
    List<SimulatedContender> contenders = List.copyOf(node.contenders.values());
    SimulatedContender contender = contenders.get(scheduler.random.nextInt(contenders.size()));
    change.accept(contender);
    scheduler.schedule(
        aroundALease(),
        () -> {
          if (node.contenders.containsValue(contender) && node.isUp()) {
            undo.accept(contender);
          }
        });
  }
}
