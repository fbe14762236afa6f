package io.primacy.spring.internal.methods;

import io.primacy.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;

/**
 * Decides whether a proxy can guard a {@link LeaderOnly} method, and explains why not. The proxy
 * must intercept every call, and must be able to tell when the work has ended. Otherwise the method
 * could run on a standby.
 */
final class ProxyLimits {

  /* Spring calls methods with these annotations directly, bypassing the proxy. */
  private static final Set<String> CALLBACKS =
      Set.of(
          "jakarta.annotation.PostConstruct",
          "jakarta.annotation.PreDestroy",
          "jakarta.annotation.Resource",
          "jakarta.inject.Inject",
          "javax.annotation.PostConstruct",
          "javax.annotation.PreDestroy",
          "org.springframework.beans.factory.annotation.Autowired",
          "org.springframework.beans.factory.annotation.Value");

  /*
   * Return types whose work runs after the method has returned. They are given by name, because the
   * libraries are optional.
   */
  private static final List<String> DEFERRED_TYPES =
      List.of(
          "org.reactivestreams.Publisher",
          "java.util.concurrent.Flow$Publisher",
          "kotlinx.coroutines.flow.Flow",
          "kotlinx.coroutines.Job",
          "io.reactivex.",
          "io.smallrye.mutiny.");

  private ProxyLimits() {}

  /**
   * Returns the error message for a method that would run unguarded.
   *
   * @param bean the class of the bean, which may inherit the method
   * @param definition null if the bean has none
   */
  static Optional<String> refusal(
      Class<?> bean,
      @Nullable AbstractBeanDefinition definition,
      Method method,
      LeaderOnly annotation) {
    String noEffect = "@LeaderOnly has no effect on " + method;
    String cannotGuard = "@LeaderOnly cannot guard " + method;
    if (isSuspending(method)) {
      return Optional.of(
          cannotGuard
              + ": a suspend fun would keep running after a handover. Annotate an ordinary"
              + " function that calls it in runBlocking.");
    }
    if ((method.getModifiers() & (Modifier.PRIVATE | Modifier.FINAL | Modifier.STATIC)) != 0) {
      return Optional.of(noEffect + ". Remove the modifier private, final or static.");
    }
    if (!isVisible(method, bean)) {
      return Optional.of(notVisibleMessage(method, bean));
    }
    if (isCallback(bean, definition, method)) {
      if (!AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class)) {
        return Optional.empty(); // A class-level annotation does not apply to lifecycle callbacks.
      }
      return Optional.of(
          noEffect
              + ": Spring calls it directly on every instance when it creates or destroys the bean."
              + " Move the work to an @EventListener for LeadershipEvent.Granted or Revoked.");
    }
    if (LeaderOnlyInterceptor.isReactive(method)) {
      return annotation.fenced()
          ? Optional.of(
              "@LeaderOnly(fenced = true) cannot fence "
                  + method
                  + ": the transactions of a reactive result begin after the method has returned."
                  + " Annotate a blocking method instead.")
          : Optional.empty();
    }
    if (isDeferred(method.getReturnType())) {
      return Optional.of(
          cannotGuard
              + ": the work of this reactive type would keep running after a handover. Return"
              + " Reactor's Mono, Flux or a CompletableFuture, or wait for the result in the"
              + " method.");
    }
    return Optional.empty();
  }

  /* Unlike KotlinDetector, this does not depend on which Kotlin libraries are present. */
  private static boolean isSuspending(Method method) {
    Class<?>[] parameters = method.getParameterTypes();
    return parameters.length > 0
        && parameters[parameters.length - 1].getName().equals("kotlin.coroutines.Continuation");
  }

  /**
   * Returns whether a subclass can override a method. For the JVM, the same package also means the
   * same class loader.
   */
  @SuppressWarnings("ReferenceEquality") // Class loaders are compared by identity.
  static boolean isVisible(Method method, Class<?> subclass) {
    Class<?> owner = method.getDeclaringClass();
    return (method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0
        || (owner.getPackageName().equals(subclass.getPackageName())
            && owner.getClassLoader() == subclass.getClassLoader());
  }

  /** Returns the message for a method that is not {@linkplain #isVisible visible}. */
  static String notVisibleMessage(Method method, Class<?> bean) {
    return "@LeaderOnly has no effect on "
        + method
        + ": it is package-private, and Spring's proxy for "
        + bean.getName()
        + " is in another package or class loader. Make it protected or public.";
  }

  /** Returns whether Spring calls the method directly, to create or destroy the bean. */
  static boolean isCallback(
      Class<?> bean, @Nullable AbstractBeanDefinition definition, Method method) {
    MergedAnnotations annotations = MergedAnnotations.from(method, SearchStrategy.SUPERCLASS);
    if (CALLBACKS.stream().anyMatch(annotations::isPresent)) {
      return true;
    }
    String name = method.getName();
    boolean hasNoParameters = method.getParameterCount() == 0;
    if (hasNoParameters && name.equals("afterPropertiesSet")) {
      return InitializingBean.class.isAssignableFrom(bean);
    }
    return hasNoParameters
        && definition != null
        && (list(definition.getInitMethodNames()).contains(name)
            || (!definition.isPrototype() && isDestroyMethod(bean, definition, name)));
  }

  private static boolean isDestroyMethod(
      Class<?> bean, AbstractBeanDefinition definition, String name) {
    List<String> declared = list(definition.getDestroyMethodNames());
    if (DisposableBean.class.isAssignableFrom(bean)) {
      return name.equals("destroy") || declared.contains(name);
    }
    if (declared.contains(AbstractBeanDefinition.INFER_METHOD)) {
      return name.equals(ClassUtils.hasMethod(bean, "close") ? "close" : "shutdown")
          && ClassUtils.hasMethod(bean, name);
    }
    return declared.isEmpty()
        ? name.equals("close") && AutoCloseable.class.isAssignableFrom(bean)
        : declared.contains(name);
  }

  private static List<String> list(String @Nullable [] names) {
    return names == null ? List.of() : List.of(names);
  }

  private static boolean isDeferred(@Nullable Class<?> type) {
    return type != null
        && (DEFERRED_TYPES.stream().anyMatch(name -> matches(type.getName(), name))
            || isDeferred(type.getSuperclass())
            || Arrays.stream(type.getInterfaces()).anyMatch(ProxyLimits::isDeferred));
  }

  private static boolean matches(String type, String nameOrPackage) {
    return nameOrPackage.endsWith(".")
        ? type.startsWith(nameOrPackage)
        : type.equals(nameOrPackage);
  }
}
