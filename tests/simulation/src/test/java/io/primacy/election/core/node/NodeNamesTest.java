package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Leadership;
import io.primacy.election.SessionView.State;
import io.primacy.election.Timing;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.sim.TestProvider;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how a node picks a free name when only the name of its application is configured. */
class NodeNamesTest extends ManualNodeFixture {

  private final Node pod =
      Node.open(
          ElectionsConfig.builder()
              .application("pay")
              .timing(Timing.ofLease(Duration.ofSeconds(4)))
              .provider(new TestProvider(store))
              .build(),
          loop.environment(threadsThatStay));

  private static RecordKey session(int number) {
    return new RecordKey("sessions", "pay-" + number);
  }

  private void other(int number, String state) {
    store.put(
        session(number),
        "primacy/1\nsession incarnation=3 floor=2 run=other"
            + number
            + " sequence="
            + ++sequence
            + " lease=4000ms state="
            + state
            + "\n");
  }

  private void campaign() {
    pod.election("ledger").campaign(Candidacy.plain());
  }

  private void assertRuns(String name) {
    assertEquals(List.of(State.OPEN, name), List.of(pod.session().state(), pod.node()));
  }

  @Test
  void theFirstProcessCreatesTheFirstName() {
    assertEquals("pay", pod.node());
    pass(100);
    assertThat(store.lastVersion()).as("only candidates need a session").isZero();
    campaign();
    pass(100);
    assertRuns("pay-1");
    assertEquals("pay-1", pod.election("ledger").view().orElseThrow().leader().get().node());
  }

  @Test
  void theLowestClosedSessionIsOpenedAgain() {
    other(1, "open");
    other(2, "closed");
    other(3, "closed");
    campaign();
    pass(100);
    assertRuns("pay-2");
    assertThat(text(session(2))).contains("incarnation=4");
  }

  private void openSessions(int count) {
    IntStream.rangeClosed(1, count).forEach(number -> other(number, "open"));
  }

  @Test
  void eightSessionsAreSkippedAtOnceAndClosedAfterAFullLease() {
    openSessions(8);
    campaign();
    pass(100);
    assertRuns("pay-9");
    pass(3_900);
    assertThat(text(session(1))).contains("state=open");
    pass(1_000);
    IntStream.rangeClosed(1, 8)
        .forEach(number -> assertThat(text(session(number))).contains("state=closed"));
  }

  @Test
  void aSkippedSessionThatIsRenewedStaysOpen() {
    other(1, "open");
    campaign();
    for (int i = 0; i < 5; i++) {
      pass(3_900);
      assertThat(text(session(1))).contains("state=open");
      other(1, "open");
    }
    assertRuns("pay-2");
  }

  @Test
  void aSkippedSessionIsClosedDespiteALateRenewalAndAnOutage() {
    other(1, "open");
    other(2, "closed");
    campaign();
    pass(100);
    other(1, "open");
    store.silent = true;
    pass(12_000);
    store.silent = false;
    pass(20_000);
    assertThat(text(session(1))).contains("state=closed");
  }

  @Test
  void renewedSessionsDoNotCountAsSkipped() {
    openSessions(10);
    campaign();
    pass(500);
    other(1, "open");
    pass(1_000);
    assertEquals(State.OPENING, pod.session().state(), "nine may be dead");
    assertEquals("looking for a free node name", pod.session().detail());
    other(2, "open");
    pass(500);
    assertRuns("pay-11");
  }

  @Test
  void aCrashLoopWaitsForALeaseAndThenFreesAllNames() {
    openSessions(9);
    campaign();
    pass(3_900);
    assertEquals(State.OPENING, pod.session().state());
    pass(1_000);
    assertRuns("pay-1");
    assertThat(store.find(session(10))).isEmpty();
    assertThat(text(session(9))).contains("state=closed");
  }

  @Test
  void sessionsDoNotCountAsExpiredBecauseOfAStoreOutage() {
    openSessions(9);
    campaign();
    pass(1_000);
    store.silent = true;
    pass(12_000);
    store.silent = false;
    pass(2_000);
    assertEquals(State.OPENING, pod.session().state(), "the other one had no chance to renew");
    other(1, "open");
    pass(500);
    assertRuns("pay-10");
  }

  @Test
  void theLoserOfARaceTakesTheNextName() {
    other(1, "closed");
    store.beforeWrites.add(() -> other(1, "open"));
    campaign();
    pass(500);
    assertRuns("pay-2");
  }

  @Test
  void aDamagedRecordIsLeftAlone() {
    store.put(session(1), "something else");
    campaign();
    pass(500);
    assertRuns("pay-2");
    assertEquals("something else", text(session(1)));
  }

  @Test
  void aProcessWhoseNameWasTakenWhileItWasSilentTakesAnother() {
    campaign();
    pass(100);
    assertRuns("pay-1");
    Leadership held = pod.election("ledger").leadership().orElseThrow();
    other(1, "open");
    pass(1_500); // The next renewal finds it.
    assertFalse(held.isHeld());
    assertRuns("pay-2");
    assertThat(text(session(1))).contains("run=other1");
  }

  @Test
  void anOrderlyEndClosesTheSession() {
    campaign();
    pass(100);
    pod.closeAsync();
    pass(100);
    assertThat(text(session(1))).contains("state=closed");
  }

  @Test
  void closingTheNodeStopsTheSearchForAName() {
    openSessions(9);
    campaign();
    pass(100);
    pod.closeAsync();
    pass(10_000);
    assertThat(text(session(1))).contains("run=other1");
  }
}
