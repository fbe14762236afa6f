package io.primacy.spring.internal;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;

/** Reads and orders the advice in the proxies around a bean. */
public final class Proxies {

  private Proxies() {}

  /**
   * Returns the target class behind all Spring proxies, or the bean's class if it is not a proxy.
   */
  public static Class<?> targetClass(Object bean) {
    return bean instanceof Advised ? AopProxyUtils.ultimateTargetClass(bean) : bean.getClass();
  }

  /** Returns the target object behind all Spring proxies. */
  public static Object targetBean(Object bean) {
    Object target = AopProxyUtils.getSingletonTarget(bean);
    return target == null ? bean : targetBean(target);
  }

  /** Returns whether a proxy nested inside the given proxy applies {@code @Async}. */
  public static boolean hasInnerAsync(Object proxy) {
    return hasAdvice(AopProxyUtils.getSingletonTarget(proxy), AsyncExecutionInterceptor.class);
  }

  /**
   * Restores Spring's default order, in which {@code @Async} comes first, so that the leadership
   * check happens on the thread that runs the method. {@code @EnableAsync(order = ...)} changes
   * that order. Does nothing if the proxy is frozen.
   */
  public static void moveAsyncFirst(Advised proxy) {
    if (!proxy.isFrozen()) {
      for (Advisor async : advisors(proxy, AsyncExecutionInterceptor.class)) {
        proxy.removeAdvisor(async);
        proxy.addAdvisor(0, async);
      }
    }
  }

  /** Returns whether the bean, or any proxy nested in it, has advice of the given type. */
  public static boolean hasAdvice(@Nullable Object bean, Class<?> type) {
    return bean instanceof Advised proxy
        && (!advisors(proxy, type).isEmpty()
            || hasAdvice(AopProxyUtils.getSingletonTarget(proxy), type));
  }

  /** Returns the proxy's advisors with advice of the given type, ignoring nested proxies. */
  public static List<Advisor> advisors(Advised proxy, Class<?> type) {
    return Arrays.stream(proxy.getAdvisors())
        .filter(advisor -> type.isInstance(advisor.getAdvice()))
        .toList();
  }
}
