package io.primacy.election.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.Candidacy;
import io.primacy.election.SessionView.State;
import io.primacy.election.Timing;
import io.primacy.election.core.rules.Safety;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Processes of one application come, go, crash, stop for a while and lose their connection, in
 * virtual time. Two of them never have a valid session with the same name, and at most one leads.
 */
class NodeNamesSimulationTest {

  private static final long RUNS = Long.getLong("simulation.seeds", 100);
  private static final int PROCESSES = 4;
  private static final long LEASE = Simulation.LEASE;

  @Test
  void noTwoProcessesUseOneName() {
    for (long seed = 1; seed <= RUNS; seed++) {
      new Life(seed, Mutations.NONE).run();
    }
  }

  @Test
  void aStoreThatIgnoresVersionsIsDetected() {
    assertDetected(new Mutations(Safety.CHECKS, false, true, false));
  }

  @Test
  void aNameThatIsTakenTooEarlyIsDetected() {
    assertDetected(Mutations.of(new Mutations.NoPatience()));
  }

  private static void assertDetected(Mutations flaws) {
    assertThrows(
        AssertionError.class,
        () -> {
          for (long seed = 1; seed <= RUNS; seed++) {
            new Life(seed, flaws).run();
          }
        });
  }

  private static final class Life {

    private final long seed;
    private final SimAgenda agenda;
    private final Mutations flaws;
    private final SimStore store;
    private final SimJudge judge;
    private final SimLedger ledger = new SimLedger();
    private final List<SimNode> processes = new ArrayList<>();
    private final List<SimNode> replaced = new ArrayList<>(); // Some are still closing.

    Life(long seed, Mutations flaws) {
      this.seed = seed;
      this.flaws = flaws;
      agenda = new SimAgenda(seed);
      store = new SimStore(agenda, flaws);
      judge = new SimJudge(agenda, false);
    }

    void run() {
      for (int i = 0; i < PROCESSES; i++) {
        start();
      }
      store.weather.loss = agenda.chance(0.5) ? 0.1 : 0;
      store.weather.staleness = agenda.chance(0.5) ? 0.3 : 0;
      for (int i = 0; i < 12; i++) {
        disturb(processes.get(agenda.random.nextInt(processes.size())));
        runFor(agenda.delay(LEASE));
      }
      store.weather.loss = 0;
      store.weather.staleness = 0;
      processes.forEach(process -> process.cutOff[0] = false);
      runFor(12 * LEASE);
      Set<String> names = new HashSet<>();
      for (SimNode process : processes) {
        assertEquals(State.OPEN, process.process.session().state(), this::describe);
        names.add(process.process.node());
      }
      assertEquals(PROCESSES, names.size(), this::describe);
    }

    private void start() {
      SimNode process =
          new SimNode(
              "process" + processes.size(),
              "n",
              Timing.ofLease(Duration.ofNanos(LEASE)),
              1 + (agenda.random.nextDouble() - 0.5) * 0.009,
              agenda,
              store,
              judge,
              ledger,
              flaws);
      process.campaign("ledger", Candidacy.plain());
      processes.add(process);
    }

    private void disturb(SimNode process) {
      switch (agenda.random.nextInt(5)) {
        case 0 -> replace(process, process::kill);
        case 1 -> replace(process, process::close);
        case 2 -> process.machine.pause(agenda.delay(2 * LEASE));
        case 3 -> process.cutOff[0] = !process.cutOff[0];
        default -> process.machine.suspend(agenda.delay(LEASE));
      }
    }

    /** The platform starts the next process before or after the end of the old one. */
    private void replace(SimNode process, Runnable end) {
      processes.remove(process);
      replaced.add(process);
      end.run();
      start();
    }

    private void runFor(long time) {
      long until = agenda.now() + time;
      while (agenda.step(until)) {
        judge.check();
        requireDifferentNames();
        assertNull(judge.violation(), this::describe);
      }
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
          .forEach(process -> judge.fail("two processes are " + process.node()));
    }

    private String describe() {
      return "seed " + seed + ": " + judge.violation() + "\n" + store.describe();
    }
  }
}
