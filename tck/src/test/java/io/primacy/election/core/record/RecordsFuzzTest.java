package io.primacy.election.core.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Directives.Directive;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.LeaderElection;
import io.primacy.election.Operations;
import io.primacy.election.Timing;
import io.primacy.election.core.record.ElectionRecord.Candidate;
import io.primacy.election.core.record.ElectionRecord.Cause;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.Settings;
import io.primacy.election.tck.internal.wire.Fuzzer;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Arbitrary bytes in the store either decode to a record within all limits or are refused, and
 * every record that a node derives from them is readable. This test is in the kit's module because
 * the fuzzer is.
 */
class RecordsFuzzTest {

  private static final String ELECTION =
      """
      primacy/1
      election epoch=7 reborn=0ms quorum=2
      holder node=n1 incarnation=41 lease=10000ms confirmed=false site=east
      candidate node=n1 incarnation=41 lease=10000ms priority=0 eligible=true arrival=1\
       attribute.zone=eu%20west/1 weight=3
      candidate node=n2 incarnation=12 lease=10000ms priority=5 eligible=false arrival=2
      pause node=- by=alice@db1 reason=patch%20day at=1700000000000 until=1700000060000 ticket=7
      priority node=n2 priority=-7 by=bob reason=slow%20disk at=1
      prefer node=n1 by=bob reason=big at=2
      drain node=n2 by=bob reason=disk at=3 ticket=8
      lifted kind=drain node=n1 by=bob reason=disk at=5 ticket=9
      lifted kind=muzzle node=n2 by=b reason=c at=3 until=never
      request id=5eed want=handover target=n2 cool-down=0ms by=bob reason=disk at=4 urgent=yes
      answer id=abc outcome=HANDED_OVER hint=tomorrow
      failback at=1700000000500
      transition token=6 node=- from=n2 cause=release at=1700000000000
      transition token=7 node=n1 cause=handover at=1700000001000 gap=12ms by=alice\
       reason=patch%20day digest=77
      quota most=2
      seal
      """;

  private static final String FRESH = "primacy/1\nelection epoch=0 reborn=10000ms\n";

  private static final String SESSION =
      "primacy/1\nsession incarnation=3 floor=2 run=5eed sequence=17 lease=10000ms state=open\n";

  private static final String LATER_SESSION =
      """
      primacy/1
      session incarnation=0 floor=0 run=- sequence=0 lease=9ms state=closed at=1700 site=east
      seal colour=%f0%9f%98%80
      """;

  /** What this version may change in a value, because it knows what it means. */
  private static final Set<String> KNOWN =
      Set.of(
          "epoch",
          "reborn",
          "node",
          "incarnation",
          "lease",
          "confirmed",
          "priority",
          "eligible",
          "arrival",
          "by",
          "reason",
          "at",
          "until",
          "kind",
          "id",
          "want",
          "target",
          "cool-down",
          "outcome",
          "token",
          "from",
          "cause",
          "gap",
          "floor",
          "run",
          "sequence",
          "state");

  private static final RecordKey LEDGER = new RecordKey("elections", "ledger");
  private static final RecordKey N1 = new RecordKey("sessions", "n1");

  private static final Contender NOBODY = Contender.withoutWork();

  private static final Candidate N7 = new Candidate("n7", 5, 10_000, 0, true, 0, Map.of());

  @Test
  void electionsAreWithinLimitsOrRefusedAndStayReadable() throws InterruptedException {
    Fuzzer.ofTexts(ELECTION, FRESH, SESSION).run(RecordsFuzzTest::requireSoundElection);
  }

  @Test
  void aRecordWithThousandsOfValuesNeedsLittleMemory() throws InterruptedException {
    StringBuilder text = new StringBuilder(FRESH);
    for (int i = 0; i < 1_500; i++) {
      text.append("failback at=").append(i % 30).append(" ticket=8\n");
    }
    Fuzzer.ofTexts(text.toString()).run(RecordsFuzzTest::requireSoundElection);
  }

  @Test
  void sessionsAreWithinLimitsOrRefusedAndStayReadable() throws InterruptedException {
    Fuzzer.ofTexts(SESSION, LATER_SESSION, FRESH).run(RecordsFuzzTest::requireSoundSession);
  }

  @Test
  void nodesSurviveArbitraryRecordsAndWriteOnlyReadableOnes() throws InterruptedException {
    Fuzzer.ofTexts(ELECTION, FRESH, SESSION, LATER_SESSION)
        .run(RecordsFuzzTest::requireWorkingNodes);
  }

  @Test
  void aRecordWithThousandsOfLinesNeedsLittleMemory() throws InterruptedException {
    String words = "s\n".repeat(32_000);
    String values = "s a=\n".repeat(12_800);
    Fuzzer fuzzer =
        Fuzzer.ofTexts(
            FRESH + words, FRESH + values, LATER_SESSION + words, LATER_SESSION + values);
    fuzzer.run(RecordsFuzzTest::requireSoundElection);
    fuzzer.run(RecordsFuzzTest::requireWorkingNodes);
  }

  private static void requireWorkingNodes(byte[] bytes) throws UnreadableRecordException {
    VirtualTime time = VirtualTime.seeded(1);
    SimulatedStore store = SimulatedStore.in(time);
    ElectionBackend records = store.open(context(time));
    records.write(LEDGER, 0, bytes);
    records.write(N1, 0, bytes);
    time.advance(Duration.ofSeconds(1));
    List<LeaderElection> elections = new ArrayList<>();
    for (String node : List.of("n1", "n2")) {
      elections.add(store.elections(node).election("ledger"));
    }
    elections.forEach(election -> election.campaign(Candidacy.plain(), NOBODY));
    time.advance(Duration.ofSeconds(30));

    for (RecordKey key : List.of(LEDGER, N1)) {
      StoredRecord found = read(records, key, time);
      assertThat(found.version()).as(() -> "written without a pause: " + found).isLessThan(100);
      if (!Arrays.equals(bytes, found.value())) {
        Object readable =
            key.equals(N1)
                ? SessionRecord.decode(found.value())
                : ElectionRecord.decode(found.value());
        assertNotNull(readable);
      }
      store.deleteRecord("default", key);
    }
    time.advance(Duration.ofSeconds(1));
    Operations operator = store.elections("operator").operations();
    for (Directive each : lastingDirectives(bytes)) {
      operator.clear("ledger", each.kind(), each.node(), each.by());
    }
    assertTrue(
        time.runUntil(
            () -> elections.stream().anyMatch(each -> each.leadership().isPresent()),
            Duration.ofHours(1)),
        "nobody leads after an operator has deleted the record");
  }

  /* Damage can yield a valid drain of n1 or a pause of hours. Both rightly survive a deletion. */
  private static List<Directive> lastingDirectives(byte[] bytes) {
    return ElectionRecord.FORMAT.decoder().tryDecode(bytes).stream()
        .flatMap(record -> record.directives().all().stream())
        .filter(each ->
            switch (each.kind()) {
              case DRAIN -> each.node().equals(Optional.of("n1"));
              case PAUSE ->
                  each.until().orElseThrow() - each.setAt() > Duration.ofMinutes(30).toMillis();
              default -> false;
            })
        .toList();
  }

  private static StoredRecord read(ElectionBackend records, RecordKey key, VirtualTime time) {
    var found = records.read(key).toCompletableFuture();
    time.advance(Duration.ofSeconds(1));
    return found.join().orElseThrow();
  }

  private static BackendContext context(VirtualTime time) {
    Settings none = Settings.check("", List.of(), Map.of(), new ArrayList<>());
    return new BackendContext(
        "default", "fuzz", none, Duration.ofSeconds(1), SimulatedStore.LEASE, time);
  }

  private static void requireSoundElection(byte[] bytes) throws UnreadableRecordException {
    ElectionRecord read;
    try {
      read = ElectionRecord.decode(bytes);
    } catch (UnreadableRecordException refused) {
      return;
    }
    byte[] written = read.encode();
    assertEquals(inOrder(read), ElectionRecord.decode(written));
    assertArrayEquals(written, ElectionRecord.decode(written).encode());
    assertEquals(unknown(bytes), unknown(written));
    requireLimits(read);
    for (ElectionRecord next : successors(read)) {
      if (next.mayReplace(Optional.of(read))) {
        ElectionRecord.decode(next.encode());
      }
    }
  }

  private static void requireSoundSession(byte[] bytes) throws UnreadableRecordException {
    SessionRecord read;
    try {
      read = SessionRecord.decode(bytes);
    } catch (UnreadableRecordException refused) {
      return;
    }
    byte[] written = read.encode();
    SessionRecord again = SessionRecord.decode(written);
    if (bytes.length < StoredRecord.MAX_BYTES / 4 || !again.unknownLines().isEmpty()) {
      assertEquals(read, again);
      assertEquals(unknown(bytes), unknown(written));
    }
    assertArrayEquals(written, again.encode());
    requireCount(read.incarnation());
    requireCount(read.firstIncarnation());
    requireCount(read.sequence());
    requireLease(read.leaseMillis(), 1);
    SessionRecord.decode(read.closedFor(read.incarnation()).encode());
    SessionRecord.decode(read.withNote("fenced-by", "x".repeat(60)).encode());
  }

  private static void requireLimits(ElectionRecord read) {
    requireCount(read.epoch());
    requireLease(read.recreationWaitMillis(), 0);
    read.holder().ifPresent(holder -> requireLease(holder.leaseMillis(), 1));
    read.candidates().forEach(entry -> requireLease(entry.leaseMillis(), 1));
    read.directives().all().stream()
        .filter(directive -> directive.kind() == Directive.Kind.PAUSE)
        .forEach(pause -> {
          long length = Math.subtractExact(pause.until().orElseThrow(), pause.setAt());
          assertThat(length)
              .as("" + pause)
              .isGreaterThan(0)
              .isLessThanOrEqualTo(Directive.LONGEST_PAUSE.toMillis());
        });
    read.request()
        .ifPresent(asked ->
            assertThat(asked.coolDownMillis())
                .as("" + asked)
                .isLessThanOrEqualTo(HandoverRequest.MAX_COOL_DOWN.toMillis()));
  }

  private static void requireCount(long count) {
    assertThat(count).isGreaterThanOrEqualTo(0).isLessThanOrEqualTo(Line.MAX_COUNT);
  }

  private static void requireLease(long millis, long least) {
    assertThat(millis)
        .isGreaterThanOrEqualTo(least)
        .isLessThanOrEqualTo(Timing.LONGEST_LEASE.toMillis());
  }

  /** What nodes and operators turn a record into. */
  private static List<ElectionRecord> successors(ElectionRecord read) {
    ElectionRecord joined = read.withCandidate(N7);
    Cause cause = new Cause(Cause.CLAIM, Optional.empty(), 1);
    List<ElectionRecord> next = new ArrayList<>();
    next.add(read);
    next.add(joined);
    long epoch = read.epoch() + 1;
    if (epoch < Line.MAX_COUNT) { // Else an operator has to replace the record.
      next.add(joined.claimedBy(N7, epoch, cause));
      next.add(joined.transferredTo(N7, epoch, cause, HandoverOutcome.HANDED_OVER));
    }
    next.add(read.confirmed());
    next.add(read.released(cause));
    next.add(read.recreated(10_000));
    next.add(read.withoutCandidate("n1"));
    return next;
  }

  /* Candidates are written in the order in which they lead. */
  private static ElectionRecord inOrder(ElectionRecord record) {
    return record.with(draft -> draft.candidates = record.inPrecedence());
  }

  /** The lines and values that only a later version understands, in no particular order. */
  private static List<String> unknown(byte[] bytes) throws UnreadableRecordException {
    List<String> found = new ArrayList<>();
    for (Line line : Line.decode(bytes)) {
      for (Map.Entry<String, String> value : line.values().entrySet()) {
        if (!KNOWN.contains(value.getKey())) {
          found.add(line.word() + " " + value);
        }
      }
    }
    found.sort(null);
    return found;
  }
}
