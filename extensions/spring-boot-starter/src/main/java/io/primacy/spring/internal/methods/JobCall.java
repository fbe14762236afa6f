package io.primacy.spring.internal.methods;

import io.primacy.election.Leadership;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the method call that makes up one run of a job. A job is a scheduled method whose runs are
 * recorded in the store. The run ends when the method has returned and its asynchronous work is
 * done, or when Primacy interrupts it. An interrupted run counts as unfinished even if the method
 * returns normally, because many methods respond to an interrupt that way.
 */
public final class JobCall {

  /** How a run ended. */
  public enum Outcome {
    SUCCEEDED,
    FAILED,
    /** Primacy stopped it, because the leadership ended. */
    INTERRUPTED
  }

  /*
   * The run that this thread is starting. Spring's task takes no arguments, so this is how the run
   * reaches LeaderOnlyInterceptor.
   */
  private static final ThreadLocal<@Nullable JobCall> STARTING_RUN = new ThreadLocal<>();

  private final Leadership leadership;
  private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
  private final CompletableFuture<?> recorded;
  // Counts the method call itself, and each piece of its asynchronous work, until they end.
  private final AtomicInteger openParts = new AtomicInteger(1);
  private final Queue<Runnable> completionChecks = new ConcurrentLinkedQueue<>();
  private volatile boolean failed;

  /**
   * @param outcomeWriter writes the end of the run to the store, without blocking
   */
  public JobCall(Leadership leadership, Function<Outcome, CompletionStage<Boolean>> outcomeWriter) {
    this.leadership = leadership;
    this.recorded = outcome.thenCompose(outcomeWriter);
  }

  /** Takes the run that this thread is starting. Nested calls made by the job get null. */
  static @Nullable JobCall take() {
    JobCall call = STARTING_RUN.get();
    STARTING_RUN.remove();
    return call;
  }

  /** Calls the task. Its exception goes to the error handler of the scheduler. */
  public void run(Runnable task) {
    boolean succeeded = false;
    STARTING_RUN.set(this);
    try {
      if (!hasEnded()) {
        task.run();
        succeeded = true;
      }
    } finally {
      STARTING_RUN.remove();
      endPart(succeeded);
    }
  }

  /** Makes this run wait for asynchronous work. */
  void include(Future<?> work) {
    openParts.incrementAndGet();
    if (work instanceof CompletableFuture<?> completable) {
      completable.whenComplete((_, failure) -> endPart(failure == null));
    } else {
      AtomicBoolean ended = new AtomicBoolean();
      completionChecks.add(() -> {
        if (work.isDone()
            && ended.compareAndSet(/* expectedValue= */ false, /* newValue= */ true)) {
          endPart(hasSucceeded(work));
        }
      });
    }
  }

  private void endPart(boolean succeeded) {
    if (!succeeded) {
      failed = true;
    }
    if (openParts.decrementAndGet() == 0) {
      outcome.complete(
          !failed ? Outcome.SUCCEEDED : leadership.isHeld() ? Outcome.FAILED : Outcome.INTERRUPTED);
    }
  }

  /** Marks the run as interrupted. Has no effect on a run that has ended. */
  void markInterrupted() {
    outcome.complete(Outcome.INTERRUPTED);
  }

  boolean hasEnded() {
    return outcome.isDone();
  }

  /** Polls the futures that have no completion callback. */
  public void poll() {
    completionChecks.forEach(Runnable::run);
  }

  /**
   * Returns whether the run has ended and its outcome has been written, or the write has failed.
   * Once the leadership is over, the write is not awaited, because the store may be down.
   */
  public boolean isSettled() {
    poll();
    return recorded.isDone() || (hasEnded() && !leadership.isHeld());
  }

  private static boolean hasSucceeded(Future<?> done) {
    try {
      done.get();
      return true;
    } catch (ExecutionException | CancellationException _) {
      return false;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
