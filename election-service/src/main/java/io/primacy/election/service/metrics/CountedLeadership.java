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
   * A leadership that counts the actions it refuses.
   *
   * @param before counts actions that did not run
   * @param during counts actions that were still running when the leadership ended
   */
  record CountedLeadership(Leadership leadership, Counter before, Counter during)
      implements Leadership {

    @Override
    public String election() {
      return leadership.election();
    }

    @Override
    public FencingToken token() {
      return leadership.token();
    }

    @Override
    public boolean isHeld() {
      return leadership.isHeld();
    }

    @Override
    public Duration remaining() {
      return leadership.remaining();
    }

    @Override
    public <T> T whileHeld(Callable<T> action) throws Exception {
      try {
        return leadership.whileHeld(action);
      } catch (NotLeadingException e) {
        (e.actionRan() ? during : before).increment();
        throw e;
      }
    }

    @Override
    public CompletionStage<EndReason> ending() {
      return leadership.ending();
    }

    @Override
    public CompletionStage<EndReason> ended() {
      return leadership.ended();
    }
  }
