package io.primacy.spring.internal.methods;

import java.lang.StackWalker.StackFrame;
import java.util.Set;
import java.util.function.Predicate;

/** Finds out who has called this thread's code. Spring marks none of these kinds of caller. */
final class CallStack {

  private static final String SCHEDULED_METHOD =
      "org.springframework.scheduling.support.ScheduledMethodRunnable";
  private static final Set<String> TASKS =
      Set.of(
          SCHEDULED_METHOD,
          "org.springframework.scheduling.config.Task$OutcomeTrackingRunnable",
          "org.springframework.scheduling.concurrent.ReschedulingRunnable");

  private CallStack() {}

  /**
   * Whether this thread runs one of Spring's scheduled tasks, or a periodic task of an executor.
   */
  static boolean hasScheduler() {
    return has(
        frame ->
            TASKS.contains(frame.getClassName()) || frame.getMethodName().equals("runAndReset"));
  }

  static boolean hasScheduledMethod() {
    return has(frame -> frame.getClassName().equals(SCHEDULED_METHOD));
  }

  /** Whether this thread is delivering a JMS or Kafka message. */
  static boolean hasListenerContainer() {
    return has(
        frame ->
            frame.getClassName().startsWith("org.springframework.jms.listener.")
                || frame.getClassName().startsWith("org.springframework.kafka.listener."));
  }

  static boolean hasAfterCommitCallback() {
    return has(
        frame ->
            frame.getClassName().startsWith("org.springframework.transaction.")
                && frame.getMethodName().equals("invokeAfterCommit"));
  }

  private static boolean has(Predicate<StackFrame> wanted) {
    return StackWalker.getInstance().walk(frames -> frames.anyMatch(wanted));
  }
}
