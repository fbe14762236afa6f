package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.SessionView;
import io.primacy.election.ShardGroup;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.sim.TestProvider;
import io.primacy.testing.LogCapture;
import java.time.Duration;
import java.util.List;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;

/** The lease of a leader follows the interruptions of its renewals. */
class AdaptiveLeaseTest extends ManualNodeFixture {

  private static final Duration SHORTEST = Duration.ofSeconds(1);
  private static final Duration LONGEST = Duration.ofSeconds(10);
  private static final RecordKey SESSION = new RecordKey("sessions", "a1");
  private static final String CALM_WEEK = " interruptions=40:604800000:0:0:604000000";

  private final Node adaptive = openAdaptive("a1");

  private Node openAdaptive(String name) {
    return Node.open(
        ElectionsConfig.builder()
            .node(name)
            .adaptiveLease(SHORTEST, LONGEST)
            .provider(new TestProvider(store))
            .build(),
        loop.environment(threadsThatStay));
  }

  @Test
  void theLeaseOfALeaderBecomesShortAndItsFailoverFast() {

    try (LogCapture lines = LogCapture.of(Level.ALL, "primacy.lease")) {
      leadAfterACalmWeek();
      assertEquals(
          List.of(
              "The lease changes from 10000 ms to 1000 ms: renewals were interrupted for at most"
                  + " 40 ms"),
          lines.messagesAllAt(Level.INFO));
    }
    Node next = openAdaptive("a2");
    next.election("ledger").campaign(Candidacy.plain(), nobody);
    pass(3_000);
    assertThat(text(new RecordKey("sessions", "a2"))).contains(" lease=10000ms");
    String election = text(new RecordKey("elections", "ledger"));
    assertThat(election).contains("node=a1 incarnation=").doesNotContain("=1000ms");

    store.writeFailure = new Exception("thrown by a test");
    pass(1_100); // The leader cannot renew its session any more.
    assertThat(adaptive.election("ledger").leadership()).isEmpty();
    store.writeFailure = null;
    pass(1_500);
    assertTrue(leads(adaptive) != leads(next), "one of them leads");
  }

  @Test
  void anInterruptionLengthensTheLeaseAtOnce() {
    leadAfterACalmWeek();
    store.ignoresWrites = true;
    pass(500);
    store.ignoresWrites = false;
    pass(2_000);
    SessionView session = adaptive.session();
    assertTrue(leads(adaptive));
    long longest = session.interruptions().longest().toMillis();
    assertThat(longest).as(session.toString()).isGreaterThanOrEqualTo(350).isLessThan(1_000);
    assertEquals(Math.max(1_000, 3 * longest), session.lease().toMillis(), session.toString());
  }

  @Test
  void theLeaseIsLongAgainAfterTheLeadership() {
    leadAfterACalmWeek();
    adaptive.election("ledger").withdraw();
    pass(1_000);
    assertEquals(LONGEST, adaptive.session().lease());
    assertThat(text(SESSION)).contains(" lease=10000ms");
  }

  /** A node that does not lead renews its session seldom, so it notices little by itself. */
  @Test
  void theNextLeaderKnowsWhatACrashedOneHasLearned() {
    RecordKey ofCrashed = new RecordKey("sessions", "a0");
    putSession("a0", "open");
    store.put(ofCrashed, text(ofCrashed).strip() + " interruptions=600:604800000:0:0:604000000\n");
    store.put(
        new RecordKey("elections", "ledger"),
        "primacy/1\nelection epoch=1 reborn=0ms\nholder node=a0 incarnation=3 lease=4000ms\n"
            + candidate("a0", 1));
    adaptive.election("ledger").campaign(Candidacy.plain(), nobody);

    pass(20_000);

    assertTrue(leads(adaptive));
    assertEquals(Duration.ofMillis(1_800), adaptive.session().lease());
    assertThat(text(SESSION)).contains(" interruptions=600:6048");
  }

  /** A losing session would move all shards of the node. */
  @Test
  void shardGroupsNeedAFixedLease() {
    IllegalStateException refused =
        assertThrows(
            IllegalStateException.class,
            () -> adaptive.shards(ShardGroup.numbered("flows", 2), shard -> idle));
    assertEquals(
        "Shard group 'flows' needs a fixed lease, because a lost session moves all shards of a"
            + " node: replace primacy.election.timing.lease = auto by a length, for example 10s.",
        refused.getMessage());
  }

  private void leadAfterACalmWeek() {
    putSession("a1", "closed");
    store.put(SESSION, text(SESSION).strip() + CALM_WEEK + "\n");
    adaptive.election("ledger").campaign(Candidacy.plain(), nobody);
    pass(100);
    assertEquals(LONGEST, adaptive.session().lease());
    pass(15_000);
    assertTrue(leads(adaptive));
    assertEquals(SHORTEST, adaptive.session().lease());
  }

  private static boolean leads(Node node) {
    return node.election("ledger").leadership().isPresent();
  }
}
