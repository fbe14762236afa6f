package io.primacy.spring.internal.actuator;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.primacy.election.JobRun.Result;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.service.internal.MeterRegistration;
import io.primacy.election.spi.Registration;
import io.primacy.spring.internal.jobs.JobRunner;
import io.primacy.spring.internal.jobs.JobStatus;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationListener;

/**
 * Registers the meters of the jobs, the scheduled {@code @LeaderOnly} methods whose runs are
 * recorded in the store. The values come from those records, so standbys report them too. Unknown
 * values are NaN, so that alerts ignore them.
 */
public final class JobMetrics
    implements NodeExtension, ApplicationListener<ApplicationStartedEvent> {

  private final @Nullable MeterRegistry registry;
  private final PrimacyLifecycle lifecycle;
  private volatile Registration registration = () -> {};

  // All guarded by this.
  private final List<Meter> meters = new ArrayList<>();
  private boolean isOpen;
  private boolean started;

  /**
   * @param registry null without the actuator, in which case there are no meters
   */
  public JobMetrics(@Nullable MeterRegistry registry, PrimacyLifecycle lifecycle) {
    this.registry = registry;
    this.lifecycle = lifecycle;
  }

  @Override
  public void open(NodeStatus node) {
    MeterRegistration named = new MeterRegistration(node.elections(), name -> registerAll());
    registration = named;
    named.open();
  }

  /** Registers the meters once Spring has scheduled all methods, so that the jobs are known. */
  @Override
  public synchronized void onApplicationEvent(ApplicationStartedEvent event) {
    started = true;
    // A lazy or scoped bean can add a job later.
    lifecycle.jobs().forEach(runner -> runner.onNewJob(job -> register(runner, job)));
    registerKnownJobs();
  }

  @Override
  public void close() {
    registration.close();
  }

  /* PrimacyMeterLabels adds the node's name. */
  private synchronized Registration registerAll() {
    isOpen = true;
    registerKnownJobs();
    return this::removeAll;
  }

  private synchronized void removeAll() {
    isOpen = false;
    if (registry != null) {
      meters.forEach(registry::remove);
    }
    meters.clear();
  }

  private void registerKnownJobs() {
    lifecycle.jobs().forEach(runner -> runner.names().forEach(job -> register(runner, job)));
  }

  private synchronized void register(JobRunner runner, String job) {
    if (registry == null || !isOpen || !started) {
      return;
    }
    Tags tags = Tags.of("election", runner.election(), "job", job);
    Supplier<JobStatus> status = () -> runner.status(job);
    meters.add(
        seconds("last.run.age", "The time since the last run began.", () -> status.get().age())
            .tags(tags)
            .register(registry));
    meters.add(
        seconds("last.run.duration", "How long the last run took.", () -> status.get().took())
            .tags(tags)
            .register(registry));
    meters.add(
        seconds(
                "next.run.remaining",
                "The time until the next run; negative if it is overdue.",
                () -> status.get().remaining())
            .tags(tags)
            .register(registry));
    for (Result result : Result.values()) {
      meters.add(
          Gauge.builder("primacy.job.result", () -> status.get().result() == result ? 1 : 0)
              .description("The result of the last run: 1 for the current one, else 0.")
              .tags(tags.and("result", result.name().toLowerCase(Locale.ROOT)))
              .register(registry));
    }
    meters.add(
        FunctionCounter.builder(
                "primacy.job.missed.runs", runner, source -> source.status(job).missed())
            .description("Runs that were due and did not begin.")
            .tags(tags)
            .register(registry));
  }

  private static Gauge.Builder<Supplier<Number>> seconds(
      String name, String description, Supplier<Optional<Duration>> value) {
    Supplier<Number> seconds =
        () -> value.get().map(time -> time.toMillis() / 1e3).orElse(Double.NaN);
    return Gauge.builder("primacy.job." + name, seconds)
        .description(description)
        .baseUnit("seconds");
  }
}
