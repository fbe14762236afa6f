package io.primacy.election.core.node;

import io.primacy.election.Timing;
import io.primacy.election.tck.sim.FaultyStore;
import io.primacy.election.tck.sim.SeededScheduler;

/** What the {@link SimulatedNode}s of one run share: the time, the store and the safety checks. */
final class SimulatedCluster {

  final SeededScheduler scheduler;
  final FaultyStore store;
  final SafetyChecker checker;
  final Mutations mutations;

  /** Nodes that start from now on change their lease at random. */
  boolean changesLeases;

  /** Nodes that start from now on write in batches, as on an SQL store. */
  boolean batchesWrites;

  /** Work that is asked to stop may go on for a while, or for ever. */
  boolean hasSlowWork;

  /** A cluster without defects. */
  SimulatedCluster(long seed) {
    this(seed, Mutations.NONE, true);
  }

  /**
   * @param keepNotes whether to record the last events as text, which makes a run slower
   */
  SimulatedCluster(long seed, Mutations mutations, boolean keepNotes) {
    this.scheduler = new SeededScheduler(seed);
    this.store = mutations.newStore(scheduler);
    this.checker = new SafetyChecker(scheduler, keepNotes);
    this.mutations = mutations;
  }

  /**
   * Starts a node with a ledger of its own, so the tokens of other nodes do not affect it.
   *
   * @param rate the speed of its clock; 1 is exact
   */
  SimulatedNode start(String name, Timing timing, double rate) {
    return new SimulatedNode(this, name, timing, rate, new SimulatedLedger());
  }

  /** Advances the time by so many nanoseconds, and checks safety after each event. */
  void runFor(long time) {
    scheduler.runFor(time, checker::check);
  }
}
