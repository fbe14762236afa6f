package io.primacy.spring.internal.methods;

import java.lang.StackWalker.StackFrame;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Inspects the current stack to find out what kind of caller is running, such as a scheduler or a
 * message listener container. Spring does not mark their threads in any other way.
 */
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
   * Returns whether this thread runs one of Spring's scheduled tasks, or a periodic task of an
   * executor, which the JDK runs through {@code FutureTask.runAndReset}.
   */
  static boolean hasAnyScheduledTask() {
    return hasFrame(frame ->
        TASKS.contains(frame.getClassName()) || frame.getMethodName().equals("runAndReset"));
  }

  /** Returns whether this thread runs a method with the annotation {@code @Scheduled}. */
  static boolean hasScheduledMethod() {
    return hasFrame(frame -> frame.getClassName().equals(SCHEDULED_METHOD));
  }

  /** Returns whether this thread is delivering a JMS or Kafka message. */
  static boolean hasListenerContainer() {
    return hasFrame(frame ->
        frame.getClassName().startsWith("org.springframework.jms.listener.")
            || frame.getClassName().startsWith("org.springframework.kafka.listener."));
  }

  static boolean hasAfterCommitCallback() {
    return hasFrame(frame ->
        frame.getClassName().startsWith("org.springframework.transaction.")
            && frame.getMethodName().equals("invokeAfterCommit"));
  }

  private static boolean hasFrame(Predicate<StackFrame> wanted) {
    return StackWalker.getInstance().walk(frames -> frames.anyMatch(wanted));
  }
}
