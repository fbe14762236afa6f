package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Interruptions;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Every node measures for how long its renewals are interrupted, and remembers it. */
class InterruptionsOfRenewalsTest extends ManualNodeFixture {

  private static final RecordKey SESSION = new RecordKey("sessions", "n1");

  @Test
  void anInterruptionLastsFromTheTimeOfARenewalUntilOneIsConfirmed() {
    lead();
    assertThat(longest().toMillis()).as(longest().toString()).isLessThanOrEqualTo(20);
    store.readFailure = new Exception("thrown by a test");
    store.writeFailure = store.readFailure;
    pass(2_000); // A renewal is due after each second.
    store.readFailure = null;
    store.writeFailure = null;
    pass(3_000);

    assertBetween(950, longest(), 2_150);
    assertThat(node.election("ledger").leadership()).isPresent();
  }

  @Test
  void aPauseThatEndsTheSessionIsMeasuredToo() {
    lead();
    loop.freezeAfter(0, Duration.ofSeconds(5));
    pass(5_000);
    assertTrue(loop.hasFrozen());

    assertBetween(3_900, longest(), 5_200);
  }

  @Test
  void theNextProcessOfANodeAndTheOtherNodesKnowTheInterruption() {
    putSession("n1", "closed");
    store.put(SESSION, text(SESSION).strip() + " interruptions=900:3600000:0:0:3600000\n");
    lead();
    assertEquals(Duration.ofMillis(900), longest());
    assertThat(text(SESSION)).contains(" interruptions=900:36");

    Node other = open("n2");
    assertEquals(Interruptions.NONE, other.session().interruptions());
    other.election("ledger").campaign(Candidacy.plain(), nobody);
    pass(3_000);
    assertThat(other.election("ledger").leadership()).isEmpty();
    assertEquals(Duration.ofMillis(900), other.session().interruptions().longest());
  }

  private void lead() {
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    pass(10_000);
    assertThat(node.election("ledger").leadership()).isPresent();
  }

  private Duration longest() {
    return node.session().interruptions().longest();
  }

  private static void assertBetween(long least, Duration found, long most) {
    assertThat(found.toMillis()).as(found.toString()).isGreaterThanOrEqualTo(least);
    assertThat(found.toMillis()).as(found.toString()).isLessThanOrEqualTo(most);
  }
}
