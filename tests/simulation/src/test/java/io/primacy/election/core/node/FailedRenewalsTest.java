package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.core.session.Session;
import io.primacy.election.core.store.StoreFailures;
import io.primacy.election.spi.BackendException;
import io.primacy.testing.LogCapture;
import java.util.List;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The log and the status say why renewals fail, even if the store still answers reads. */
class FailedRenewalsTest extends ManualNodeFixture {

  private static final String NOT_WRITTEN = "The record sessions/n1 cannot be written: ";

  private LogCapture failures;
  private LogCapture losses;

  @BeforeEach
  void lead() {
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    pass(2_100);
    failures = LogCapture.of(Level.ALL, StoreFailures.class);
    losses = LogCapture.of(Level.ALL, Session.class);
  }

  @AfterEach
  void stopRecording() {
    failures.close();
    losses.close();
  }

  @Test
  void theErrorOfTheStoreIsLoggedOnceAndExplainsTheLostSession() {
    store.writeFailure = new BackendException("the webhook timed out");
    pass(10_000);

    String cause = NOT_WRITTEN + "the webhook timed out";
    assertEquals(List.of(cause), failures.messagesAllAt(Level.WARNING));
    assertEquals(1, losses.messagesAllAt(Level.WARNING).size());
    assertThat(losses.messagesAllAt(Level.WARNING).get(0)).endsWith(cause);
    assertThat(node.session().detail()).contains(cause);

    store.writeFailure = null;
    pass(1_000);
    assertEquals("", node.session().detail());
  }

  @Test
  void writesWithoutAnAnswerExplainTheLostSession() {
    store.ignoresWrites = true;
    pass(4_000);

    assertEquals(1, losses.messagesAllAt(Level.WARNING).size());
    assertThat(losses.messagesAllAt(Level.WARNING).get(0)).contains(NOT_WRITTEN);
    assertThat(losses.messagesAllAt(Level.WARNING).get(0)).contains("did not answer within");
  }
}
