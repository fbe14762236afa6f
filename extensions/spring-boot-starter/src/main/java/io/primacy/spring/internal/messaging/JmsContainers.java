package io.primacy.spring.internal.messaging;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElseGet;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.messaging.ListenerEndpoints.Guarded;
import io.primacy.spring.internal.methods.LeaderCalls;
import io.primacy.spring.internal.methods.ListenerContainer;
import io.primacy.spring.internal.methods.Refusals;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.jms.annotation.JmsListenerConfigurer;
import org.springframework.jms.config.JmsListenerConfigUtils;
import org.springframework.jms.config.JmsListenerContainerFactory;
import org.springframework.jms.config.JmsListenerEndpointRegistrar;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.config.MethodJmsListenerEndpoint;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.listener.AbstractJmsListeningContainer;
import org.springframework.jms.listener.AbstractMessageListenerContainer;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.MessageListenerContainer;
import org.springframework.jms.listener.SessionAwareMessageListener;

/**
 * Hands the container of each {@code @JmsListener} with {@link LeaderOnly} to its election, which
 * runs the container only while this instance leads.
 */
public final class JmsContainers implements JmsListenerConfigurer, ListenerContainer.Registry {

  private final ListenerEndpoints endpoints;
  private final ConfigurableListableBeanFactory beans;
  private final List<MessageListenerContainer> managed = new CopyOnWriteArrayList<>();
  private volatile @Nullable JmsListenerEndpointRegistrar registrar;

  public JmsContainers(LeaderCalls calls, ConfigurableListableBeanFactory beans) {
    this.endpoints = new ListenerEndpoints(calls, beans);
    this.beans = beans;
  }

  @Override
  public void configureJmsListeners(JmsListenerEndpointRegistrar endpointRegistrar) {
    registrar = endpointRegistrar;
    if (endpoints.hasLeaderOnlyMethods()) {
      Class<JmsListenerEndpointRegistry> type = JmsListenerEndpointRegistry.class;
      String name = JmsListenerConfigUtils.JMS_LISTENER_ENDPOINT_REGISTRY_BEAN_NAME;
      JmsListenerEndpointRegistry registry =
          requireNonNullElseGet(
              endpointRegistrar.getEndpointRegistry(), () -> beans.getBean(name, type));
      endpointRegistrar.setEndpointRegistry(
          ListenerEndpoints.intercept(
              registry,
              type,
              (endpoint, factory) ->
                  endpoint instanceof MethodJmsListenerEndpoint methodEndpoint
                      && register(
                          registry, methodEndpoint, (JmsListenerContainerFactory<?>) factory),
              JmsContainers::stopIfRefused));
    }
  }

  private boolean register(
      JmsListenerEndpointRegistry registry,
      MethodJmsListenerEndpoint endpoint,
      JmsListenerContainerFactory<?> factory) {
    Guarded guarded =
        endpoints
            .guarded(endpoint.getBean(), Stream.ofNullable(endpoint.getMethod()).toList())
            .orElse(null);
    if (guarded == null) {
      return false;
    }
    registry.registerListenerContainer(endpoint, factory, /* startImmediately= */ false);
    MessageListenerContainer container =
        requireNonNull(registry.getListenerContainer(endpoint.getId()));
    boolean autoStartup = container.isAutoStartup();
    if (container instanceof AbstractJmsListeningContainer listening) {
      listening.setAutoStartup(false);
    }
    if (container instanceof AbstractMessageListenerContainer known
        && acknowledgesAutomatically(known)) {
      throw guarded.losesMessages(
          "its session acknowledges a message whether or not it was processed. Set"
              + " spring.jms.listener.session.transacted=true, or call setSessionTransacted(true)"
              + " on your container factory.");
    }
    if (container instanceof DefaultMessageListenerContainer defaultContainer) {
      warnOfMissedMessages(defaultContainer, guarded);
    } else {
      guarded.warn(
          "its container may keep its consumers while it is stopped. Use a"
              + " DefaultJmsListenerContainerFactory.");
    }
    managed.add(container);
    guarded.manage(new Container(container), autoStartup);
    return true;
  }

  /** Makes a container without {@link LeaderOnly} stop if its listener's call is refused. */
  @SuppressWarnings("unchecked") // The container passes any message to its listener.
  private static void stopIfRefused(Object created) {
    if (created instanceof AbstractMessageListenerContainer container
        && container.getMessageListener() instanceof SessionAwareMessageListener<?> listener
        && !receivesOwnCopies(container)) {
      container.setMessageListener(
          (SessionAwareMessageListener<Message>)
              (message, session) -> {
                try {
                  ((SessionAwareMessageListener<Message>) listener).onMessage(message, session);
                } catch (RuntimeException e) {
                  Refusals.listenerFailed(new Container(container), e);
                  throw e;
                }
              });
    }
  }

  /* The leader then processes the same messages, which must not pile up for the next leader. */
  private static boolean receivesOwnCopies(AbstractMessageListenerContainer container) {
    return container.isPubSubDomain()
        && !container.isSubscriptionShared()
        && container.isAutoStartup();
  }

  private static void warnOfMissedMessages(
      DefaultMessageListenerContainer container, Guarded guarded) {
    if (container.isPubSubDomain() && !container.isSubscriptionDurable()) {
      guarded.warn(
          "its subscription is not durable, so the broker keeps nothing while nobody leads. Use a"
              + " queue or a durable subscription.");
    }
    if (container.getConnectionFactory() instanceof CachingConnectionFactory caching
        && caching.isCacheConsumers()) {
      guarded.warn(
          "its CachingConnectionFactory keeps a former leader's consumers open, with the messages"
              + " that they have prefetched. Call setCacheConsumers(false).");
    }
  }

  private static boolean acknowledgesAutomatically(AbstractMessageListenerContainer container) {
    int mode = container.getSessionAcknowledgeMode();
    // With JTA, the session itself is not transacted, so the transaction manager is checked too. It
    // has no public getter.
    DirectFieldAccessor fields = new DirectFieldAccessor(container);
    return !container.isSessionTransacted()
        && (mode == Session.AUTO_ACKNOWLEDGE || mode == Session.DUPS_OK_ACKNOWLEDGE)
        && !(fields.isReadableProperty("transactionManager")
            && fields.getPropertyValue("transactionManager") != null);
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
      return target instanceof AbstractMessageListenerContainer known
              && known.getDestinationName() != null
          ? "of " + known.getDestinationName()
          : "in " + target.getClass().getSimpleName();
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
      if (target.isRunning()) {
        target.stop();
      }
    }

    @Override
    public boolean isRunning() {
      return target.isRunning();
    }

    /*
     * Counts the consumers, because stop(callback) is unreliable: it calls back at once if the
     * container is already stopping, and never if it has no consumer.
     */
    @Override
    public boolean isStopping() {
      return !target.isRunning()
          && target instanceof DefaultMessageListenerContainer defaultContainer
          && defaultContainer.getActiveConsumerCount() > 0;
    }
  }
}
