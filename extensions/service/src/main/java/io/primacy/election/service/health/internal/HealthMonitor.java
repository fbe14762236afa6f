package io.primacy.election.service.health.internal;

import io.primacy.election.ConfigurationException;
import io.primacy.election.internal.text.FailureText;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Runs the health checks, each on its own thread, and reports when the damped result of a check
 * changes. The <i>damped</i> result changes only after as many consecutive failures or successes as
 * the check's {@link Schedule} requires.
 *
 * <p>A check that hangs does not delay the others. One event loop owns all state and never waits.
 */
public final class HealthMonitor implements AutoCloseable {

  private final Environment environment;
  private final EventLoop loop;
  private final Listener listener;
  private final List<Watched> watched;

  /**
   * Creates the monitor without starting any check.
   *
   * @throws ConfigurationException if two checks have the same name
   */
  public HealthMonitor(List<NamedCheck> checks, Environment environment, Listener listener) {
    requireUniqueNames(checks);
    this.environment = environment;
    this.loop = environment.newLoop("health");
    this.listener = listener;
    this.watched = checks.stream().map(Watched::new).toList();
  }

  /**
   * Reports each check as unhealthy until its first result, then starts the checks. Call it once.
   */
  public void start() {
    watched.forEach(each -> listener.unhealthy(each.named, Watched.NO_ANSWER));
    loop.execute(() -> watched.forEach(each -> each.prober.start()));
  }

  /** Returns the latest results, in the order in which the checks were given. */
  public List<HealthCheck.Status> checks() {
    return watched.stream().map(each -> each.status).toList();
  }

  /** Stops the checks, without notifying the listener or waiting for a running check. */
  @Override
  public void close() {
    loop.execute(() -> {
      watched.forEach(Watched::close);
      loop.close();
    });
  }

  private static void requireUniqueNames(List<NamedCheck> checks) {
    Set<String> names = new HashSet<>();
    List<String> duplicates =
        checks.stream()
            .map(NamedCheck::name)
            .filter(name -> !names.add(name))
            .map(name -> "Two health checks are called '" + name + "': rename one of them.")
            .toList();
    if (!duplicates.isEmpty()) {
      throw new ConfigurationException(duplicates);
    }
  }

  /** One check and its damped result. Used only by the loop, except for {@code status}. */
  private final class Watched {

    private static final String NO_ANSWER = ElectionSnapshot.HEALTH_PENDING;

    private final NamedCheck named;
    private final Executor executor;
    private final Prober<HealthCheck.Result> prober;

    private DampedHealth health = DampedHealth.UNKNOWN;
    // Stays set if the listener runs out of memory, so that the change is reported again.
    private boolean isUnreported;
    private Instant since = now();
    private volatile HealthCheck.Status status; // Written by the loop, read by anyone.

    Watched(NamedCheck named) {
      this.named = named;
      this.status = new HealthCheck.Status(named.name(), /* healthy= */ false, NO_ANSWER, since);
      this.executor = environment.newCallbacks("health-" + named.name());
      this.prober =
          new Prober<>(
              named.check()::check,
              named.schedule(),
              loop,
              environment.time(),
              executor,
              answer -> onResult(answer.value().orElseGet(() -> failureResult(answer.failure()))));
      if (named.check() instanceof DescribedCheck described) {
        prober.enableNameLookup(described.servers(), environment);
      }
      prober.warnOfTimeouts(
          "the health check '" + named.name() + "'",
          "primacy.health.checks." + named.name() + ".timeout or the timeout of its Schedule");
    }

    private HealthCheck.Result failureResult(String reason) {
      return HealthCheck.Result.unhealthy(
          named.check() instanceof DescribedCheck described
              ? reason + " (tried to " + described.describeAttempt() + ")"
              : reason);
    }

    private void onResult(HealthCheck.Result result) {
      DampedHealth before = health;
      health = health.after(result.healthy(), named.schedule());
      boolean changed = health.state() != before.state();
      isUnreported |= changed;
      since = changed ? now() : since;
      status = new HealthCheck.Status(named.name(), health.isHealthy(), detail(result), since);
      if (isUnreported && health.isHealthy()) {
        listener.healthy(named);
      } else if (isUnreported) {
        listener.unhealthy(named, result.detail());
      } else if (!health.isHealthy() && !result.healthy()) {
        listener.stillUnhealthy(named, result.detail());
      }
      isUnreported = false;
    }

    private String detail(HealthCheck.Result result) {
      // Redact failures, because the status page shows them without a login.
      String detail = result.healthy() ? result.detail() : FailureText.redact(result.detail());
      if (health.against() == 0) {
        return detail;
      }
      int threshold = result.healthy() ? named.schedule().rise() : named.schedule().fall();
      String word = result.healthy() ? "well" : "failed";
      return word + " " + health.against() + " of " + threshold + ": " + detail;
    }

    private Instant now() {
      return Instant.ofEpochMilli(environment.time().wallMillis());
    }

    private void close() {
      prober.close();
      executor.execute(named.check()::close);
      Prober.Threads.close(executor);
    }
  }

  /** Receives each change of a damped result. Called on one thread, in order; must be quick. */
  public interface Listener {

    /** Called when this node may not lead the elections that depend on the check. */
    void unhealthy(NamedCheck check, String why);

    /** Called for each further failure of a check that was reported as unhealthy. */
    default void stillUnhealthy(NamedCheck check, String why) {}

    /** Called when this node may lead, as far as this check can tell. */
    void healthy(NamedCheck check);
  }
}
