package io.primacy.election.core.node;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.ReapOutcome;
import io.primacy.election.core.node.Mutations.Defect;
import io.primacy.election.tck.sim.FaultyMachine;
import io.primacy.election.tck.sim.FaultyStore;
import io.primacy.election.tck.sim.SeededScheduler;

/**
 * Closes the session of a node whose process has died. It is a separate process on the same host,
 * with its own connection to the store. It never dies, but can be late.
 */
final class SimulatedSupervisor {

  private final SimulatedNode node;
  private final SeededScheduler scheduler;
  private final SafetyChecker checker;
  private final FaultyStore store;
  private final Mutations mutations;
  private FaultyMachine machine;
  private Node process;

  SimulatedSupervisor(SimulatedCluster cluster, SimulatedNode node) {
    this.node = node;
    this.scheduler = cluster.scheduler;
    this.checker = cluster.checker;
    this.store = cluster.store;
    this.mutations = cluster.mutations;
    start();
  }

  /** Starts a new process, which connects to the store that replaced a wiped one. */
  void restart() {
    machine.kill();
    start();
  }

  private void start() {
    machine = mutations.newMachine(scheduler, 1);
    ElectionsConfig config =
        ElectionsConfig.builder()
            .node(node.name)
            .timing(node.timing)
            .provider(store.provider(machine, node.link))
            .build();
    process = Node.open(config, machine, mutations.safety());
  }

  /** Kills the process of the node, and lets the supervisor react. */
  void crash() {
    if (mutations.defect() == Defect.SUPERVISOR_CLOSES_TOO_EARLY) {
      FaultyMachine dying = node.machine;
      scheduler.schedule(scheduler.delay(Simulation.LEASE / 2), dying::kill);
      reap();
      return;
    }
    node.kill();
    if (mutations.defect() != Defect.SUPERVISOR_NEVER_CLOSES) {
      reap();
    }
  }

  /** Freezes the supervisor for so many nanoseconds. */
  void pause(long time) {
    machine.pause(time);
  }

  private void reap() {
    String run = node.process.runId();
    process
        .operations()
        .reap(node.name, run)
        .whenComplete((outcome, failure) -> checkOutcome(run, outcome, failure));
  }

  private void checkOutcome(String run, ReapOutcome outcome, Throwable failure) {
    checker.note(() -> node.name + "'s supervisor: " + run + ": " + outcome + " " + failure);
    // A write that was in progress when the process died must not count as a sign of life.
    if (failure != null
        && String.valueOf(failure.getMessage()).contains("so its process is running")) {
      checker.fail("S19: " + node.name + " is dead, and taken for alive: " + failure.getMessage());
    }
  }
}
