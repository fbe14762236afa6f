package io.primacy.election.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.service.LifecycleState;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What is measured, as Prometheus reads it. */
class NodeMetricsTest {

  private static final Duration SOON = Duration.ofMinutes(2);
  private static final String LEDGER = "{election=\"ledger\"}";

  private final VirtualTime time = VirtualTime.seeded(7);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Elections elections = store.elections("n1");
  private final Elections others = store.elections("n2");
  private final Steps steps = new Steps();
  private final List<HealthCheck.Status> checks =
      new ArrayList<>(List.of(check("disk", true), check("database", false)));
  private final NodeMetrics metrics = new NodeMetrics();
  private final List<Leadership> led = new ArrayList<>();

  private final Contender contender =
      new Contender() {
        @Override
        public void granted(Leadership leadership) {
          led.add(leadership);
        }

        @Override
        public void revoked(Leadership leadership, EndReason reason) {}
      };

  NodeMetricsTest() {
    metrics.open(new NodeStatus(elections, List.of("ledger"), name -> steps.now, () -> checks));
  }

  @Test
  void everyMetricExistsFromTheStart() {
    Exposition seen = read();
    assertEquals(0, seen.value("primacy_leader" + LEDGER));
    assertEquals(0, seen.value("primacy_active" + LEDGER));
    assertEquals(0, seen.value("primacy_fencing_token" + LEDGER));
    assertEquals(0, seen.value("primacy_candidates" + LEDGER));
    assertEquals(1, seen.value("primacy_state{election=\"ledger\",state=\"standby\"}"));
    assertEquals(0, seen.value("primacy_state{election=\"ledger\",state=\"active\"}"));
    assertEquals(0, seen.value("primacy_session_open{}"));
    assertEquals(
        (double) SimulatedStore.LEASE.toSeconds(), seen.value("primacy_session_lease_seconds{}"));
    assertEquals(0, seen.value("primacy_leaderships_begun_total" + LEDGER));
    for (EndReason reason : EndReason.values()) {
      String label = reason.name().toLowerCase(java.util.Locale.ROOT);
      assertEquals(
          0,
          seen.value(
              "primacy_leaderships_ended_total{election=\"ledger\",reason=\"" + label + "\"}"));
    }
    assertEquals(0, seen.value("primacy_refused_actions_total{election=\"ledger\",ran=\"no\"}"));
    assertThat(seen.names()).contains("jvm_gc_memory_allocated_bytes_total");
  }

  @Test
  void aLeaderHasALeaseAndAnActiveState() {
    lead();
    long token = led.get(0).token().value();

    assertEquals(1, read().value("primacy_leader" + LEDGER));
    assertEquals(0, read().value("primacy_active" + LEDGER), "its work has not begun");
    steps.turn(LifecycleState.Phase.ACTIVATING, token);
    steps.turn(LifecycleState.Phase.ACTIVE, token);
    Exposition seen = read();
    assertEquals(1, seen.value("primacy_active" + LEDGER));
    assertEquals(1, seen.value("primacy_state{election=\"ledger\",state=\"active\"}"));
    assertEquals((double) token, seen.value("primacy_fencing_token" + LEDGER));
    assertEquals(1, seen.value("primacy_candidates" + LEDGER));
    assertEquals(1, seen.value("primacy_leaderships_begun_total" + LEDGER));
    assertEquals(
        1, seen.value("primacy_activation_seconds_count{election=\"ledger\",outcome=\"active\"}"));

    store.disconnect("n1");
    time.advance(SimulatedStore.LEASE.multipliedBy(2));

    seen = read();
    assertEquals(0, seen.value("primacy_leader" + LEDGER));
    assertEquals(0, seen.value("primacy_active" + LEDGER));
    assertEquals(0, seen.value("primacy_session_open{}"));
    assertEquals(
        1,
        seen.value(
            "primacy_leaderships_ended_total{election=\"ledger\",reason=\"lease_expired\"}"));
  }

  @Test
  void sessionMetricsShowRenewalsAndTheRemainingLease() {
    lead();
    time.advance(SimulatedStore.LEASE.multipliedBy(3));

    Exposition seen = read();
    assertEquals(1, seen.value("primacy_session_open{}"));
    assertEquals(
        (double) elections.session().incarnation(), seen.value("primacy_session_incarnation{}"));
    double least = elections.session().renewals().leastHeadroom().toNanos() / 1e9;
    assertEquals(least, seen.value("primacy_session_least_headroom_seconds{}"), 1e-6);
    assertTrue(least > 0 && least < SimulatedStore.LEASE.toSeconds(), least + " s");
    assertEquals(
        (double) elections.session().renewals().count(),
        seen.value("primacy_session_renewal_seconds_count{}"));
    assertEquals(
        elections.session().renewals().total().toNanos() / 1e9,
        seen.value("primacy_session_renewal_seconds_sum{}"),
        1e-6);
    assertTrue(seen.value("primacy_session_remaining_seconds{}") > 0);
    assertTrue(seen.value("primacy_session_last_renewal_seconds{}") >= 0);
  }

  @Test
  void sessionMetricsShowWhichLeaseSuitsTheInterruptions() {
    lead();
    store.disconnect("n1");
    time.advance(SimulatedStore.LEASE.dividedBy(2));
    store.reconnect("n1");
    time.advance(SimulatedStore.LEASE.multipliedBy(3));

    Exposition seen = read();
    double longest = seen.value("primacy_session_longest_interruption_seconds{}");
    double least = SimulatedStore.LEASE.toMillis() / 4e3; // A renewal is due after a quarter.
    assertTrue(longest >= least && longest < 3 * least, longest + " s");
    assertEquals(10, seen.value("primacy_session_suitable_lease_seconds{}"), "after seconds");
  }

  @Test
  void everyNodeCountsTheChangesOfLeaderThatItSees() {
    lead();
    Contender other = Contender.withoutWork();
    others.election("ledger").campaign(Candidacy.plain(), other);
    assertTrue(
        time.runUntil(
            () ->
                others.election("ledger").view().stream().anyMatch(v -> v.candidates().size() == 2),
            SOON));
    elections.election("ledger").handOver("n2");
    assertTrue(time.runUntil(() -> others.election("ledger").leadership().isPresent(), SOON));
    time.advance(Duration.ofSeconds(5));

    Exposition seen = read();
    assertEquals(2, seen.value("primacy_candidates" + LEDGER));
    assertEquals(
        1, seen.value("primacy_transitions_total{cause=\"handover\",election=\"ledger\"}"));
    assertEquals(0, seen.value("primacy_leader_absence_seconds" + LEDGER));
    assertEquals(
        1,
        seen.value("primacy_leaderships_ended_total{election=\"ledger\",reason=\"handed_over\"}"));
  }

  @Test
  void aRefusedActionIsCountedOnceAndStillThrows() throws Exception {
    lead();
    Leadership leadership = led.get(0);
    assertEquals("done", leadership.whileHeld(() -> "done"));
    assertThrows(
        NotLeadingException.class,
        () ->
            leadership.whileHeld(() -> {
              store.disconnect("n1");
              time.advance(SimulatedStore.LEASE.multipliedBy(2));
              return "too late";
            }));
    assertThrows(NotLeadingException.class, () -> leadership.whileHeld(() -> "never"));
    assertThrows(NotLeadingException.class, () -> leadership.whileHeld(() -> "never"));

    assertEquals(1, read().value("primacy_refused_actions_total{election=\"ledger\",ran=\"yes\"}"));
    assertEquals(2, read().value("primacy_refused_actions_total{election=\"ledger\",ran=\"no\"}"));
  }

  @Test
  void healthCheckGaugesShowTheCurrentResults() {
    assertEquals(
        Set.of("disk", "database"), read().values("primacy_health_check_healthy", "check"));
    assertEquals(1, read().value("primacy_health_check_healthy{check=\"disk\"}"));
    assertEquals(0, read().value("primacy_health_check_healthy{check=\"database\"}"));

    checks.set(0, check("disk", false));
    checks.set(1, check("database", true));
    assertEquals(0, read().value("primacy_health_check_healthy{check=\"disk\"}"));
    assertEquals(1, read().value("primacy_health_check_healthy{check=\"database\"}"));
  }

  private static HealthCheck.Status check(String name, boolean healthy) {
    return new HealthCheck.Status(name, healthy, "", Instant.EPOCH);
  }

  @Test
  void openMetricsAreAvailableOnRequest() {
    NodeMetrics.Scrape plain = metrics.scrape("");
    assertEquals("text/plain; version=0.0.4; charset=utf-8", plain.contentType());
    NodeMetrics.Scrape open =
        metrics.scrape("application/openmetrics-text;version=1.0.0;q=0.5,text/plain;q=0.3");
    assertEquals("application/openmetrics-text; version=1.0.0; charset=utf-8", open.contentType());
    assertThat(open.text()).endsWith("# EOF\n");
  }

  @Test
  void everySampleIsLabelledWithItsNode() {
    assertEquals(
        List.of(),
        metrics
            .scrape("")
            .text()
            .lines()
            .filter(line -> !line.startsWith("#"))
            .filter(line -> !line.contains("node=\"n1\"") || !line.contains("namespace=\""))
            .toList());
  }

  private void lead() {
    elections.election("ledger").campaign(Candidacy.plain(), metrics.wrap("ledger", contender));
    assertTrue(time.runUntil(() -> !led.isEmpty(), SOON));
  }

  private Exposition read() {
    return Exposition.of(metrics.scrape("").text()).without("namespace", "node");
  }

  /** States as a test makes them. */
  private final class Steps {

    private LifecycleState now = state(LifecycleState.Phase.STANDBY, 0);

    void turn(LifecycleState.Phase state, long token) {
      LifecycleState before = now;
      now = state(state, token);
      metrics.phaseChanged("ledger", before, now);
    }

    private static LifecycleState state(LifecycleState.Phase state, long token) {
      return new LifecycleState(
          state, token == 0 ? OptionalLong.empty() : OptionalLong.of(token), Instant.EPOCH, "");
    }
  }
}
