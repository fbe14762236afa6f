package io.primacy.election.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.DatabaseConfig.Role;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two sites, each with a node and a database server. The work fails while no server is writable.
 */
@Tag("slow")
class FollowedDatabaseTest {

  private static final List<String> SITES = List.of("north", "south");

  private final VirtualTime time = VirtualTime.seeded(1);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Map<String, Elections> nodes = new HashMap<>();
  private final List<String> starts = new ArrayList<>();
  private final Set<String> failing = new HashSet<>();
  private String primary = "north";

  @Test
  void theLeaderFollowsEachSwitchoverAlthoughBothNodesFail() {
    SITES.forEach(this::start);
    for (String site : List.of("south", "north", "south", "north")) {
      switchOverTo(site);
      assertThat(leader()).isNotEqualTo(site);

      pass(70);

      assertThat(leader()).isEqualTo(site);
      pass(60);
    }
  }

  @Test
  void theLeaderFollowsIfItsQueryFailsLongAfterTheSwitchover() {
    start("south");
    primary = "south";
    start("north");
    pass(70);

    failLeader();
    assertThat(leader()).isEqualTo("north");

    pass(45);
    assertThat(leader()).isEqualTo("south");
  }

  @Test
  void aFailureLongAfterASwitchoverSuspendsFailback() {
    SITES.forEach(this::start);
    switchOverTo("south");
    pass(200);

    failLeader();

    pass(300);
    assertThat(leader()).isEqualTo("north");
  }

  @Test
  void aBrokenNodeDoesNotTakeOverEachTimeThatItsServerReturns() {
    failing.add("south");
    SITES.forEach(this::start);

    for (int flap = 0; flap < 6; flap++) {
      primary = "south";
      pass(70);
      primary = "north";
      pass(20);
    }

    assertThat(Collections.frequency(starts, "south")).isEqualTo(2);
  }

  @Test
  void theFirstAnswerAfterAStartExcusesNoFailure() {
    failing.add("north");
    SITES.forEach(this::start);
    pass(60);
    starts.clear();

    pass(300);

    assertThat(starts).isEmpty();
    assertThat(nodes.get("south").election("ledger").view().orElseThrow().transitions())
        .isNotEmpty()
        .noneMatch(change -> change.cause().equals("failback"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "unreachable", "north and south"})
  void noElectionHasALeaderUnlessExactlyOneServerIsWritable(String primaries) {
    start("north");
    assertThat(leader()).isEqualTo("north");

    primary = primaries;
    pass(20);

    assertThat(leader()).isEqualTo("nobody");
    assertThat(nodes.get("north").election("reports").leadership()).isEmpty();

    primary = "north";
    pass(20);

    assertThat(leader()).isEqualTo("north");
    assertThat(nodes.get("north").election("reports").leadership()).isPresent();
  }

  /* The node at that site takes over too early, so the other one ends up leading. */
  private void switchOverTo(String site) {
    primary = "";
    failing.add(site);
    failLeader();
    pass(5);
    failing.clear();
    primary = site;
  }

  private void failLeader() {
    Elections node = nodes.get(leader());
    FencingToken token = node.election("ledger").leadership().orElseThrow().token();
    Internals.election(node, "ledger").orElseThrow().fail(token, "no primary");
    pass(1);
  }

  private void start(String site) {
    Elections elections = store.elections(site);
    nodes.put(site, elections);
    List<DatabaseConfig.Server> servers =
        SITES.stream()
            .map(each -> new DatabaseConfig.Server(each, each.equals(site), limit -> role(each)))
            .toList();
    ElectionService.builder(elections)
        .environment(time)
        .candidate(
            "ledger", Candidacy.plain().withFailback(new Failback(Duration.ofSeconds(30), 12)))
        .candidate(
            "reports", Candidacy.plain().withFailback(new Failback(Duration.ofSeconds(30), 12)))
        .contender("ledger", work(site))
        .database(
            new DatabaseConfig(
                servers,
                new Schedule(Duration.ofSeconds(1), Duration.ofSeconds(1), 10, 2),
                100,
                Set.of()))
        .build()
        .start();
    pass(3);
  }

  private Role role(String site) throws IOException {
    if (primary.equals("unreachable")) {
      throw new IOException("connection refused");
    }
    return primary.contains(site) ? Role.PRIMARY : Role.STANDBY;
  }

  private Contender work(String site) {
    return new Contender() {
      @Override
      public void granted(Leadership leadership) throws IOException {
        starts.add(site);
        if (failing.contains(site)) {
          throw new IOException("cannot write");
        }
      }

      @Override
      public void revoked(Leadership leadership, EndReason reason) {}
    };
  }

  private void pass(int seconds) {
    time.advance(Duration.ofSeconds(seconds));
  }

  private String leader() {
    return nodes.keySet().stream()
        .filter(site -> nodes.get(site).election("ledger").leadership().isPresent())
        .findFirst()
        .orElse("nobody");
  }
}
