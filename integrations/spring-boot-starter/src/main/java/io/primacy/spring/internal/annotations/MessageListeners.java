package io.primacy.spring.internal.annotations;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;

/**
 * Recognizes methods that receive messages from a broker. With {@code @LeaderOnly}, a standby would
 * consume those messages without processing them. Primacy therefore stops JMS and Kafka listeners
 * on a standby, and warns about other kinds.
 *
 * <p>Annotations and interfaces are matched by name, because the messaging libraries are optional.
 */
public final class MessageListeners {

  private static final Set<String> MANAGED =
      Set.of(
          "org.springframework.jms.annotation.JmsListener",
          "org.springframework.kafka.annotation.KafkaListener",
          "org.springframework.kafka.annotation.KafkaHandler");

  /*
   * Matches annotations such as @RabbitListener and @SqsListener, but not those for application
   * events, such as @EventListener.
   */
  private static final Pattern ANNOTATION =
      Pattern.compile(
          ".*((?<!Event|Module)Listener|MessageMapping|ServiceActivator|PulsarReader|SqsHandler)");
  private static final Pattern INTERFACE =
      Pattern.compile(".*(MessageListener|MessageHandler|StreamListener|MQListener)");

  private MessageListeners() {}

  /** Returns whether Primacy can start and stop the method's container. */
  public static boolean isManaged(Method method) {
    return annotations(method).anyMatch(MANAGED::contains);
  }

  static boolean isListener(Method method) {
    return annotations(method).anyMatch(ANNOTATION.asMatchPredicate())
        || ClassUtils.getAllInterfacesForClassAsSet(method.getDeclaringClass()).stream()
            .filter(type -> INTERFACE.matcher(type.getName()).matches())
            .anyMatch(type -> ClassUtils.hasAtLeastOneMethodWithName(type, method.getName()));
  }

  private static Stream<String> annotations(Method method) {
    return MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).stream()
        .map(annotation -> annotation.getType().getName());
  }
}
