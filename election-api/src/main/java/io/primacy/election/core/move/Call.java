package io.primacy.election.core.move;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One logical read or write, which can take several requests to the stores. The call completes
 * within its timeout and sends nothing afterwards, so a write whose outcome was reported as unknown
 * cannot overtake a later write.
 *
 * <p>A backend applies its own timeout to each request, and reports a more precise cause. So the
 * call's timer starts only with the second request, and a call with a single request needs no
 * timer. Thread-safe.
 */
final class Call {

  static final CompletableFuture<Void> DONE = completedFuture(null);

  private final Limit limit;
  private final CompletableFuture<?> outcome;
  private final long deadlineNanos;
  private final AtomicInteger requestCount = new AtomicInteger();

  private Call(Limit limit, CompletableFuture<?> outcome) {
    this.limit = limit;
    this.outcome = outcome;
    this.deadlineNanos = limit.time.nanoTime() + limit.length.toNanos();
  }

  /**
   * Starts calls that all have the same time limit.
   *
   * @param loop runs the timers
   * @param trustsBackend whether the first request relies on the backend's own timeout
   */
  record Limit(Duration length, TimeSource time, EventLoop loop, boolean trustsBackend) {

    /**
     * Returns a multiple of this limit, for work on which no caller sets a timeout. The returned
     * limit is enforced even if a backend breaks its contract and never answers.
     */
    Limit withTimeoutMultipliedBy(int factor) {
      return new Limit(length.multipliedBy(factor), time, loop, /* trustsBackend= */ false);
    }

    /** Runs the work as one call. Like a backend, reports a failure without wrapping it. */
    <T> CompletableFuture<T> call(Function<Call, CompletableFuture<T>> work) {
      CompletableFuture<T> outcome = new CompletableFuture<>();
      Call call = new Call(this, outcome);
      try {
        work.apply(call)
            .whenComplete((result, failure) -> {
              if (failure == null) {
                outcome.complete(result);
              } else {
                call.fail(cause(failure));
              }
            });
      } catch (RuntimeException e) {
        call.fail(e);
      }
      return outcome;
    }

    CompletableFuture<WriteOutcome> write(Function<Call, CompletableFuture<WriteOutcome>> work) {
      return call(work).exceptionally(WriteOutcome.Unknown::new);
    }
  }

  /** Sends a request, unless this call has completed or timed out. */
  <T> CompletableFuture<T> send(Supplier<CompletionStage<T>> request) {
    int number = requestCount.incrementAndGet();
    if (number > 1 && (outcome.isDone() || limit.time.nanoTime() - deadlineNanos >= 0)) {
      return failedFuture(timeout());
    }
    if (number == (limit.trustsBackend ? 2 : 1)) {
      startTimer();
    }
    return request.get().toCompletableFuture();
  }

  /** Waits for work that other calls share, and that can outlast this one. */
  <T> CompletableFuture<T> join(CompletableFuture<T> shared) {
    if (limit.trustsBackend) {
      // No backend timeout covers this wait, so count it as a second request to start the timer.
      requestCount.compareAndSet(0, 1);
    }
    return send(() -> shared);
  }

  private void startTimer() {
    Duration remaining = Duration.ofNanos(Math.max(0, deadlineNanos - limit.time.nanoTime()));
    Registration timer = limit.loop.schedule(remaining, () -> fail(timeout()));
    outcome.whenComplete((_, _) -> timer.close());
  }

  private BackendException timeout() {
    return new BackendException("no answer within " + limit.length.toMillis() + " ms");
  }

  private void fail(Throwable cause) {
    outcome.completeExceptionally(cause);
    if (cause instanceof VirtualMachineError error) {
      // The error may have left a backend inconsistent. Rethrowing it on the event loop ends this
      // node's leaderships.
      limit.loop.execute(() -> {
        throw error;
      });
    }
  }

  static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  static boolean isRefusal(Throwable failure) {
    return cause(failure) instanceof BackendException e && e.isRefusal();
  }
}
