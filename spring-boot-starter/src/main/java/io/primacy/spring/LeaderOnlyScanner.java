package io.primacy.spring;

import static java.util.Objects.requireNonNull;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.MethodIntrospector.MetadataLookup;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.util.ClassUtils;

/** Finds the {@link LeaderOnly} methods of a bean factory without creating its beans. */
final class LeaderOnlyScanner {

private LeaderOnlyScanner() {}

  static List<LeaderOnlyMethod> find(ConfigurableListableBeanFactory factory) {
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
        methods = methodsOfApplication(Proxies.classBehind(proxy), factory);
      }
      methods.forEach((method, annotation) -> found.add(new LeaderOnlyMethod(bean, method, annotation)));
    }
    return found;
  }

  private static Map<Method, LeaderOnly> methodsOfApplication(
      Class<?> type, ConfigurableListableBeanFactory factory) {
    return belongsToSpring(type) || !AnnotationUtils.isCandidateClass(type, LeaderOnly.class)
        ? Map.of()
        : methodsOf(type, factory);
  }

  /*
   * Most beans do. To read all their methods would take a noticeable part of the start. The sample
   * applications of Spring are applications.
   */
  static boolean belongsToSpring(Class<?> type) {
    String name = type.getName();
    return name.startsWith("org.springframework.")
        && !name.startsWith("org.springframework.samples.");
  }

  static Map<Method, LeaderOnly> methodsOf(
      Class<?> type, ConfigurableListableBeanFactory factory) {
    MetadataLookup<LeaderOnly> lookup = method -> LeaderOnlyAnnotations.of(method, type, factory);
    try {
      return MethodIntrospector.selectMethods(type, lookup);
    } catch (StartupException e) {
      throw e;
    } catch (IllegalStateException | LinkageError e) {
      // A method uses a missing class. Spring permits this in a bean that is never created.
      return Map.of();
    }
  }
}
