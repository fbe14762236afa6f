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

/** Reaping closes the session of a dead process and no other session. Runs in virtual time. */
class ReapAmongNodesTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofNanos(Simulation.LEASE));

  private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SimulatedNode leader = node("n1");
  private final SimulatedNode other = node("n2");

  ReapAmongNodesTest() {
    leader.campaign("ledger", Candidacy.plain());
    cluster.runFor(Simulation.LEASE);
    other.campaign("ledger", Candidacy.plain());
    cluster.runFor(Simulation.LEASE);
    assertThat(leader.election("ledger").leadership()).isPresent();
  }

  @Test
  void theSuccessorLeadsWithinATenthOfTheLease() {
    leader.kill();
    CompletableFuture<ReapOutcome> reaped = reap(leader.process.runId());
    cluster.runFor(Simulation.LEASE / 10);

    assertEquals(ReapOutcome.CLOSED, reaped.getNow(null));
    assertThat(other.election("ledger").leadership()).isPresent();
    assertNull(cluster.checker.violation());
  }

  @Test
  void anotherProcessIsLeftAlone() {
    CompletableFuture<ReapOutcome> reaped = reap("5eed");
    cluster.runFor(2 * Simulation.LEASE);

    assertEquals(ReapOutcome.ANOTHER_RUN, reaped.getNow(null));
    assertThat(leader.election("ledger").leadership()).isPresent();
  }

  @Test
  void aLateReapDoesNotAffectTheRestartedNode() {
    String dead = leader.process.runId();
    leader.kill();
    CompletableFuture<ReapOutcome> inTime = reap(dead);
    cluster.runFor(Simulation.LEASE);
    assertEquals(ReapOutcome.CLOSED, inTime.getNow(null));
    leader.start();
    leader.campaign("ledger", Candidacy.plain());
    cluster.runFor(Simulation.LEASE);
    other.kill();
    CompletableFuture<ReapOutcome> ofOther = reap(other.process.runId());
    cluster.runFor(Simulation.LEASE);
    assertEquals(ReapOutcome.CLOSED, ofOther.getNow(null));
    assertThat(leader.election("ledger").leadership()).isPresent();

    CompletableFuture<ReapOutcome> late = reap(dead);
    cluster.runFor(2 * Simulation.LEASE);

    assertEquals(ReapOutcome.ANOTHER_RUN, late.getNow(null));
    assertThat(leader.election("ledger").leadership()).isPresent();
    assertNull(cluster.checker.violation());
  }

  private SimulatedNode node(String name) {
    return cluster.start(name, TIMING, 1);
  }

  private CompletableFuture<ReapOutcome> reap(String run) {
    String node = run.equals(other.process.runId()) ? "n2" : "n1";
    SimulatedNode desk = node(node + "-watch");
    CompletableFuture<ReapOutcome> outcome = new CompletableFuture<>();
    desk.process.operations().reap(node, run).thenAccept(outcome::complete);
    return outcome;
  }
}
