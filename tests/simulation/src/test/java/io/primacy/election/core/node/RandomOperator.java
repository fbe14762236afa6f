package io.primacy.election.core.node;

import io.primacy.election.Actor;
import io.primacy.election.Directives.Directive;
import io.primacy.election.Directives.Directive.Kind;
import io.primacy.election.Operations;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.tck.sim.SeededScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Runs random operator commands in a {@link Simulation}, each through a node that is up. */
final class RandomOperator {

  private static final Actor OPERATOR = new Actor("somebody", "a reason");

  private final SeededScheduler scheduler;
  private final SafetyChecker checker;
  private final List<SimulatedNode> nodes;
  private final List<String> elections;
  private final boolean pauses;

  RandomOperator(
      SeededScheduler scheduler,
      SafetyChecker checker,
      List<SimulatedNode> nodes,
      List<String> elections) {
    this.scheduler = scheduler;
    this.checker = checker;
    this.nodes = nodes;
    this.elections = elections;
    this.pauses = scheduler.chance(0.5);
  }

  /** Whether this run includes pauses of elections. */
  boolean pauses() {
    return pauses;
  }

  void operate(SimulatedNode target) {
    Optional<SimulatedNode> through = nodes.stream().filter(SimulatedNode::isUp).findAny();
    if (through.isEmpty()) {
      return;
    }
    SimulatedNode client = through.get();
    String election = elections.get(scheduler.random.nextInt(elections.size()));
    Operations operations = client.process.operations();
    long now = client.machine.time().wallMillis();
    switch (scheduler.random.nextInt(7)) {
      case 0 -> pause(operations, election, target.name, now);
      case 1 -> set(operations, election, Directive.prefer(target.name, OPERATOR, now));
      case 2 ->
          set(
              operations,
              election,
              Directive.priority(target.name, scheduler.random.nextInt(5) - 2, OPERATOR, now));
      case 3 -> set(operations, election, Directive.drain(target.name, OPERATOR, now));
      case 4 -> clearOne(operations, election, target.name);
      case 5 -> {
        checker.note(() -> "an operator asks for a handover of " + election + " to " + target.name);
        checker.handover(
            election, target.name, operations.handOver(election, target.name, OPERATOR));
      }
      default -> {
        checker.note(() -> "an operator asks the leader of " + election + " to step down");
        checker.handover(
            election, "", operations.stepDown(election, true, Duration.ofMillis(100), OPERATOR));
      }
    }
  }

  private void pause(Operations operations, String election, String node, long now) {
    if (pauses) {
      Optional<String> named = scheduler.chance(0.5) ? Optional.of(node) : Optional.empty();
      Duration length = Duration.ofNanos((1 + scheduler.random.nextInt(4)) * Simulation.LEASE);
      set(operations, election, Directive.pause(named, length, OPERATOR, now));
    }
  }

  private void set(Operations operations, String election, Directive directive) {
    checker.note(() -> "an operator sets in " + election + ": " + directive);
    operations.set(election, directive).exceptionally(checker::tolerate);
  }

  private void clearOne(Operations operations, String election, String node) {
    Kind kind = List.of(Kind.values()).get(scheduler.random.nextInt(Kind.values().length));
    checker.note(() -> "an operator clears " + kind + " of " + node + " in " + election);
    operations.clear(election, kind, Optional.of(node), OPERATOR).exceptionally(checker::tolerate);
  }

  /**
   * Removes all directives and failures, so that only the candidacies decide who leads after the
   * faults.
   */
  void clear() {
    nodes.stream()
        .filter(SimulatedNode::isUp)
        .findFirst()
        .ifPresent(client -> elections.forEach(election -> clearAll(client, election)));
  }

  private void clearAll(SimulatedNode client, String election) {
    Operations operations = client.process.operations();
    for (Kind kind : Kind.values()) {
      operations.clear(election, kind, Optional.empty(), OPERATOR).exceptionally(checker::failOn);
      nodes.forEach(node ->
          operations
              .clear(election, kind, Optional.of(node.name), OPERATOR)
              .exceptionally(checker::failOn));
    }
    for (SimulatedNode node : nodes) {
      if (node.isUp()
          && Internals.administration(node.process).managed(election).failure().isPresent()) {
        Internals.administration(client.process)
            .endCoolDown(election, node.name, OPERATOR)
            .exceptionally(checker::failOn);
      }
    }
  }
}
