package io.primacy.election.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeStatusTest {

  private final VirtualTime time = VirtualTime.seeded(1);
  private final SimulatedStore store = SimulatedStore.in(time);

  private NodeStatus start() {
    Elections elections = store.elections("n1");
    var _ = elections.election("ledger").campaign(Candidacy.plain());
    return ElectionService.builder(elections).environment(time).build().status();
  }

  @Test
  void aSecondProcessOfTheSameNodeHasAProblem() {
    NodeStatus first = start();
    time.advance(Duration.ofSeconds(5));
    NodeStatus second = start();
    Duration renewal = first.elections().config().timing().renewEvery();
    assertTrue(
        time.runUntil(() -> second.problem().isPresent(), renewal.plusMillis(500)),
        () -> second.session().toString());
    assertThat(second.problem().get()).startsWith("another process runs as this node");
    assertEquals(Optional.empty(), first.problem());

    first.elections().closeAsync();
    assertTrue(
        time.runUntil(() -> second.problem().isEmpty(), Duration.ofSeconds(20)),
        () -> second.session().toString());
  }
}
