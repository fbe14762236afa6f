package io.primacy.spring;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.DefaultPointcutAdvisor;

/** Carries the run of a job from the scheduler's thread to the thread of {@code @Async}. */
final class AsyncJobs implements MethodInterceptor {

  private static final String ATTRIBUTE = AsyncJobs.class.getName();

  /** The part of a job's run that happens on the {@code @Async} executor. */
  record Moved(JobCall job, CompletableFuture<Boolean> end) {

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

  /** Inserts this interceptor before the {@code @Async} advice, if the bean has any. */
  static void addTo(Object bean) {
    if (bean instanceof Advised proxy && !proxy.isFrozen()) {
      for (Advisor advisor : Proxies.advisors(proxy, AsyncExecutionInterceptor.class)) {
        if (advisor instanceof PointcutAdvisor async) {
          proxy.addAdvisor(0, new DefaultPointcutAdvisor(async.getPointcut(), new AsyncJobs()));
        }
      }
    }
  }

  /** The job run that {@code @Async} moved to this thread with the call, if any. */
  static @Nullable Moved movedWith(MethodInvocation call) {
    return (Moved) ((ProxyMethodInvocation) call).getUserAttribute(ATTRIBUTE);
  }

  @Override
  public @Nullable Object invoke(MethodInvocation call) throws Throwable {
    JobCall job = JobCall.take();
    if (job == null) {
      return call.proceed();
    }
    Moved moved = new Moved(job, new CompletableFuture<>());
    job.include(moved.end());
    ((ProxyMethodInvocation) call).setUserAttribute(ATTRIBUTE, moved);
    try {
      return call.proceed();
    } catch (Throwable e) {
      moved.end().completeExceptionally(e); // The executor rejected the task.
      throw e;
    }
  }
}
