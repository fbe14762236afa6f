package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.SessionView.State;
import io.primacy.election.core.session.Session;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.testing.LogCapture;
import java.util.Collections;
import java.util.List;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A second process with the same node name waits, and does not disturb the running process. */
class SameNodeTwiceTest extends ManualNodeFixture {

  private static final RecordKey SESSION = new RecordKey("sessions", "n1");
  private static final long LEASE = 4_000;
  private static final String OTHER = "run=other";

  private LogCapture log;
  private int written;

  @AfterEach
  void stopListening() {
    log.close();
  }

  @BeforeEach
  void letTheOtherRun() {
    log = LogCapture.of(Level.SEVERE, Session.class);
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    for (int i = 0; i < 8; i++) {
      other("open");
      pass(1_000);
    }
    assertEquals(State.REFUSED, node.session().state());
  }

  @Test
  void anErrorNamesTheOtherProcessAtOnceAndEveryMinute() {
    String error =
        "Node n1 cannot open its session: another process runs as this node (4711@host-a,"
            + " incarnation 3); this one takes over when that one ends. If both should run, give"
            + " one of them another primacy.election.node";
    assertEquals(List.of(error), log.messages());
    for (int i = 0; i < 120; i++) {
      other("open");
      pass(1_000);
    }
    assertEquals(Collections.nCopies(3, error), log.messages());
  }

  @Test
  void theFirstRenewalOfTheOtherIsReported() {
    log.clear();
    Node second = open("n1");
    second.election("ledger").campaign(Candidacy.plain(), nobody);
    pass(500);
    assertEquals(List.of(), log.messages(), "the other one may be dead");
    other("open");
    pass(200);
    assertEquals(1, log.messages().size(), log.messages().toString());
    assertEquals(State.REFUSED, second.session().state());
  }

  private void other(String state) {
    written++;
    write(written, state);
  }

  private void write(int sequence, String state) {
    store.put(
        SESSION,
        "primacy/1\nsession incarnation=3 floor=2 run=other sequence="
            + sequence
            + " lease=4000ms state="
            + state
            + " process=4711@host-a process-run=other\n");
  }

  @Test
  void theWaitingProcessTakesOverSoonAfterTheOtherClosesItsSession() {
    other("closed");
    pass(1_100); // It looks as often as it would renew.
    assertThat(node.election("ledger").leadership()).isPresent();
    assertThat(text(SESSION)).doesNotContain(OTHER);
  }

  @Test
  void theWaitingProcessTakesOverWhenTheOtherIsSilentForItsLease() {
    pass(LEASE - 1_200);
    assertThat(text(SESSION)).as("the other one may still lead").contains(OTHER);
    pass(1_500);
    assertThat(node.election("ledger").leadership()).isPresent();
  }

  @Test
  void theOtherProcessHasTimeToReturnWhenItsSessionWasClosed() {
    pass(1_000); // It has read the last renewal.
    write(written, "closed");
    pass(2_000);
    assertThat(text(SESSION)).contains(OTHER);
    other("open");
    pass(1_000);
    assertEquals(State.REFUSED, node.session().state());
  }

  @Test
  void theOtherProcessHasTimeToReturnWhenItsSessionWasDeleted() {
    store.deleteWithoutHint(SESSION);
    pass(2_000);
    assertThat(store.find(SESSION)).isEmpty();
    other("open");
    pass(1_000);
    assertEquals(State.REFUSED, node.session().state());
  }

  @Test
  void theOtherProcessHasTimeToReturnAfterAnOutage() {
    store.silent = true;
    pass(3 * LEASE);
    store.silent = false;
    pass(2_000);
    assertThat(text(SESSION)).as("the other one had no chance to renew either").contains(OTHER);
    pass(5_000);
    assertThat(node.election("ledger").leadership()).as("the other one did not return").isPresent();
  }
}
