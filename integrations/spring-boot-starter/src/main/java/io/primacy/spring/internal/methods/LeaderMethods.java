package io.primacy.spring.internal.methods;

import static java.util.Objects.requireNonNull;

import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;
import io.primacy.spring.internal.methods.Admission.Source;
import io.primacy.spring.internal.methods.RunningWork.Call;
import io.primacy.spring.internal.methods.RunningWork.Ticket;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Runs, skips or rejects the calls of an election's {@link LeaderOnly} methods. */
public final class LeaderMethods {

  private static final Duration REDELIVERY_DELAY = Duration.ofSeconds(2);

  /* Below the start limit, because a listener of Granted may be waiting for the timer's thread. */
  private static final Duration TIMER_DELAY = Duration.ofSeconds(30);

  private final String election;
  private final LeaderListeners listeners;
  private final SkippedCalls skipped;
  private volatile @Nullable RunningWork work; // Null on a plain standby.
  private volatile @Nullable Thread revoking;

  public LeaderMethods(String election) {
    this.election = election;
    this.listeners = new LeaderListeners();
    this.skipped = new SkippedCalls(election);
  }

  public String election() {
    return election;
  }

  public LeaderListeners listeners() {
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
  public interface Body {
    @Nullable Object run(Leadership leadership) throws Exception;
  }

  /**
   * What was decided about a call before it reached its method.
   *
   * @param job the job run that it belongs to
   * @param ticket its admission, if {@code @Async} has queued it
   */
  public record Origin(@Nullable JobCall job, @Nullable Ticket ticket) {}

  public @Nullable Object run(Method method, Origin origin, Body body) throws Exception {
    Call outer = current();
    if (outer != null) {
      return outer.leadership().whileHeld(() -> body.run(outer.leadership()));
    }
    RunningWork present = afterStart();
    JobCall job = origin.job();
    Call call =
        present == null || (job != null && job.hasEnded())
            ? null
            : present.begin(method, () -> source(present), origin.ticket());
    if (present == null || call == null) {
      refuse(method, origin);
      return null;
    }
    Leadership leadership = call.leadership();
    try {
      includeRequest(present);
      Object result = leadership.whileHeld(() -> body.run(leadership));
      if (call.wasInterrupted() && CallStack.hasListenerContainer()) {
        // It may have returned early, so its message must not be acknowledged.
        throw NotLeadingException.during(election, leadership.token());
      }
      return result;
    } finally {
      call.end();
      if (!leadership.isHeld() && listeners.isDelivering(method)) {
        listeners.stopUnlessLeading(method);
      }
    }
  }

  /* Primacy cannot start the application's own timers later, so their calls wait instead. */
  private @Nullable RunningWork afterStart() {
    RunningWork present = work;
    if (present != null && present.isStarting(TIMER_DELAY) && CallStack.hasScheduler()) {
      await(present, () -> !present.isStarting(TIMER_DELAY));
      return work;
    }
    return present;
  }

  /* The request may make further calls, or commit a transaction around this one. */
  private static void includeRequest(RunningWork present) {
    ControllerDetector.markAdmitted(
        present.leadership(),
        () -> {
          Ticket ticket = present.reserve(() -> Source.OTHER);
          return ticket == null ? () -> {} : ticket::release;
        });
  }

  private Source source(RunningWork present) {
    return ControllerDetector.isInController()
            && !present.leadership().token().equals(ControllerDetector.admittedWith(election))
        ? Source.REQUEST
        : Source.OTHER;
  }

  /* Returns normally only if nobody would mistake that for work that was done. */
  private void refuse(Method method, Origin origin) {
    if (origin.job() != null) {
      origin.job().interrupt();
    }
    rejectMessage(method);
    boolean maySkip =
        method.getReturnType() == void.class
            && origin.ticket() == null
            && !ControllerDetector.isInController();
    refuse(method, maySkip);
  }

  /* Otherwise redeliveries could use up the message's attempts within milliseconds. */
  private void rejectMessage(Method method) {
    if (listeners.isDelivering(method)) {
      listeners.stopUnlessLeading(method);
      throw NotLeadingException.without(election);
    }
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
    // An exception would cancel the periodic task of a plain executor for good.
    boolean mayBeWork =
        isEnding
            && !Thread.currentThread().equals(revoking)
            && !SkippedCalls.isCalledByScheduler(method);
    if (!maySkip || mayBeWork || listeners.isDeliveringLate()) {
      // If part of a request was done, its client must not be invited to retry.
      FencingToken token = ControllerDetector.admittedWith(election);
      throw token == null
          ? NotLeadingException.without(election)
          : NotLeadingException.during(election, token);
    }
    skipped.report(method);
  }

  /*
   * Brokers and error handlers give up after about ten immediate attempts. These must last until a
   * listener of Revoked has stopped the container.
   */
  private void delayRedelivery(RunningWork ending) {
    long deadline = System.nanoTime() + REDELIVERY_DELAY.toNanos();
    await(ending, () -> !ending.equals(work) || System.nanoTime() - deadline > 0);
  }

  private static void await(RunningWork present, BooleanSupplier condition) {
    try {
      present.await(condition);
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
  public boolean runIfAdmitted(Object name, Source source, Consumer<Leadership> task) {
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

  /**
   * Admits an {@code @Async} call before it is queued, because its caller does not learn of a later
   * refusal.
   *
   * @return null if the executor's thread decides
   * @throws NotLeadingException if a controller or unfinished work makes a call that is refused
   */
  @Nullable Ticket enqueue(Method method) {
    // A controller that only publishes an event does not depend on its asynchronous listeners.
    boolean isRequest =
        ControllerDetector.isInController()
            && !AnnotatedElementUtils.hasAnnotation(method, EventListener.class);
    RunningWork present = afterStart();
    Ticket ticket =
        present == null ? null : present.reserve(() -> isRequest ? source(present) : Source.OTHER);
    if (present != null && ticket != null) {
      includeRequest(present);
    } else if (isRequest || current() != null || listeners.isDelivering(method)) {
      rejectMessage(method);
      refuse(method, false);
    }
    return ticket;
  }

  /** The call that this thread runs. */
  public Call call() {
    return requireNonNull(current());
  }

  private @Nullable Call current() {
    RunningWork present = work;
    return present == null ? null : present.current();
  }
}
