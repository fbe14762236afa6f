package io.primacy.spring;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.spring.Admission.Source;
import io.primacy.spring.RunningWork.Call;
import io.primacy.spring.RunningWork.Ticket;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs, skips or rejects the calls of an election's {@link LeaderOnly} methods. */
final class LeaderMethods {

  private static final Duration REDELIVERY_DELAY = Duration.ofSeconds(2);

  private final String election;
  private final LeaderListeners listeners;
  private final SkippedCalls skipped;
  private volatile @Nullable RunningWork work; // Null on a plain standby.
  private volatile @Nullable Thread revoking;

  LeaderMethods(String election) {
    this.election = election;
    this.listeners = new LeaderListeners(election);
    this.skipped = new SkippedCalls(election);
  }

  String election() {
    return election;
  }

  LeaderListeners listeners() {
    return listeners;
  }

  /** Begins to admit calls. */
  RunningWork lead(Leadership leadership) {
    RunningWork begun = new RunningWork(leadership);
    work = begun;
    return begun;
  }

  /** Call this when all work of the leadership has ended. */
  void standBy() {
    work = null;
  }

  /**
   * Runs the listeners of {@link LeadershipEvent.Revoked}. Their refused void calls are skipped,
   * because an exception would keep them from stopping their work.
   */
  void revoke(Runnable publish) {
    revoking = Thread.currentThread();
    try {
      publish.run();
    } finally {
      revoking = null;
    }
  }

  /** The body of a method. */
  interface Body {
    @Nullable Object run(Leadership leadership) throws Exception;
  }

  /**
   * What was decided about a call before it reached its method.
   *
   * @param job the job run that it belongs to
   * @param ticket its admission, if {@code @Async} has queued it
   */
  record Origin(@Nullable JobCall job, @Nullable Ticket ticket) {}

  @Nullable Object run(Method method, Origin origin, Body body) throws Exception {
    Call outer = current();
    if (outer != null) {
      return outer.leadership().whileHeld(() -> body.run(outer.leadership()));
    }
    RunningWork present = work;
    JobCall job = origin.job();
    Call call =
        present == null || (job != null && job.hasEnded())
            ? null
            : present.begin(method, () -> source(present), origin.ticket());
    if (call == null) {
      refuse(method, origin);
      return null;
    }
    Leadership leadership = call.leadership();
    try {
      ControllerDetector.markAdmitted(leadership);
      Object result = leadership.whileHeld(() -> body.run(leadership));
      if (call.wasInterrupted() && CallStack.hasListenerContainer()) {
        // It may have returned early, so its message must not be acknowledged.
        throw NotLeadingException.during(election, leadership.token());
      }
      return result;
    } finally {
      call.end();
      if (!leadership.isHeld() && listeners.isDelivering(method)) {
        listeners.stopUnlessLeading();
      }
    }
  }

  private static Source source(RunningWork present) {
    if (ControllerDetector.isInController()) {
      return ControllerDetector.wasAdmitted(present.leadership()) ? Source.OTHER : Source.REQUEST;
    }
    return CallStack.hasScheduler() ? Source.OTHER_TASK : Source.OTHER;
  }

  /* Returns normally only if nobody would mistake that for work that was done. */
  private void refuse(Method method, Origin origin) {
    if (origin.job() != null) {
      origin.job().interrupt();
    }
    if (listeners.isDelivering(method)) {
      // Otherwise redeliveries could use up the message's attempts within milliseconds.
      listeners.stopUnlessLeading();
      throw NotLeadingException.without(election);
    }
    boolean maySkip =
        method.getReturnType() == void.class
            && origin.ticket() == null
            && !ControllerDetector.isInController();
    refuse(method, maySkip);
  }

  /**
   * Handles a call that was not admitted.
   *
   * @param maySkip whether a plain standby skips it
   * @throws NotLeadingException unless it is skipped
   */
  void refuse(Method method, boolean maySkip) {
    RunningWork present = work;
    boolean isEnding = present != null && present.isOver();
    if (present != null && isEnding) {
      present.abandonJobs(); // The call may come from a job's worker, which may hide the exception.
      if (CallStack.hasListenerContainer()) {
        delayRedelivery(present);
      }
    }
    if (!maySkip
        || (isEnding && !Thread.currentThread().equals(revoking))
        || listeners.isDeliveringLate()) {
      throw NotLeadingException.without(election);
    }
    skipped.report(method);
  }

  /*
   * Brokers and error handlers give up after about ten immediate attempts. These must last until a
   * listener of Revoked has stopped the container.
   */
  private void delayRedelivery(RunningWork ending) {
    long deadline = System.nanoTime() + REDELIVERY_DELAY.toNanos();
    try {
      ending.await(() -> !ending.equals(work) || System.nanoTime() - deadline > 0);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Runs a task as if it were a {@link LeaderOnly} method. Methods that it calls count as part of
   * it.
   *
   * @param name the method or task, for the log
   * @return whether it ran
   */
  boolean runIfAdmitted(Object name, Source source, Consumer<Leadership> task) {
    RunningWork present = work;
    if (present == null || !present.leadership().isHeld()) {
      return false;
    }
    Call outer = present.current();
    Call call = outer != null ? outer : present.begin(name, () -> source, null);
    if (call == null) {
      return false;
    }
    try {
      task.accept(call.leadership());
      return true;
    } finally {
      if (outer == null) {
        call.end();
      }
    }
  }

  /** Makes a handover wait for a call that is about to be queued. Null on a plain standby. */
  @Nullable Ticket enqueue() {
    RunningWork present = work;
    return present == null ? null : present.enqueue();
  }

  /** The call that this thread runs. */
  Call call() {
    return requireNonNull(current());
  }

  private @Nullable Call current() {
    RunningWork present = work;
    return present == null ? null : present.current();
  }
}
