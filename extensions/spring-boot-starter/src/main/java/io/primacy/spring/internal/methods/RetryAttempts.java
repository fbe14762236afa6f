package io.primacy.spring.internal.methods;

import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.annotations.LeaderOnlyAnnotations;
import io.primacy.spring.internal.methods.RunningWork.Call;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.function.Function;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;

/**
 * Ends the retries of a {@link LeaderOnly} method with {@code @Retryable} when its leadership ends.
 * All attempts belong to one call, whose leadership is checked only at the beginning. So the
 * exception that the interrupt causes would begin another attempt, beside the next leader.
 *
 * <p>Throwing from each further attempt is not enough. The retry policy would repeat those too,
 * perhaps forever, while a handover waits for the method. So this class puts an interceptor on each
 * side of the retry advice. The inner one ends the retries by returning normally, and the outer one
 * then throws. No other advice lies between them, so a transaction still sees the exception.
 */
final class RetryAttempts {

  /* Those of Spring Framework and Spring Retry, by name because the latter is optional. */
  private static final Set<String> RETRY_ADVICE =
      Set.of(
          "org.springframework.resilience.retry.AbstractRetryInterceptor",
          "org.springframework.retry.annotation.AnnotationAwareRetryOperationsInterceptor",
          "org.springframework.retry.interceptor.RetryOperationsInterceptor");

  private static final String ATTRIBUTE = RetryAttempts.class.getName();

  private final LeaderMethods methods;
  private final Call call;

  /* Only the calling thread uses these. */
  private boolean isRetry;
  private @Nullable Throwable result;

  private RetryAttempts(LeaderMethods methods, Call call) {
    this.methods = methods;
    this.call = call;
  }

  /**
   * Surrounds the retry advice of a bean, if it has any.
   *
   * @param elections finds the election of a {@link LeaderOnly} method
   */
  static void addTo(@Nullable Object bean, Function<MethodInvocation, LeaderMethods> elections) {
    if (!(bean instanceof Advised proxy)) {
      return;
    }
    for (Advisor advisor : proxy.getAdvisors()) {
      if (isRetryAdvice(advisor.getAdvice().getClass()) && !proxy.isFrozen()) {
        int position = proxy.indexOf(advisor);
        proxy.addAdvisor(position + 1, forLeaderOnlyMethods(RetryAttempts::aroundOneAttempt));
        proxy.addAdvisor(
            position, forLeaderOnlyMethods(call -> aroundAllAttempts(call, elections.apply(call))));
      }
    }
    addTo(AopProxyUtils.getSingletonTarget(proxy), elections);
  }

  private static boolean isRetryAdvice(@Nullable Class<?> type) {
    return type != null
        && (RETRY_ADVICE.contains(type.getName()) || isRetryAdvice(type.getSuperclass()));
  }

  private static Advisor forLeaderOnlyMethods(MethodInterceptor advice) {
    return new DefaultPointcutAdvisor(LeaderOnlyAnnotations.pointcut(), advice);
  }

  private static @Nullable Object aroundAllAttempts(
      MethodInvocation invocation, LeaderMethods methods) throws Throwable {
    Call call = methods.currentCall();
    if (call == null) {
      // The retry advice comes first in this proxy, so each attempt is a call of its own.
      return invocation.proceed();
    }
    RetryAttempts attempts = new RetryAttempts(methods, call);
    ((ProxyMethodInvocation) invocation).setUserAttribute(ATTRIBUTE, attempts);
    Object value = invocation.proceed();
    if (attempts.result != null) {
      throw attempts.result;
    }
    return value;
  }

  private static @Nullable Object aroundOneAttempt(MethodInvocation invocation) throws Throwable {
    Object attempts = ((ProxyMethodInvocation) invocation).getUserAttribute(ATTRIBUTE);
    return attempts instanceof RetryAttempts known
        ? known.attempt(invocation)
        : invocation.proceed();
  }

  private @Nullable Object attempt(MethodInvocation invocation) throws Throwable {
    if (isRetry && mustStop()) {
      Leadership leadership = call.leadership();
      result = NotLeadingException.during(leadership.election(), leadership.token());
      return null;
    }
    isRetry = true;
    try {
      Object value = invocation.proceed();
      Method method = invocation.getMethod();
      // Spring retries a publisher by subscribing to it again.
      return value != null && LeaderOnlyInterceptor.isReactive(method)
          ? ReactiveWork.checked(methods, value)
          : value;
    } catch (Throwable e) {
      if (!mustStop()) {
        throw e;
      }
      result = e;
      return null;
    }
  }

  private boolean mustStop() {
    return call.wasInterrupted() || !call.leadership().isHeld();
  }
}
