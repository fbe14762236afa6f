package io.primacy.election.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.NodeView;
import io.primacy.election.SessionView;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.metrics.NodeMetrics;
import io.primacy.election.service.LifecycleState;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.internal.ClusterSnapshot;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.service.internal.StatusFields;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Tests the responses of a node's HTTP endpoints in each state of the node. */
class NodeEndpointsTest {

  private static final Duration SOON = Duration.ofMinutes(2);
  private static final List<String> OF_ONE = List.of("leader", "active", "standby");

  private final VirtualTime time = VirtualTime.seeded(7);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Elections elections = store.elections("n1");
  private final Map<String, LifecycleState> states = new HashMap<>();
  private List<HealthCheck.Status> checks = List.of();
  private final Map<String, Endpoint> endpoints = endpoints("ledger");

  private final Contender nobody = Contender.withoutWork();

  @Test
  void aNodeWithoutASessionYetIsOnlyAliveAndHealthy() {
    turn("ledger", LifecycleState.Phase.STANDBY, 0);

    assertEquals(Set.of("healthy", "live", "status", "metrics"), yes());
    assertEquals(
        "{\"node\":\"n1\",\"yes\":false,\"reason\":\"its session is none\",\"elections\":"
            + "{\"ledger\":\"standby\"}}\n",
        ask("ready").body());
  }

  @Test
  void aNodeThatCouldTakeOverStandsByAndIsReady() {
    stand();
    turn("ledger", LifecycleState.Phase.STANDBY, 0);

    assertEquals(Set.of("standby", "ready", "healthy", "live", "status", "metrics"), yes());
    assertEquals(
        "{\"node\":\"n1\",\"yes\":false,\"reason\":\"it is standby in ledger\",\"election\":"
            + "\"ledger\",\"state\":\"standby\",\"token\":"
            + token()
            + "}\n",
        ask("leader").body(),
        "it leads already, and its work has not begun");
  }

  @Test
  void anElectedNodeIsNotReportedAsLeaderWhileItActivates() {
    lead();
    turn("ledger", LifecycleState.Phase.ACTIVATING, token());

    assertEquals(Set.of("ready", "healthy", "live", "status", "metrics"), yes());
  }

  @Test
  void anElectedAndActiveNodeIsReportedAsLeader() {
    lead();
    turn("ledger", LifecycleState.Phase.ACTIVE, token());

    assertEquals(
        Set.of("leader", "active", "ready", "healthy", "live", "status", "metrics"), yes());
    assertEquals(
        "{\"node\":\"n1\",\"yes\":true,\"election\":\"ledger\",\"state\":\"active\",\"token\":"
            + token()
            + "}\n",
        ask("leader").body());
  }

  @Test
  void aNodeActiveForAnEarlierLeadershipIsNotReportedAsLeader() {
    lead();
    turn("ledger", LifecycleState.Phase.ACTIVE, token() - 1);

    assertEquals(503, ask("leader").status());
  }

  @Test
  void anActiveNodeWhoseLeaseExpiredIsNotReportedAsLeader() {
    lead();
    turn("ledger", LifecycleState.Phase.ACTIVE, token());
    store.disconnect("n1");
    time.advance(SimulatedStore.LEASE);

    assertEquals(503, ask("leader").status());
    assertEquals(
        "{\"node\":\"n1\",\"yes\":false,\"reason\":\"its leadership of ledger is over\","
            + "\"election\":\"ledger\",\"state\":\"active\",\"token\":null}\n",
        ask("leader").body());
    assertEquals(503, ask("ready").status());
    assertEquals(200, ask("healthy").status());
    assertEquals(
        200, ask("live").status(), "to start it anew would bring the store back no sooner");
  }

  @Test
  void drainingAndFailedNodesGetNoTraffic() {
    lead();
    for (LifecycleState.Phase state :
        List.of(
            LifecycleState.Phase.DRAINING,
            LifecycleState.Phase.FAILED,
            LifecycleState.Phase.PASSIVE)) {
      turn("ledger", state, token());
      assertEquals(Set.of("healthy", "live", "status", "metrics"), yes(), state.toString());
    }
  }

  @Test
  void aSecondProcessOfTheSameNodeIsAliveAndNotReady() {
    stand();
    Elections again = store.elections("n1");
    again.election("ledger").campaign(Candidacy.plain(), nobody);
    NodeStatus sight = status(again, List.of("ledger"));
    turn("ledger", LifecycleState.Phase.STANDBY, 0);
    assertTrue(
        time.runUntil(() -> again.session().state() == SessionView.State.REFUSED, SOON),
        () -> again.session().toString());

    Map<String, Endpoint> endpoints = endpoints(sight);
    assertEquals(
        200,
        endpoints.get("live").respond(new Endpoint.Request(Optional.empty(), "")).status(),
        "to start it anew would change nothing");
    Endpoint.Response ready =
        endpoints.get("ready").respond(new Endpoint.Request(Optional.empty(), ""));
    assertEquals(503, ready.status(), ready.body());
    assertThat(ready.body()).contains("another process runs as this node");
    Endpoint.Response healthy =
        endpoints.get("healthy").respond(new Endpoint.Request(Optional.empty(), ""));
    assertEquals(503, healthy.status());
    assertThat(healthy.body()).contains("another process runs as this node");
  }

  @Test
  void healthyNamesEachCheckThatDoesNotPassWithoutItsSecrets() {
    HealthCheck.Status damped =
        new HealthCheck.Status("disk", true, "failed 1 of 3", Instant.EPOCH);
    checks =
        List.of(
            damped,
            new HealthCheck.Status("program", false, "no answer yet", Instant.EPOCH),
            new HealthCheck.Status("database", false, "password=hunter2", Instant.EPOCH));

    assertEquals(503, ask("healthy").status());
    assertEquals(
        "its health check 'program' does not pass: no answer yet;"
            + " its health check 'database' does not pass: password=***",
        Json.parse(ask("healthy").body()).orElseThrow().path("reason").asString());

    checks = List.of(damped);
    assertEquals(200, ask("healthy").status());
  }

  @Test
  void withSeveralElectionsOneMustBeNamed() {
    Map<String, Endpoint> two = endpoints("ledger", "reports");
    turn("ledger", LifecycleState.Phase.STANDBY, 0);
    turn("reports", LifecycleState.Phase.PASSIVE, 0);
    for (String name : OF_ONE) {
      Endpoint.Response answer = two.get(name).respond(new Endpoint.Request(Optional.empty(), ""));
      assertEquals(400, answer.status(), name);
      assertEquals(
          "{\"problem\":\"This node is a candidate in several elections: ledger, reports. Name one: append"
              + " /ledger or ?election=ledger.\"}\n",
          answer.body());
      assertEquals(
          503,
          two.get(name).respond(new Endpoint.Request(Optional.of("reports"), "")).status(),
          name);
    }
  }

  @Test
  void readyIsForAllElectionsOrForTheOneThatIsNamed() {
    stand();
    Map<String, Endpoint> two = endpoints("ledger", "reports");
    turn("ledger", LifecycleState.Phase.STANDBY, 0);
    turn("reports", LifecycleState.Phase.FAILED, 0);

    Endpoint.Response all = two.get("ready").respond(new Endpoint.Request(Optional.empty(), ""));
    assertEquals(503, all.status());
    assertThat(all.body()).contains("\"reason\":\"it is failed in reports: why\"");
    assertEquals(
        200, two.get("ready").respond(new Endpoint.Request(Optional.of("ledger"), "")).status());
    assertEquals(
        503, two.get("ready").respond(new Endpoint.Request(Optional.of("reports"), "")).status());
  }

  @Test
  void anElectionThatIsNotConfiguredIsNotFound() {
    turn("ledger", LifecycleState.Phase.STANDBY, 0);
    for (String name : List.of("leader", "active", "standby", "ready", "status")) {
      Endpoint.Response answer =
          endpoints.get(name).respond(new Endpoint.Request(Optional.of("ledgr"), ""));
      assertEquals(404, answer.status(), name);
      assertEquals(
          "{\"problem\":\"This node is not a candidate in the requested election. Closest:"
              + " ledger.\"}\n",
          answer.body());
    }
    for (String name : List.of("healthy", "live", "metrics")) {
      assertEquals(
          400,
          endpoints.get(name).respond(new Endpoint.Request(Optional.of("ledger"), "")).status(),
          name);
    }
  }

  @Test
  void statusNeedsNoCallOfTheStore() {
    lead();
    turn("ledger", LifecycleState.Phase.ACTIVE, token());
    store.holdRequests(); // Nothing that asked the store would get an answer.

    JsonNode status = Json.parse(ask("status").body()).orElseThrow();
    assertEquals("n1", status.path("node").asString());
    assertEquals("open", status.path("session").path("state").asString());
    assertThat(status.path("session").path("remaining_ms").asLong()).isGreaterThan(0);
    assertThat(status.path("session").path("least_headroom_ms").asLong()).isGreaterThan(0);
    JsonNode ledger = status.path("elections").path(0);
    assertEquals("active", ledger.path("this_node").path("state").asString());
    assertTrue(ledger.path("this_node").path("active").asBoolean());
    assertEquals("n1", ledger.path("leader").path("node").asString());
    assertEquals(token(), ledger.path("token").asLong());
    assertEquals("n1", ledger.path("candidates").path(0).path("node").asString());
  }

  @Test
  void statusEncodesAnElectionLikeTheStatusCommand() {
    lead();
    turn("ledger", LifecycleState.Phase.ACTIVE, token());
    JsonNode status = Json.parse(ask("status").body()).orElseThrow();
    ElectionView view = elections.election("ledger").view().orElseThrow();
    Instant now = Instant.ofEpochMilli(elections.wallMillis());
    Map<String, NodeView> sessions = Map.of("n1", elections.watched("n1").orElseThrow());
    ClusterSnapshot snapshot =
        new ClusterSnapshot(
            List.of(ElectionSnapshot.of(view, sessions, now)),
            sessions,
            List.of(),
            List.of(),
            List.of(),
            now);
    ObjectNode command = Json.object(StatusFields.of(elections.config(), snapshot));
    ObjectNode endpoint = (ObjectNode) status.path("elections").path(0).deepCopy();
    endpoint.remove("this_node");
    ObjectNode printed = (ObjectNode) command.path("elections").path(0);
    assertEquals("[]", printed.remove("successors").toString(), "a node does not know all of them");
    printed.remove(List.of("work", "idle", "needs_leader", "on_demand", "retired", "jobs"));
    assertEquals(Json.toLine(printed), Json.toLine(endpoint));
  }

  @Test
  void statusShowsTheResultsOfChecks() {
    turn("ledger", LifecycleState.Phase.PASSIVE, 0);
    JsonNode health = Json.parse(ask("status").body()).orElseThrow().path("health");
    assertEquals("[]", health.toString());

    checks = List.of(new HealthCheck.Status("disk", false, "1 GiB free", Instant.EPOCH));
    assertEquals(
        "[{\"check\":\"disk\",\"healthy\":false,\"since\":\"1970-01-01T00:00:00Z\","
            + "\"detail\":\"1 GiB free\"}]",
        Json.parse(ask("status").body()).orElseThrow().path("health").toString());
  }

  private void stand() {
    elections.election("ledger").campaign(Candidacy.plain(), nobody);
    lead();
  }

  private void lead() {
    if (elections.election("ledger").leadership().isEmpty()) {
      elections.election("ledger").campaign(Candidacy.plain(), nobody);
      assertTrue(time.runUntil(() -> elections.election("ledger").leadership().isPresent(), SOON));
    }
  }

  private long token() {
    return elections.election("ledger").leadership().orElseThrow().token().value();
  }

  private void turn(String election, LifecycleState.Phase state, long token) {
    states.put(
        election,
        new LifecycleState(
            state,
            token == 0 ? OptionalLong.empty() : OptionalLong.of(token),
            Instant.EPOCH,
            state == LifecycleState.Phase.FAILED ? "why" : ""));
  }

  private Set<String> yes() {
    return endpoints.keySet().stream()
        .filter(name -> !Set.of("", "cluster").contains(name)) // For people: StatusPageTest.
        .filter(name -> ask(name).status() == 200)
        .collect(java.util.stream.Collectors.toSet());
  }

  private Endpoint.Response ask(String name) {
    return endpoints.get(name).respond(new Endpoint.Request(Optional.empty(), ""));
  }

  private Map<String, Endpoint> endpoints(String... names) {
    return endpoints(status(elections, List.of(names)));
  }

  private Map<String, Endpoint> endpoints(NodeStatus sight) {
    return new NodeEndpoints.Endpoints(sight, new NodeMetrics()).all();
  }

  private NodeStatus status(Elections of, List<String> names) {
    return new NodeStatus(of, names, states::get, () -> checks);
  }
}
