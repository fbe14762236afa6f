package io.primacy.spring.internal.methods;

import io.primacy.election.NotLeadingException;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.Proxies;
import io.primacy.spring.internal.methods.LeaderMethods.Origin;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.DefaultPointcutAdvisor;

/**
 * Tracks a {@link LeaderOnly} call through the queue of the {@code @Async} executor, so that a
 * handover waits for the call, and a job's run is not recorded as finished too early.
 *
 * <p>This interceptor runs on the caller's thread. It has the call admitted or refused there, and
 * attaches an admission to the invocation, where {@link LeaderOnlyInterceptor} finds it on the
 * executor's thread. An admitted call has a <em>ticket</em>, which holds up a handover until it is
 * released.
 */
final class AsyncCalls implements MethodInterceptor {

  private static final String ATTRIBUTE = AsyncCalls.class.getName();

  private final Function<MethodInvocation, Optional<Origin>> admission;

  /**
   * A call that has moved to the executor.
   *
   * @param origin what was decided about the call before it was queued
   * @param end completes when the call has run, or the executor has rejected it
   */
  record Moved(Origin origin, CompletableFuture<Boolean> end) {

    @Nullable Object run(Callable<@Nullable Object> work) throws Exception {
      try {
        Object result = work.call();
        end.complete(true);
        return result;
      } catch (Exception | Error e) {
        end.completeExceptionally(e);
        throw e;
      }
    }
  }

  /**
   * @param admission calls {@link LeaderMethods#admitBeforeQueueing} if the method has {@link
   *     LeaderOnly}
   */
  AsyncCalls(Function<MethodInvocation, Optional<Origin>> admission) {
    this.admission = admission;
  }

  /** Inserts this interceptor before the {@code @Async} advice, if the bean has any. */
  void addTo(Object bean) {
    if (bean instanceof Advised proxy && !proxy.isFrozen()) {
      for (Advisor advisor : Proxies.advisors(proxy, AsyncExecutionInterceptor.class)) {
        if (advisor instanceof PointcutAdvisor async) {
          proxy.addAdvisor(0, new DefaultPointcutAdvisor(async.getPointcut(), this));
        }
      }
    }
  }

  /**
   * Returns the state that was attached to a call before it was queued, or null if there is none.
   */
  static @Nullable Moved attachedTo(MethodInvocation call) {
    return (Moved) ((ProxyMethodInvocation) call).getUserAttribute(ATTRIBUTE);
  }

  @Override
  public @Nullable Object invoke(MethodInvocation call) throws Throwable {
    Origin origin;
    try {
      origin = attachedTo(call) != null ? null : admission.apply(call).orElse(null);
    } catch (NotLeadingException e) {
      if (call.getMethod().getReturnType().isAssignableFrom(CompletableFuture.class)) {
        return CompletableFuture.failedFuture(e);
      }
      throw e;
    }
    if (origin == null) {
      return call.proceed();
    }
    if (origin.ticket() == null) {
      return null; // The call is skipped.
    }
    JobCall job = origin.job();
    Moved queuedCall = new Moved(origin, new CompletableFuture<>());
    queuedCall.end().whenComplete((_, _) -> origin.releaseTicket());
    if (job != null) {
      job.include(queuedCall.end());
    }
    ((ProxyMethodInvocation) call).setUserAttribute(ATTRIBUTE, queuedCall);
    try {
      Object result = call.proceed();
      if (result instanceof CompletableFuture<?> future) {
        future.whenComplete((_, _) -> origin.releaseTicket()); // A cancelled task never runs.
      }
      return result;
    } catch (Throwable e) {
      queuedCall.end().completeExceptionally(e); // The executor rejected the task.
      throw e;
    }
  }
}
