package io.primacy.election;

import static io.primacy.election.RecordingContender.PATIENCE;
import static io.primacy.election.RecordingContender.failure;
import static io.primacy.election.RecordingContender.get;
import static io.primacy.election.RecordingContender.lead;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.Environment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests campaigning, leading and withdrawing, in real time on an in-memory store. */
class CampaignTest {

  private final ThreadedCluster cluster = new ThreadedCluster();
  private final Elections one = cluster.open("n1");
  private final Elections two = cluster.open("n2");
  private final RecordingContender first = new RecordingContender();
  private final RecordingContender second = new RecordingContender();

  @AfterEach
  void close() {
    one.close();
    two.close();
  }

  @Test
  void aLoneCandidateLeads() {
    LeaderElection ledger = one.election("ledger");
    assertSame(ledger, one.election("ledger"));
    assertEquals(SessionView.State.NONE, one.session().state());
    get(ledger.campaign(Candidacy.plain(), first));
    Leadership leadership = lead(ledger);
    assertTrue(leadership.isHeld());
    assertEquals("ledger", leadership.election());
    assertEquals(Optional.of(leadership), ledger.leadership());
    await().atMost(PATIENCE).until(() -> first.told, told -> !told.isEmpty());
    assertEquals(List.of("granted " + leadership.token()), first.told);
    ElectionView view = ledger.view().orElseThrow();
    assertEquals("n1", view.leader().orElseThrow().node());
    assertEquals(Optional.of(leadership.token()), view.token());
    assertEquals(SessionView.State.OPEN, one.session().state());
    assertEquals(view.leader().orElseThrow().incarnation(), one.session().incarnation());
    assertEquals("", one.session().detail());
    assertThat(one.session().remaining()).isGreaterThan(Duration.ZERO);
  }

  @Test
  void theFirstOfSeveralLeadsUnlessAnotherHasMorePriority() {
    get(one.election("ledger").campaign(Candidacy.plain(), first));
    lead(one.election("ledger"));
    get(two.election("ledger").campaign(Candidacy.plain().withPriority(5), second));
    assertEquals(Optional.empty(), two.election("ledger").leadership());
    await()
        .atMost(PATIENCE)
        .until(
            () -> one.election("ledger").view(),
            view ->
                view.orElseThrow().candidates().stream()
                    .map(ElectionView.Candidate::node)
                    .toList()
                    .equals(List.of("n2", "n1")));
  }

  @Test
  void anotherNodeLeadsAtOnceWhenTheLeaderWithdraws() {
    get(one.election("ledger").campaign(Candidacy.plain(), first));
    FencingToken before = lead(one.election("ledger")).token();
    get(two.election("ledger").campaign(Candidacy.plain(), second));
    Leadership held = one.election("ledger").leadership().orElseThrow();
    get(one.election("ledger").withdraw());
    assertFalse(held.isHeld());
    assertEquals(EndReason.WITHDRAWN, get(held.ended()));
    assertEquals(List.of("granted " + before, "revoked " + before + " WITHDRAWN"), first.told);
    assertTrue(lead(two.election("ledger")).token().compareTo(before) > 0);
    ElectionView view = two.election("ledger").view().orElseThrow();
    assertEquals(
        List.of("n2"), view.candidates().stream().map(ElectionView.Candidate::node).toList());
  }

  @Test
  void aFormerCandidateCanReturnWithAnotherContender() {
    LeaderElection ledger = one.election("ledger");
    get(ledger.campaign(Candidacy.plain(), first));
    FencingToken before = lead(ledger).token();
    IllegalStateException refused =
        assertThrows(IllegalStateException.class, () -> ledger.campaign(Candidacy.plain(), second));
    assertEquals(
        "Election 'ledger' already has another contender: withdraw it first.",
        refused.getMessage());
    get(ledger.withdraw());
    get(ledger.campaign(Candidacy.plain(), second));
    Leadership after = lead(ledger);
    assertTrue(after.token().compareTo(before) > 0);
    await()
        .atMost(PATIENCE)
        .until(() -> second.told, told -> told.equals(List.of("granted " + after.token())));
  }

  @Test
  void aNodeCanLeadWithoutAContender() {
    LeaderElection ledger = one.election("ledger");
    get(ledger.campaign(Candidacy.plain()));
    Leadership held = lead(ledger);
    get(ledger.campaign(Candidacy.plain().withPriority(7)));
    assertTrue(held.isHeld(), "another candidacy is no other contender");
    get(two.election("ledger").campaign(Candidacy.plain()));
    one.close();
    assertTrue(lead(two.election("ledger")).token().compareTo(held.token()) > 0);
    assertFalse(held.isHeld());
  }

  @Test
  void anElectionWithAContenderKeepsIt() {
    LeaderElection ledger = one.election("ledger");
    get(ledger.campaign(Candidacy.plain(), first));
    assertThrows(IllegalStateException.class, () -> ledger.campaign(Candidacy.plain()));
  }

  @Test
  void aCandidateCanChangeItsCandidacy() {
    LeaderElection ledger = one.election("ledger");
    get(ledger.campaign(Candidacy.plain(), first));
    lead(ledger);
    get(ledger.campaign(new Candidacy(7, true, Map.of("zone", "a b/ü")), first));
    ElectionView.Candidate self = ledger.view().orElseThrow().candidates().get(0);
    assertEquals(7, self.priority());
    assertEquals(Map.of("zone", "a b/ü"), self.attributes());
    assertThat(ledger.leadership()).isPresent();
  }

  @Test
  void aLeaderThatIsNotEligibleHandsOverAndStaysACandidate() {
    get(one.election("ledger").campaign(Candidacy.plain(), first));
    Leadership held = lead(one.election("ledger"));
    get(two.election("ledger").campaign(Candidacy.plain(), second));
    get(one.election("ledger").eligible(false));
    assertEquals(EndReason.NOT_ELIGIBLE, get(held.ended()));
    lead(two.election("ledger"));
    assertEquals(2, two.election("ledger").view().orElseThrow().candidates().size());
  }

  @Test
  void aNodeThatIsNotACandidateCanWithdraw() {
    get(one.election("ledger").eligible(false));
    get(one.election("ledger").withdraw());
    assertEquals(Optional.empty(), cluster.store.find(new RecordKey("elections", "ledger")));
    assertEquals(SessionView.State.NONE, one.session().state());
  }

  @Test
  void campaignAndWithdrawalSupersedeEachOther() {
    LeaderElection ledger = one.election("ledger");
    CompletionStage<Void> campaign = ledger.campaign(Candidacy.plain().withEligible(false), first);
    CompletionStage<Void> withdrawal = ledger.withdraw();
    get(withdrawal);
    if (campaign.toCompletableFuture().isCompletedExceptionally()) {
      assertEquals("This node withdrew from 'ledger'.", failure(campaign).getMessage());
    }
    assertEquals(List.of(), first.told);
  }

  @Test
  void awaitLeadershipTimesOutAndNamesTheRecordedLeader() {
    LeaderElection ledger = two.election("ledger");
    get(one.election("ledger").campaign(Candidacy.plain(), first));
    lead(one.election("ledger"));
    await()
        .atMost(PATIENCE)
        .until(ledger::view, view -> view.flatMap(ElectionView::leader).isPresent());
    TimeoutException late =
        assertThrows(TimeoutException.class, () -> ledger.awaitLeadership(Duration.ofMillis(50)));
    assertEquals(
        "This node does not lead 'ledger' after 50 ms: node 'n1' is recorded as the leader.",
        late.getMessage());
    assertEquals(
        "This node does not lead 'nothing' after 0 ms: no node is recorded as the leader.",
        assertThrows(
                TimeoutException.class,
                () -> {
                  LeaderElection nothing = two.election("nothing");
                  await().atMost(PATIENCE).until(nothing::view, view -> view.isPresent());
                  nothing.awaitLeadership(Duration.ZERO);
                })
            .getMessage());
  }

  @Test
  void awaitLeadershipAcceptsHugeAndNegativeTimeouts() throws Exception {
    LeaderElection ledger = one.election("ledger");
    ledger.campaign(Candidacy.plain(), first);
    assertTrue(ledger.awaitLeadership(Duration.ofSeconds(Long.MAX_VALUE)).isHeld());
    assertTrue(ledger.awaitLeadership(PATIENCE.negated()).isHeld(), "it leads already");
  }

  @Test
  void aSecondProcessOfTheSameNodeWaitsAndTakesOverWhenTheFirstCloses() {
    Elections earlier = cluster.open("n3", cluster.store.connect());
    get(earlier.election("ledger").campaign(Candidacy.plain(), first));
    Leadership held = lead(earlier.election("ledger"));
    Elections again = cluster.open("n3", cluster.store.connect());
    try {
      CompletionStage<Void> campaign = again.election("ledger").campaign(Candidacy.plain(), second);
      await()
          .atMost(PATIENCE)
          .until(again::session, session -> session.state() == SessionView.State.REFUSED);
      assertEquals(
          "another process runs as this node ("
              + Environment.system().process()
              + ", incarnation "
              + earlier.session().incarnation()
              + "); this one takes over when that one ends. If both should run, give one of them"
              + " another primacy.election.node",
          again.session().detail());
      Duration lease = ThreadedCluster.SHORT.lease();
      TimeoutException late =
          assertThrows(
              TimeoutException.class,
              () -> again.election("ledger").awaitLeadership(lease.multipliedBy(2)));
      assertThat(late.getMessage()).endsWith(again.session().detail() + ".");
      assertFalse(campaign.toCompletableFuture().isDone());
      assertFalse(again.failed().toCompletableFuture().isDone());
      assertTrue(held.isHeld(), "the first process is not disturbed");

      earlier.close();

      get(campaign);
      assertTrue(lead(again.election("ledger")).token().compareTo(held.token()) > 0);
    } finally {
      earlier.close();
      again.close();
    }
  }

  @Test
  void aSecondProcessOfTheSameNodeThatWaitsCanBeClosedAtOnce() {
    get(one.election("ledger").campaign(Candidacy.plain(), first));
    Leadership held = lead(one.election("ledger"));
    Elections again = cluster.open("n1", cluster.store.connect(), ThreadedCluster.LONG);
    again.election("ledger").campaign(Candidacy.plain(), second);
    await()
        .atMost(PATIENCE)
        .until(again::session, session -> session.state() == SessionView.State.REFUSED);

    get(again.closeAsync());

    assertTrue(held.isHeld());
    assertEquals(List.of(), second.told);
  }
}
