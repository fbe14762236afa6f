package io.primacy.spring.internal.methods;

import static java.util.Objects.requireNonNull;

import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;
import io.primacy.spring.internal.methods.LeadershipStage.Source;
import io.primacy.spring.internal.methods.RefusedCall.Role;
import io.primacy.spring.internal.methods.RunningWork.Call;
import io.primacy.spring.internal.methods.RunningWork.Ticket;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.util.ClassUtils;

/**
 * Runs or refuses the calls of an election's {@link LeaderOnly} methods.
 *
 * <p>On the leader, this class classifies the caller as a {@link Source}. The {@link Gate} decides
 * whether to <em>admit</em> the call, which lets the call run. {@link RunningWork} tracks an
 * admitted call, so that a handover can wait for it.
 *
 * <p>A call that is not admitted is <em>refused</em>. It throws {@link NotLeadingException}, unless
 * {@link RefusedCall} allows skipping it.
 *
 * <p>A <em>ticket</em> is an admission that is granted ahead of the work, as for a queued
 * {@code @Async} call. A handover waits for tickets as it does for running calls.
 */
public final class LeaderMethods {

  private static final Duration REDELIVERY_DELAY = Duration.ofSeconds(2);
  private static final int MAX_NAMES = 5;

  /** The event whose listeners this thread is running, in any election. */
  private static final ScopedValue<LeadershipEvent> PUBLISHING = ScopedValue.newInstance();

  private final String election;
  private final LeaderListeners listeners;
  private final SkippedCalls skipped;
  // Null on a standby, once all work of the last leadership has ended.
  private volatile @Nullable RunningWork work;
  private volatile @Nullable LeadershipEvent currentEvent; // Null unless its listeners are running.

  public LeaderMethods(String election) {
    this.election = election;
    this.listeners = new LeaderListeners(election);
    this.skipped = new SkippedCalls(election);
  }

  public String election() {
    return election;
  }

  public LeaderListeners listeners() {
    return listeners;
  }

  /**
   * Begins to admit calls.
   *
   * @param maxWait how long a call may wait for the listeners of {@code Granted}
   * @throws IllegalStateException if work of the last leadership is still running. Only a restarted
   *     context gets here, because its new elections know nothing of that work
   */
  RunningWork beginLeading(Leadership leadership, Duration maxWait, LogWriter log) {
    RunningWork earlier = work;
    if (earlier != null) {
      throw new IllegalStateException(
          "The work of token "
              + earlier.leadership().token()
              + " has not ended: "
              + describeWork()
              + ". If it hangs, restart the application.");
    }
    RunningWork newWork = new RunningWork(leadership, maxWait, log);
    work = newWork;
    return newWork;
  }

  /** Returns to standby. Call this when all work of the leadership has ended. */
  void standBy() {
    work = null;
  }

  /** Runs the listeners of an event. */
  void publish(ApplicationEventPublisher events, LeadershipEvent event) {
    currentEvent = event;
    try {
      ScopedValue.where(PUBLISHING, event).run(() -> events.publishEvent(event));
    } finally {
      currentEvent = null;
    }
  }

  /** Names the work that a handover waits for. Neither blocks nor runs the application's code. */
  String describeWork() {
    return Stream.of(
            Stream.ofNullable(work).flatMap(RunningWork::names),
            Stream.ofNullable(currentEvent)
                .map(event -> "a listener of " + event.getClass().getSimpleName()),
            listeners.busyPlainListeners().map(name -> "the listener " + name))
        .flatMap(names -> names)
        .distinct()
        .sorted()
        .limit(MAX_NAMES)
        .collect(Collectors.joining(", "));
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
  public record Origin(@Nullable JobCall job, @Nullable Ticket ticket) {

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
    try {
      return runOrRefuse(method, origin, body);
    } catch (NotLeadingException e) {
      throw Refusals.note(e, listeners);
    }
  }

  private @Nullable Object runOrRefuse(Method method, Origin origin, Body body) throws Exception {
    Call outer = currentCall();
    if (outer != null) {
      return outer.leadership().whileHeld(() -> body.run(outer.leadership()));
    }
    RunningWork runningWork = work;
    JobCall job = origin.job();
    Call call =
        runningWork == null || (job != null && job.hasEnded())
            ? null
            : runningWork.begin(method, () -> sourceOfCall(runningWork), origin.ticket());
    if (runningWork == null || call == null) {
      skipOrThrow(method, origin, runningWork);
      return null;
    }
    Leadership leadership = call.leadership();
    try {
      delayHandoverForRequest(runningWork);
      Object result = leadership.whileHeld(() -> body.run(leadership));
      if (call.wasInterrupted() && CallStack.hasMessageListener()) {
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
    if (PUBLISHING.isBound()) {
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
   * Refuses a call, and returns only if the call is skipped.
   *
   * @param runningWork the work of the leadership that the call has found, or null on a standby
   */
  private void skipOrThrow(Method method, Origin origin, @Nullable RunningWork runningWork) {
    if (origin.job() != null) {
      origin.job().markInterrupted();
    }
    if (listeners.isDelivering(method)) {
      // Redeliveries could otherwise use up the message's attempts within milliseconds.
      listeners.stopUnlessLeading(method);
    }
    // The caller of a queued call has already been told that it is admitted, and a running method
    // must learn that its leadership is over.
    boolean maySkip =
        method.getReturnType() == void.class && origin.ticket() == null && currentCall() == null;
    refuse(method, maySkip, runningWork);
  }

  /**
   * Refuses a subscription to a method's result.
   *
   * @param isEmpty whether the result has no values
   * @throws NotLeadingException unless the subscription is skipped
   */
  void refuseSubscription(Method method, boolean isEmpty) {
    refuse(method, isEmpty, work);
  }

  private void refuse(Method method, boolean maySkip, @Nullable RunningWork runningWork) {
    if (runningWork != null && runningWork.isOver()) {
      // The call may come from a job's worker thread, which may swallow the exception. So the
      // running jobs are recorded as unfinished.
      runningWork.abandonJobs();
    }
    if (maySkip) {
      RefusedCall call = RefusedCall.of(method, isListenerThatMustContinue());
      if (call.isSkipped(roleOf(runningWork))) {
        skipped.report(method, call.caller());
        return;
      }
    }
    if (runningWork != null
        && CallStack.hasListenerContainer()
        && !CallStack.hasAnnotatedListener()) {
      delayRedelivery(runningWork);
    }
    // If part of a request was done, its client must not be invited to retry.
    FencingToken token = ControllerDetector.admittedToken(election);
    NotLeadingException refusal =
        token == null
            ? NotLeadingException.without(election)
            : NotLeadingException.during(election, token);
    if (CallStack.hasApplicationStart()) {
      refusal.addSuppressed(
          new IllegalStateException(
              ClassUtils.getQualifiedMethodName(method)
                  + " was called during the application's start, when an instance rarely leads."
                  + " Call it from a listener of LeadershipEvent.Granted."));
    }
    throw Refusals.note(refusal, listeners);
  }

  private static Role roleOf(@Nullable RunningWork runningWork) {
    if (runningWork == null) {
      return Role.STANDBY;
    }
    return runningWork.isOver() || Thread.currentThread().isInterrupted()
        ? Role.FORMER_LEADER
        : Role.CHANGING;
  }

  /** See {@link RefusedCall.Caller#LEADERSHIP_LISTENER}. */
  private boolean isListenerThatMustContinue() {
    if (!PUBLISHING.isBound()) {
      return false;
    }
    LeadershipEvent event = PUBLISHING.get();
    return event instanceof LeadershipEvent.Revoked
        || !event.leadership().election().equals(election);
  }

  /**
   * Delays the exception for a JMS or Kafka container that was created in code, which Primacy may
   * be unable to stop. Brokers and error handlers give up after about ten attempts, which must not
   * be used up before a listener of {@code Revoked} has stopped the container.
   */
  private void delayRedelivery(RunningWork ending) {
    long deadline = System.nanoTime() + REDELIVERY_DELAY.toNanos();
    try {
      ending.await(() ->
          !ending.equals(work)
              || ending.gate().admits(Source.MESSAGE)
              || System.nanoTime() - deadline > 0);
    } catch (InterruptedException _) {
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
    // A task's toString() must not run later, on the event loop that reports the running work.
    return runIfAdmitted(name.toString(), () -> Source.SCHEDULE, task);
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
   * @return the decision, which has no ticket if the call is skipped
   * @throws NotLeadingException if the call is refused, and cannot be skipped
   */
  Origin admitBeforeQueueing(Method method) {
    RunningWork runningWork = work;
    Ticket ticket =
        runningWork == null ? null : runningWork.reserve(method, () -> sourceOfCall(runningWork));
    Origin origin = new Origin(JobCall.take(), ticket);
    if (runningWork != null && ticket != null) {
      delayHandoverForRequest(runningWork);
    } else {
      skipOrThrow(method, origin, runningWork);
    }
    return origin;
  }

  boolean isLeading() {
    RunningWork runningWork = work;
    return runningWork != null && runningWork.leadership().isHeld();
  }

  /** Returns the call that this thread is running, which must exist. */
  public Call requireCurrentCall() {
    return requireNonNull(currentCall());
  }

  @Nullable Call currentCall() {
    RunningWork runningWork = work;
    return runningWork == null ? null : runningWork.current();
  }
}
