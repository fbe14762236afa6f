package io.primacy.spring.internal.messaging;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.Proxies;
import io.primacy.spring.internal.annotations.LeaderOnlyAnnotations;
import io.primacy.spring.internal.annotations.LeaderOnlyScanner;
import io.primacy.spring.internal.annotations.MessageListeners;
import io.primacy.spring.internal.methods.LeaderCalls;
import io.primacy.spring.internal.methods.LeaderListeners;
import io.primacy.spring.internal.methods.LeaderOnlyInterceptor;
import io.primacy.spring.internal.methods.ListenerContainer;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.BiPredicate;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;

/**
 * Finds the JMS and Kafka listeners that have {@link LeaderOnly}, so that standbys do not consume
 * their messages. Spring describes each listener as an <em>endpoint</em>, and creates a
 * <em>container</em> that receives its messages. That container is handed to the election's {@link
 * LeaderListeners}, which starts and stops it.
 */
final class ListenerEndpoints {

  private static final Logger LOG = System.getLogger("io.primacy.spring.ListenerEndpoints");

  private final LeaderCalls calls;
  private final ConfigurableListableBeanFactory beans;

  /** An endpoint whose methods all belong to one election. */
  record Guarded(LeaderListeners listeners, List<Method> methods) {

    void manage(ListenerContainer container, boolean autoStartup) {
      listeners.add(container, methods, autoStartup);
    }

    void warn(String causeAndFix) {
      LOG.log(
          Level.WARNING,
          "The @LeaderOnly listener {0} can lose messages when the leader changes: {1}",
          methods.get(0),
          causeAndFix);
    }
  }

  ListenerEndpoints(LeaderCalls calls, ConfigurableListableBeanFactory beans) {
    this.calls = calls;
    this.beans = beans;
  }

  /**
   * Returns a proxy of a registry that intercepts the registration of containers. A container does
   * not expose its method, so registration is the only moment at which the two can be connected.
   *
   * @param register gets each endpoint and its factory, and returns whether it has registered them
   */
  static <T> T intercept(T registry, Class<T> type, BiPredicate<Object, Object> register) {
    ProxyFactory proxy = new ProxyFactory(registry);
    proxy.setProxyTargetClass(true);
    proxy.addAdvice(
        (MethodInterceptor)
            call ->
                call.getMethod().getName().equals("registerListenerContainer")
                        && register.test(call.getArguments()[0], call.getArguments()[1])
                    ? null
                    : call.proceed());
    return type.cast(proxy.getProxy(registry.getClass().getClassLoader()));
  }

  /**
   * Returns whether any JMS or Kafka listener has {@link LeaderOnly}. If not, the registries are
   * left unproxied.
   */
  boolean hasLeaderOnlyListeners() {
    return LeaderOnlyScanner.find(beans).stream()
        .anyMatch(found -> MessageListeners.isManaged(found.method()));
  }

  /** Returns the endpoint if all its handlers have {@link LeaderOnly} for the same election. */
  Optional<Guarded> guarded(@Nullable Object bean, List<Method> handlers) {
    if (bean == null) {
      return Optional.empty();
    }
    Class<?> type = ClassUtils.getUserClass(Proxies.targetClass(bean));
    List<Method> methods =
        handlers.stream().map(method -> AopUtils.getMostSpecificMethod(method, type)).toList();
    List<Optional<LeaderListeners>> elections =
        methods.stream().map(method -> listenersOf(method, type)).distinct().toList();
    if (elections.size() > 1) {
      LOG.log(
          Level.WARNING,
          "The handlers of {0} share one container, but not all have @LeaderOnly for the same"
              + " election, so standbys receive messages and drop them. Put @LeaderOnly on the"
              + " class instead.",
          type.getName());
    }
    if (elections.size() != 1 || elections.get(0).isEmpty()) {
      return Optional.empty();
    }
    Guarded guarded = new Guarded(elections.get(0).orElseThrow(), methods);
    if (methods.stream().anyMatch(method -> isAsynchronous(method, type))) {
      guarded.warn(
          "it is asynchronous, so a message can be acknowledged although its work is not done. Do"
              + " the work in the listener, and raise its concurrency instead.");
    }
    return Optional.of(guarded);
  }

  private Optional<LeaderListeners> listenersOf(Method method, Class<?> type) {
    return Optional.ofNullable(LeaderOnlyAnnotations.of(method, type, beans))
        .map(annotation -> calls.methods(annotation.value()).listeners());
  }

  private static boolean isAsynchronous(Method method, Class<?> type) {
    return AnnotatedElementUtils.hasAnnotation(method, Async.class)
        || AnnotatedElementUtils.hasAnnotation(type, Async.class)
        || Future.class.isAssignableFrom(method.getReturnType())
        || CompletionStage.class.isAssignableFrom(method.getReturnType())
        || LeaderOnlyInterceptor.isReactive(method);
  }
}
