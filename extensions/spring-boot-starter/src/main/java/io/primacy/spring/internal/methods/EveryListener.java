package io.primacy.spring.internal.methods;

import static java.util.Objects.requireNonNull;
import static org.springframework.context.support.AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Publishes an event to all its listeners, and only then throws their exceptions. Spring stops at
 * the first exception, so one failing listener of {@code Revoked} could keep another from stopping
 * its work, which would then continue on a standby.
 *
 * <p>An error handler on the application's multicaster would affect all its events. So this class
 * asks that multicaster for the listeners, which requires calling its protected methods by
 * reflection.
 */
final class EveryListener implements ApplicationEventPublisher {

  private static final Logger LOG = System.getLogger("io.primacy.spring.LeaderMethods");

  private static final @Nullable Method GET_LISTENERS =
      find("getApplicationListeners", ApplicationEvent.class, ResolvableType.class);
  private static final @Nullable Method GET_EXECUTOR = find("getTaskExecutor");
  private static final @Nullable Method GET_ERROR_HANDLER = find("getErrorHandler");

  private final ApplicationEventPublisher events;

  EveryListener(ApplicationEventPublisher events) {
    this.events = events;
  }

  private static @Nullable Method find(String name, Class<?>... parameters) {
    Method method =
        ReflectionUtils.findMethod(SimpleApplicationEventMulticaster.class, name, parameters);
    return method != null && method.trySetAccessible() ? method : null;
  }

  @Override
  public void publishEvent(Object payload) {
    List<Throwable> failures = new ArrayList<>();
    publish(events, new PayloadApplicationEvent<>(events, payload), failures);
    if (!failures.isEmpty()) {
      Throwable first = failures.get(0);
      failures.stream().distinct().skip(1).forEach(first::addSuppressed);
      ReflectionUtils.rethrowRuntimeException(first);
    }
  }

  private static void publish(
      ApplicationEventPublisher target,
      PayloadApplicationEvent<?> event,
      List<Throwable> failures) {
    if (target instanceof ConfigurableApplicationContext context) {
      SimpleApplicationEventMulticaster copy = copyOfMulticaster(context, event);
      if (copy != null) {
        copy.setErrorHandler(failures::add);
        copy.multicastEvent(event);
        ApplicationContext parent = context.getParent();
        if (parent != null) {
          publish(parent, event, failures);
        }
        return;
      }
    }
    try {
      target.publishEvent(event);
    } catch (RuntimeException | Error e) {
      failures.add(e);
      LOG.log(
          Level.ERROR,
          "A listener of {0} failed, and the event multicaster of this application may have left"
              + " out the later ones. If they stop work, it is still running: restart this"
              + " instance, and catch exceptions in such listeners.",
          event.getPayload().getClass().getSimpleName());
    }
  }

  /**
   * Returns a new multicaster with the event's listeners, or null if the application delivers
   * events in its own way.
   */
  private static @Nullable SimpleApplicationEventMulticaster copyOfMulticaster(
      ConfigurableApplicationContext context, PayloadApplicationEvent<?> event) {
    Object original =
        context.getBeanFactory().getSingleton(APPLICATION_EVENT_MULTICASTER_BEAN_NAME);
    if (GET_LISTENERS == null
        || original == null
        || original.getClass() != SimpleApplicationEventMulticaster.class
        || !isUnset(GET_EXECUTOR, original)
        || !isUnset(GET_ERROR_HANDLER, original)) {
      return null;
    }
    Object listeners =
        ReflectionUtils.invokeMethod(GET_LISTENERS, original, event, event.getResolvableType());
    SimpleApplicationEventMulticaster copy = new SimpleApplicationEventMulticaster();
    for (Object listener : (Collection<?>) requireNonNull(listeners)) {
      copy.addApplicationListener((ApplicationListener<?>) listener);
    }
    return copy;
  }

  private static boolean isUnset(@Nullable Method getter, Object multicaster) {
    return getter != null && ReflectionUtils.invokeMethod(getter, multicaster) == null;
  }
}
