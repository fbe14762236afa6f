package io.primacy.spring.internal.messaging;

import static java.util.Objects.requireNonNull;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.Proxies;
import io.primacy.spring.internal.StartupException;
import io.primacy.spring.internal.annotations.LeaderOnlyAnnotations;
import io.primacy.spring.internal.annotations.LeaderOnlyScanner;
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
import java.util.function.Consumer;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.target.SingletonTargetSource;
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

    /** Returns the error for a setup that loses a message if the listener's call is refused. */
    StartupException losesMessages(String causeAndFix) {
      return new StartupException(
          "The @LeaderOnly listener "
              + methods.get(0)
              + " would lose messages when the leader changes: "
              + causeAndFix);
    }

    void warn(String causeAndFix) {
      LOG.log(
          Level.WARNING,
          "The @LeaderOnly listener {0} can miss messages when the leader changes: {1}",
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
   * @param watch gets each other container, before it starts
   */
  static <T> T intercept(
      T registry, Class<T> type, BiPredicate<Object, Object> register, Consumer<Object> watch) {
    ProxyFactory proxy = new ProxyFactory(registry);
    proxy.setProxyTargetClass(true);
    proxy.addAdvice(
        (MethodInterceptor)
            call -> {
              if (call.getMethod().getName().equals("registerListenerContainer")) {
                @Nullable Object[] arguments = call.getArguments();
                Object factory = requireNonNull(arguments[1]);
                if (register.test(requireNonNull(arguments[0]), factory)) {
                  return null;
                }
                arguments[1] = watching(factory, call.getMethod().getParameterTypes()[1], watch);
              }
              return call.proceed();
            });
    return type.cast(proxy.getProxy(registry.getClass().getClassLoader()));
  }

  /* The registry may start a container at once, so its factory is the last place to change it. */
  private static Object watching(Object factory, Class<?> type, Consumer<Object> watch) {
    ProxyFactory proxy = new ProxyFactory(type, new SingletonTargetSource(factory));
    proxy.addAdvice(
        (MethodInterceptor)
            call -> {
              Object result = call.proceed();
              if (call.getMethod().getName().equals("createListenerContainer")) {
                watch.accept(requireNonNull(result));
              }
              return result;
            });
    return proxy.getProxy(type.getClassLoader());
  }

  /** Returns whether any method has {@link LeaderOnly}. If not, the registries are left alone. */
  boolean hasLeaderOnlyMethods() {
    return !LeaderOnlyScanner.find(beans).isEmpty();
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
      throw new StartupException(
          "The handlers of "
              + type.getName()
              + " share one container, but not all have @LeaderOnly for the same election, so"
              + " standbys would receive messages that they cannot process. Put @LeaderOnly on the"
              + " class instead.");
    }
    if (elections.size() != 1 || elections.get(0).isEmpty()) {
      return Optional.empty();
    }
    Guarded guarded = new Guarded(elections.get(0).orElseThrow(), methods);
    if (methods.stream().anyMatch(method -> isAsynchronous(method, type))) {
      throw guarded.losesMessages(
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
        || hasAsynchronousResult(method);
  }

  static boolean hasAsynchronousResult(Method method) {
    return Future.class.isAssignableFrom(method.getReturnType())
        || CompletionStage.class.isAssignableFrom(method.getReturnType())
        || LeaderOnlyInterceptor.isReactive(method);
  }
}
