package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionView;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.Timing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Handover in virtual time, with nothing else going on. */
class HandoverTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofNanos(Simulation.LEASE));

  private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SimulatedNode leader = node("n1");

  @BeforeEach
  void theLeaderLeads() {
    leader.campaign("ledger", Candidacy.plain());
    cluster.runFor(Simulation.LEASE);
    assertThat(leader.election("ledger").leadership()).isPresent();
  }

  @Test
  void aTargetWhoseCandidacyIsJustRecordedTakesOver() {
    SimulatedNode target = node("n2");
    CompletableFuture<HandoverOutcome> outcome = new CompletableFuture<>();
    SimulatedNode.SimulatedContender contender = target.stand("ledger", Candidacy.plain());
    contender
        .handle
        .campaign(Candidacy.plain(), contender)
        .thenRun(() -> leader.election("ledger").handOver("n2").thenAccept(outcome::complete));
    cluster.runFor(2 * Simulation.LEASE);
    assertEquals(
        Optional.of(HandoverOutcome.HANDED_OVER), Optional.ofNullable(outcome.getNow(null)));
    assertThat(target.election("ledger").leadership()).isPresent();
    assertNull(cluster.checker.violation());
  }

  @Test
  void aTargetThatIsNotACandidateIsRefusedAtOnce() {
    assertRefused(HandoverOutcome.TARGET_UNKNOWN, "n3", TIMING.callTimeout().toNanos());
  }

  @Test
  void theLeaderItselfIsRefusedAtOnce() {
    assertRefused(HandoverOutcome.ALREADY_LEADER, "n1", TIMING.callTimeout().toNanos());
  }

  @Test
  void aTargetThatJustDiedIsRefusedAfterALeaseAndTheLeaderStays() {
    SimulatedNode target = node("n2");
    target.campaign("ledger", Candidacy.plain());
    cluster.runFor(Simulation.LEASE);
    target.kill();
    cluster.runFor(Simulation.LEASE / 2);
    assertRefused(
        HandoverOutcome.TARGET_NOT_ALIVE, "n2", Simulation.LEASE + TIMING.callTimeout().toNanos());
  }

  @Test
  void aDeadCandidateIsRemoved() {
    SimulatedNode target = node("n2");
    target.campaign("ledger", Candidacy.plain().withPriority(1));
    cluster.runFor(Simulation.LEASE);
    target.kill();
    cluster.runFor(2 * Simulation.LEASE);
    assertEquals(
        List.of("n1"),
        leader.election("ledger").view().orElseThrow().candidates().stream()
            .map(ElectionView.Candidate::node)
            .toList());
    assertRefused(HandoverOutcome.TARGET_UNKNOWN, "n2", TIMING.callTimeout().toNanos());
  }

  @Test
  void aNodeThatDoesNotLeadRefuses() {
    SimulatedNode other = node("n2");
    other.campaign("ledger", Candidacy.plain());
    cluster.runFor(Simulation.LEASE);
    CompletableFuture<HandoverOutcome> outcome = new CompletableFuture<>();
    other.election("ledger").handOver("n1").thenAccept(outcome::complete);
    cluster.runFor(TIMING.callTimeout().toNanos());
    assertEquals(
        Optional.of(HandoverOutcome.NOT_LEADER), Optional.ofNullable(outcome.getNow(null)));
  }

  private void assertRefused(HandoverOutcome expected, String target, long within) {
    CompletableFuture<HandoverOutcome> outcome = new CompletableFuture<>();
    leader.election("ledger").handOver(target).thenAccept(outcome::complete);
    cluster.runFor(within);
    assertEquals(Optional.of(expected), Optional.ofNullable(outcome.getNow(null)));
    assertThat(leader.election("ledger").leadership()).isPresent();
  }

  private SimulatedNode node(String name) {
    return cluster.start(name, TIMING, 1);
  }
}
