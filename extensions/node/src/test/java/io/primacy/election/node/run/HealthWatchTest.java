package io.primacy.election.node.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Elections;
import io.primacy.election.node.config.CandidacyConfig;
import io.primacy.election.node.console.NodeEvent;
import io.primacy.election.node.console.NodeEvents;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What checks and databases do to elections: two whole nodes in virtual time. */
class HealthWatchTest {

  private static final Duration SOON = Duration.ofSeconds(60);
  private static final Schedule RHYTHM =
      new Schedule(Duration.ofSeconds(1), Duration.ofSeconds(1), 3, 2);
  private static final Failback GIVES_WAY = Failback.after(Duration.ofSeconds(2));

  private enum Place {
    FIRST,
    SECOND
  }

  private final VirtualTime time = VirtualTime.seeded(5);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Map<String, DatabaseConfig.Role> databases = new HashMap<>();
  private final Map<Place, Node> nodes = new EnumMap<>(Place.class);

  /** A node, whose one check says what the test wants. */
  private final class Node {

    private final Elections elections;
    private final List<NodeEvent> events = new ArrayList<>();
    private volatile HealthCheck.Result verdict = HealthCheck.Result.healthy("");

    Node(
        String name,
        Optional<DatabaseConfig> database,
        List<CandidacyConfig> stands,
        Set<String> about) {
      elections = store.elections(name);
      NamedCheck own = new NamedCheck("flows", about, RHYTHM, limit -> verdict);
      NodeProcess.start(
          InProcess.node(elections, stands, database, Set.of(own), events::add, time), events::add);
    }

    boolean leads(String election) {
      return elections.election(election).leadership().isPresent();
    }

    Map<String, String> attributes(String election) {
      return elections
          .election(election)
          .view()
          .orElseThrow()
          .candidate(elections.node())
          .orElseThrow()
          .attributes();
    }
  }

  @AfterEach
  void close() {
    nodes.values().forEach(node -> node.elections.closeAsync());
    time.advance(SOON);
    store.close();
  }

  @Test
  void aNodeWithoutAHealthyAnswerDoesNotLead() {
    Node first = plain(Place.FIRST, Set.of());
    first.verdict = HealthCheck.Result.unhealthy("stand still");

    time.advance(SOON);

    assertFalse(first.leads("ledger"));
    assertEquals(Map.of("health", "flows: stand still"), first.attributes("ledger"));
    assertEquals(NodeEvents.checkPending("flows", "no answer yet"), first.events.get(1));
    first.verdict = HealthCheck.Result.healthy("");
    assertTrue(time.runUntil(() -> first.leads("ledger"), SOON));
    assertEquals(Map.of(), first.attributes("ledger"));
  }

  @Test
  void anUnhealthyLeaderHandsOverAndBecomesAStandby() {
    Node first = plain(Place.FIRST, Set.of());
    assertTrue(time.runUntil(() -> first.leads("ledger"), SOON));
    Node second = plain(Place.SECOND, Set.of());
    time.advance(SOON);

    first.verdict = HealthCheck.Result.unhealthy("stand still");

    Duration promised =
        RHYTHM.every().multipliedBy(RHYTHM.fall()).plus(RHYTHM.timeout()).plusSeconds(1);
    assertTrue(time.runUntil(() -> second.leads("ledger"), promised), () -> "" + first.events);
    assertFalse(first.leads("ledger"));
    first.verdict = HealthCheck.Result.healthy("");
    time.advance(SOON);
    assertTrue(second.leads("ledger"));
    assertEquals(Map.of(), first.attributes("ledger"));
  }

  @Test
  void aCheckOfOneElectionLeavesOthersAlone() {
    Node first = plain(Place.FIRST, Set.of("ledger"));
    first.verdict = HealthCheck.Result.unhealthy("stand still");

    time.advance(SOON);

    assertFalse(first.leads("ledger"));
    assertTrue(first.leads("reports"));
  }

  @Test
  void aCheckOfAnElectionThatIsNotConfiguredIsRefused() {
    ConfigurationException refused =
        assertThrows(ConfigurationException.class, () -> plain(Place.FIRST, Set.of("legder")));
    assertEquals(
        List.of(
            "Health check 'flows' belongs to election 'legder', in which this node is not a"
                + " candidate. Candidate in: ledger, reports."),
        refused.problems());
  }

  @Test
  void theLeaderFollowsTheWritableDatabase() {
    databases.put("pg1", DatabaseConfig.Role.PRIMARY);
    databases.put("pg2", DatabaseConfig.Role.STANDBY);
    Node first = beside(Place.FIRST, "pg1");
    Node second = beside(Place.SECOND, "pg2");
    assertTrue(time.runUntil(() -> first.leads("ledger"), SOON));
    time.advance(SOON);
    assertTrue(first.leads("ledger"));
    assertEquals(Map.of("boost", "database+100"), first.attributes("ledger"));

    databases.put("pg1", DatabaseConfig.Role.STANDBY);
    databases.put("pg2", DatabaseConfig.Role.PRIMARY);

    assertTrue(time.runUntil(() -> second.leads("ledger"), SOON), () -> "" + first.events);
    assertThat(second.events).contains(NodeEvents.nearDatabase(true, 100));
    assertEquals(Map.of(), first.attributes("ledger"));
  }

  @Test
  void nobodyLeadsWhileNoDatabaseIsWritable() {
    databases.put("pg1", DatabaseConfig.Role.PRIMARY);
    databases.put("pg2", DatabaseConfig.Role.STANDBY);
    Node first = beside(Place.FIRST, "pg1");
    Node second = beside(Place.SECOND, "pg2");
    time.advance(SOON);
    assertTrue(first.leads("ledger"));

    databases.put("pg1", DatabaseConfig.Role.UNREACHABLE);
    time.advance(SOON);

    assertFalse(first.leads("ledger"));
    assertFalse(second.leads("ledger"));
    assertEquals(
        "database: no server is writable: pg1 unreachable (refused), pg2 standby",
        second.attributes("ledger").get("health"));
    boolean reports = first.leads("reports") || second.leads("reports");
    assertTrue(reports, "the section names ledger only");

    databases.put("pg2", DatabaseConfig.Role.PRIMARY);
    assertTrue(time.runUntil(() -> second.leads("ledger"), SOON));
  }

  @Test
  void aDatabaseThatFlapsMovesNobody() {
    databases.put("pg1", DatabaseConfig.Role.PRIMARY);
    databases.put("pg2", DatabaseConfig.Role.STANDBY);
    Node first = beside(Place.FIRST, "pg1");
    beside(Place.SECOND, "pg2");
    time.advance(SOON);
    int before = first.events.size();

    for (int i = 0; i < 100; i++) {
      databases.put(
          "pg1", i % 3 == 0 ? DatabaseConfig.Role.PRIMARY : DatabaseConfig.Role.UNREACHABLE);
      time.advance(Duration.ofSeconds(1));
    }

    assertTrue(first.leads("ledger"));
    assertEquals(before, first.events.size(), () -> "" + first.events);
  }

  private Node plain(Place place, Set<String> about) {
    List<CandidacyConfig> stands =
        List.of(
            new CandidacyConfig("ledger", Candidacy.plain()),
            new CandidacyConfig("reports", Candidacy.plain()));
    return node(place, Optional.empty(), stands, about);
  }

  private Node beside(Place place, String near) {
    List<DatabaseConfig.Server> servers =
        List.of("pg1", "pg2").stream()
            .map(name -> new DatabaseConfig.Server(name, name.equals(near), limit -> role(name)))
            .toList();
    DatabaseConfig database = new DatabaseConfig(servers, RHYTHM, 100, Set.of("ledger"));
    List<CandidacyConfig> stands =
        List.of(
            new CandidacyConfig("ledger", Candidacy.plain().withFailback(GIVES_WAY)),
            new CandidacyConfig("reports", Candidacy.plain()));
    return node(place, Optional.of(database), stands, Set.of());
  }

  private Node node(
      Place place,
      Optional<DatabaseConfig> database,
      List<CandidacyConfig> stands,
      Set<String> about) {
    Node node = new Node(place == Place.FIRST ? "n1" : "n2", database, stands, about);
    nodes.put(place, node);
    return node;
  }

  private DatabaseConfig.Role role(String name) throws Exception {
    DatabaseConfig.Role role = databases.get(name);
    if (role == DatabaseConfig.Role.UNREACHABLE) {
      throw new Exception("refused");
    }
    return role;
  }
}
