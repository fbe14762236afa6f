package io.primacy.spring.internal.methods;

import static java.util.Objects.requireNonNull;

import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.internal.LogWriter;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;
import io.primacy.spring.internal.methods.LeadershipStage.Source;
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

/**
 * Runs or refuses the calls of an election's {@link LeaderOnly} methods.
 *
 * <p>On the leader, this class classifies the caller as a {@link Source}. The {@link Gate} decides
 * whether to <em>admit</em> the call, which lets the call run. {@link RunningWork} tracks an
 * admitted call, so that a handover can wait for it.
 *
 * <p>A standby refuses all calls, but no single way of refusing suits every caller. Take the method
 * {@code @LeaderOnly void settle()}:
 *
 * <ul>
 *   <li>If a scheduler calls the method, the call is <em>skipped</em>: it returns without running.
 *       An exception would cancel the periodic task of a plain executor for good.
 *   <li>If a controller calls the method, it throws {@link NotLeadingException}. After a skipped
 *       call, the client would be told that its request has succeeded.
 *   <li>If the call delivers a message, it throws too, so that the message is not acknowledged.
 * </ul>
 *
 * <p>A refused call that has to return a value always throws. A <em>ticket</em> is an admission
 * that is granted ahead of the work, as for a queued {@code @Async} call. A handover waits for
 * tickets as it does for running calls.
 */
public final class LeaderMethods {

  private static final Duration REDELIVERY_DELAY = Duration.ofSeconds(2);

  /** The event whose listeners this thread is running, in any election. */
  private static final ThreadLocal<@Nullable LeadershipEvent> PUBLISHING = new ThreadLocal<>();

  private final String election;
  private final LeaderListeners listeners;
  private final SkippedCalls skipped;
  // Null on a standby, once all work of the last leadership has ended.
  private volatile @Nullable RunningWork work;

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
  RunningWork beginLeading(Leadership leadership, StartAttempt start, LogWriter log) {
    RunningWork newWork = new RunningWork(leadership, start, log);
    work = newWork;
    return newWork;
  }

  /** Returns to standby. Call this when all work of the leadership has ended. */
  void standBy() {
    work = null;
  }

  /**
   * Runs the listeners of an event.
   *
   * @param timeout how long the listeners may take
   */
  void publish(ApplicationEventPublisher events, LeadershipEvent event, Duration timeout) {
    Gate gate = requireNonNull(work).gate();
    gate.setWatch(new ListenerWatch(event.getClass().getSimpleName(), timeout));
    PUBLISHING.set(event);
    try {
      events.publishEvent(event);
    } finally {
      PUBLISHING.remove();
      gate.setWatch(null);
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

  /**
   * Runs a method if its call is admitted. A refused call either throws, or is skipped and returns
   * null. A nested call counts as part of the outer call.
   */
  public @Nullable Object run(Method method, Origin origin, Body body) throws Exception {
    Call outer = currentCall();
    if (outer != null) {
      return outer.leadership().whileHeld(() -> body.run(outer.leadership()));
    }
    RunningWork runningWork = work;
    JobCall job = origin.job();
    Call call =
        runningWork == null || origin.isRefused() || (job != null && job.hasEnded())
            ? null
            : runningWork.begin(method, () -> sourceOfCall(runningWork), origin.ticket());
    if (runningWork == null || call == null) {
      skipOrThrow(method, origin, /* wasLeading= */ runningWork != null);
      return null;
    }
    Leadership leadership = call.leadership();
    try {
      delayHandoverForRequest(runningWork);
      Object result = leadership.whileHeld(() -> body.run(leadership));
      if (call.wasInterrupted() && CallStack.hasListenerContainer()) {
        // The interrupted method may have returned early, so its message must not be acknowledged.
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

  /**
   * Makes a handover wait for the current HTTP request, if there is one. The request may make
   * further calls, or commit a transaction that encloses this call.
   */
  private static void delayHandoverForRequest(RunningWork runningWork) {
    ControllerDetector.markAdmitted(
        runningWork.leadership(),
        () -> {
          Ticket ticket = runningWork.reserve("a request", () -> Source.OWN);
          return ticket == null ? () -> {} : ticket::release;
        });
  }

  /**
   * Classifies the caller. An HTTP request counts as {@link Source#REQUEST} only until this
   * leadership has admitted one of its calls.
   */
  private Source sourceOfCall(RunningWork runningWork) {
    return ControllerDetector.isInController()
            && !runningWork.leadership().token().equals(ControllerDetector.admittedToken(election))
        ? Source.REQUEST
        : sourceOfThread();
  }

  private static Source sourceOfThread() {
    if (PUBLISHING.get() != null) {
      return Source.OWN;
    }
    Call otherElectionCall = RunningWork.innermost();
    if (otherElectionCall != null) {
      return otherElectionCall.asSource();
    }
    if (CallStack.hasAnyScheduledTask()) {
      return CallStack.hasScheduledMethod() ? Source.SCHEDULE : Source.TIMER;
    }
    return CallStack.hasListenerContainer() ? Source.MESSAGE : Source.OTHER;
  }

  /**
   * Refuses a call. The call is skipped only if nobody would mistake that for success. So it throws
   * if the method returns a value, if the call was admitted before it was queued, or if a
   * controller makes the call. On a leader, a call from a message container throws too.
   */
  private void skipOrThrow(Method method, Origin origin, boolean wasLeading) {
    if (origin.job() != null) {
      origin.job().markInterrupted();
    }
    rejectIfMessage(method);
    boolean maySkip =
        method.getReturnType() == void.class
            && origin.ticket() == null
            && !ControllerDetector.isInController()
            && !(wasLeading && CallStack.hasListenerContainer());
    refuse(method, maySkip);
  }

  /**
   * Throws if the call delivers a message. Stops the container first, because redeliveries could
   * otherwise use up the message's attempts within milliseconds.
   */
  private void rejectIfMessage(Method method) {
    if (listeners.isDelivering(method)) {
      listeners.stopUnlessLeading(method);
      throw NotLeadingException.without(election);
    }
  }

  /**
   * Handles a call that was not admitted.
   *
   * @param maySkip whether a standby without running work would skip the call
   * @throws NotLeadingException unless the call is skipped
   */
  void refuse(Method method, boolean maySkip) {
    RunningWork runningWork = work;
    boolean isEnding = runningWork != null && runningWork.isOver();
    if (runningWork != null && isEnding) {
      // The call may come from a job's worker thread, which may swallow the exception. So the
      // running jobs are recorded as unfinished.
      runningWork.abandonJobs();
    }
    if (runningWork != null && CallStack.hasListenerContainer()) {
      delayRedelivery(runningWork);
    }
    // Work that is left over from the ending leadership must get an exception, even from a void
    // method. An interrupted thread may be such work too. A scheduler is exempt, because an
    // exception would cancel the periodic task of a plain executor for good.
    boolean mayBeLeftoverWork =
        (isEnding || (runningWork != null && Thread.currentThread().isInterrupted()))
            && !isListenerThatMustContinue()
            && !SkippedCalls.isCalledByScheduler(method);
    if (!maySkip || mayBeLeftoverWork || listeners.isDeliveringLate()) {
      // If part of a request was done, its client must not be invited to retry.
      FencingToken token = ControllerDetector.admittedToken(election);
      throw token == null
          ? NotLeadingException.without(election)
          : NotLeadingException.during(election, token);
    }
    skipped.report(method);
  }

  /**
   * Returns whether this thread runs an event listener that must not get an exception. A listener
   * of {@code Revoked} would fail to stop its work, and a listener for another election would end
   * that election's leadership.
   */
  private boolean isListenerThatMustContinue() {
    LeadershipEvent event = PUBLISHING.get();
    return event instanceof LeadershipEvent.Revoked
        || (event != null && !event.leadership().election().equals(election));
  }

  /**
   * Delays the refusal of a message. Brokers and error handlers give up after about ten attempts,
   * which must not be used up before a listener of {@code Revoked} has stopped the container.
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
    RunningWork runningWork = work;
    if (runningWork == null || !runningWork.leadership().isHeld()) {
      return false;
    }
    Call outer = runningWork.current();
    Call call = outer != null ? outer : runningWork.begin(name, source, /* ticket= */ null);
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
   * @return the decision, or null on a standby, where it is left to the executor's thread
   * @throws NotLeadingException if a controller or unfinished work makes a call that is refused
   */
  @Nullable Origin admitBeforeQueueing(Method method) {
    // A controller that only publishes an event does not depend on its asynchronous listeners.
    boolean isRequest =
        ControllerDetector.isInController()
            && !AnnotatedElementUtils.hasAnnotation(method, EventListener.class);
    RunningWork runningWork = work;
    Ticket ticket =
        runningWork == null
            ? null
            : runningWork.reserve(
                method, () -> isRequest ? sourceOfCall(runningWork) : sourceOfThread());
    if (runningWork != null && ticket != null) {
      delayHandoverForRequest(runningWork);
    } else if (isRequest || currentCall() != null || listeners.isDelivering(method)) {
      rejectIfMessage(method);
      refuse(method, /* maySkip= */ false);
    }
    // A refusal is not reconsidered on the executor's thread, which would be mistaken for a job's
    // worker thread and could be admitted.
    return runningWork == null
        ? null
        : new Origin(JobCall.take(), ticket, /* isRefused= */ ticket == null);
  }

  /** Returns the call that this thread is running, which must exist. */
  public Call requireCurrentCall() {
    return requireNonNull(currentCall());
  }

  private @Nullable Call currentCall() {
    RunningWork runningWork = work;
    return runningWork == null ? null : runningWork.current();
  }
}
