package io.primacy.election.tck.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Leadership;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.testing.Seeds;
import io.primacy.testing.ShiftInFailures;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store that answers late is not taken for one that does not answer. */
@ExtendWith(ShiftInFailures.class)
class SlowStoreTest {

  private static final Duration LEASE = SimulatedStore.LEASE;
  private static final Duration SHORTEST = Duration.ofSeconds(1);

  private final VirtualTime time = VirtualTime.seeded(Seeds.shifted(7));
  private final SimulatedStore store = SimulatedStore.in(time);

  @Test
  void aLeaderStaysAndIsReplacedWhileEachCallTakesAThirdOfTheLease() {
    Leadership first = leadership(campaign(store.elections("n1")));
    Elections second = campaign(store.elections("n2"));
    slowDown("n1", LEASE);
    slowDown("n2", LEASE);
    time.advance(LEASE.multipliedBy(10));
    assertTrue(first.isHeld());

    store.freeze("n1", Duration.ofDays(1));
    Leadership next = leadership(second);
    time.advance(LEASE.multipliedBy(10));
    assertTrue(next.isHeld());
  }

  @Test
  void aNodeThatStartsOnASlowStoreLeads() {
    Elections node = store.elections("n1");
    slowDown("n1", LEASE);
    Leadership first = leadership(campaign(node));
    time.advance(LEASE.multipliedBy(10));
    assertTrue(first.isHeld());
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 30, 120})
  void aShortLeaseSurvivesStallsAndLostRequestsWhateverTheLongestOneIs(int longestSeconds) {
    for (int phase = 0; phase < 250; phase += 50) {
      Leadership stalled = withShortLease("stalled" + phase, longestSeconds, phase);
      store.holdRequests();
      time.advance(Duration.ofMillis(700));
      store.releaseRequests();
      time.advance(Duration.ofSeconds(2));
      assertTrue(stalled.isHeld(), "stalled in phase " + phase);
      store.freeze("stalled" + phase, Duration.ofDays(1));

      Leadership cut = withShortLease("cut" + phase, longestSeconds, phase);
      store.loseRequests("cut" + phase);
      time.advance(Duration.ofMillis(550));
      store.reconnect("cut" + phase);
      time.advance(Duration.ofSeconds(2));
      assertTrue(cut.isHeld(), "cut off in phase " + phase);
      store.freeze("cut" + phase, Duration.ofDays(1));
    }
  }

  @Test
  void aShortLeaseSurvivesCallsThatTakeAThirdOfItAndThenGrows() {
    Leadership leadership = withShortLease("n1", 30, 0);
    slowDown("n1", SHORTEST);
    time.advance(LEASE);
    assertTrue(leadership.isHeld());
    assertThat(leadership.remaining()).isGreaterThan(SHORTEST);
  }

  private void slowDown(String node, Duration lease) {
    store.delay(node, lease.dividedBy(6)); // In each direction.
  }

  /** A leader of its own election that remembers a calm week. */
  private Leadership withShortLease(String name, int longestSeconds, int phaseMillis) {
    Duration longest = Duration.ofSeconds(longestSeconds);
    ElectionsConfig config =
        ElectionsConfig.builder()
            .node(name)
            .namespace(name)
            .provider(store)
            .adaptiveLease(SHORTEST, longest)
            .build();
    try (ElectionBackend direct = store.open(config.backendContext(time))) {
      String session =
          "primacy/1\nsession incarnation=0 floor=0 run=- sequence=0 lease=10000ms state=closed"
              + " interruptions=40:604800000:0:0:604000000\n";
      direct.write(new RecordKey("sessions", name), 0, session.getBytes(StandardCharsets.UTF_8));
      time.advance(Duration.ofMillis(50));
    }
    Elections node = campaign(Elections.open(config, store.machine(name)));
    Leadership leadership = leadership(node);
    time.advance(longest.multipliedBy(3).dividedBy(2).plusMillis(phaseMillis));
    assertEquals(SHORTEST, node.session().lease());
    return leadership;
  }

  private static Elections campaign(Elections node) {
    node.election("ledger").campaign(Candidacy.plain());
    return node;
  }

  private Leadership leadership(Elections node) {
    assertTrue(
        time.runUntil(
            () -> node.election("ledger").leadership().isPresent(), LEASE.multipliedBy(3)),
        () -> node.session().toString());
    return node.election("ledger").leadership().orElseThrow();
  }
}
