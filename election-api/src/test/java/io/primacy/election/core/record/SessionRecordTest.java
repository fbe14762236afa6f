package io.primacy.election.core.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Application;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the text format of session records, and that reading and rewriting one loses nothing. */
class SessionRecordTest {

  @Test
  void aSessionIsTextThatPeopleCanRead() throws UnreadableRecordException {
    SessionRecord session = new SessionRecord(3, 2, "5eed", 17, 10_000, true);
    String text =
        "primacy/1\nsession incarnation=3 floor=2 run=5eed sequence=17 lease=10000ms state=open\n";
    assertEquals(text, new String(session.encode(), UTF_8));
    assertEquals(session, SessionRecord.decode(text.getBytes(UTF_8)));
    SessionRecord closed = new SessionRecord(3, 2, "5eed", 17, 10_000, false);
    assertEquals(closed, SessionRecord.decode(closed.encode()));
    SessionRecord fresh = SessionRecord.fresh(500);
    assertEquals(fresh, SessionRecord.decode(fresh.encode()));
  }

  @Test
  void valuesOfALaterVersionStayWhenASessionIsClosedOrRenewed() throws UnreadableRecordException {
    String later =
        """
        primacy/1
        session incarnation=3 floor=2 run=5eed sequence=17 lease=9ms state=open site=east
        seal colour=red
        """;
    SessionRecord session = SessionRecord.decode(later.getBytes(UTF_8));
    assertEquals(later, new String(session.encode(), UTF_8));
    assertEquals(
        later.replace("=open", "=closed"), new String(session.closedFor(3).encode(), UTF_8));
  }

  @Test
  void aSessionStaysWritableWhateverALaterVersionAdded() throws UnreadableRecordException {
    String own =
        "primacy/1\nsession incarnation=3 floor=2 run=5eed sequence=17 lease=9ms state=open\n";
    for (String text : List.of("é".repeat(30_000), "x".repeat(65_400))) {
      SessionRecord session =
          SessionRecord.decode((own + "seal text=" + text + "\n").getBytes(UTF_8));

      SessionRecord next = SessionRecord.decode(session.withNote("at", "1".repeat(60)).encode());

      assertEquals(17, next.sequence());
    }
  }

  @Test
  void everySessionRecordContainsItsTime() throws UnreadableRecordException {
    SessionRecord session = new SessionRecord(3, 2, "5eed", 17, 9, true).withNote("at", "1700");
    assertEquals(OptionalLong.of(1700), SessionRecord.decode(session.encode()).writtenAt());
    assertEquals(OptionalLong.of(1800), session.withNote("at", "1800").writtenAt());
    assertEquals(OptionalLong.empty(), SessionRecord.fresh(9).writtenAt());
    assertEquals(OptionalLong.empty(), SessionRecord.fresh(9).withNote("at", "x").writtenAt());
  }

  @Test
  void aSessionNamesTheApplicationOfTheProcessThatWroteIt() throws UnreadableRecordException {
    Application portal = new Application("Customer Portal", Set.of("north"));
    SessionRecord session =
        new SessionRecord(3, 2, "5eed", 17, 9, true).writtenBy("", Optional.of(portal));

    SessionRecord read = SessionRecord.decode(session.encode());

    assertEquals(Optional.of(portal), read.application());
    assertEquals(Optional.of(portal), read.closedFor(3).application());
    assertEquals(Optional.empty(), read.writtenBy("", Optional.empty()).application());
    Application shop = new Application("shop", Set.of());
    assertEquals(Optional.of(shop), read.writtenBy("", Optional.of(shop)).application());
    Application either = new Application("shop", Set.of("app", "public"));
    assertEquals(Optional.of(either), read.writtenBy("", Optional.of(either)).application());
  }

  /** A stored session can have the notes of a previous process. */
  @Test
  void anApplicationLeftInTheRecordByAnotherRunIsIgnored() throws UnreadableRecordException {
    Application portal = new Application("portal", Set.of("north"));
    SessionRecord session =
        new SessionRecord(3, 2, "5eed", 17, 9, true).writtenBy("4711@a", Optional.of(portal));
    String text = new String(session.encode(), UTF_8);

    SessionRecord next =
        SessionRecord.decode(text.replace(" run=5eed", " run=beef").getBytes(UTF_8));

    assertEquals(Optional.empty(), next.application());
    assertEquals(Optional.empty(), next.process());
  }

  @Test
  @Tag("no-pit")
  void aWrittenRecordIsReadUnchanged() throws UnreadableRecordException {
    Random random = new Random(7);
    for (int i = 0; i < 2_000; i++) {
      SessionRecord session =
          new SessionRecord(
              random.nextInt(9),
              random.nextInt(9),
              Long.toHexString(random.nextLong()),
              random.nextLong() >>> 2,
              1 + random.nextInt(99_999),
              random.nextBoolean());
      assertEquals(session, SessionRecord.decode(session.encode()));
    }
  }
}
