package io.primacy.election.service.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the status page and the actuator get during an incident, in simulated time. */
class SnapshotCacheTest {

  private static final Duration LEASE = SimulatedStore.LEASE;
  private static final Duration POLL = Duration.ofMillis(250);
  private static final String PROBLEM = "the store (simulated) does not answer n1";

  private final VirtualTime time = VirtualTime.seeded(7);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Elections elections = store.elections("n1");
  private final SnapshotCache cache =
      new SnapshotCache(
          elections,
          List.of("ledger"),
          elections.operations()::elections,
          clock(),
          time.time()::nanoTime);

  private Clock clock() {
    InstantSource source = () -> Instant.ofEpochMilli(elections.wallMillis());
    return source.withZone(ZoneOffset.UTC);
  }

  /* Only a candidate has a session. "serve" has none, and must notice the outage from its reads. */
  @ParameterizedTest
  @CsvSource({"7, true", "17, true", "60, true", "7, false", "17, false", "60, false"})
  void anOutageIsNamedWithinALeaseAndFreshDataFollowsItsEnd(int seconds, boolean isCandidate) {
    lead(isCandidate ? elections : store.elections("n2"), "ledger");
    pollUntil(LEASE, document -> document.containsKey("status"));

    store.stop();
    Duration took =
        pollUntil(LEASE.dividedBy(2), document -> PROBLEM.equals(document.get("problem")));
    for (; took.toSeconds() < seconds; took = took.plus(POLL)) {
      assertThat(poll()).containsEntry("problem", PROBLEM);
    }

    store.start();
    pollUntil(Duration.ofSeconds(5), document -> document.get("problem") == null);
    for (int i = 0; i < 20; i++) {
      Map<String, Object> document = poll();
      assertThat(document).containsEntry("problem", null).containsEntry("refresh_ms", 1_000L);
      assertThat((long) document.get("age_ms")).isLessThan(2_000);
    }
  }

  @Test
  void aStallThatIsTooShortForAnOutageDoesNotDelayLaterReadsEither() {
    lead(elections, "ledger");
    store.holdRequests();
    cache.refresh();
    time.advance(Duration.ofSeconds(2));
    store.releaseRequests();
    pollUntil(LEASE, document -> document.containsKey("status"));
    assertThat((long) cache.document().get("refresh_ms")).isLessThan(2_000);
  }

  /* The actuator refreshes, and waits for a second. */
  @Test
  void theFirstRequestAfterAnIdlePeriodNamesTheStore() {
    lead(elections, "ledger");
    pollUntil(LEASE, document -> document.containsKey("status"));
    store.stop();
    time.advance(LEASE.dividedBy(2));
    cache.refresh();
    time.advance(Duration.ofSeconds(1));
    assertThat(cache.document()).containsEntry("problem", PROBLEM);
  }

  @Test
  void aStoreThatIsAlwaysSlowIsStillShown() {
    lead(store.elections("n2"), "ledger");
    store.delay("n1", LEASE.dividedBy(8).plusMillis(200));
    pollUntil(LEASE.multipliedBy(6), document -> document.containsKey("status"));
  }

  @Test
  void theElectionOfANodeThatDiesRightAfterItsStartIsShownWithoutALeader() {
    lead(elections, "ledger");
    lead(store.elections("n2"), "audit");
    store.disconnect("n2");
    pollUntil(
        LEASE.plusSeconds(2),
        document ->
            electionsIn(document).stream()
                .anyMatch(each ->
                    each.get("election").equals("audit")
                        && each.get("leader_state").equals("silent")
                        && each.get("needs_leader").equals(true)));
  }

  @Test
  @Tag("slow")
  void aThousandElectionsOfAnotherNodeAreShownAndStayYoungerThanALease() {
    Elections other = store.elections("n2");
    IntStream.range(0, 1_000).forEach(i -> other.election("e" + i).campaign(Candidacy.plain()));
    store.delay("n1", Duration.ofMillis(2));
    pollUntil(LEASE, document -> electionsIn(document).size() == 1_001);
    for (int i = 0; i < 60; i++) {
      Map<String, Object> document = poll();
      assertThat(document.get("problem")).isNull();
      assertThat((long) document.get("age_ms")).isLessThan(LEASE.toMillis());
    }
  }

  @ParameterizedTest
  @CsvSource({"100, 300", "1000, 3000", "2000, 3000", "5000, 5000"})
  void thePauseShrinksToKeepTheDataCurrentButLastsAtLeastAsLongAsARead(long read, long pause) {
    assertThat(SnapshotCache.pauseAfter(Duration.ofMillis(read), Duration.ofSeconds(9)))
        .hasMillis(pause);
  }

  private void lead(Elections node, String election) {
    node.election(election).campaign(Candidacy.plain());
    assertThat(time.runUntil(() -> node.election(election).leadership().isPresent(), LEASE))
        .isTrue();
  }

  private Map<String, Object> poll() {
    time.advance(POLL);
    return cache.document();
  }

  /** Polls as the page does, and returns how long it took. */
  private Duration pollUntil(Duration limit, Predicate<Map<String, Object>> wanted) {
    Duration took = POLL;
    while (!wanted.test(poll())) {
      took = took.plus(POLL);
      assertThat(took).isLessThanOrEqualTo(limit);
    }
    return took;
  }

  private static List<Map<?, ?>> electionsIn(Map<String, Object> document) {
    return document.get("status") instanceof Map<?, ?> status
        ? ((List<?>) status.get("elections")).stream().<Map<?, ?>>map(Map.class::cast).toList()
        : List.of();
  }
}
