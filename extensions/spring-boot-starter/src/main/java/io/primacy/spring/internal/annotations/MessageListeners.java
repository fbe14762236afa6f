package io.primacy.spring.internal.annotations;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;

/**
 * Recognizes methods that receive messages from a broker. With {@code @LeaderOnly}, a standby would
 * receive messages that it cannot process. Primacy stops JMS and Kafka listeners on a standby. It
 * cannot stop other kinds, so the application must start and stop those itself.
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
          ".*((?<!Event|Module)Listener|MessageMapping|ServiceActivator|PulsarReader|SqsHandler"
              + "|RabbitHandler)");

  /* Only the libraries' interfaces count, because applications use such names for their own. */
  private static final Pattern INTERFACE =
      Pattern.compile(
          "(jakarta|javax|org[.]springframework|org[.]apache|io[.]awspring|io[.]nats)[.].*"
              + "(MessageListener|MessageHandler|StreamListener|MQListener)");

  /* Spring Boot's default for a RabbitMQ listener that does not set autoStartup. */
  private static final String RABBIT_AUTO_STARTUP =
      "${spring.rabbitmq.listener.${spring.rabbitmq.listener.type:simple}.auto-startup:true}";

  private MessageListeners() {}

  /**
   * Returns the error message for a leader-only listener that would receive messages on a standby.
   *
   * @param bean the class of the bean, which may inherit the method
   */
  public static Optional<String> refusal(
      Class<?> bean, Method method, ConfigurableBeanFactory beans) {
    if (!isListener(method) || isManaged(method) || isStartedByApplication(bean, method, beans)) {
      return Optional.empty();
    }
    return Optional.of(
        "The @LeaderOnly listener "
            + method
            + " would receive messages on standbys, which can lose them. Primacy starts and stops"
            + " only @JmsListener and @KafkaListener. Move @LeaderOnly to a method of another bean"
            + " that the listener calls, turn off the listener's auto-startup, start it on"
            + " LeadershipEvent.Granted and stop it on Revoked. See \"Other brokers\" in"
            + " docs/develop/spring-boot.md.");
  }

  /** Returns whether the listener's annotation, or its class's, turns off the auto-startup. */
  private static boolean isStartedByApplication(
      Class<?> bean, Method method, ConfigurableBeanFactory beans) {
    EmbeddedValueResolver values = new EmbeddedValueResolver(beans);
    List<String> settings = autoStartupOf(method);
    List<String> effective = settings.isEmpty() ? autoStartupOf(bean) : settings;
    return !effective.isEmpty()
        && effective.stream().map(values::resolveStringValue).allMatch("false"::equalsIgnoreCase);
  }

  private static List<String> autoStartupOf(AnnotatedElement element) {
    return MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY).stream()
        .flatMap(annotation ->
            annotation.getValue("autoStartup").stream()
                .map(value ->
                    value.equals("")
                            && annotation.getType().getSimpleName().equals("RabbitListener")
                        ? RABBIT_AUTO_STARTUP
                        : value.toString()))
        .toList();
  }

  /** Returns whether Primacy can start and stop the method's container. */
  static boolean isManaged(Method method) {
    return annotations(method).anyMatch(MANAGED::contains);
  }

  static boolean isListener(Method method) {
    if (AnnotatedElementUtils.hasAnnotation(method, EventListener.class)) {
      return false; // An application can give its own annotation for events any name.
    }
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
