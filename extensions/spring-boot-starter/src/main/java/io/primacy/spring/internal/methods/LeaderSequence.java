package io.primacy.spring.internal.methods;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.TimeLimited;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.service.Activation;
import io.primacy.election.service.Component;
import io.primacy.spring.LeadershipEvent;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Starts and stops the {@code @LeaderOnly} work of one election in a safe order.
 *
 * <p>An application typically loads its state in a listener of {@link LeadershipEvent.Granted}, and
 * saves the state in a listener of {@link LeadershipEvent.Revoked}. A flag "this instance leads"
 * would let calls run on half-loaded state, or change the state while it is being saved. Refusing
 * all calls at the beginning of a stop would fail too, because a running call may depend on a call
 * from another thread. So this class leads the {@link Gate}, which every call must pass, through
 * the stages of {@link LeadershipStage}.
 *
 * <p>A start publishes {@code Granted}, opens the gate, and starts the <em>message listeners</em>,
 * such as those of JMS or Kafka. To <em>drain</em> is to wait for running work, for at most the
 * drain limit. For example, a handover stops the work like this:
 *
 * <pre>
 * 0 s  DRAINING  The message listeners stop. Call A is running, and needs call B on another
 *                thread. The gate still admits B.
 * 2 s  SETTLING  A has ended. The gate refuses new calls, and the stop waits for B.
 * 3 s  REVOKING  B has ended. The listeners of Revoked save the state.
 * 4 s  CLOSED    The stop waits for any work that those listeners have left running.
 *                Then this instance is a standby again.
 * </pre>
 *
 * <p>{@link RunningWork} calls A <em>early</em> work, because A began before the stop. With a drain
 * limit of 10 s, a call that is still running after 9 s is interrupted by default. If the
 * leadership is lost instead of handed over, the calls are interrupted at once. In both cases, the
 * stop returns only when the work has ended. That is what the next leader waits for in a planned
 * handover.
 */
public final class LeaderSequence implements Component, TimeLimited {

  private static final Logger LOG = System.getLogger("io.primacy.spring.LeaderMethods");

  /**
   * How long a start waits for the message listeners. The listeners should be running when the
   * leader becomes active. The wait is short so that an unreachable broker cannot hold up the jobs.
   */
  private static final Duration LISTENER_WAIT = Duration.ofSeconds(1);

  private final LeaderMethods methods;
  private final LeaderListeners messageListeners;
  private final ApplicationEventPublisher events;
  private final Duration drainLimit;
  private final LogWriter log;
  private volatile @Nullable RunningWork startedWork;

  // The time allowed for the next call of start() or stop().
  private volatile Duration callTimeout = Duration.ZERO;

  public LeaderSequence(
      LeaderMethods methods, ApplicationEventPublisher events, Elections elections) {
    this.methods = methods;
    this.messageListeners = methods.listeners();
    this.events = events;
    this.drainLimit = elections.config().timing().drainLimit();
    this.log = Internals.log(elections);
  }

  @Override
  public String name() {
    return "methods";
  }

  @Override
  public void setNextCallTimeout(Duration limit) {
    callTimeout = limit;
  }

  @Override
  public String sourceOfLimits() {
    return "a Consumer<ElectionService.Builder> bean that calls lifecycle(...)";
  }

  @Override
  public String runningWork() {
    return methods.describeWork();
  }

  @Override
  public void start(Activation activation) {
    Leadership leadership = activation.leadership();
    // The other half is left to a listener that a waiting call has blocked.
    RunningWork work = methods.beginLeading(leadership, callTimeout.dividedBy(2), log);
    startedWork = work;
    // The thread that calls start() and stop() may be stuck in application code when the leadership
    // ends. So a callback interrupts the work.
    leadership
        .ended()
        .thenAccept(reason -> work.interrupt(describeEnd(reason), /* includeInterrupted= */ false));
    try {
      methods.publish(events, new LeadershipEvent.Granted(leadership));
      if (!activation.isCancelled()) {
        work.gate().enter(LeadershipStage.OPEN);
        startMessageListeners(work);
      }
    } catch (RuntimeException | Error e) {
      undoStart(work, e);
      throw e;
    }
  }

  /**
   * Runs the stop sequence after a listener of {@code Granted} has failed, because other listeners
   * may have started work. A failure of the stop is only logged, so that the caller sees the
   * original failure.
   */
  private void undoStart(RunningWork work, Throwable cause) {
    log.write(() ->
        LOG.log(
            Level.WARNING,
            "A listener of Granted for {0} did not finish: {1}. The listeners of Revoked run now, and"
                + " must not save state that was never loaded.",
            methods.election(),
            cause.toString()));
    try {
      new Stop(work, EndReason.CONTENDER_FAILED).run();
    } catch (RuntimeException | Error e) {
      log.write(() ->
          LOG.log(
              Level.WARNING, "A listener of Revoked for " + methods.election() + " failed too", e));
    }
  }

  private void startMessageListeners(RunningWork work) {
    var attempts = messageListeners.start(work.leadership());
    long deadline = System.nanoTime() + LISTENER_WAIT.toNanos();
    try {
      work.await(
          () -> attempts.stream().allMatch(Future::isDone) || System.nanoTime() - deadline > 0);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // The leadership is ending, so stop() comes next.
    }
  }

  @Override
  public void stop(Activation activation, EndReason reason) {
    new Stop(requireNonNull(startedWork), reason).run();
  }

  private String describeEnd(EndReason reason) {
    String ends = "the leadership of " + methods.election() + " ends: " + reason + ".";
    return reason.isOrderly()
        ? ends
            + " To give the work more time, raise primacy.election.timing.drain-limit, which is "
            + drainLimit.toMillis()
            + " ms."
        : ends;
  }

  /**
   * The stop sequence of one leadership. By default, the caller of {@code stop()} interrupts this
   * sequence after nine tenths of the drain limit. The sequence then interrupts the work, and
   * continues (see {@link #await}).
   */
  private final class Stop {

    private final RunningWork work;
    private final EndReason reason;
    private long deadline = System.nanoTime() + drainLimit.toNanos();

    Stop(RunningWork work, EndReason reason) {
      this.work = work;
      this.reason = reason;
    }

    void run() {
      Gate gate = work.gate();
      boolean hasStarted = gate.stage() == LeadershipStage.OPEN;
      gate.enter(hasStarted ? LeadershipStage.DRAINING : LeadershipStage.ABORTING);
      if (!reason.isOrderly()) {
        // Another instance may already be leading.
        work.interrupt(describeEnd(reason), /* includeInterrupted= */ false);
      }
      try {
        messageListeners.stop();
        // The gate still admits calls here, so waiting for all work might never end.
        drain(() -> messageListeners.haveStopped() && work.hasEarlyWorkEnded());
        if (hasStarted) {
          // Refuse new calls, and wait for the calls that were admitted meanwhile.
          gate.enter(LeadershipStage.SETTLING);
          drain(work::hasEnded);
          gate.enter(LeadershipStage.REVOKING);
        }
        LeadershipEvent revoked = new LeadershipEvent.Revoked(work.leadership(), reason);
        methods.publish(new EveryListener(events), revoked);
      } finally {
        // A listener of Revoked may have stopped a message listener without waiting for it.
        messageListeners.trackContainersStoppedByApplication();
        drain(messageListeners::haveStopped);
        gate.enter(LeadershipStage.CLOSED);
        drain(work::hasEnded);
        work.interrupt(describeEnd(reason), /* includeInterrupted= */ false);
        // This wait has no deadline, because a return would let the next leader start. Work that
        // ignores the interrupt has this component reported as stuck. After a failure nobody waits,
        // so a container that has lost its broker must not keep this instance from leading again.
        await(() ->
            (!reason.isOrderly() || messageListeners.havePlainListenersStopped())
                && work.hasEnded());
        methods.standBy();
      }
    }

    /** Waits until the condition holds, the leadership is lost, or the deadline passes. */
    private void drain(BooleanSupplier done) {
      await(() -> done.getAsBoolean() || mustStopDraining());
    }

    private boolean mustStopDraining() {
      return !work.leadership().isHeld() || System.nanoTime() - deadline > 0;
    }

    /** Waits until the condition holds. An interrupt is passed on to the work, and ends no wait. */
    private void await(BooleanSupplier done) {
      while (true) {
        try {
          work.await(done);
          return;
        } catch (InterruptedException _) {
          // A tenth of the drain limit is left. The work gets half of that to respond to its
          // interrupt, and the listeners of Revoked get the other half.
          long tenthOfDrainLimit = drainLimit.toNanos() / 10;
          deadline = System.nanoTime() + tenthOfDrainLimit / 2;
          work.interrupt(describeEnd(reason), /* includeInterrupted= */ true);
        }
      }
    }
  }
}
