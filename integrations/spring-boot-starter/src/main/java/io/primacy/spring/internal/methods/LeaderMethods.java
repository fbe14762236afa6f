package io.primacy.spring.internal.methods;

import static java.util.Objects.requireNonNull;

import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.internal.LogWriter;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;
import io.primacy.spring.internal.methods.Admission.Source;
import io.primacy.spring.internal.methods.RunningWork.Call;
import io.primacy.spring.internal.methods.RunningWork.Ticket;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Runs, skips or rejects the calls of an election's {@link LeaderOnly} methods. */
public final class LeaderMethods {

  private static final Duration REDELIVERY_DELAY = Duration.ofSeconds(2);

  private static final ThreadLocal<@Nullable LeadershipEvent> PUBLISHING = new ThreadLocal<>();

  private final String election;
  private final LeaderListeners listeners;
  private final SkippedCalls skipped;
  private volatile @Nullable RunningWork work; // Null on a plain standby.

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
  RunningWork lead(Leadership leadership, StartAttempt start, LogWriter log) {
    RunningWork begun = new RunningWork(leadership, start, log);
    work = begun;
    return begun;
  }

  /** Call this when all work of the leadership has ended. */
  void standBy() {
    work = null;
  }

  /**
   * Runs the listeners of an event.
   *
   * @param limit how long they may take
   */
  void publish(ApplicationEventPublisher events, LeadershipEvent event, Duration limit) {
    Gate gate = requireNonNull(work).gate();
    gate.watch(new ListenerWatch(event.getClass().getSimpleName(), limit));
    PUBLISHING.set(event);
    try {
      events.publishEvent(event);
    } finally {
      PUBLISHING.remove();
      gate.watch(null);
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
   * @param isRefused whether {@code @Async} has queued it only to report its refusal
   */
  public record Origin(@Nullable JobCall job, @Nullable Ticket ticket, boolean isRefused) {

    void releaseTicket() {
      if (ticket != null) {
        ticket.release();
      }
    }
  }

  public @Nullable Object run(Method method, Origin origin, Body body) throws Exception {
    Call outer = current();
    if (outer != null) {
      return outer.leadership().whileHeld(() -> body.run(outer.leadership()));
    }
    RunningWork present = work;
    JobCall job = origin.job();
    Call call =
        present == null || origin.isRefused() || (job != null && job.hasEnded())
            ? null
            : present.begin(method, () -> source(present), origin.ticket());
    if (present == null || call == null) {
      refuse(method, origin, present != null);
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

  /* The request may make further calls, or commit a transaction around this one. */
  private static void includeRequest(RunningWork present) {
    ControllerDetector.markAdmitted(
        present.leadership(),
        () -> {
          Ticket ticket = present.reserve("a request", () -> Source.OWN);
          return ticket == null ? () -> {} : ticket::release;
        });
  }

  private Source source(RunningWork present) {
    return ControllerDetector.isInController()
            && !present.leadership().token().equals(ControllerDetector.admittedWith(election))
        ? Source.REQUEST
        : sourceOfThread();
  }

  private static Source sourceOfThread() {
    if (PUBLISHING.get() != null) {
      return Source.OWN;
    }
    Call ofOtherElection = RunningWork.innermost();
    if (ofOtherElection != null) {
      return ofOtherElection.asSource();
    }
    if (CallStack.hasScheduler()) {
      return CallStack.hasScheduledMethod() ? Source.SCHEDULE : Source.TIMER;
    }
    return CallStack.hasListenerContainer() ? Source.MESSAGE : Source.OTHER;
  }

  /* Returns normally only if nobody would mistake that for work that was done. */
  private void refuse(Method method, Origin origin, boolean wasLeading) {
    if (origin.job() != null) {
      origin.job().interrupt();
    }
    rejectMessage(method);
    boolean maySkip =
        method.getReturnType() == void.class
            && origin.ticket() == null
            && !ControllerDetector.isInController()
            && !(wasLeading && CallStack.hasListenerContainer());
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
    }
    if (present != null && CallStack.hasListenerContainer()) {
      delayRedelivery(present);
    }
    // An exception would cancel the periodic task of a plain executor for good.
    boolean mayBeWork =
        (isEnding || (present != null && Thread.currentThread().isInterrupted()))
            && !isListenerThatMustContinue()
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

  /* An exception would keep it from stopping its work, or end another election's leadership. */
  private boolean isListenerThatMustContinue() {
    LeadershipEvent event = PUBLISHING.get();
    return event instanceof LeadershipEvent.Revoked
        || (event != null && !event.leadership().election().equals(election));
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
   * Runs a scheduled task as if it were a {@link LeaderOnly} method. Methods that it calls count as
   * part of it.
   *
   * @param name the method or task, for the log
   * @return whether it ran
   */
  public boolean runScheduled(Object name, Consumer<Leadership> task) {
    return runIfAdmitted(name, () -> Source.SCHEDULE, task);
  }

  /** Like {@link #runScheduled}, for a subscription to a method's result. */
  boolean runSubscription(Method method, Consumer<Leadership> task) {
    return runIfAdmitted(method, LeaderMethods::sourceOfThread, task);
  }

  private boolean runIfAdmitted(Object name, Supplier<Source> source, Consumer<Leadership> task) {
    RunningWork present = work;
    if (present == null || !present.leadership().isHeld()) {
      return false;
    }
    Call outer = present.current();
    Call call = outer != null ? outer : present.begin(name, source, null);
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
  @Nullable Origin enqueue(Method method) {
    // A controller that only publishes an event does not depend on its asynchronous listeners.
    boolean isRequest =
        ControllerDetector.isInController()
            && !AnnotatedElementUtils.hasAnnotation(method, EventListener.class);
    RunningWork present = work;
    Ticket ticket =
        present == null
            ? null
            : present.reserve(method, () -> isRequest ? source(present) : sourceOfThread());
    if (present != null && ticket != null) {
      includeRequest(present);
    } else if (isRequest || current() != null || listeners.isDelivering(method)) {
      rejectMessage(method);
      refuse(method, false);
    }
    // A refusal is final, because the executor's thread would pass for a job's worker.
    return present == null ? null : new Origin(JobCall.take(), ticket, ticket == null);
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
