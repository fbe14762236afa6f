package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.FencingToken;
import io.primacy.election.LeaderElection;
import io.primacy.election.core.election.Participation;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.testing.LogCapture;
import java.util.Optional;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;

/** Somebody writes back an old copy of a record, which gets a new version. */
class OldRecordTest extends ManualNodeFixture {

  private static final RecordKey LEDGER = new RecordKey("elections", "ledger");
  private static final RecordKey SESSION = new RecordKey("sessions", "n1");

  private final LeaderElection ledger = node.election("ledger");

  private long lead(LeaderElection election) {
    election.campaign(Candidacy.plain(), nobody);
    pass(100);
    return token(election);
  }

  private static long token(LeaderElection election) {
    return election.leadership().orElseThrow().token().value();
  }

  private void withdraw() {
    ledger.withdraw();
    pass(100);
  }

  @Test
  void aNodeThatStartsLaterDoesNotRepeatAToken() {
    lead(ledger);
    withdraw();
    String backup = text(LEDGER);
    long lost = lead(ledger);
    withdraw();

    store.put(LEDGER, backup);

    assertThat(lead(open("n2").election("ledger"))).isGreaterThan(lost);
  }

  @Test
  void aNewProcessDoesNotTakeTheOldLeaderOfItsNameForItself() {
    store.put(
        SESSION,
        "primacy/1\nsession incarnation=2 floor=2 run=a sequence=1 lease=4000ms state=closed\n");
    String closed = text(SESSION);
    store.put(SESSION, closed);
    store.put(SESSION, closed);
    store.put(
        LEDGER,
        "primacy/1\nelection epoch=3 reborn=0ms\nholder node=n1 incarnation=3 lease=4000ms\n");

    assertThat(lead(ledger)).isGreaterThan(3);
  }

  @Test
  void aNodeThatSawTheLostEpochWarnsOnceAndWaitsForItsLeader() {
    lead(ledger);
    String backup = text(LEDGER);
    withdraw();
    long lost = lead(ledger);

    LogCapture log = LogCapture.of(Level.ALL, Participation.class);
    try (log) {
      store.put(LEDGER, backup);
      pass(4_000);
      assertEquals(Optional.empty(), ledger.leadership());
      pass(2_000);
    }

    assertThat(token(ledger)).isGreaterThan(lost);
    assertThat(log.messagesAllAt(Level.WARNING)).hasSize(1);
    assertThat(log.messagesAllAt(Level.WARNING).get(0)).contains("went back from token " + lost);
  }

  @Test
  void aNodeRestoresAnEpochThatAResourceHadRaisedAboveTheVersions() {
    lead(ledger);
    String backup = text(LEDGER);
    LeaderElection other = open("n2").election("ledger");
    other.raiseAbove(new FencingToken(1_000_000));
    withdraw();
    long lost = lead(other);
    ledger.campaign(Candidacy.plain(), nobody);
    other.withdraw();
    pass(2_000);

    store.put(LEDGER, backup);
    pass(6_000);

    assertThat(token(ledger)).isGreaterThan(lost);
  }
}
