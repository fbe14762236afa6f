package io.primacy.election.core.node;

import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.SessionView;
import io.primacy.election.core.node.SimulatedNode.SimulatedContender;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.ManagedElection;

/**
 * Work that goes on after it was asked to stop, for a while or for ever. A simulated callback
 * cannot block, so this behaves like a component that its service has abandoned.
 */
final class LateWork {

  private final SimulatedCluster cluster;
  private final SimulatedNode node;
  private final SimulatedContender contender;
  private final FencingToken token;
  private final long incarnation;
  private boolean hasFailed;

  LateWork(
      SimulatedCluster cluster,
      SimulatedNode node,
      SimulatedContender contender,
      FencingToken token,
      EndReason reason) {
    this.cluster = cluster;
    this.node = node;
    this.contender = contender;
    this.token = token;
    this.incarnation = contender.incarnation;
    this.hasFailed = !reason.isOrderly() || reason == EndReason.CONTENDER_FAILED;
    boolean hangs = cluster.scheduler.chance(0.3);
    cluster.checker.note(() -> "the work of " + contender + (hangs ? " hangs" : " is slow"));
    if (!hangs) {
      node.machine.schedule(cluster.scheduler.random.nextLong(3 * Simulation.LEASE), this::end);
    }
  }

  void end() {
    if (equals(contender.lateWork)) {
      cluster.checker.note(() -> "the work of " + contender + " ends");
      contender.lateWork = null;
    }
  }

  /** Returns whether the work was stopped as planned, and nothing has failed since. */
  boolean mustBeAwaited() {
    SessionView session = node.process.session();
    return !hasFailed
        && !node.machine.isKilled()
        && session.incarnation() == incarnation
        && session.remaining().isPositive();
  }

  /** Causes one of the failures after which another node must take over. */
  void injectFailure() {
    ManagedElection election = Internals.election(node.process, contender.election).orElseThrow();
    hasFailed = true;
    switch (cluster.scheduler.random.nextInt(3)) {
      case 0 -> {
        cluster.checker.note(() -> "a health check of " + contender + " fails briefly");
        election.reportHealth(false);
        election.reportHealth(true);
      }
      case 1 -> {
        cluster.checker.note(() -> "the work of " + contender + " fails");
        election.failWhileStopping(token, new IllegalStateException("thrown by the simulation"));
      }
      default -> {
        cluster.checker.note(() -> node.name + " is paused until its lease has expired");
        node.machine.pause(2 * Simulation.LEASE);
      }
    }
  }
}
