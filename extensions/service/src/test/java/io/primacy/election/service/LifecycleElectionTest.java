package io.primacy.election.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Elections;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two nodes and their components in a real election, in virtual time. */
@Timeout(300)
class LifecycleElectionTest {

  private static final Duration SOON = Duration.ofSeconds(60);

  private final VirtualTime time = VirtualTime.seeded(11);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Elections n1 = store.elections("n1");
  private final Elections n2 = store.elections("n2");
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final List<String> states = new CopyOnWriteArrayList<>();
  private final FakeComponent journal = new FakeComponent("journal", log);
  private final Lifecycle first = lifecycle(n1, journal);
  private final Lifecycle second =
      lifecycle(n2, new FakeComponent("journal", new CopyOnWriteArrayList<>()));

  @AfterEach
  void close() {
    n1.closeAsync();
    n2.closeAsync();
    time.advance(SOON);
    store.close();
  }

  @Test
  void oneNodeIsActiveAndTheOtherIsAStandby() {
    assertEquals(LifecycleState.Phase.PASSIVE, first.state().phase());
    bothStand();

    assertTrue(time.runUntil(() -> is(second, LifecycleState.Phase.STANDBY), SOON));
    assertTrue(is(first, LifecycleState.Phase.ACTIVE));
    assertEquals("n1 leads", second.state().detail());
  }

  @Test
  void aHandoverDrainsOneAndActivatesTheOther() {
    bothStand();
    assertTrue(time.runUntil(() -> is(second, LifecycleState.Phase.STANDBY), SOON));

    n1.election("ledger").handOver("n2");

    assertTrue(
        time.runUntil(
            () ->
                is(second, LifecycleState.Phase.ACTIVE) && is(first, LifecycleState.Phase.STANDBY),
            SOON));
    assertEquals(
        List.of(
            "PASSIVE STANDBY",
            "STANDBY ACTIVATING",
            "ACTIVATING ACTIVE",
            "ACTIVE DRAINING",
            "DRAINING PASSIVE",
            "PASSIVE STANDBY"),
        states);
  }

  @Test
  void afterAFailedStartAnotherNodeLeadsAndTheFirstBacksOff() {
    AtomicBoolean broken = new AtomicBoolean(true);
    journal.starts(activation -> {
      if (broken.get()) {
        throw new IOException("disk full");
      }
    });
    bothStand();

    assertTrue(time.runUntil(() -> is(second, LifecycleState.Phase.ACTIVE), SOON));
    assertTrue(is(first, LifecycleState.Phase.FAILED));
    assertEquals("journal did not start: java.io.IOException: disk full", first.state().detail());
    assertThat(n1.election("ledger").leadership()).isEmpty();

    // It stands by again, and leads when it is its turn and what was broken is repaired.
    assertTrue(time.runUntil(() -> is(first, LifecycleState.Phase.STANDBY), SOON));
    broken.set(false);
    n2.election("ledger").withdraw();
    assertTrue(time.runUntil(() -> is(first, LifecycleState.Phase.ACTIVE), SOON));
  }

  @Test
  void aNodeThatLosesItsLeaseIsPassiveAndThenAStandby() {
    bothStand();
    assertTrue(time.runUntil(() -> is(second, LifecycleState.Phase.STANDBY), SOON));

    store.loseLeadershipNow("n1");
    assertEquals(LifecycleState.Phase.PASSIVE, first.state().phase(), "before anybody noticed");

    assertTrue(time.runUntil(() -> is(second, LifecycleState.Phase.ACTIVE), SOON));
    assertThat(log.getLast()).as(log::toString).endsWith("LEASE_EXPIRED");
    assertTrue(time.runUntil(() -> is(first, LifecycleState.Phase.STANDBY), SOON));
    assertThat(states).noneMatch("ACTIVE DRAINING"::equals);
  }

  @Test
  void aNodeWithoutASessionIsNotAStandby() {
    bothStand();
    assertTrue(time.runUntil(() -> is(second, LifecycleState.Phase.STANDBY), SOON));

    store.disconnect("n2");
    assertTrue(
        time.runUntil(
            () -> {
              second.refresh();
              return is(second, LifecycleState.Phase.PASSIVE);
            },
            SOON));
    assertEquals("waits for the store", second.state().detail());

    store.reconnect("n2");
    assertTrue(time.runUntil(() -> is(second, LifecycleState.Phase.STANDBY), SOON));
  }

  @Test
  void anIneligibleNodeIsPassive() {
    bothStand();
    assertTrue(time.runUntil(() -> is(second, LifecycleState.Phase.STANDBY), SOON));

    n2.election("ledger").eligible(false);

    assertTrue(time.runUntil(() -> is(second, LifecycleState.Phase.PASSIVE), SOON));
    assertEquals("not eligible", second.state().detail());
  }

  private void bothStand() {
    Rehearsal.campaign(n1, first);
    assertTrue(
        time.runUntil(() -> n1.election("ledger").view().isPresent() && log.size() > 0, SOON));
    Rehearsal.campaign(n2, second);
  }

  private Lifecycle lifecycle(Elections elections, FakeComponent component) {
    LifecycleSettings settings =
        LifecycleSettings.defaults(elections.config().timing().drainLimit());
    Lifecycle lifecycle = Lifecycle.of(elections, "ledger", List.of(component), () -> settings);
    if (elections.node().equals("n1")) {
      lifecycle.onChange(this::note);
    }
    return lifecycle;
  }

  private void note(String election, LifecycleState before, LifecycleState now) {
    states.add(before.phase() + " " + now.phase());
  }

  private static boolean is(Lifecycle lifecycle, LifecycleState.Phase state) {
    return lifecycle.state().phase() == state;
  }
}
