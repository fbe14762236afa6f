package io.primacy.election.service.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.primacy.election.Contender;
import io.primacy.election.ElectionObserver;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Transition;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.NodeView;
import io.primacy.election.NotLeadingException;
import io.primacy.election.Renewals;
import io.primacy.election.SessionView;
import io.primacy.election.service.ElectionStatus;
import io.primacy.election.service.LeaderState;
import io.primacy.election.service.LifecycleState;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.spi.Registration;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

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
