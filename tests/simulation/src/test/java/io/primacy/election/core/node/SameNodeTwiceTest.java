package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.SessionView.State;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a process does while another one runs as the same node, and must not be disturbed. */
class SameNodeTwiceTest extends ManualNodeFixture {

  private static final RecordKey SESSION = new RecordKey("sessions", "n1");
  private static final long LEASE = 4_000;
  private static final String OTHER = "run=other";

  private final Logger logger = Logger.getLogger(Session.class.getName());
  private final List<String> errors = new ArrayList<>();
  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord line) {
          if (line.getLevel().equals(Level.SEVERE)) {
            errors.add(line.getMessage());
          }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };
  private int written;

  @AfterEach
  void stopListening() {
    logger.removeHandler(handler);
    logger.setLevel(null);
  }

  @BeforeEach
  void letTheOtherRun() {
    logger.addHandler(handler);
    logger.setLevel(Level.SEVERE); // Most tests of this module run without a log.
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
            + " one of them another election.node";
    assertEquals(List.of(error), errors);
    for (int i = 0; i < 120; i++) {
      other("open");
      pass(1_000);
    }
    assertEquals(Collections.nCopies(3, error), errors);
  }

  @Test
  void theFirstRenewalOfTheOtherIsReported() {
    errors.clear();
    Node second = open("n1");
    second.election("ledger").campaign(Candidacy.plain(), nobody);
    pass(500);
    assertEquals(List.of(), errors, "the other one may be dead");
    other("open");
    pass(200);
    assertEquals(1, errors.size(), errors.toString());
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
  void itTakesOverSoonAfterTheOtherHasClosedItsSession() {
    other("closed");
    pass(1_100); // It looks as often as it would renew.
    assertThat(node.election("ledger").leadership()).isPresent();
    assertThat(text(SESSION)).doesNotContain(OTHER);
  }

  @Test
  void itTakesOverWhenTheOtherHasBeenSilentForItsLease() {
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
