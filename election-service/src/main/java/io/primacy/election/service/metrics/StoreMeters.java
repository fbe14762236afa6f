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

  /**
   * The storage and the certificate of this process in the store. A value that is not known is not
   * a number, so that alerts ignore it.
   */
  record StoreMeters(Elections elections, Tags labels) implements MeterBinder {

    @Override
    public void bindTo(MeterRegistry registry) {
      Gauge.builder(
              "primacy.store.used", () -> elections.storeStatus().storageUsed().orElse(Double.NaN))
          .tags(labels)
          .baseUnit("ratio")
          .description("The part of the storage limit that all records use. 1 is the limit.")
          .register(registry);
      Gauge.builder("primacy.store.certificate.remaining", this::certificateSeconds)
          .tags(labels)
          .baseUnit("seconds")
          .description(
              "The time until the certificate expires that this process shows to the store.")
          .register(registry);
    }

    private double certificateSeconds() {
      return elections
          .storeStatus()
          .certificateExpiry()
          .map(expiry -> (double) Duration.between(Instant.now(), expiry).toSeconds())
          .orElse(Double.NaN);
    }
  }
