package io.primacy.election;

import static io.primacy.election.RecordingContender.PATIENCE;
import static io.primacy.election.RecordingContender.failure;
import static io.primacy.election.RecordingContender.get;
import static io.primacy.election.RecordingContender.lead;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.sim.ManualStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests handovers, closing a node, and calls to a closed node. */
class HandoverAndCloseTest {

  private final ThreadedCluster cluster = new ThreadedCluster();
  private final ManualStore.Connection client = cluster.store.connect();
  private final Elections one = cluster.open("n1");
  private final Elections two = cluster.open("n2");
  private final Elections three = cluster.open("n3");
  private final RecordingContender first = new RecordingContender();
  private final RecordingContender second = new RecordingContender();
  private final RecordingContender third = new RecordingContender();
  private Leadership held;

  @BeforeEach
  void oneNodeLeadsAndTheOtherIsACandidate() {
    get(one.election("ledger").campaign(Candidacy.plain(), first));
    held = lead(one.election("ledger"));
    get(two.election("ledger").campaign(Candidacy.plain(), second));
  }

  @AfterEach
  void close() {
    one.close();
    two.close();
    three.close();
  }

  @Test
  void aLeaderHandsOverToTheNamedCandidateEvenIfAnotherComesFirst() {
    get(three.election("ledger").campaign(Candidacy.plain().withPriority(-5), third));
    assertEquals(HandoverOutcome.HANDED_OVER, get(one.election("ledger").handOver("n3")));
    assertEquals(EndReason.HANDED_OVER, get(held.ended()));
    assertEquals(
        List.of("granted " + held.token(), "revoked " + held.token() + " HANDED_OVER"), first.told);
    Leadership next = lead(three.election("ledger"));
    assertTrue(next.token().compareTo(held.token()) > 0);
    ElectionView view = three.election("ledger").view().orElseThrow();
    assertEquals(
        List.of("n1", "n2", "n3"),
        view.candidates().stream().map(ElectionView.Candidate::node).toList());
    ElectionView.Transition last = view.transitions().getLast();
    assertEquals("handover", last.cause());
    assertEquals(Optional.of("n1"), last.from());
    assertTrue(last.gapMillis().isPresent());
    await()
        .atMost(PATIENCE)
        .until(() -> three.election("ledger").view(), seen -> seen.orElseThrow().confirmed());
    assertEquals(Optional.of("n3"), last.node());
  }

  @Test
  void aHandoverNeedsAnotherEligibleCandidate() {
    get(three.election("ledger").campaign(Candidacy.plain().withEligible(false), third));
    Map<String, HandoverOutcome> targets =
        Map.of(
            "n1", HandoverOutcome.ALREADY_LEADER,
            "n3", HandoverOutcome.TARGET_NOT_ELIGIBLE,
            "n4", HandoverOutcome.TARGET_UNKNOWN,
            "", HandoverOutcome.TARGET_UNKNOWN,
            "a/b", HandoverOutcome.TARGET_UNKNOWN);
    targets.forEach((target, outcome) ->
        assertEquals(outcome, get(one.election("ledger").handOver(target)), target));
    assertTrue(held.isHeld());
    assertEquals(1, first.told.size(), first.told.toString());
  }

  @Test
  void aCandidateCannotHandOver() {
    assertEquals(HandoverOutcome.NOT_LEADER, get(two.election("ledger").handOver("n1")));
    assertEquals(HandoverOutcome.NOT_LEADER, get(two.election("nothing").handOver("n1")));
    assertTrue(held.isHeld());
  }

  @Test
  void aLeaderDoesNotHandOverToADeadCandidate() {
    try (Elections leader = cluster.open("n4", cluster.store.connect());
        Elections dead = cluster.open("n5", client)) {
      get(leader.election("orders").campaign(Candidacy.plain(), first));
      Leadership orders = lead(leader.election("orders"));
      get(dead.election("orders").campaign(Candidacy.plain(), third));
      client.cutOff = true;
      await()
          .atMost(PATIENCE)
          .until(dead::session, session -> session.state() != SessionView.State.OPEN);
      HandoverOutcome outcome = get(leader.election("orders").handOver("n5"));
      assertThat(List.of(HandoverOutcome.TARGET_NOT_ALIVE, HandoverOutcome.TARGET_UNKNOWN))
          .contains(outcome);
      assertTrue(orders.isHeld());
    }
  }

  @Test
  void theEarlierOfTwoHandoversCounts() {
    get(three.election("ledger").campaign(Candidacy.plain(), third));
    CompletionStage<HandoverOutcome> earlier = one.election("ledger").handOver("n3");
    CompletionStage<HandoverOutcome> later = one.election("ledger").handOver("n2");
    assertEquals(HandoverOutcome.ANOTHER_HANDOVER, get(later));
    assertEquals(HandoverOutcome.HANDED_OVER, get(earlier));
    lead(three.election("ledger"));
  }

  @Test
  void aLeaderThatClosesHandsOverWithoutWaitingForItsLease() {
    await("n1 sees n2")
        .atMost(PATIENCE)
        .until(() -> one.election("ledger").view().orElseThrow().candidates().size() == 2);
    RecordingContender.pause(300);
    one.close();
    Leadership next = lead(two.election("ledger")); // Waits at most for half of the lease.
    assertEquals(EndReason.CLOSED, get(held.ended()));
    assertEquals(
        List.of("granted " + held.token(), "revoked " + held.token() + " CLOSED"), first.told);
    assertTrue(next.token().compareTo(held.token()) > 0);
    assertEquals(SessionView.State.CLOSED, one.session().state());
    assertThat(cluster.store.find(new RecordKey("sessions", "n1")).orElseThrow().toString())
        .contains("=closed");
  }

  @Test
  void requestsToAClosedNodeFailAndSayThatItIsClosed() {
    one.close();
    one.close();
    get(one.closeAsync());
    for (LeaderElection election : List.of(one.election("ledger"), one.election("new"))) {
      List<Supplier<CompletionStage<?>>> calls =
          List.of(
              () -> election.eligible(false),
              election::withdraw,
              () -> election.handOver("n2"),
              () -> election.campaign(Candidacy.plain(), first));
      for (Supplier<CompletionStage<?>> call : calls) {
        Throwable refusal = failure(call.get());
        assertEquals(ElectionException.class, refusal.getClass());
        assertEquals("The elections of node 'n1' are closed.", refusal.getMessage());
      }
      assertEquals(
          "The elections of node 'n1' are closed.",
          assertThrows(ElectionException.class, () -> election.awaitLeadership(Duration.ofDays(1)))
              .getMessage());
      assertEquals(Optional.empty(), election.leadership());
      election.observe(view -> {}).close();
    }
    assertFalse(one.failed().toCompletableFuture().isDone());
  }

  @Test
  void closingFailsAThreadThatAwaitsLeadership() {
    Thread closer =
        new Thread(() -> {
          RecordingContender.pause(100);
          two.close();
        });
    closer.start();
    assertEquals(
        "The elections of node 'n2' are closed.",
        assertThrows(
                ElectionException.class,
                () -> two.election("ledger").awaitLeadership(Duration.ofDays(1)))
            .getMessage());
  }

  @Test
  void aCloseWithoutTheStoreEndsAtItsLimits() {
    VirtualTime time = VirtualTime.seeded(Seeds.shifted(1));
    Timing timing = ThreadedCluster.SHORT;
    ManualStore.Connection silent = new ManualStore().connect();
    Elections node = Elections.open(ThreadedCluster.config("n4", silent, timing), time);
    node.election("solo").campaign(Candidacy.plain(), third);
    assertTrue(time.runUntil(() -> !third.told.isEmpty(), PATIENCE));
    silent.cutOff = true;

    CompletableFuture<Void> closed = node.closeAsync().toCompletableFuture();

    Duration promised = timing.drainLimit().plus(timing.callTimeout().multipliedBy(4));
    assertTrue(time.runUntil(closed::isDone, promised));
    assertTrue(silent.closed);
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aCloseReturnsAlthoughTheStoreNeverAnswers() {
    try (Elections four = cluster.open("n4", client)) {
      get(four.election("ledger").campaign(Candidacy.plain(), third));
      client.cutOff = true;
    }
    assertTrue(client.closed);
  }

  @Test
  void aHandoverInterruptedByCloseCompletesAsOvertaken() {
    ManualStore.Connection silent = cluster.store.connect();
    Elections four = cluster.open("n4", silent);
    try {
      get(four.election("solo").campaign(Candidacy.plain(), third));
      lead(four.election("solo"));
      silent.cutOff = true; // Else the store may say that n1 does not stand before the close.
      CompletionStage<HandoverOutcome> handover = four.election("solo").handOver("n1");
      four.close();
      assertEquals(HandoverOutcome.OVERTAKEN, get(handover));
    } finally {
      four.close();
    }
  }
}
