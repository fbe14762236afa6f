package io.primacy.ledger;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Adds the tests for brokers whose listeners Primacy starts and stops. */
abstract class ListenerTests extends RecipeTests {

  /** A listener with {@code @LeaderOnly}. */
  abstract Style annotated();

  @Test
  void aStandbyTakesNoMessages() throws Exception {
    lease = LONG_LEASE;
    gate.open();
    Application leader = start("n1", annotated());
    await("n1 leads").until(leader.leadership()::isHeld);
    Application standby = start("n2", annotated());

    broker().send(destination, MESSAGES);

    assertThat(bookedInTheEnd()).containsExactlyElementsOf(MESSAGES);
    assertThat(standby.container().isRunning()).isFalse();
  }

  @Test
  void aDeploymentBooksEachMessageOnce() throws Exception {
    deployDuringAMessage(annotated());
  }

  @Test
  void aLostLeaseLeavesTheMessagesForTheNextLeader() throws Exception {
    loseLeaseDuringAMessage(annotated());
  }

  @Test
  void messagesStayWithTheBrokerIfTheListenerIsFirstToNotice() throws Exception {
    loseLeaseUnnoticed(annotated());
  }

  @Test
  void theListenerResumesWhenItsInstanceLeadsAgain() throws Exception {
    Application leader = startBusyLeader(annotated());

    store.loseLeadershipNow("n1");
    gate.open();

    assertThat(bookedInTheEnd()).containsAll(MESSAGES);
    assertThat(leader.container().isRunning()).isTrue();
  }
}
