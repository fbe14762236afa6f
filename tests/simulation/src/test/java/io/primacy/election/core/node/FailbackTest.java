package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Failback: a leader hands over without a request to a better candidate, when this candidate has
 * been eligible and alive for the hold-off. {@link io.primacy.election.core.election.FailbackRules}
 * decides this.
 */
class FailbackTest extends ManualNodeFixture {

  private static final RecordKey LEDGER = new RecordKey("elections", "ledger");
  private static final Failback AFTER_30_SECONDS = Failback.after(Duration.ofSeconds(30));

  @Test
  void theLeaderHandsOverAfterTheHoldOffAndNotEarlier() {
    leadWith(AFTER_30_SECONDS);
    addBetterCandidate();

    renewForSeconds(29);
    assertTrue(isLeader());

    renewForSeconds(3);
    assertFalse(isLeader());
    assertThat(text(LEDGER)).contains("holder node=n2");
    assertThat(text(LEDGER)).contains("cause=failback");
  }

  @Test
  void aCandidateThatWasNotEligibleStartsTheHoldOffAgain() {
    leadWith(AFTER_30_SECONDS);
    addBetterCandidate();
    renewForSeconds(20);

    String eligible = text(LEDGER);
    store.put(LEDGER, eligible.replace("priority=10 eligible=true", "priority=10 eligible=false"));
    renewForSeconds(1);
    store.put(LEDGER, eligible);

    renewForSeconds(29);
    assertTrue(isLeader());

    renewForSeconds(3);
    assertFalse(isLeader());
  }

  @Test
  void aLeaderWithoutFailbackRemainsTheLeader() {
    leadWith(Failback.NEVER);
    addBetterCandidate();

    renewForSeconds(60);
    assertTrue(isLeader());
  }

  @Test
  void afterAnOperatorsRequestTheHoldOffBeginsWhenTheWorkIsActive() {
    beginStartOnRequest();
    startForSeconds(120);

    pass(29_000);
    assertTrue(isLeader());

    pass(4_000);
    assertThat(text(LEDGER)).contains("holder node=n2", "cause=failback");
  }

  @Test
  void aRequestedStartThatHangsDelaysTheHoldOffByTenMinutes() {
    beginStartOnRequest();

    startForSeconds(625);
    assertThat(text(LEDGER)).contains("holder node=n1", "state=starting");

    startForSeconds(60);
    assertThat(text(LEDGER)).contains("holder node=n2", "cause=failback");
  }

  @Test
  void withoutARequestASlowStartIsCutShort() {
    node.election("ledger").campaign(Candidacy.plain().withFailback(AFTER_30_SECONDS), nobody);
    startForSeconds(1);
    open("n2").election("ledger").campaign(Candidacy.plain().withPriority(10), nobody);

    startForSeconds(90);

    assertThat(text(LEDGER)).contains("holder node=n2", "cause=failback");
  }

  /** The better node n2 hands over. */
  private void beginStartOnRequest() {
    open("n2").election("ledger").campaign(Candidacy.plain().withPriority(10), nobody);
    pass(100);
    node.election("ledger").campaign(Candidacy.plain().withFailback(AFTER_30_SECONDS), nobody);
    pass(3_000);
    node.operations().handOver("ledger", "n1", new Actor("alice", "drill"));
    for (int step = 0; step < 1_000 && !isLeader(); step++) {
      threads.pass(10);
      loop.pass(10);
    }
    assertTrue(isLeader());
  }

  /** While only the event loop runs, no contender returns. */
  private void startForSeconds(int seconds) {
    for (int i = 0; i < seconds * 10; i++) {
      loop.pass(100);
    }
  }

  private void leadWith(Failback failback) {
    node.election("ledger").campaign(Candidacy.plain().withFailback(failback), nobody);
    pass(100);
    assertTrue(isLeader());
  }

  /** Node n2 has priority 10; the leader n1 has priority 0. */
  private void addBetterCandidate() {
    store.put(LEDGER, text(LEDGER) + candidate("n2", 10));
    renew("n2");
  }

  private void renewForSeconds(int seconds) {
    for (int i = 0; i < seconds; i++) {
      renew("n2");
      pass(980); // The renewal before takes 20 ms.
    }
  }

  private boolean isLeader() {
    return node.election("ledger").leadership().isPresent();
  }
}
