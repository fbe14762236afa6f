package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.primacy.election.Candidacy;
import io.primacy.election.ReapOutcome;
import io.primacy.election.Timing;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The session of a process that is dead is closed, and nobody else's: in virtual time. */
class ReapAmongNodesTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofNanos(Simulation.LEASE));

  private final SimAgenda agenda = new SimAgenda(1);
  private final SimStore store = new SimStore(agenda, Mutations.NONE);
  private final SimJudge judge = new SimJudge(agenda, true);
  private final SimNode leader = node("n1");
  private final SimNode other = node("n2");

  ReapAmongNodesTest() {
    leader.campaign("ledger", Candidacy.plain());
    run(Simulation.LEASE);
    other.campaign("ledger", Candidacy.plain());
    run(Simulation.LEASE);
    assertThat(leader.election("ledger").leadership()).isPresent();
  }

  @Test
  void theNextLeadsWithinATenthOfTheLease() {
    leader.kill();
    CompletableFuture<ReapOutcome> reaped = reap(leader.process.runId());
    run(Simulation.LEASE / 10);

    assertEquals(ReapOutcome.CLOSED, reaped.getNow(null));
    assertThat(other.election("ledger").leadership()).isPresent();
    assertNull(judge.violation());
  }

  @Test
  void anotherProcessIsLeftAlone() {
    CompletableFuture<ReapOutcome> reaped = reap("5eed");
    run(2 * Simulation.LEASE);

    assertEquals(ReapOutcome.ANOTHER_RUN, reaped.getNow(null));
    assertThat(leader.election("ledger").leadership()).isPresent();
  }

  @Test
  void aLateClosingDoesNotConcernTheNextProcess() {
    String dead = leader.process.runId();
    leader.kill();
    CompletableFuture<ReapOutcome> inTime = reap(dead);
    run(Simulation.LEASE);
    assertEquals(ReapOutcome.CLOSED, inTime.getNow(null));
    leader.start();
    leader.campaign("ledger", Candidacy.plain());
    run(Simulation.LEASE);
    other.kill();
    CompletableFuture<ReapOutcome> ofOther = reap(other.process.runId());
    run(Simulation.LEASE);
    assertEquals(ReapOutcome.CLOSED, ofOther.getNow(null));
    assertThat(leader.election("ledger").leadership()).isPresent();

    CompletableFuture<ReapOutcome> late = reap(dead);
    run(2 * Simulation.LEASE);

    assertEquals(ReapOutcome.ANOTHER_RUN, late.getNow(null));
    assertThat(leader.election("ledger").leadership()).isPresent();
    assertNull(judge.violation());
  }

  private SimNode node(String name) {
    return new SimNode(name, TIMING, 1, agenda, store, judge, new SimLedger(), Mutations.NONE);
  }

  private CompletableFuture<ReapOutcome> reap(String run) {
    String node = run.equals(other.process.runId()) ? "n2" : "n1";
    SimNode desk = node(node + "-watch");
    CompletableFuture<ReapOutcome> outcome = new CompletableFuture<>();
    desk.process.operations().reap(node, run).thenAccept(outcome::complete);
    return outcome;
  }

  private void run(long time) {
    long until = agenda.now() + time;
    while (agenda.step(until)) {
      judge.check();
    }
  }
}
