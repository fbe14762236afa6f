package io.primacy.election.tck.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Leadership;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.testing.Seeds;
import io.primacy.testing.ShiftInFailures;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Instances that are killed neither stay in the record nor keep the living ones from leading. */
@ExtendWith(ShiftInFailures.class)
class DeadCandidatesTest {

  private static final Duration LEASE = SimulatedStore.LEASE;
  private static final RecordKey LEDGER = new RecordKey("elections", "ledger");

  private final VirtualTime time = VirtualTime.seeded(Seeds.shifted(7));
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Map<String, Elections> running = new LinkedHashMap<>();
  private final Logger peers = Logger.getLogger("io.primacy.election.core.session.Peers");

  @BeforeEach
  void doNotLogEachClosedSession() {
    peers.setLevel(Level.WARNING);
  }

  @AfterEach
  void logAgain() {
    peers.setLevel(null);
  }

  @Test
  void deadCandidatesBehindManyLiveOnesAreRemoved() {
    comeAndDie(20, 40);
  }

  @Test
  @Tag("soak")
  void twoThousandDeadCandidatesBehindTwoHundredLiveOnesAreRemoved() {
    comeAndDie(200, 2_000);
  }

  private void comeAndDie(int living, int dying) {
    for (int i = 0; i < living; i++) {
      start("living-" + i, Candidacy.plain());
      time.advance(Duration.ofMillis(20));
    }
    Leadership first = leadership().orElseThrow();
    for (int i = 0; i < dying; i++) {
      start("dying-" + i, Candidacy.plain());
      time.advance(Duration.ofMillis(200));
      // Five die in a second, and each stays for a little more than a lease.
      assertThat(listed().size())
          .as(() -> listed().size() + " candidates")
          .isLessThanOrEqualTo(living + 60);
      kill("dying-" + i);
    }
    time.advance(LEASE.plusSeconds(2));
    assertEquals(running.keySet(), listed());
    assertTrue(first.isHeld());

    for (int i = 0; i < 20; i++) { // A rolling update.
      start("updated-" + i, Candidacy.plain());
      running.remove("living-" + i).closeAsync();
      requireLeaderWithin(Duration.ofMillis(250));
      time.advance(Duration.ofMillis(500));
    }
  }

  @Test
  @Tag("slow")
  void newInstancesLeadAndCleanUpARecordThatIsFullOfDeadOnes() {
    StringBuilder full = new StringBuilder("primacy/1\nelection epoch=1 reborn=0ms\n");
    full.append("holder node=dead-0 incarnation=3 lease=10000ms\n");
    for (int i = 0; full.length() < StoredRecord.MAX_BYTES - 200; i++) {
      full.append("candidate node=dead-" + i + " incarnation=3 lease=10000ms priority=0")
          .append(" eligible=true arrival=" + i + "\n");
    }
    store.write("default", LEDGER, 0, full.toString().getBytes(StandardCharsets.UTF_8));
    Candidacy described = Candidacy.plain().withAttributes(Map.of("image", "i".repeat(200)));
    List.of("new-1", "new-2", "new-3").forEach(name -> start(name, described));

    requireLeaderWithin(LEASE.multipliedBy(2));
    Leadership first = leadership().orElseThrow();
    time.advance(LEASE.plusSeconds(2));
    assertEquals(running.keySet(), listed());
    assertTrue(first.isHeld());
  }

  @Test
  void prioritiesStillDecideBehindManyDeadOnes() {
    for (int i = 0; i < 30; i++) {
      start("dying-" + i, Candidacy.plain().withPriority(9));
      time.advance(Duration.ofMillis(20));
    }
    start("worse", Candidacy.plain());
    start("better", Candidacy.plain().withPriority(1));
    time.advance(LEASE);
    store.delay("better", Duration.ofMillis(50));
    List.copyOf(running.keySet()).subList(0, 30).forEach(this::kill);

    requireLeaderWithin(LEASE.plusSeconds(5));
    assertThat(running.get("better").election("ledger").leadership()).isPresent();
  }

  @Test
  void anAdaptiveLeaseCountsAllCandidates() {
    ElectionsConfig config =
        ElectionsConfig.builder()
            .node("leader")
            .provider(store)
            .adaptiveLease(Duration.ofSeconds(1), LEASE)
            .build();
    String calmWeek =
        "primacy/1\nsession incarnation=0 floor=0 run=- sequence=0 lease=10000ms state=closed"
            + " interruptions=40:604800000:0:0:604000000\n";
    store.write(
        "default",
        new RecordKey("sessions", "leader"),
        0,
        calmWeek.getBytes(StandardCharsets.UTF_8));
    Elections leader = Elections.open(config, store.machine("leader"));
    leader.election("ledger").campaign(Candidacy.plain());
    for (int i = 1; i < 30; i++) {
      time.advance(Duration.ofMillis(100));
      start("standby-" + i, Candidacy.plain());
    }
    time.advance(LEASE.multipliedBy(2));
    assertEquals(Duration.ofMillis(25).multipliedBy(4 * 30), leader.session().lease());
  }

  private void start(String name, Candidacy candidacy) {
    Elections node = store.elections(name);
    node.election("ledger").campaign(candidacy);
    running.put(name, node);
  }

  private void kill(String name) {
    store.freeze(name, Duration.ofDays(1_000));
    running.remove(name);
  }

  private Set<String> listed() {
    return running
        .values()
        .iterator()
        .next()
        .election("ledger")
        .view()
        .orElseThrow()
        .candidates()
        .stream()
        .map(Candidate::node)
        .collect(Collectors.toSet());
  }

  private Optional<Leadership> leadership() {
    return running.values().stream()
        .flatMap(node -> node.election("ledger").leadership().stream())
        .findFirst();
  }

  private void requireLeaderWithin(Duration limit) {
    assertTrue(time.runUntil(() -> leadership().isPresent(), limit), "no leader within " + limit);
  }
}
