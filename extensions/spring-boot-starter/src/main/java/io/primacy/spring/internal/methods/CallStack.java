package io.primacy.spring.internal.methods;

import java.lang.StackWalker.Option;
import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.springframework.aop.SpringProxy;

/**
 * Inspects the current stack to find out what kind of caller is running, such as a scheduler or a
 * message listener container. Spring does not mark their threads in any other way.
 */
final class CallStack {

  private static final StackWalker WALKER = StackWalker.getInstance(Option.RETAIN_CLASS_REFERENCE);

  private static final String SCHEDULED_METHOD =
      "org.springframework.scheduling.support.ScheduledMethodRunnable";
  private static final Set<String> TASKS =
      Set.of(
          SCHEDULED_METHOD,
          "org.springframework.scheduling.config.Task$OutcomeTrackingRunnable",
          "org.springframework.scheduling.concurrent.ReschedulingRunnable");

  private static final List<String> CONTAINERS =
      List.of("org.springframework.jms.listener.", "org.springframework.kafka.listener.");
  private static final Set<String> ANNOTATED_LISTENERS =
      Set.of(
          "org.springframework.jms.listener.adapter.MessagingMessageListenerAdapter",
          "org.springframework.kafka.listener.adapter.MessagingMessageListenerAdapter");

  /* Spring's other messaging projects, such as AMQP, Pulsar, SQS and Integration, deliver here. */
  private static final List<String> MESSAGE_HANDLERS =
      List.of(
          "org.springframework.amqp.",
          "org.springframework.integration.handler.",
          "org.springframework.messaging.handler.invocation.",
          "org.springframework.pulsar.",
          "io.awspring.cloud.sqs.");

  /* The callbacks of the brokers' own clients, such as those of JMS, Redis, RabbitMQ and MQTT. */
  private static final Set<String> MESSAGE_CALLBACKS =
      Set.of("onMessage", "handleMessage", "handleDelivery", "messageArrived");

  private static final List<String> LISTENER_AND_RUNNER_CALLERS =
      List.of(
          "org.springframework.boot.SpringApplication",
          "org.springframework.context.event.",
          "org.springframework.transaction.event.");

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
    return hasFrame(frame -> isIn(CONTAINERS, frame));
  }

  /** Returns whether this thread runs a {@code @JmsListener} or {@code @KafkaListener}. */
  static boolean hasAnnotatedListener() {
    return hasFrame(frame -> ANNOTATED_LISTENERS.contains(frame.getClassName()));
  }

  /** Returns whether this thread is delivering a message of any broker. */
  static boolean hasMessageListener() {
    return hasFrame(frame ->
        isIn(CONTAINERS, frame)
            || isIn(MESSAGE_HANDLERS, frame)
            || MESSAGE_CALLBACKS.contains(frame.getMethodName()));
  }

  /** Returns whether this thread is starting the application. */
  static boolean hasApplicationStart() {
    return hasFrame(
        frame -> frame.getClassName().equals("org.springframework.boot.SpringApplication"));
  }

  /**
   * Returns whether Spring itself has called the innermost proxy, as an event listener or a runner.
   * Returns false for a method that such a listener or runner calls.
   */
  static boolean isCalledAsListenerOrRunner() {
    return WALKER.walk(frames ->
        frames
            .dropWhile(frame -> !isProxy(frame))
            .dropWhile(frame ->
                isProxy(frame) || frame.getClassName().startsWith("org.springframework.aop."))
            .limit(1)
            .anyMatch(caller -> isIn(LISTENER_AND_RUNNER_CALLERS, caller)));
  }

  private static boolean isProxy(StackFrame frame) {
    return SpringProxy.class.isAssignableFrom(frame.getDeclaringClass());
  }

  private static boolean isIn(List<String> prefixes, StackFrame frame) {
    return prefixes.stream().anyMatch(frame.getClassName()::startsWith);
  }

  private static boolean hasFrame(Predicate<StackFrame> wanted) {
    return WALKER.walk(frames -> frames.anyMatch(wanted));
  }
}
