package io.primacy.election.core.node;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.ReapOutcome;
import io.primacy.election.tck.sim.FaultyMachine;
import io.primacy.election.tck.sim.FaultyStore;
import io.primacy.election.tck.sim.SeededScheduler;

/**
 * Sees the process of one node die and closes its session: a process of its own on the same
 * machine, with its own way to the store. It dies never, but may be late.
 */
final class SimulatedSupervisor {

  /** What it may do wrong. */
  enum Manner {
    SOUND,
    /** It closes the session of a process that is yet to die. */
    HASTY,
    /** It never closes a session. */
    IDLE
  }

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

  /** From now on with a way to the store there is now. */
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

  /** The node's process dies, whatever it was doing. */
  void crash() {
    if (mutations.supervisors() == Manner.HASTY) {
      FaultyMachine dying = node.machine;
      scheduler.schedule(scheduler.delay(Simulation.LEASE / 2), dying::kill);
      reap();
      return;
    }
    node.kill();
    if (mutations.supervisors() == Manner.SOUND) {
      reap();
    }
  }

  /** From now on it takes its time. */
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
    // Whatever was under way when it died: nobody who is dead is taken for alive.
    if (failure != null
        && String.valueOf(failure.getMessage()).contains("so its process is running")) {
      checker.fail("S19: " + node.name + " is dead, and taken for alive: " + failure.getMessage());
    }
  }
}
