package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Directives.Directive;
import io.primacy.election.Timing;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** During a pause, only the process that was leading may lead again. */
class PausedLeaderTest {

  private static final long LEASE = Simulation.LEASE;
  private static final Actor ALICE = new Actor("alice", "maintenance");

  private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final SimulatedNode leader = node("n1");
  private final SimulatedNode better = node("n2");
  private final SimulatedNode desk = node("desk");

  @BeforeEach
  void oneNodeLeadsAndABetterOneWaits() {
    leader.campaign("ledger", Candidacy.plain());
    run(1);
    better.campaign("ledger", Candidacy.plain().withPriority(5));
    run(1);
    assertEquals(List.of(leader), leaders());
  }

  @AfterEach
  void thereWasNeverASecondLeader() {
    assertNull(cluster.checker.violation());
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = "n1")
  void theLeaderResumesAfterEachOutageOfTheStore(String pausedNode) {
    pause(Optional.ofNullable(pausedNode));
    for (int outage = 0; outage < 3; outage++) {
      long before = token();
      cluster.store.faults.stalled = true;
      run(3);
      assertEquals(List.of(), leaders());
      cluster.store.resume();
      run(1);
      assertEquals(List.of(leader), leaders());
      assertThat(token()).isGreaterThan(before);
    }
  }

  @Test
  void theLeaderResumesAfterAnotherNodeClosedItsExpiredSession() {
    letAnotherNodeCloseTheSession();
    reconnect();
    assertEquals(List.of(leader), leaders());
  }

  @Test
  void theLeaderResumesAfterAllRecordsWereDeleted() {
    pause(Optional.empty());
    Stream.of(leader, better).forEach(node -> node.link.cutOff = true);
    run(2);
    cluster.checker.operatorDeletes();
    cluster.store.delete(new RecordKey("elections", "ledger"));
    cluster.store.delete(new RecordKey("sessions", "n1"));
    cluster.store.delete(new RecordKey("sessions", "n2"));
    better.link.cutOff = false;
    reconnect();
    assertEquals(List.of(leader), leaders());
  }

  @Test
  void theLeaderResumesAfterARecoveryHasRemovedItFromTheRecord() throws Exception {
    pause(Optional.empty());
    leader.link.cutOff = true;
    run(2);
    RecordKey key = new RecordKey("elections", "ledger");
    StoredRecord stored = cluster.store.current(key).orElseThrow();
    ElectionRecord recovered = ElectionRecord.decode(stored.value()).recovered(1_000, 1);
    cluster.store.apply(key, stored.version(), recovered.encode());
    reconnect();
    assertEquals(List.of(leader), leaders());
  }

  @Test
  void aRestartedProcessWaits() {
    pause(Optional.empty());
    leader.kill();
    leader.start();
    leader.campaign("ledger", Candidacy.plain());
    run(5);
    assertEquals(List.of(), leaders());
  }

  @Test
  void aProcessWaitsIfAnotherOneUsedItsNameMeanwhile() {
    pause(Optional.empty());
    leader.link.cutOff = true;
    SimulatedNode twin = node("n1");
    twin.campaign("ledger", Candidacy.plain());
    run(3);
    twin.kill();
    reconnect();
    assertEquals(List.of(), leaders());
  }

  @Test
  void aFencedNodeWaitsEvenAfterAnotherOutage() {
    pause(Optional.empty());
    leader.link.cutOff = true;
    run(2);
    fence();
    reconnect();
    assertEquals(List.of(), leaders());

    leader.link.cutOff = true;
    run(2);
    reconnect();
    assertEquals(List.of(), leaders());
  }

  @Test
  void aNodeWaitsIfItWasFencedAfterItsSessionWasClosed() {
    letAnotherNodeCloseTheSession();
    fence();
    reconnect();
    assertEquals(List.of(), leaders());
  }

  @Test
  void aFenceBeforeTheLeadershipDoesNotCount() {
    better.election("ledger").withdraw();
    fence();
    run(2);
    assertEquals(List.of(leader), leaders());

    letAnotherNodeCloseTheSession();
    reconnect();
    assertEquals(List.of(leader), leaders());
  }

  @Test
  void aLeaderThatWasDrainedMeanwhileWaits() {
    pause(Optional.empty());
    leader.link.cutOff = true;
    run(2);
    desk.process.operations().set("ledger", Directive.drain("n1", ALICE, 1));
    run(1);
    reconnect();
    assertEquals(List.of(), leaders());
  }

  /** The other node takes over an election that is not paused. */
  private void letAnotherNodeCloseTheSession() {
    leader.campaign("orders", Candidacy.plain());
    run(1);
    better.campaign("orders", Candidacy.plain());
    pause(Optional.empty());
    leader.link.cutOff = true;
    run(3);
    assertThat(better.election("orders").leadership()).isPresent();
  }

  private void pause(Optional<String> node) {
    long now = desk.machine.time().wallMillis();
    desk.process.operations().set("ledger", Directive.pause(node, Duration.ofHours(1), ALICE, now));
    run(1);
  }

  private void fence() {
    desk.process.operations().fence("n1", ALICE);
    run(1);
  }

  private void reconnect() {
    leader.link.cutOff = false;
    run(4);
  }

  private List<SimulatedNode> leaders() {
    return Stream.of(leader, better)
        .filter(node -> node.election("ledger").leadership().isPresent())
        .toList();
  }

  private long token() {
    return leader.election("ledger").leadership().orElseThrow().token().value();
  }

  private SimulatedNode node(String name) {
    Timing timing = Timing.ofLease(Duration.ofNanos(LEASE));
    return cluster.start(name, timing, 1);
  }

  private void run(int leases) {
    cluster.runFor(leases * LEASE);
  }
}
