package io.primacy.election.service.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.primacy.election.service.LifecycleState;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WorkTimersTest {

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private long millis;
  private final WorkTimers times =
      new WorkTimers(registry, name -> Tags.of("election", name), () -> millis * 1_000_000);
  private LifecycleState.Phase state = LifecycleState.Phase.STANDBY;

  @BeforeEach
  void register() {
    times.register("ledger");
  }

  @Test
  void startingAndStoppingAreTimedFromOneStateToTheNext() {
    turn(1000, LifecycleState.Phase.ACTIVATING);
    turn(1300, LifecycleState.Phase.ACTIVE);
    turn(9000, LifecycleState.Phase.DRAINING);
    turn(9200, LifecycleState.Phase.STANDBY);

    assertEquals(300, took("primacy.activation", "active"));
    assertEquals(200, took("primacy.drain", "stopped"));
    assertEquals(2, registry.getMeters().size(), "and no other outcome");
  }

  @Test
  void failedStartsHaveTheirOwnTimer() {
    turn(1000, LifecycleState.Phase.ACTIVATING);
    turn(1700, LifecycleState.Phase.DRAINING);
    turn(1800, LifecycleState.Phase.FAILED);
    turn(2000, LifecycleState.Phase.STANDBY);

    assertEquals(700, took("primacy.activation", "given_up"));
    assertEquals(100, took("primacy.drain", "given_up"));
    assertEquals(0, took("primacy.activation", "active"));
    assertEquals(0, took("primacy.drain", "stopped"));
  }

  private void turn(long at, LifecycleState.Phase next) {
    millis = at;
    times.onPhaseChanged("ledger", state(state), state(next));
    state = next;
  }

  private double took(String name, String outcome) {
    return registry
        .get(name)
        .tags("election", "ledger", "outcome", outcome)
        .timer()
        .totalTime(TimeUnit.MILLISECONDS);
  }

  private static LifecycleState state(LifecycleState.Phase state) {
    return new LifecycleState(state, OptionalLong.empty(), Instant.EPOCH, "");
  }
}
