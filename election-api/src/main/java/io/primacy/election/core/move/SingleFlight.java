package io.primacy.election.core.move;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Lets concurrent callers share one execution of an asynchronous task, so that a node with
 * thousands of elections sends one request instead of thousands. Thread-safe.
 */
final class SingleFlight {

  /** The running execution, or else the last one. */
  private final AtomicReference<CompletableFuture<Void>> latest = new AtomicReference<>(Call.DONE);

  /** Starts the work unless it is running. The result may be that of an earlier start. */
  @SuppressWarnings("ReferenceEquality") // Only the flight that is running may end it.
  CompletableFuture<Void> run(Supplier<CompletableFuture<?>> work) {
    CompletableFuture<Void> candidate = new CompletableFuture<>();
    CompletableFuture<Void> running = latest.updateAndGet(last -> last.isDone() ? candidate : last);
    if (running == candidate) {
      Call.DONE
          .thenCompose(ready -> work.get())
          .whenComplete((_, failure) -> {
            if (failure == null) {
              candidate.complete(null);
            } else {
              candidate.completeExceptionally(Call.cause(failure));
            }
          });
    }
    return running;
  }
}
