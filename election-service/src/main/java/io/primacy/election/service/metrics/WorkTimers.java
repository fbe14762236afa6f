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
  private final LongSupplier nanos;
  private final Map<String, Long> changedAt = new ConcurrentHashMap<>();

  WorkTimers(MeterRegistry registry, Function<String, Tags> tags, LongSupplier nanos) {
    this.registry = registry;
    this.tags = tags;
    this.nanos = nanos;
  }

  /** Registers the timers for the normal outcomes, so that they exist before the first event. */
  void register(String election) {
    start(election, LifecycleState.Phase.ACTIVE);
    stop(election, LifecycleState.Phase.STANDBY);
  }

  void changed(String election, LifecycleState before, LifecycleState now) {
    long at = nanos.getAsLong();
    Long since = changedAt.put(election, at);
    if (since == null || before.phase() == now.phase()) {
      return;
    }
    if (before.phase() == LifecycleState.Phase.ACTIVATING) {
      start(election, now.phase()).record(at - since, TimeUnit.NANOSECONDS);
    } else if (before.phase() == LifecycleState.Phase.DRAINING) {
      stop(election, now.phase()).record(at - since, TimeUnit.NANOSECONDS);
    }
  }

  private Timer start(String election, LifecycleState.Phase next) {
    String outcome = next == LifecycleState.Phase.ACTIVE ? "active" : "given_up";
    return timer("primacy.activation", "Starting the components of a leader.", election, outcome);
  }

  private Timer stop(String election, LifecycleState.Phase next) {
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
