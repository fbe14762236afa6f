package io.primacy.spring.internal.annotations;

import io.primacy.election.internal.text.ValueChecks;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;
import io.primacy.spring.internal.StartupException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Pointcut;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.ComposablePointcut;
import org.springframework.aop.support.StaticMethodMatcher;
import org.springframework.aop.support.annotation.AnnotationClassFilter;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.context.Lifecycle;
import org.springframework.context.Phased;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.util.ClassUtils;

/**
 * Finds the {@link LeaderOnly} annotation that applies to a method: its own, or else its class's.
 */
public final class LeaderOnlyAnnotations {

  /*
   * Spring calls the methods of these types to manage a bean, and must be able to do so on a
   * standby.
   */
  private static final List<Class<?>> LIFECYCLE_TYPES =
      List.of(
          Object.class,
          AutoCloseable.class,
          Advised.class,
          DisposableBean.class,
          FactoryBean.class,
          InitializingBean.class,
          Lifecycle.class,
          Ordered.class,
          Phased.class,
          SchedulingConfigurer.class,
          SmartInitializingSingleton.class,
          SmartLifecycle.class);

  private LeaderOnlyAnnotations() {}

  /** Matches the methods for which {@link #of} has a result. */
  public static Pointcut pointcut() {
    Pointcut classPointcut =
        new ComposablePointcut(
            new AnnotationClassFilter(LeaderOnly.class, /* checkInherited= */ true),
            new StaticMethodMatcher() {
              @Override
              public boolean matches(Method method, Class<?> bean) {
                return isCoveredByClass(AopUtils.getMostSpecificMethod(method, bean), bean);
              }
            });
    return new ComposablePointcut(
            new AnnotationMatchingPointcut(null, LeaderOnly.class, /* checkInherited= */ true))
        .union(classPointcut);
  }

  /**
   * Returns the annotation that applies to a bean's method, with its placeholders resolved, or null
   * if none applies.
   */
  public static @Nullable LeaderOnly of(
      Method method, Class<?> bean, ConfigurableBeanFactory beanFactory) {
    LeaderOnly methodAnnotation =
        AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class);
    if (methodAnnotation != null) {
      return resolvePlaceholders(methodAnnotation, method, beanFactory);
    }
    LeaderOnly classAnnotation = AnnotatedElementUtils.findMergedAnnotation(bean, LeaderOnly.class);
    if (classAnnotation == null || !isCoveredByClass(method, bean)) {
      return null;
    }
    if (!classAnnotation.job().isEmpty()) {
      throw new StartupException(
          "@LeaderOnly(job = \""
              + classAnnotation.job()
              + "\") on "
              + ClassUtils.getUserClass(bean).getName()
              + " would give all its jobs the same name. Move it to the scheduled method.");
    }
    return resolvePlaceholders(classAnnotation, method, beanFactory);
  }

  public static boolean isScheduled(Method method) {
    return !AnnotatedElementUtils.getMergedRepeatableAnnotations(
            method, Scheduled.class, Schedules.class)
        .isEmpty();
  }

  /** Returns whether an annotation on the bean's class applies to the method. */
  private static boolean isCoveredByClass(Method method, Class<?> bean) {
    EventListener listener =
        AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
    if (listener != null) {
      // LeadershipEvent listeners are exempt, because they must also run for other elections, and
      // after a lost leadership.
      return Stream.of(listener.classes(), method.getParameterTypes())
          .flatMap(Arrays::stream)
          .noneMatch(LeadershipEvent.class::isAssignableFrom);
    }
    if (isScheduled(method)) {
      // Include private methods, so that they are rejected instead of running unguarded.
      return true;
    }
    return (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0
        && !AnnotatedElementUtils.hasAnnotation(method, Bean.class)
        && LIFECYCLE_TYPES.stream()
            .noneMatch(type -> type.isAssignableFrom(bean) && declares(type, method));
  }

  private static boolean declares(Class<?> type, Method method) {
    return Arrays.stream(type.getDeclaredMethods())
        .anyMatch(each ->
            each.getName().equals(method.getName())
                && Arrays.equals(each.getParameterTypes(), method.getParameterTypes()));
  }

  private static LeaderOnly resolvePlaceholders(
      LeaderOnly annotation, Method method, ConfigurableBeanFactory beanFactory) {
    Map<String, Object> values = AnnotationUtils.getAnnotationAttributes(annotation);
    values.put("value", resolvePlaceholders(annotation.value(), method, beanFactory));
    values.put("job", resolvePlaceholders(annotation.job(), method, beanFactory));
    return AnnotationUtils.synthesizeAnnotation(values, LeaderOnly.class, method);
  }

  private static String resolvePlaceholders(
      String text, Method method, ConfigurableBeanFactory beanFactory) {
    String name;
    try {
      name = String.valueOf(beanFactory.resolveEmbeddedValue(text)).strip();
    } catch (IllegalArgumentException e) {
      throw new StartupException(
          "@LeaderOnly on "
              + method
              + " contains \""
              + text
              + "\", which cannot be resolved. Set the property, or add a default value.",
          e);
    }
    Optional<String> cure = ValueChecks.problem(name);
    if (cure.isPresent()) {
      throw new StartupException(
          "@LeaderOnly on %s contains \"%s\": %s.".formatted(method, text, cure.get()));
    }
    return name;
  }
}
