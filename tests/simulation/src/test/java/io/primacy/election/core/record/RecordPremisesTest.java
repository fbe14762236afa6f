package io.primacy.election.core.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Actor;
import io.primacy.election.core.record.ElectionRecord.Holder;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the safety argument assumes of records and their text; see docs/internals/audit.md. */
class RecordPremisesTest {

  private static final String HEAD = "election epoch=7 reborn=0ms\n";
  private static final String HOLDER = "holder node=n1 incarnation=5 lease=8000ms\n";
  private static final String CANDIDATE =
      "candidate node=n2 incarnation=3 lease=4000ms priority=0 eligible=true arrival=1\n";
  private static final String ELECTION = "primacy/1\n" + HEAD + HOLDER + CANDIDATE;
  private static final SessionRecord SESSION = new SessionRecord(5, 2, "run", 9, 8_000, true);

  @Test
  void anAmbiguousElectionIsUnreadable() {
    assertUnreadable(ELECTION + HEAD.replace("7", "6"));
    assertUnreadable(ELECTION + HOLDER.replace("n1", "n2"));
    assertUnreadable(ELECTION + CANDIDATE.replace("4000", "100"));
    assertUnreadable(ELECTION.replace(HEAD, ""));
    assertUnreadable(ELECTION.replace("primacy/1", "primacy/2"));
  }

  @Test
  void aDamagedLeaderDoesNotCountAsAnotherOrNone() {
    assertUnreadable(ELECTION.replace("node=n1", "node=-"));
    assertUnreadable(ELECTION.replace("node=n1", "node=n/1"));
    assertUnreadable(ELECTION.replace("node=n1", "node=n 1"));
    assertUnreadable(ELECTION.replace("node=n1", "node=n%3"));
    assertUnreadable(ELECTION.replace(" lease=8000ms", ""));
    assertUnreadable(ELECTION.replace("incarnation=5", "incarnation=-5"));
  }

  @Test
  void indentationDoesNotHideTheLeader() throws UnreadableRecordException {
    assertEquals(decode(ELECTION), decode(ELECTION.replace("holder", "\tholder")));
  }

  @Test
  void aLeaseThatWouldShortenTheWaitIsUnreadable() {
    assertUnreadable(ELECTION.replace("8000ms", "8000"));
    assertUnreadable(ELECTION.replace("8000ms", "0ms"));
    assertUnreadable(ELECTION.replace("8000ms", Long.MAX_VALUE + "ms"));
  }

  @Test
  void anUnknownStateDoesNotCountAsClosed() {
    String text = new String(SESSION.encode(), UTF_8).replace("state=open", "state=draining");
    assertThrows(UnreadableRecordException.class, () -> SessionRecord.decode(text.getBytes(UTF_8)));
  }

  @Test
  void aTokenThatCouldOverflowIsNeitherReadNorWritten() {
    assertUnreadable(ELECTION.replace("epoch=7", "epoch=" + Line.MAX_COUNT));
    assertUnreadable(ELECTION.replace("epoch=7", "epoch=" + Long.MAX_VALUE));
    assertFalse(
        ElectionRecord.EMPTY
            .with(draft -> draft.epoch = Line.MAX_COUNT)
            .mayReplace(Optional.empty()));
  }

  @Test
  void aRetiredElectionKeepsItsLeader() throws UnreadableRecordException {
    assertEquals(
        Optional.of(new Holder("n1", 5, 8_000)),
        decode(ELECTION).retired(new Actor("alice", "a test")).holder());
  }

  @Test
  void aRecoveredElectionHasNoLeaderAndAHigherEpoch() throws UnreadableRecordException {
    ElectionRecord recovered = decode(ELECTION).recovered(500, 1);
    assertEquals(Optional.empty(), recovered.holder());
    assertEquals(500, recovered.epoch());
  }

  @Test
  void aRecoveredSessionConfirmsNoWriteAndMustCheckInAgain() {
    SessionRecord checkedIn = SESSION.withCheckIn("first").withNothingMissing("first");
    assertTrue(checkedIn.hasCheckedIn("first"));
    assertFalse(checkedIn.hasCheckedIn("second"));
    assertEquals(new SessionRecord(500, 2, "run", 0, 8_000, true), checkedIn.recovered(500, true));
    assertEquals(5, SESSION.recovered(3, false).incarnation());
    assertEquals(SessionRecord.fresh(8_000), SessionRecord.fresh(8_000).recovered(500, false));
  }

  @Test
  void closingASessionNeverLowersItsIncarnation() {
    assertEquals(5, SESSION.closedFor(4).incarnation());
  }

  @Test
  void aFenceCoversNoIncarnationBeforeTheOneThatItNames() {
    assertEquals(new SessionRecord(5, 2, "run", 9, 8_000, false), SESSION.closedByOperator(0));
    assertEquals(new SessionRecord(5, 1, "run", 9, 8_000, false), SESSION.closedByOperator(1));
    assertEquals(new SessionRecord(6, 2, "run", 9, 8_000, false), SESSION.closedByOperator(6));
  }

  @Test
  void aSessionIsReadyOnlyForTheMoveThatItNames() {
    SessionRecord ready = SESSION.withReadinessFor(Optional.of("second"));
    assertTrue(ready.isReadyFor("second"));
    assertFalse(ready.isReadyFor("third"));
    assertEquals(SESSION, ready.withReadinessFor(Optional.empty()));
  }

  private static ElectionRecord decode(String text) throws UnreadableRecordException {
    return ElectionRecord.decode(text.getBytes(UTF_8));
  }

  private static void assertUnreadable(String text) {
    assertThrows(UnreadableRecordException.class, () -> decode(text), text);
  }
}
