package io.primacy.election.node.exec;

import io.primacy.election.internal.text.FailureText;
import io.primacy.election.service.health.HealthCheck.Result;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.internal.Prober;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs the liveness check {@code primacy.exec.alive} periodically during one run of a program, to
 * detect that the program hangs. Two rules keep the check from making things worse:
 *
 * <ul>
 *   <li>Failures count only after the check has passed once. So a mistyped check kills nothing, and
 *       an outage that all nodes share kills only one program.
 *   <li>No program counts as hung while an operator has paused the election, because nobody would
 *       lead after the kill. After the pause, the check must fail once more, since the program may
 *       just have recovered.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class AliveProbe {

  private static final String SETTING = "primacy.exec.alive";

  /**
   * A warning is repeated after this many failures, which is ten minutes on the default schedule.
   */
  private static final int FAILURES_PER_REMINDER = 60;

  private record Outcome(Result result, boolean hasRun) {}

  private final NamedCheck check;
  private final BooleanSupplier paused;
  private final Consumer<String> warnings;
  private final EventLoop loop;
  private final Executor checkExecutor;
  private final Prober<Outcome> prober;
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile Optional<String> hangReason = Optional.empty();

  // Confined to the loop.
  private boolean hasPassed;
  private long failures; // In a row.
  private long missedRuns; // In a row.

  private AliveProbe(
      NamedCheck check,
      BooleanSupplier paused,
      Consumer<String> warnings,
      Environment environment) {
    this.check = check;
    this.paused = paused;
    this.warnings = warnings;
    this.loop = environment.newLoop("alive");
    this.checkExecutor = environment.newCallbacks("alive-check");
    this.prober =
        new Prober<>(
            this::runCheck,
            check.schedule(),
            loop,
            environment.time(),
            checkExecutor,
            this::onResult);
  }

  /**
   * Starts a probe, which runs its first check immediately.
   *
   * @param warnings receives warnings; must not block
   */
  static AliveProbe start(
      NamedCheck check,
      BooleanSupplier paused,
      Consumer<String> warnings,
      Environment environment) {
    AliveProbe probe = new AliveProbe(check, paused, warnings, environment);
    probe.loop.execute(probe.prober::start);
    return probe;
  }

  /** Returns why the program counts as hung and must be killed, or empty if it does not. */
  Optional<String> hangReason() {
    return closed.get() ? Optional.empty() : hangReason;
  }

  /** Interrupts a running check, without waiting for it. May be called repeatedly. */
  void close() {
    if (!closed.getAndSet(true)) {
      loop.execute(() -> {
        prober.close();
        checkExecutor.execute(check.check()::close);
        Prober.Threads.close(checkExecutor);
        loop.close();
      });
    }
  }

  private Outcome runCheck(Duration timeout) throws Exception {
    try {
      return new Outcome(check.check().check(timeout), /* hasRun= */ true);
    } catch (AliveChecks.NotRunException e) {
      return new Outcome(Result.unhealthy(String.valueOf(e.getMessage())), /* hasRun= */ false);
    }
  }

  private void onResult(Prober.Answer<Outcome> answer) {
    Outcome outcome =
        answer
            .value()
            .orElseGet(() -> new Outcome(Result.unhealthy(answer.failure()), /* hasRun= */ true));
    String reason = FailureText.redact(outcome.result().detail());
    missedRuns = outcome.hasRun() ? 0 : missedRuns + 1;
    if (outcome.result().healthy()) {
      onPassed();
    } else if (outcome.hasRun() || !hasPassed) {
      onFailed(reason);
    } else if (missedRuns % FAILURES_PER_REMINDER == 1) {
      warnings.accept(SETTING + " cannot run, so a hang would go unnoticed: " + reason);
    }
  }

  private void onPassed() {
    if (failures > 0) {
      warnings.accept(
          SETTING + (hasPassed ? " passes again" : " has passed, and counts from now on"));
    }
    hasPassed = true;
    failures = 0;
    hangReason = Optional.empty();
  }

  private void onFailed(String reason) {
    failures++;
    int failureThreshold = check.schedule().fall();
    if (!hasPassed) {
      warnPeriodically(1, "is ignored until it has passed once: " + reason);
    } else if (failures < failureThreshold) {
      warnPeriodically(
          1, "failed, and " + failureThreshold + " failures in a row kill the program: " + reason);
    } else if (paused.getAsBoolean()) {
      warnPeriodically(
          failureThreshold,
          "keeps failing, but the program is not killed during a pause: " + reason);
    } else {
      String times = failures == 1 ? "" : " " + failures + " times";
      hangReason = Optional.of(SETTING + " failed" + times + ": " + reason);
    }
  }

  /** Warns when the failure count reaches {@code firstFailure}, and periodically after that. */
  private void warnPeriodically(int firstFailure, String text) {
    if ((failures - firstFailure) % FAILURES_PER_REMINDER == 0) {
      warnings.accept(SETTING + " " + text);
    }
  }
}
