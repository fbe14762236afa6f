package io.primacy.spring.internal.annotations;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.Proxies;
import io.primacy.spring.internal.StartupException;
import io.primacy.spring.internal.testing.TestDoubles;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.MethodIntrospector.MetadataLookup;
import org.springframework.core.annotation.AnnotationUtils;

/** Finds the {@link LeaderOnly} methods of a bean factory without creating its beans. */
public final class LeaderOnlyScanner {

  private LeaderOnlyScanner() {}

  public static List<LeaderOnlyMethod> find(ConfigurableListableBeanFactory factory) {
    List<LeaderOnlyMethod> found = new ArrayList<>();
    for (String bean : factory.getBeanNamesForType(Object.class)) {
      Class<?> type = AutoProxyUtils.determineTargetClass(factory, bean);
      if (type == null || TestDoubles.contains(factory, bean)) {
        continue;
      }
      Map<Method, LeaderOnly> methods = methodsOfApplication(type, factory);
      if (methods.isEmpty()
          && Proxy.isProxyClass(type)
          && factory.getSingleton(bean) instanceof Advised proxy) {
        // A JDK proxy lacks the annotations of the class behind it.
        methods = methodsOfApplication(Proxies.targetClass(proxy), factory);
      }
      methods.forEach(
          (method, annotation) -> found.add(new LeaderOnlyMethod(bean, method, annotation)));
    }
    return found;
  }

  private static Map<Method, LeaderOnly> methodsOfApplication(
      Class<?> type, ConfigurableListableBeanFactory factory) {
    return belongsToSpring(type) || !AnnotationUtils.isCandidateClass(type, LeaderOnly.class)
        ? Map.of()
        : methodsOf(type, factory);
  }

  /**
   * Returns whether a class is part of Spring, not counting its sample applications. Most beans
   * are, and scanning their methods would slow down startup.
   */
  public static boolean belongsToSpring(Class<?> type) {
    String name = type.getName();
    return name.startsWith("org.springframework.")
        && !name.startsWith("org.springframework.samples.");
  }

  public static Map<Method, LeaderOnly> methodsOf(
      Class<?> type, ConfigurableListableBeanFactory factory) {
    MetadataLookup<LeaderOnly> lookup = method -> LeaderOnlyAnnotations.of(method, type, factory);
    try {
      return MethodIntrospector.selectMethods(type, lookup);
    } catch (StartupException e) {
      throw e;
    } catch (IllegalStateException | LinkageError _) {
      // A method uses a missing class. Spring permits this in a bean that is never created.
      return Map.of();
    }
  }
}
