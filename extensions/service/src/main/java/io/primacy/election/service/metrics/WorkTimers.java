package io.primacy.election.service.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.primacy.election.service.LifecycleState;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Measures how long the components of a leader took to start and to stop. */
final class WorkTimers {

  private final MeterRegistry registry;
  private final Function<String, Tags> tags; // By election.
  private final LongSupplier nanoClock;
  private final Map<String, Long> changedAt = new ConcurrentHashMap<>();

  WorkTimers(MeterRegistry registry, Function<String, Tags> tags, LongSupplier nanoClock) {
    this.registry = registry;
    this.tags = tags;
    this.nanoClock = nanoClock;
  }

  /** Registers the timers for the normal outcomes, so that they exist before the first event. */
  void register(String election) {
    activationTimer(election, LifecycleState.Phase.ACTIVE);
    drainTimer(election, LifecycleState.Phase.STANDBY);
  }

  void onPhaseChanged(String election, LifecycleState before, LifecycleState after) {
    long nowNanos = nanoClock.getAsLong();
    Long since = changedAt.put(election, nowNanos);
    if (since == null || before.phase() == after.phase()) {
      return;
    }
    if (before.phase() == LifecycleState.Phase.ACTIVATING) {
      activationTimer(election, after.phase()).record(nowNanos - since, TimeUnit.NANOSECONDS);
    } else if (before.phase() == LifecycleState.Phase.DRAINING) {
      drainTimer(election, after.phase()).record(nowNanos - since, TimeUnit.NANOSECONDS);
    }
  }

  private Timer activationTimer(String election, LifecycleState.Phase next) {
    String outcome = next == LifecycleState.Phase.ACTIVE ? "active" : "given_up";
    return timer("primacy.activation", "Starting the components of a leader.", election, outcome);
  }

  private Timer drainTimer(String election, LifecycleState.Phase next) {
    String outcome = next == LifecycleState.Phase.FAILED ? "given_up" : "stopped";
    return timer("primacy.drain", "Stopping the components of a leader.", election, outcome);
  }

  private Timer timer(String name, String description, String election, String outcome) {
    return Timer.builder(name)
        .description(description)
        .tags(tags.apply(election).and("outcome", outcome))
        .register(registry);
  }
}
