package io.primacy.spring.internal.actuator;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.primacy.election.Elections;
import io.primacy.election.JobRun.Result;
import io.primacy.election.service.LifecycleState;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import io.primacy.spring.internal.jobs.JobRunner;
import io.primacy.spring.internal.jobs.JobStatus;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import java.time.Duration;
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
  private volatile @Nullable Elections elections;
  private volatile boolean started;
  // The node name under which the meters are registered; empty if they are not. Guarded by this.
  private String registeredAs = "";

  /**
   * @param registry null without the actuator, in which case there are no meters
   */
  public JobMetrics(@Nullable MeterRegistry registry, PrimacyLifecycle lifecycle) {
    this.registry = registry;
    this.lifecycle = lifecycle;
  }

  @Override
  public void open(NodeStatus node) {
    elections = node.elections();
    register(); // Needed when the context restarts.
  }

  /** Registers the meters once Spring has scheduled all methods, so that the jobs are known. */
  @Override
  public void onApplicationEvent(ApplicationStartedEvent event) {
    started = true;
    lifecycle.jobs().forEach(runner -> runner.onNewJob(job -> registerLate(runner, job)));
    register();
  }

  /** Registers the meters again if this instance was renamed, which removes all its meters. */
  @Override
  public void phaseChanged(String election, LifecycleState before, LifecycleState now) {
    register();
  }

  /**
   * Only forgets the registration, because {@code ElectionMetrics} removes these meters together
   * with its own.
   */
  @Override
  public synchronized void close() {
    registeredAs = "";
  }

  /* Registers a job that a lazy or scoped bean added after startup. */
  private synchronized void registerLate(JobRunner runner, String job) {
    if (registry != null && !registeredAs.isEmpty()) {
      register(registry, runner, job);
    }
  }

  private synchronized void register() {
    Elections current = elections;
    if (registry == null || current == null || !started || current.node().equals(registeredAs)) {
      return;
    }
    registeredAs = current.node();
    for (JobRunner runner : lifecycle.jobs()) {
      runner.names().forEach(job -> register(registry, runner, job));
    }
  }

  private static void register(MeterRegistry registry, JobRunner runner, String job) {
    Tags tags = Tags.of("election", runner.election(), "job", job);
    Supplier<JobStatus> status = () -> runner.status(job);
    seconds("last.run.age", "The time since the last run began.", () -> status.get().age())
        .tags(tags)
        .register(registry);
    seconds("last.run.duration", "How long the last run took.", () -> status.get().took())
        .tags(tags)
        .register(registry);
    seconds(
            "next.run.remaining",
            "The time until the next run; negative if it is overdue.",
            () -> status.get().remaining())
        .tags(tags)
        .register(registry);
    for (Result result : Result.values()) {
      Gauge.builder("primacy.job.result", () -> status.get().result() == result ? 1 : 0)
          .description("The result of the last run: 1 for the current one, else 0.")
          .tags(tags.and("result", result.name().toLowerCase(Locale.ROOT)))
          .register(registry);
    }
    FunctionCounter.builder(
            "primacy.job.missed.runs", runner, source -> source.status(job).missed())
        .description("Runs that were due and did not begin.")
        .tags(tags)
        .register(registry);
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
