package io.primacy.spring.internal.methods;

import io.primacy.election.NotLeadingException;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.LoggedRefusals;
import io.primacy.spring.internal.Proxies;
import io.primacy.spring.internal.annotations.LeaderOnlyAnnotations;
import io.primacy.spring.internal.methods.LeaderMethods.Origin;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.MethodClassKey;
import org.springframework.util.ClassUtils;

/**
 * Ties each call of a {@link LeaderOnly} method, and any asynchronous work that it returns, to the
 * leadership. {@link LeaderCalls} routes the call to the {@link LeaderMethods} of its election,
 * which runs, skips or rejects the call.
 *
 * <p>Tracking only the call itself would not be enough. Suppose that {@code
 * CompletableFuture<Report> export()} returns at once, and its future completes 5 s later. A
 * handover after 1 s would find no running call, and the next leader would start while the export
 * still runs. So this interceptor also looks at the result:
 *
 * <ul>
 *   <li>An unfinished future counts as running work, for which a handover waits.
 *   <li>A {@code Mono} or {@code Flux} does its work only when somebody subscribes. {@link
 *       ReactiveWork} replaces it with a publisher that treats each subscription as a call.
 * </ul>
 *
 * <p>An {@code @Async} call is seen twice. {@link AsyncCalls} has the call admitted or refused
 * before it is queued. This interceptor then finds that decision, the call's {@link Origin}, on the
 * executor's thread.
 */
public final class LeaderOnlyInterceptor implements MethodInterceptor {

  private static final Logger LOG = System.getLogger("io.primacy.spring.LeaderOnlyInterceptor");

  private static final boolean HAS_REACTOR =
      ClassUtils.isPresent(
          "reactor.core.publisher.Flux", LeaderOnlyInterceptor.class.getClassLoader());

  private final ObjectProvider<? extends LeaderCalls> callsProvider;
  private final ConfigurableBeanFactory beanFactory;
  private final Map<MethodClassKey, Optional<LeaderOnly>> annotations = new ConcurrentHashMap<>();
  private final Set<Method> warnedMethods = ConcurrentHashMap.newKeySet();
  private volatile @Nullable LeaderCalls cachedCalls;

  /**
   * @param callsProvider resolved at the first call, because post-processors are created before
   *     other beans
   */
  LeaderOnlyInterceptor(
      ObjectProvider<? extends LeaderCalls> callsProvider, ConfigurableBeanFactory beanFactory) {
    this.beanFactory = beanFactory;
    this.callsProvider = callsProvider;
  }

  /**
   * Returns whether calls of the bean go through this interceptor. A scoped proxy delegates to a
   * bean that has its own proxy.
   */
  static boolean isGuarded(Object bean) {
    return bean instanceof ScopedObject || Proxies.hasAdvice(bean, LeaderOnlyInterceptor.class);
  }

  /** Returns whether a method declares a reactive result that Primacy can guard. */
  public static boolean isReactive(Method method) {
    return HAS_REACTOR && ReactiveWork.supports(method.getReturnType());
  }

  /**
   * Lets handovers wait for the queued {@code @Async} calls of a guarded bean, and ends its retries
   * with the leadership. Call this when the proxy has all its advice.
   */
  static void completeProxy(Object bean) {
    if (bean instanceof Advised proxy) {
      for (var advisor : Proxies.advisors(proxy, LeaderOnlyInterceptor.class)) {
        LeaderOnlyInterceptor interceptor = (LeaderOnlyInterceptor) advisor.getAdvice();
        new AsyncCalls(interceptor::admitAsyncCall).addTo(bean);
        RetryAttempts.addTo(bean, interceptor::electionOf);
      }
    }
  }

  private LeaderMethods electionOf(MethodInvocation call) {
    return calls().methods(annotationOf(call, methodOf(call)).orElseThrow().value());
  }

  /*
   * Caches the LeaderCalls bean, because the application's threads may still call methods while the
   * context is destroying its beans.
   */
  private LeaderCalls calls() {
    LeaderCalls cached = cachedCalls;
    if (cached == null) {
      cached = callsProvider.getObject();
      cachedCalls = cached;
    }
    return cached;
  }

  /**
   * Decides whether an {@code @Async} call may run, before it is queued. Returns empty if the
   * method lacks {@link LeaderOnly}.
   */
  private Optional<Origin> admitAsyncCall(MethodInvocation call) {
    Method method = methodOf(call);
    return annotationOf(call, method)
        .map(annotation -> calls().methods(annotation.value()).admitBeforeQueueing(method));
  }

  private static Method methodOf(MethodInvocation call) {
    Object target = call.getThis();
    return target == null
        ? call.getMethod()
        : AopUtils.getMostSpecificMethod(call.getMethod(), target.getClass());
  }

  private Optional<LeaderOnly> annotationOf(MethodInvocation call, Method method) {
    Object target = call.getThis();
    Class<?> type = target == null ? method.getDeclaringClass() : target.getClass();
    return annotations.computeIfAbsent(
        new MethodClassKey(method, type),
        _ -> Optional.ofNullable(LeaderOnlyAnnotations.of(method, type, beanFactory)));
  }

  @Override
  public @Nullable Object invoke(MethodInvocation call) throws Exception {
    Method method = methodOf(call);
    LeaderOnly annotation = annotationOf(call, method).orElseThrow();
    LeaderCalls leaderCalls = calls();
    LeaderMethods methods = leaderCalls.methods(annotation.value());
    if (isReactive(method) && LeaderOnlyAnnotations.isScheduled(method)) {
      // Spring calls a reactive @Scheduled method only once, before any instance leads, and then
      // subscribes to the result for each run. So the real call is deferred to each subscription.
      return ReactiveWork.deferred(
          methods, method, () -> proceed(((ProxyMethodInvocation) call).invocableClone()));
    }
    // An @Async call was admitted before it moved to this thread. Nothing has been
    // decided about a direct call yet, but it may belong to a run of a job.
    AsyncCalls.Moved queuedCall = AsyncCalls.attachedTo(call);
    Origin origin =
        queuedCall != null ? queuedCall.origin() : new Origin(JobCall.take(), /* ticket= */ null);
    Callable<@Nullable Object> work =
        () ->
            leaderCalls.run(
                method,
                annotation,
                origin,
                () -> trackAsyncResult(proceed(call), methods, method, annotation, origin.job()));
    try {
      return queuedCall != null ? queuedCall.run(work) : work.call();
    } catch (NotLeadingException e) {
      // The caller of a void @Async method has gone, so the exception would only be logged again.
      if (queuedCall != null
          && method.getReturnType() == void.class
          && LoggedRefusals.contains(e)) {
        return null;
      }
      throw e;
    }
  }

  /*
   * Makes a handover, and the job's run if there is one, wait for the work that a method has
   * returned. Inspects the result itself, because the declared type may be Object.
   */
  private @Nullable Object trackAsyncResult(
      @Nullable Object result,
      LeaderMethods methods,
      Method method,
      LeaderOnly annotation,
      @Nullable JobCall job) {
    if (result != null && HAS_REACTOR && ReactiveWork.canReplace(result, method)) {
      warnIfFenced(method, annotation);
      return ReactiveWork.guarded(methods, method, result);
    }
    Future<?> work = futureOf(result);
    if (work != null && job != null) {
      job.include(work);
    }
    if (work != null && !work.isDone()) {
      warnIfFenced(method, annotation);
      methods.requireCurrentCall().include(method, work);
    }
    return result;
  }

  private static @Nullable Future<?> futureOf(@Nullable Object result) {
    if (result instanceof CompletionStage<?> stage) {
      try {
        return stage.toCompletableFuture();
      } catch (UnsupportedOperationException _) {
        // A CompletionStage need not support the conversion, so mirror its end in a new future.
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        stage.handle((_, failure) ->
            failure == null ? ended.complete(true) : ended.completeExceptionally(failure));
        return ended;
      }
    }
    return result instanceof Future<?> future ? future : null;
  }

  /*
   * Warns that the fence does not cover asynchronous work. This is not an error, because that work
   * may not use the database at all.
   */
  private void warnIfFenced(Method method, LeaderOnly annotation) {
    if (annotation.fenced() && warnedMethods.add(method)) {
      LOG.log(
          Level.WARNING,
          "{0} has @LeaderOnly(fenced = true), but returned unfinished work. Transactions on other"
              + " threads are not fenced. Use @Async, or annotate the method that those threads"
              + " call.",
          method);
    }
  }

  private static @Nullable Object proceed(MethodInvocation call) throws Exception {
    try {
      return call.proceed();
    } catch (Exception | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new UndeclaredThrowableException(e);
    }
  }
}
