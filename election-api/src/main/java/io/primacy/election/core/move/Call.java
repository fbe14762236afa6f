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
 * One call that can take several requests to the stores. It ends within its time limit, and sends
 * nothing after that, so a write that was reported as unknown cannot overtake a later one.
 *
 * <p>A backend limits each request itself, and knows best why it got no answer. So the timer is
 * only set with the second request, and an ordinary call costs none. Thread-safe.
 */
final class Call {

  static final CompletableFuture<Void> DONE = completedFuture(null);

  private final Limit limit;
  private final CompletableFuture<?> answer;
  private final long end;
  private final AtomicInteger requests = new AtomicInteger();

  private Call(Limit limit, CompletableFuture<?> answer) {
    this.limit = limit;
    this.answer = answer;
    this.end = limit.time.nanoTime() + limit.length.toNanos();
  }

  /**
   * Starts calls that all have the same time limit.
   *
   * @param loop runs the timers
   * @param trustsBackend whether the first request needs no timer
   */
  record Limit(Duration length, TimeSource time, EventLoop loop, boolean trustsBackend) {

    /**
     * A longer limit, for work that the core does not supervise. It also holds if a backend breaks
     * its contract and never answers.
     */
    Limit times(int factor) {
      return new Limit(length.multipliedBy(factor), time, loop, false);
    }

    /** The result fails with the cause itself, as that of a backend does. */
    <T> CompletableFuture<T> call(Function<Call, CompletableFuture<T>> work) {
      CompletableFuture<T> answer = new CompletableFuture<>();
      Call call = new Call(this, answer);
      try {
        work.apply(call)
            .whenComplete(
                (result, failure) -> {
                  if (failure == null) {
                    answer.complete(result);
                  } else {
                    call.fail(cause(failure));
                  }
                });
      } catch (RuntimeException e) {
        call.fail(e);
      }
      return answer;
    }

    CompletableFuture<WriteOutcome> write(Function<Call, CompletableFuture<WriteOutcome>> work) {
      return call(work).exceptionally(WriteOutcome.Unknown::new);
    }
  }

  /** Sends a request, unless this call is over. */
  <T> CompletableFuture<T> send(Supplier<CompletionStage<T>> request) {
    int number = requests.incrementAndGet();
    if (number > 1 && (answer.isDone() || limit.time.nanoTime() - end >= 0)) {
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
      requests.compareAndSet(0, 1);
    }
    return send(() -> shared);
  }

  private void startTimer() {
    Duration left = Duration.ofNanos(Math.max(0, end - limit.time.nanoTime()));
    Registration timer = limit.loop.schedule(left, () -> fail(timeout()));
    answer.whenComplete((result, failure) -> timer.close());
  }

  private BackendException timeout() {
    return new BackendException("no answer within " + limit.length.toMillis() + " ms");
  }

  private void fail(Throwable cause) {
    answer.completeExceptionally(cause);
    if (cause instanceof VirtualMachineError error) {
      // It may have interrupted a backend anywhere. On the loop, it ends what this node leads.
      limit.loop.execute(
          () -> {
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
