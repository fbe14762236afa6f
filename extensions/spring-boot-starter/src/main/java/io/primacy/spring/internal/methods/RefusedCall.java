package io.primacy.spring.internal.methods;

import io.primacy.spring.internal.annotations.LeaderOnlyAnnotations;
import java.lang.reflect.Method;

/**
 * A call of a {@code void} method that may not run. It throws, unless it is <em>skipped</em>, and
 * so returns without running. A caller takes a skipped call for a success, so that is allowed only
 * where no work can be lost:
 *
 * <ul>
 *   <li>{@code pay(payout)} throws, or the payout would be gone.
 *   <li>{@code payOpenInvoices()} is skipped on a standby, because the leader finds the same
 *       invoices. But it throws in a controller, whose client would be told that they are paid.
 * </ul>
 *
 * @param carriesWork whether the application passes arguments. An event listener's or a runner's
 *     arguments come from Spring
 */
record RefusedCall(Caller caller, boolean carriesWork) {

  enum Caller {
    /** A controller or a message listener, which would confirm the request or the message. */
    CONFIRMING,
    /** A scheduler or a periodic task. An exception can cancel such a task for good. */
    SCHEDULER,
    /** Spring, while it starts the application. An exception would end the application. */
    STARTUP,
    /**
     * A listener of {@code Revoked}, or a listener for another election. An exception would end its
     * cleanup, or the other election's leadership.
     */
    LEADERSHIP_LISTENER,
    /** A {@code @Scheduled} method that calls the refused method as a helper. */
    SCHEDULED_METHOD,
    OTHER
  }

  /** The state of this instance in the method's election. */
  enum Role {
    STANDBY,
    /** The leadership is beginning or being handed over. The caller may work for a listener. */
    CHANGING,
    /** The leadership is over, but its work is not. The caller may be part of that work. */
    FORMER_LEADER
  }

  /**
   * Classifies the call that this thread is making.
   *
   * @param isInLeadershipListener see {@link Caller#LEADERSHIP_LISTENER}
   */
  static RefusedCall of(Method method, boolean isInLeadershipListener) {
    boolean isSpringsOwn = CallStack.isCalledAsListenerOrRunner();
    return new RefusedCall(
        callerOf(method, isSpringsOwn, isInLeadershipListener),
        method.getParameterCount() > 0 && !isSpringsOwn);
  }

  private static Caller callerOf(
      Method method, boolean isSpringsOwn, boolean isInLeadershipListener) {
    if (ControllerDetector.isInController() || CallStack.hasMessageListener()) {
      return Caller.CONFIRMING;
    }
    if (isInLeadershipListener) {
      return Caller.LEADERSHIP_LISTENER;
    }
    if (CallStack.hasScheduledMethod() && !LeaderOnlyAnnotations.isScheduled(method)) {
      return Caller.SCHEDULED_METHOD;
    }
    if (CallStack.hasAnyScheduledTask()) {
      return Caller.SCHEDULER;
    }
    return isSpringsOwn && CallStack.hasApplicationStart() ? Caller.STARTUP : Caller.OTHER;
  }

  boolean isSkipped(Role role) {
    return switch (caller) {
      case CONFIRMING -> false;
      case SCHEDULER, STARTUP -> true;
      case LEADERSHIP_LISTENER -> !carriesWork;
      case SCHEDULED_METHOD -> !carriesWork && role != Role.FORMER_LEADER;
      case OTHER -> !carriesWork && role == Role.STANDBY;
    };
  }
}
