package io.primacy.election.core.node;

import io.primacy.election.Actor;
import io.primacy.election.Directives.Directive;
import io.primacy.election.Directives.Directive.Kind;
import io.primacy.election.Operations;
import io.primacy.election.tck.sim.SeededScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What operators do in a simulated life, each through a node that happens to be up. */
final class RandomOperator {

  private static final Actor SOMEBODY = new Actor("somebody", "a reason");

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

  /** Whether changes of leader are paused now and then. */
  boolean pauses() {
    return pauses;
  }

  void operate(SimulatedNode about) {
    Optional<SimulatedNode> through = nodes.stream().filter(SimulatedNode::isUp).findAny();
    if (through.isEmpty()) {
      return;
    }
    SimulatedNode desk = through.get();
    String election = elections.get(scheduler.random.nextInt(elections.size()));
    Operations operations = desk.process.operations();
    long now = desk.machine.time().wallMillis();
    switch (scheduler.random.nextInt(7)) {
      case 0 -> pause(operations, election, about.name, now);
      case 1 -> set(operations, election, Directive.prefer(about.name, SOMEBODY, now));
      case 2 ->
          set(
              operations,
              election,
              Directive.priority(about.name, scheduler.random.nextInt(5) - 2, SOMEBODY, now));
      case 3 -> set(operations, election, Directive.drain(about.name, SOMEBODY, now));
      case 4 -> liftOne(operations, election, about.name);
      case 5 -> {
        checker.note(() -> "somebody asks for a handover of " + election + " to " + about.name);
        checker.handover(election, about.name, operations.handOver(election, about.name, SOMEBODY));
      }
      default -> {
        checker.note(() -> "somebody asks the leader of " + election + " to step down");
        checker.handover(
            election, "", operations.stepDown(election, true, Duration.ofMillis(100), SOMEBODY));
      }
    }
  }

  private void pause(Operations operations, String election, String node, long now) {
    if (pauses) {
      Optional<String> named = scheduler.chance(0.5) ? Optional.of(node) : Optional.empty();
      Duration length = Duration.ofNanos((1 + scheduler.random.nextInt(4)) * Simulation.LEASE);
      set(operations, election, Directive.pause(named, length, SOMEBODY, now));
    }
  }

  private void set(Operations operations, String election, Directive directive) {
    checker.note(() -> "somebody lays down in " + election + ": " + directive);
    operations.set(election, directive).exceptionally(checker::tolerate);
  }

  private void liftOne(Operations operations, String election, String node) {
    Kind kind = List.of(Kind.values()).get(scheduler.random.nextInt(Kind.values().length));
    checker.note(() -> "somebody lifts " + kind + " of " + node + " in " + election);
    operations.clear(election, kind, Optional.of(node), SOMEBODY).exceptionally(checker::tolerate);
  }

  /** Whoever leads the quiet that follows does so because of the candidacies alone. */
  void clear() {
    nodes.stream()
        .filter(SimulatedNode::isUp)
        .findFirst()
        .ifPresent(desk -> elections.forEach(election -> liftAll(desk, election)));
  }

  private void liftAll(SimulatedNode desk, String election) {
    Operations operations = desk.process.operations();
    for (Kind kind : Kind.values()) {
      operations.clear(election, kind, Optional.empty(), SOMEBODY).exceptionally(checker::mustNot);
      nodes.forEach(
          node ->
              operations
                  .clear(election, kind, Optional.of(node.name), SOMEBODY)
                  .exceptionally(checker::mustNot));
    }
  }
}
