package io.primacy.election.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.Elections;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.LogCapture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how the inputs from several parts of a node combine into one candidacy, in virtual time.
 */
class CandidacyControllerTest {

  private static final Duration SOON = Duration.ofSeconds(30);

  private final VirtualTime time = VirtualTime.seeded(7);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Elections n1 = store.elections("n1");
  private final Elections n2 = store.elections("n2");
  private final CandidacyController first =
      new CandidacyController(n1, "ledger", Candidacy.plain());
  private final CandidacyController second =
      new CandidacyController(n2, "ledger", Candidacy.plain());
  private final List<ElectionView> seen = new ArrayList<>();

  @AfterEach
  void close() {
    n1.closeAsync();
    n2.closeAsync();
    time.advance(SOON);
    store.close();
  }

  @Test
  void aNodeWithAFailedCheckDoesNotLeadAndReportsWhy() {
    first.checkFailed("disk", "1 GiB free, needs 5 GiB");
    first.checkFailed("clock", "no answer yet");
    first.campaign(Contender.withoutWork());
    time.advance(SOON);

    assertThat(n1.election("ledger").leadership()).isEmpty();
    assertFalse(candidate("n1").eligible());
    assertEquals(
        Map.of("health", "clock: no answer yet; disk: 1 GiB free, needs 5 GiB"),
        candidate("n1").attributes());

    first.checkPassed("clock");
    time.advance(SOON);
    assertThat(n1.election("ledger").leadership()).isEmpty();
    first.checkPassed("disk");
    time.advance(SOON);
    assertThat(n1.election("ledger").leadership()).isPresent();
    assertEquals(Map.of(), candidate("n1").attributes());
  }

  @Test
  void attributesThatDoNotFitCauseOneWarning() {
    Map<String, String> own = new TreeMap<>();
    for (int i = 0; i < 16; i++) {
      own.put("key" + i, "value");
    }
    try (LogCapture log = LogCapture.of(Level.WARNING, ElectionService.class)) {
      first.configure(Candidacy.plain().withAttributes(own));
      first.campaign(Contender.withoutWork());
      time.advance(SOON);
      Internals.log(n1).flush();
      assertThat(log.messages()).isEmpty();

      first.checkFailed("disk", "full");
      first.boost("database", 5);
      time.advance(SOON);
      Internals.log(n1).flush();

      assertThat(log.messages())
          .singleElement()
          .asString()
          .contains("attribute 'health' in election 'ledger'", "at most 16");
      assertEquals(own, candidate("n1").attributes());
      assertFalse(candidate("n1").eligible());
    }
  }

  @Test
  void aLeaderWithAFailedCheckHandsOver() {
    firstLeadsSecondStands();

    first.checkFailed("disk", "full");

    assertTrue(time.runUntil(() -> n2.election("ledger").leadership().isPresent(), SOON));
    assertThat(n1.election("ledger").leadership()).isEmpty();
    assertEquals("disk: full", candidate("n1").attributes().get("health"));
  }

  @Test
  void anIneligibleLeaderStopsEvenWithoutAStandby() {
    first.campaign(Contender.withoutWork());
    time.advance(SOON);
    assertThat(n1.election("ledger").leadership()).isPresent();

    first.checkFailed("database", "no server is writable");
    time.advance(SOON);

    assertThat(n1.election("ledger").leadership()).isEmpty();
  }

  @Test
  void nothingIsWrittenUntilTheCombinedCandidacyChanges() {
    first.checkFailed("disk", "full");
    first.checkFailed("script", "ended with 1");
    first.campaign(Contender.withoutWork());
    time.advance(SOON);
    n1.election("ledger").observe(seen::add);
    time.advance(SOON);
    int before = seen.size();

    first.checkFailed("disk", "full");
    first.checkPassed("nobody");
    first.boost("database", 0);
    first.configure(Candidacy.plain());
    time.advance(SOON);
    assertEquals(before, seen.size());

    first.checkPassed("disk");
    time.advance(SOON);
    assertEquals(before + 1, seen.size());
    assertFalse(candidate("n1").eligible());
  }

  @Test
  void boostsAddToThePriorityWithinItsBounds() {
    first.boost("database", 100);
    first.boost("rack", 2);
    first.configure(Candidacy.plain().withPriority(5));
    assertEquals(107, first.candidacy().priority());
    assertEquals("database+100; rack+2", first.candidacy().attributes().get("boost"));

    first.boost("database", Integer.MAX_VALUE);
    assertEquals(Candidacy.HIGHEST, first.candidacy().priority());
    first.boost("database", Integer.MIN_VALUE);
    assertEquals(Candidacy.LOWEST, first.candidacy().priority());
  }

  @Test
  void aNodeThatAnOperatorWithdrewDoesNotReturn() {
    firstLeadsSecondStands();
    n2.operations()
        .stepDown("ledger", false, Duration.ZERO, new Actor("alice", "it goes to the scrap yard"));
    time.advance(SOON);
    assertEquals(Optional.empty(), find("n1"));

    first.checkFailed("disk", "full");
    first.checkPassed("disk");
    first.boost("database", 3);
    time.advance(SOON);

    assertEquals(Optional.empty(), find("n1"));
  }

  @Test
  void aLongReasonIsShortenedBetweenTwoCharacters() {
    first.checkFailed("script", "x".repeat(190) + "🙂".repeat(20) + "\n\ud83d");

    String health = first.candidacy().attributes().get("health");

    assertEquals("script: " + "x".repeat(190) + "…", health);
    first.checkFailed("script", "a\nb\ud83d");
    assertEquals("script: a b?", first.candidacy().attributes().get("health"));
  }

  private void firstLeadsSecondStands() {
    first.campaign(Contender.withoutWork());
    time.advance(SOON);
    second.campaign(Contender.withoutWork());
    time.advance(SOON);
    assertThat(n1.election("ledger").leadership()).isPresent();
  }

  private Candidate candidate(String node) {
    return find(node).orElseThrow();
  }

  private Optional<Candidate> find(String node) {
    return n2.election("ledger").view().flatMap(view -> view.candidate(node));
  }
}
