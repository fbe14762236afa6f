package io.primacy.election.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.Candidacy;
import io.primacy.election.SessionView.State;
import io.primacy.election.Timing;
import io.primacy.election.tck.sim.FaultyStore;
import io.primacy.election.tck.sim.SeededScheduler;
import io.primacy.testing.NeedsItsSeeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Processes of one application come, go, crash, stop for a while and lose their connection, in
 * virtual time. Two of them never have a valid session with the same name, and at most one leads.
 */
@Tag("slow")
class NodeNamesSimulationTest {

  private static final long RUNS = Long.getLong("simulation.seeds", 100);
  private static final int PROCESSES = 4;
  private static final long LEASE = Simulation.LEASE;

  @Test
  void noTwoProcessesUseOneName() {
    for (long seed = 1; seed <= RUNS; seed++) {
      new RandomRun(seed, Mutations.NONE).run();
    }
  }

  @Test
  @NeedsItsSeeds
  void aStoreThatIgnoresVersionsIsDetected() {
    assertDetected(Mutations.of(Mutations.Defect.STORE_IGNORES_VERSIONS));
  }

  @Test
  @NeedsItsSeeds
  void aNameThatIsTakenTooEarlyIsDetected() {
    assertDetected(Mutations.of(new Mutations.NoPatience()));
  }

  private static void assertDetected(Mutations mutations) {
    assertThrows(
        AssertionError.class,
        () -> {
          for (long seed = 1; seed <= RUNS; seed++) {
            new RandomRun(seed, mutations).run();
          }
        });
  }

  private static final class RandomRun {

    private final long seed;
    private final SeededScheduler scheduler;
    private final SimulatedCluster cluster;
    private final FaultyStore store;
    private final SafetyChecker checker;
    private final SimulatedLedger ledger = new SimulatedLedger();
    private final List<SimulatedNode> processes = new ArrayList<>();
    private final List<SimulatedNode> replaced = new ArrayList<>(); // Some are still closing.

    RandomRun(long seed, Mutations mutations) {
      this.seed = seed;
      cluster = new SimulatedCluster(seed, mutations, false);
      scheduler = cluster.scheduler;
      store = cluster.store;
      checker = cluster.checker;
    }

    void run() {
      for (int i = 0; i < PROCESSES; i++) {
        start();
      }
      store.faults.loss = scheduler.chance(0.5) ? 0.1 : 0;
      store.faults.staleness = scheduler.chance(0.5) ? 0.3 : 0;
      for (int i = 0; i < 12; i++) {
        disturb(processes.get(scheduler.random.nextInt(processes.size())));
        runFor(scheduler.delay(LEASE));
      }
      store.faults.loss = 0;
      store.faults.staleness = 0;
      processes.forEach(process -> process.link.cutOff = false);
      runFor(12 * LEASE);
      Set<String> names = new HashSet<>();
      for (SimulatedNode process : processes) {
        assertEquals(State.OPEN, process.process.session().state(), this::describe);
        names.add(process.process.node());
      }
      assertEquals(PROCESSES, names.size(), this::describe);
    }

    private void start() {
      SimulatedNode process =
          new SimulatedNode(
              cluster,
              "process" + processes.size(),
              "n",
              Timing.ofLease(Duration.ofNanos(LEASE)),
              1 + (scheduler.random.nextDouble() - 0.5) * 0.009,
              ledger);
      process.campaign("ledger", Candidacy.plain());
      processes.add(process);
    }

    private void disturb(SimulatedNode process) {
      switch (scheduler.random.nextInt(5)) {
        case 0 -> replace(process, process::kill);
        case 1 -> replace(process, process::close);
        case 2 -> process.machine.pause(scheduler.delay(2 * LEASE));
        case 3 -> process.link.cutOff = !process.link.cutOff;
        default -> process.machine.suspend(scheduler.delay(LEASE));
      }
    }

    /** The platform starts the next process before or after the end of the old one. */
    private void replace(SimulatedNode process, Runnable end) {
      processes.remove(process);
      replaced.add(process);
      end.run();
      start();
    }

    private void runFor(long time) {
      scheduler.runFor(
          time,
          () -> {
            checker.check();
            requireDifferentNames();
            assertNull(checker.violation(), this::describe);
          });
    }

    private void requireDifferentNames() {
      Set<String> names = new HashSet<>();
      replaced.removeIf(process -> process.machine.isKilled());
      Stream.of(processes, replaced)
          .flatMap(List::stream)
          .filter(process -> process.machine.isRunning())
          .map(process -> process.process)
          .filter(process -> !process.session().remaining().isZero())
          .filter(process -> !names.add(process.node()))
          .forEach(process -> checker.fail("two processes are " + process.node()));
    }

    private String describe() {
      return "seed " + seed + ": " + checker.violation() + "\n" + store.describe();
    }
  }
}
