package io.primacy.election.node.exec;

import io.primacy.election.JobRun.Result;
import io.primacy.election.Leadership;
import io.primacy.election.internal.admin.ManagedElection;
import io.primacy.election.service.health.HealthCheck;
import java.time.Duration;
import java.util.Optional;

/**
 * The exponential backoff before a program is started again. It takes effect as a health check,
 * which keeps the node from leading: the check fails from a failure of the program until both the
 * leadership and the delay have ended. Thread-safe.
 */
final class RestartBackoff implements HealthCheck {

  private static final Duration INITIAL_DELAY = Duration.ofSeconds(1);
  private static final Duration MAX_DELAY = Duration.ofMinutes(1);

  private volatile Optional<ManagedElection> election = Optional.empty(); // Set once.

  // All guarded by this.
  private boolean leadsWithoutProgram; // Set from a failure until the leadership has ended.
  private boolean hadFailure; // Whether the election had a failure on record at the last check.
  private String failure = "";
  private Duration nextDelay = INITIAL_DELAY;
  private long delayEnd = System.nanoTime();

  void reportTo(ManagedElection managed) {
    election = Optional.of(managed);
  }

  @Override
  public synchronized Result check(Duration timeout) {
    boolean hasFailure = election.flatMap(ManagedElection::failure).isPresent();
    // The delay ends early if the failure was cleared, as when an operator resumes this node.
    if (hadFailure && !hasFailure) {
      delayEnd = System.nanoTime();
      reset();
    }
    hadFailure = hasFailure;
    return leadsWithoutProgram || (!failure.isEmpty() && remainingNanos() > 0)
        ? Result.unhealthy(failure)
        : Result.healthy("the program can be started");
  }

  /**
   * Begins the delay after an exit, and returns its length. Returns empty if the program was killed
   * because the lease ran out, since the restart then also waits for a new lease.
   */
  Optional<Duration> recordExit(ProgramExit exit) {
    if (exit.uptime().compareTo(MAX_DELAY) > 0) {
      reset();
    }
    if (exit.hangReason().isPresent()) {
      return Optional.of(recordCrash(exit.leadership(), exit.hangReason().get()));
    }
    if (exit.wasKilled()) {
      fail("the program was killed because the lease could not be renewed");
      return Optional.empty();
    }
    return Optional.of(
        exit.isSuccess()
            ? beginDelay("")
            : recordCrash(exit.leadership(), "the program ended with exit code " + exit.code()));
  }

  /** Begins the delay after a failure for which the program is to blame, and returns its length. */
  Duration recordCrash(Leadership leadership, String reason) {
    election.ifPresent(managedElection -> managedElection.noteFailure(leadership.token(), reason));
    return fail(reason);
  }

  synchronized void leadershipEnded() {
    leadsWithoutProgram = false;
  }

  synchronized long remainingNanos() {
    return delayEnd - System.nanoTime();
  }

  private synchronized Duration fail(String reason) {
    leadsWithoutProgram = true;
    return beginDelay(reason);
  }

  /**
   * Begins the next delay, returns its length, and doubles the one after it.
   *
   * @param reason why the program failed; empty if it succeeded
   */
  private synchronized Duration beginDelay(String reason) {
    Duration delay = nextDelay;
    failure = reason;
    delayEnd = System.nanoTime() + delay.toNanos();
    Duration twice = delay.multipliedBy(2);
    nextDelay = twice.compareTo(MAX_DELAY) < 0 ? twice : MAX_DELAY;
    return delay;
  }

  private synchronized void reset() {
    nextDelay = INITIAL_DELAY;
  }
}
