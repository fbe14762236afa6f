package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.EndReason;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A leader renews its session before it stops its work. The lease of 4 s is renewed every second,
 * and an orderly stop waits a quarter of that at most.
 */
class RenewalBeforeStopTest extends ManualNodeFixture {

  private static final RecordKey SESSION = new RecordKey("sessions", "n1");
  private static final RecordKey LEDGER = new RecordKey("elections", "ledger");

  private final List<EndReason> revoked = new ArrayList<>();
  private final List<Integer> renewalsBefore = new ArrayList<>();
  private boolean fails;

  private final Contender working =
      new Callbacks(
          leadership -> {
            if (fails) {
              throw new IllegalStateException("thrown by a test");
            }
          },
          (leadership, reason) -> {
            revoked.add(reason);
            renewalsBefore.add(store.writes.get(SESSION));
          });

  private void lead() {
    node.election("ledger").campaign(Candidacy.plain(), working);
    pass(400); // The session was opened longer ago than an orderly end waits.
    assertThat(node.election("ledger").leadership()).isPresent();
  }

  private void withdrawWhileTheStoreTakesNoWrite() {
    lead();
    store.ignoresWrites = true;
    node.election("ledger").withdraw();
  }

  @Test
  void theSessionIsRenewedBeforeWorkIsStopped() {
    lead();
    int renewals = store.writes.get(SESSION);
    node.election("ledger").withdraw();
    pass(20);
    assertEquals(List.of(EndReason.WITHDRAWN), revoked);
    assertEquals(List.of(renewals + 1), renewalsBefore);
    assertThat(node.election("ledger").leadership()).isEmpty();
  }

  @Test
  void oneRenewalCoversAllElectionsOfAClosingNode() {
    lead();
    node.election("second").campaign(Candidacy.plain(), working);
    pass(400);
    int renewals = store.writes.get(SESSION);
    node.closeAsync();
    pass(20);
    assertEquals(List.of(EndReason.CLOSED, EndReason.CLOSED), revoked);
    assertEquals(List.of(renewals + 1, renewals + 1), renewalsBefore);
  }

  /**
   * Otherwise a node that hands over many shards writes its session as often, and all others read
   * it.
   */
  @Test
  void aSessionThatWasJustRenewedIsNotRenewedAgain() {
    node.election("second").campaign(Candidacy.plain(), working);
    lead();
    node.election("ledger").withdraw();
    pass(20);
    int renewals = store.writes.get(SESSION);
    node.election("second").withdraw();
    pass(20);
    assertEquals(List.of(EndReason.WITHDRAWN, EndReason.WITHDRAWN), revoked);
    assertEquals(renewals, store.writes.get(SESSION));
  }

  @Test
  void aWriteOfAnotherNodeShowsAsWellThatTheStoreWorks() {
    lead();
    store.put(LEDGER, text(LEDGER));
    pass(20);
    int renewals = store.writes.get(SESSION);
    node.election("ledger").withdraw();
    pass(20);
    assertEquals(List.of(EndReason.WITHDRAWN), revoked);
    assertEquals(renewals, store.writes.get(SESSION));
  }

  @Test
  void workContinuesForALimitedTimeWithoutWrites() {
    withdrawWhileTheStoreTakesNoWrite();
    pass(200);
    assertEquals(List.of(), revoked);
    assertTrue(node.election("ledger").leadership().orElseThrow().isHeld());
    pass(100);
    assertEquals(List.of(EndReason.WITHDRAWN), revoked);
  }

  @Test
  void anEndDuringTheStartIsReportedOnce() {
    withdrawWhileTheStoreTakesNoWrite();
    pass(100);
    store.put(LEDGER, "primacy/1\nelection epoch=99 reborn=0ms\n");
    pass(20);
    assertEquals(List.of(EndReason.SUPERSEDED), revoked);
    pass(1_000);
    assertEquals(List.of(EndReason.SUPERSEDED), revoked);
  }

  @Test
  void workThatCouldNotBeginIsStoppedAtOnce() {
    fails = true;
    node.election("ledger").campaign(Candidacy.plain(), working);
    // The session is made and opened, the election made and claimed. Nothing lands after that.
    store.afterWrites.addAll(
        List.of(() -> {}, () -> {}, () -> {}, () -> store.ignoresWrites = true));
    pass(100);
    assertEquals(List.of(EndReason.CONTENDER_FAILED), revoked);
  }
}
