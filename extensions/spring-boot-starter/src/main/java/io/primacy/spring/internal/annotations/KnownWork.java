package io.primacy.spring.internal.annotations;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.EventListener;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

/**
 * Lists the work that this instance would do as leader, so that an instance without work can yield
 * the leadership to one with work. Work means {@link LeaderOnly} methods and listeners for {@link
 * LeadershipEvent}. Code that only calls {@code Leadership.isHeld()} cannot be detected.
 */
public final class KnownWork {

  private final ConfigurableListableBeanFactory beans;
  private final Set<String> listeners = new TreeSet<>();

  public KnownWork(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
    for (String bean : beans.getBeanNamesForType(Object.class)) {
      Class<?> type = AutoProxyUtils.determineTargetClass(beans, bean);
      if (type != null && !LeaderOnlyScanner.belongsToSpring(type) && listensForLeadership(type)) {
        listeners.add(ClassUtils.getUserClass(type).getSimpleName());
      }
    }
  }

  /**
   * Returns the names of the methods and listeners that work for one election. Every listener is
   * included, because it receives the events of all elections.
   *
   * @param methods the methods with {@link LeaderOnly} for this election
   */
  public Set<String> of(List<LeaderOnlyMethod> methods) {
    Set<String> work = new TreeSet<>(listeners);
    methods.stream()
        .filter(found -> !isSwitchedOff(found.method()))
        .forEach(found -> work.add(found.bean() + "." + found.method().getName()));
    return work;
  }

  /**
   * Returns whether a scheduled method is disabled on this instance. Web instances often have the
   * same beans as workers, but no scheduler, or {@code cron = "-"}.
   */
  private boolean isSwitchedOff(Method method) {
    Set<Scheduled> schedules =
        AnnotatedElementUtils.getMergedRepeatableAnnotations(
            method, Scheduled.class, Schedules.class);
    if (schedules.isEmpty()) {
      return false;
    }
    EmbeddedValueResolver values = new EmbeddedValueResolver(beans);
    return beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class).length == 0
        || schedules.stream()
            .map(schedule -> values.resolveStringValue(schedule.cron()))
            .allMatch(Scheduled.CRON_DISABLED::equals);
  }

  private static boolean listensForLeadership(Class<?> type) {
    try {
      return isLeadershipListener(type)
          || !MethodIntrospector.selectMethods(type, (MethodFilter) KnownWork::listensForLeadership)
              .isEmpty();
    } catch (IllegalStateException | LinkageError | TypeNotPresentException _) {
      // The type uses a missing class, which Spring permits if the bean is never created.
      return false;
    }
  }

  /** Returns whether the type is an {@link ApplicationListener} for leadership events. */
  static boolean isLeadershipListener(Class<?> type) {
    // Leadership events are not ApplicationEvents, so they arrive as a payload.
    ResolvableType event = ResolvableType.forClass(ApplicationListener.class, type).getGeneric();
    return isLeadershipEvent(event.getGeneric().toClass());
  }

  static boolean listensForLeadership(Method method) {
    EventListener listener =
        AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
    return listener != null
        && Stream.of(listener.classes(), method.getParameterTypes())
            .flatMap(Arrays::stream)
            .anyMatch(KnownWork::isLeadershipEvent);
  }

  private static boolean isLeadershipEvent(Class<?> type) {
    return LeadershipEvent.class.isAssignableFrom(type);
  }
}
