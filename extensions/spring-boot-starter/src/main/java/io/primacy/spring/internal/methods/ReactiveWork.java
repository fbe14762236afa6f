package io.primacy.spring.internal.methods;

import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.ResolvableType;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Treats each subscription to the result of a {@link LeaderOnly} method as a call, because that is
 * when a publisher does its work. This class is loaded only if the application has Reactor.
 */
final class ReactiveWork {

  private ReactiveWork() {}

  /**
   * Returns whether a method may declare this return type. Other subtypes of {@code Publisher} are
   * unsupported, because the result is replaced with a plain {@code Mono} or {@code Flux}.
   */
  static boolean supports(Class<?> type) {
    return type == Mono.class || type == Flux.class || type == Publisher.class;
  }

  /** Returns whether a result is a publisher that {@link #guarded} can stand in for. */
  static boolean canReplace(Object result, Method method) {
    Class<?> type = method.getReturnType();
    return supports(type)
        || (result instanceof Mono && type.isAssignableFrom(Mono.class))
        || (result instanceof Flux && type.isAssignableFrom(Flux.class));
  }

  /** Guards the result of the method that this thread runs. */
  static Object guarded(LeaderMethods methods, Method method, Object result) {
    Leadership callLeadership = methods.requireCurrentCall().leadership();
    // The method itself has already run, so the client must not be invited to retry.
    Flux<Object> standby =
        Flux.error(
            () -> NotLeadingException.during(callLeadership.election(), callLeadership.token()));
    Flux<Object> guarded = onLeader(methods, method, Flux.from((Publisher<?>) result), standby);
    return result instanceof Mono ? guarded.singleOrEmpty() : guarded;
  }

  /** Returns a publisher that fails if somebody subscribes after the leadership has ended. */
  static Object checked(LeaderMethods methods, Object result) {
    Flux<Object> checked =
        Flux.defer(() ->
            methods.isLeading()
                ? Flux.<Object>from((Publisher<?>) result)
                : Flux.error(NotLeadingException.without(methods.election())));
    return result instanceof Mono ? checked.singleOrEmpty() : checked;
  }

  /** Returns a publisher that calls the method for each subscription on the leader. */
  static Object deferred(LeaderMethods methods, Method method, Callable<@Nullable Object> body) {
    boolean isEmpty =
        ResolvableType.forMethodReturnType(method).getGeneric().resolve() == Void.class;
    Flux<Object> standby =
        Mono.fromRunnable(() -> methods.refuseSubscription(method, isEmpty)).flux();
    Flux<Object> work = Mono.fromCallable(body).flatMapMany(result -> (Publisher<?>) result);
    Flux<Object> guarded = onLeader(methods, method, work, standby);
    return method.getReturnType() == Mono.class ? guarded.singleOrEmpty() : guarded;
  }

  /*
   * Subscribes to work on the leader, and to standby otherwise. Subscribing counts as a running
   * method, because the work may block the subscribing thread.
   */
  private static Flux<Object> onLeader(
      LeaderMethods methods, Method method, Flux<Object> work, Flux<Object> standby) {
    return Flux.from(subscriber -> {
      if (!methods.runSubscription(
          method,
          leadership -> whileHeld(methods, method, work, leadership).subscribe(subscriber))) {
        standby.subscribe(subscriber);
      }
    });
  }

  /**
   * Ties a subscription to the leadership: a handover waits for it, and it fails with {@link
   * NotLeadingException} if Primacy cancels it or the leadership ends first.
   */
  private static Flux<Object> whileHeld(
      LeaderMethods methods, Method method, Flux<Object> work, Leadership leadership) {
    CompletableFuture<Boolean> subscription = new CompletableFuture<>();
    Sinks.Empty<Object> cancelled = Sinks.empty();
    subscription.exceptionally(cancellation -> cancelled.tryEmitEmpty().isSuccess());
    methods.requireCurrentCall().include(method, subscription);
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    JobCall job = JobCall.take();
    if (job != null) {
      job.include(result);
    }
    Mono<Object> finalCheck =
        Mono.defer(() ->
            leadership.isHeld() && !subscription.isCancelled()
                ? Mono.empty()
                : Mono.error(
                    NotLeadingException.during(leadership.election(), leadership.token())));
    return work.takeUntilOther(cancelled.asMono())
        .concatWith(finalCheck)
        .doOnComplete(() -> result.complete(true))
        .doOnError(result::completeExceptionally)
        .doOnCancel(() -> result.cancel(/* mayInterruptIfRunning= */ false))
        .doFinally(signal -> subscription.complete(true));
  }
}
