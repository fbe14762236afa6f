package io.primacy.election.core.locks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.primacy.election.core.locks.LockRules.ClaimRequest;
import io.primacy.election.core.locks.LockRules.Claimant;
import io.primacy.election.core.locks.LockRules.Decision;
import io.primacy.election.core.locks.LockRules.QueuePosition;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.Line;
import io.primacy.election.core.safety.LockSafety;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LockRulesTest {

  private static final Claimant ME = new Claimant(new Holder("n1", 10, 5000), 11, true);

  private static ClaimRequest request(long request, String... keys) {
    return new ClaimRequest(request, List.of(keys), "flow " + request, 99);
  }

  private static Decision decide(LockRecord record, Set<Holder> gone, List<ClaimRequest> requests) {
    return new LockRules(LockSafety.CHECKS, record, 50, ME, gone).decide(requests, Set.of());
  }

  @Test
  void oneWriteRemovesAndAppendsClaimsAndKeepsWhatALaterVersionWrote() throws Exception {
    String stored =
        """
        primacy/1
        lock key=a node=n3 session=30 lease=5000ms request=1 token=40 at=1 owner=dead
        lock key=b node=n2 session=20 lease=5000ms request=1 token=41 at=2 owner=alive mode=new
        lock key=c node=n1 session=10 lease=5000ms generation=11 request=1 token=42 at=3 owner=done
        lock key=d node=n1 session=10 lease=5000ms request=2 token=43 at=4 owner=doubtful
        lock key=e node=n1 session=10 lease=5000ms generation=11 request=3 token=44 at=5 owner=held
        lock key=b node=n1 session=10 lease=5000ms generation=11 request=4 token=45 at=6 owner=waits
        future x=1
        """;

    Decision decision =
        decide(
            LockRecord.decode(stored.getBytes(UTF_8)),
            Set.of(new Holder("n3", 30, 5000)),
            List.of(
                request(3, "e"),
                request(4, "b"),
                request(5, "e", "f"),
                request(6, "f"),
                request(7, "c")));

    assertThat(new String(decision.next().encode(), UTF_8))
        .isEqualTo(
            """
            primacy/1
            lock key=b node=n2 session=20 lease=5000ms request=1 token=41 at=2 owner=alive mode=new
            lock key=e node=n1 session=10 lease=5000ms generation=11 request=3 token=44 at=5 owner=held
            lock key=b node=n1 session=10 lease=5000ms generation=11 request=4 token=45 at=6 owner=waits
            lock key=c node=n1 session=10 lease=5000ms generation=11 request=7 token=50 at=99 owner=flow%207
            lost node=n3 generation=30
            lost node=n1 generation=10
            future x=1
            """);
    assertThat(decision.positions())
        .containsOnly(
            entry(3L, new QueuePosition.First(44)),
            entry(4L, new QueuePosition.Behind(Set.of(new Holder("n2", 20, 5000)))),
            entry(5L, new QueuePosition.BehindOwn()),
            entry(6L, new QueuePosition.BehindOwn()),
            entry(7L, new QueuePosition.WritePending()));
  }

  @Test
  void anExpiredRequestClaimsKeysOnlyIfItIsFirstInLine() {
    Holder alive = new Holder("n2", 20, 5000);
    Holder dead = new Holder("n3", 30, 5000);
    List<ClaimRequest> requests =
        List.of(
            request(1, "a", "b"),
            request(2, "c"),
            request(3, "d"),
            request(4, "e", "f"),
            request(5, "f"));
    List<LockRecord.Claim> claims = new ArrayList<>(request(1, "b", "e").claims(alive, 20, 40));
    claims.addAll(request(1, "c").claims(dead, 30, 41));
    requests.subList(0, 3).forEach(own -> claims.addAll(own.claims(ME.holder(), 11, 42)));

    Decision decision =
        new LockRules(
                LockSafety.CHECKS,
                new LockRecord(claims, Map.of(), List.of()),
                50,
                ME,
                Set.of(dead))
            .decide(requests, Set.of(1L, 2L, 3L, 4L, 5L));

    assertThat(decision.next().claims())
        .extracting(claim -> claim.holder().node() + ":" + claim.key())
        .containsExactly("n2:b", "n2:e", "n1:c", "n1:d", "n1:f");
    assertThat(decision.positions())
        .contains(
            entry(3L, new QueuePosition.First(42)),
            entry(4L, new QueuePosition.Blocked(Set.of(alive))));
  }

  /* Every process numbers its requests from 1. */
  @Test
  void aRequestNeitherTakesNorRemovesTheClaimOfAnotherSessionWithItsNumber() {
    Holder predecessor = new Holder("n1", 5, 5000);
    Holder waiter = new Holder("n2", 20, 5000);
    ClaimRequest request = request(1, "a", "b");
    List<LockRecord.Claim> others = new ArrayList<>(request(1, "a").claims(predecessor, 5, 40));
    others.addAll(request(1, "a").claims(waiter, 20, 41));
    List<LockRecord.Claim> claims = new ArrayList<>(others);
    claims.addAll(request.claims(ME.holder(), 11, 42));

    Decision decision =
        new LockRules(
                LockSafety.CHECKS, new LockRecord(claims, Map.of(), List.of()), 50, ME, Set.of())
            .decide(List.of(request), Set.of(1L));

    assertThat(decision.next().claims()).isEqualTo(others);
    assertThat(decision.positions())
        .containsOnly(entry(1L, new QueuePosition.Behind(Set.of(predecessor, waiter))));
  }

  /* A full record drops its first line. The generation of n4 happens to equal that of n1. */
  @Test
  void aLostNodeKeepsItsHighestGenerationAndMovesToTheEnd() throws Exception {
    String stored =
        """
        primacy/1
        lock key=a node=n3 session=30 lease=5000ms request=1 token=40 at=1 owner=dead
        lock key=b node=n4 session=7 lease=5000ms generation=11 request=1 token=41 at=1 owner=dead
        lost node=n4 generation=8
        lost node=n3 generation=31
        lost node=n6 generation=1
        lost node=n5 generation=2
        """;
    Set<Holder> gone = Set.of(new Holder("n3", 30, 5000), new Holder("n4", 7, 5000));

    assertThat(decide(LockRecord.decode(stored.getBytes(UTF_8)), gone, List.of()).next().lost())
        .containsExactly(entry("n6", 1L), entry("n5", 2L), entry("n3", 31L), entry("n4", 11L));
  }

  @Test
  void theFullestRecordFitsIntoEveryStore() {
    List<LockRecord.Claim> dead = new ArrayList<>();
    for (int i = 0; i <= LockRules.MAX_LOST_ENTRIES; i++) {
      Holder holder = new Holder("%0120d".formatted(i), Line.MAX_COUNT, 5000);
      dead.addAll(request(1, "a").claims(holder, Line.MAX_COUNT, 1));
    }
    Set<Holder> gone = dead.stream().map(LockRecord.Claim::holder).collect(Collectors.toSet());
    List<ClaimRequest> requests =
        IntStream.range(0, 1000).mapToObj(i -> request(i, "\u20ac" + i)).toList();

    Decision decision = decide(new LockRecord(dead, Map.of(), List.of()), gone, requests);

    assertThat(decision.next().encode().length)
        .isBetween(LockRules.MAX_CLAIM_BYTES, StoredRecord.MAX_BYTES);
    assertThat(decision.next().lost())
        .hasSize(LockRules.MAX_LOST_ENTRIES)
        .doesNotContainKey(dead.get(0).holder().node());
    assertThat(decision.positions()).containsEntry(999L, new QueuePosition.BucketFull());
  }
}
