package io.primacy.spring.internal.messaging;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElseGet;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.messaging.ListenerEndpoints.Guarded;
import io.primacy.spring.internal.methods.LeaderCalls;
import io.primacy.spring.internal.methods.ListenerContainer;
import io.primacy.spring.internal.methods.Refusals;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.kafka.annotation.KafkaListenerConfigurer;
import org.springframework.kafka.config.AbstractKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerConfigUtils;
import org.springframework.kafka.config.KafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpointRegistrar;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.config.MethodKafkaListenerEndpoint;
import org.springframework.kafka.config.MultiMethodKafkaListenerEndpoint;
import org.springframework.kafka.listener.AbstractMessageListenerContainer;
import org.springframework.kafka.listener.ManualAckListenerErrorHandler;
import org.springframework.kafka.listener.MessageListenerContainer;

/**
 * Hands the container of each {@code @KafkaListener} with {@link LeaderOnly} to its election, which
 * runs the container only while this instance leads.
 */
public final class KafkaContainers implements KafkaListenerConfigurer, ListenerContainer.Registry {

  private static final String AUTO_COMMIT = "enable.auto.commit";

  private final ListenerEndpoints endpoints;
  private final ConfigurableListableBeanFactory beans;
  private final List<MessageListenerContainer> managed = new CopyOnWriteArrayList<>();
  private volatile @Nullable KafkaListenerEndpointRegistrar registrar;

  public KafkaContainers(LeaderCalls calls, ConfigurableListableBeanFactory beans) {
    this.endpoints = new ListenerEndpoints(calls, beans);
    this.beans = beans;
  }

  @Override
  public void configureKafkaListeners(KafkaListenerEndpointRegistrar endpointRegistrar) {
    registrar = endpointRegistrar;
    if (endpoints.hasLeaderOnlyMethods()) {
      Class<KafkaListenerEndpointRegistry> type = KafkaListenerEndpointRegistry.class;
      String name = KafkaListenerConfigUtils.KAFKA_LISTENER_ENDPOINT_REGISTRY_BEAN_NAME;
      KafkaListenerEndpointRegistry registry =
          requireNonNullElseGet(
              endpointRegistrar.getEndpointRegistry(), () -> beans.getBean(name, type));
      endpointRegistrar.setEndpointRegistry(
          ListenerEndpoints.intercept(
              registry,
              type,
              (endpoint, factory) ->
                  endpoint instanceof MethodKafkaListenerEndpoint<?, ?> methodEndpoint
                      && register(
                          registry, methodEndpoint, (KafkaListenerContainerFactory<?>) factory),
              KafkaContainers::stopIfRefused));
      beans
          .getBeansOfType(
              MessageListenerContainer.class,
              /* includeNonSingletons= */ false,
              /* allowEagerInit= */ false)
          .values()
          .forEach(KafkaContainers::stopIfRefused);
    }
  }

  /** Makes a container without {@link LeaderOnly} stop if its listener's call is refused. */
  private static void stopIfRefused(Object created) {
    if (created instanceof AbstractMessageListenerContainer<?, ?> container) {
      KafkaFailures.observe(
          container, failure -> Refusals.listenerFailed(new Container(container), failure));
    }
  }

  /**
   * Stops the container of an asynchronous listener without {@link LeaderOnly} if its result fails
   * with a refusal. Spring then acknowledges the record before any interceptor or container's error
   * handler sees it, unless the listener has its own error handler that acknowledges manually.
   */
  @SuppressWarnings("NullAway") // Spring accepts null from the handler, and then sends no reply.
  private static void keepRefusedRecords(
      KafkaListenerEndpointRegistry registry, MethodKafkaListenerEndpoint<?, ?> endpoint) {
    DirectFieldAccessor fields = new DirectFieldAccessor(endpoint); // There is no getter.
    if (!fields.isReadableProperty("errorHandler")
        || fields.getPropertyValue("errorHandler") != null) {
      return;
    }
    endpoint.setErrorHandler(
        (ManualAckListenerErrorHandler)
            (_, failure, _, _) -> {
              MessageListenerContainer container =
                  registry.getListenerContainer(requireNonNull(endpoint.getId()));
              if (container != null
                  && Refusals.listenerFailed(new Container(container), failure)
                  && !container.isRunning()) {
                return null;
              }
              throw failure;
            });
  }

  private boolean register(
      KafkaListenerEndpointRegistry registry,
      MethodKafkaListenerEndpoint<?, ?> endpoint,
      KafkaListenerContainerFactory<?> factory) {
    List<Method> handlers =
        endpoint instanceof MultiMethodKafkaListenerEndpoint<?, ?> classEndpoint
            ? classEndpoint.getMethods()
            : Stream.ofNullable(endpoint.getMethod()).toList();
    Guarded guarded = endpoints.guarded(endpoint.getBean(), handlers).orElse(null);
    if (guarded == null) {
      if (handlers.stream().anyMatch(ListenerEndpoints::hasAsynchronousResult)) {
        keepRefusedRecords(registry, endpoint);
      }
      return false;
    }
    registry.registerListenerContainer(endpoint, factory, /* startImmediately= */ false);
    MessageListenerContainer container =
        requireNonNull(registry.getListenerContainer(requireNonNull(endpoint.getId())));
    boolean autoStartup = container.isAutoStartup();
    container.setAutoStartup(false);
    if (!(container instanceof AbstractMessageListenerContainer<?, ?>)) {
      throw guarded.losesMessages(
          "its container may reject a refused record for good. Use a"
              + " ConcurrentKafkaListenerContainerFactory.");
    }
    if (commitsAutomatically(container, factory)) {
      throw guarded.losesMessages(
          "its consumer acknowledges records whether or not they were processed. Set "
              + AUTO_COMMIT
              + " (spring.kafka.consumer.enable-auto-commit) to false.");
    }
    // The remaining records of a poll can take longer than the drain limit, so leave them to the
    // next leader.
    container.getContainerProperties().setStopImmediate(true);
    managed.add(container);
    guarded.manage(new Container(container), autoStartup);
    return true;
  }

  /*
   * Kafka enables auto-commit by default, but Spring disables it, so only an explicit value counts.
   */
  private static boolean commitsAutomatically(
      MessageListenerContainer container, KafkaListenerContainerFactory<?> factory) {
    Object value =
        container.getContainerProperties().getKafkaConsumerProperties().getProperty(AUTO_COMMIT);
    if (value == null
        && factory instanceof AbstractKafkaListenerContainerFactory<?, ?, ?> known
        && known.getConsumerFactory() != null) {
      value = known.getConsumerFactory().getConfigurationProperties().get(AUTO_COMMIT);
    }
    return Boolean.parseBoolean(String.valueOf(value));
  }

  @Override
  public List<ListenerContainer> unmanaged() {
    return Stream.ofNullable(registrar)
        .flatMap(known -> Stream.ofNullable(known.getEndpointRegistry()))
        .flatMap(registry -> registry.getListenerContainers().stream())
        .filter(container -> !managed.contains(container))
        .<ListenerContainer>map(Container::new)
        .toList();
  }

  private record Container(MessageListenerContainer target) implements ListenerContainer {

    @Override
    public String name() {
      String[] topics = target.getContainerProperties().getTopics();
      return topics == null || topics.length == 0
          ? target.getListenerId()
          : "of " + String.join(", ", topics);
    }

    @Override
    public boolean isAutoStartup() {
      return target.isAutoStartup();
    }

    @Override
    public void start() {
      target.start();
    }

    @Override
    public void stop() {
      target.stop(() -> {});
    }

    @Override
    public boolean isRunning() {
      return target.isRunning();
    }

    @Override
    public boolean isStopping() {
      return !target.isRunning() && target.isChildRunning();
    }
  }
}
