package io.primacy.election.core.locks;

import io.primacy.election.ElectionException;
import io.primacy.election.HeldLock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Delivers the result of a lock request to its caller. Results after the first are ignored. */
final class Reply {

  private final CompletableFuture<Optional<HeldLock>> result;
  private final Executor delivery;
  private boolean isSent; // Confined to the event loop.

  Reply(CompletableFuture<Optional<HeldLock>> result, Executor delivery) {
    this.result = result;
    this.delivery = delivery;
  }

  void grant(HeldLock lock) {
    send(() -> result.complete(Optional.of(lock)));
  }

  void refuse() {
    send(() -> result.complete(Optional.empty()));
  }

  void fail(ElectionException failure) {
    send(() -> result.completeExceptionally(failure));
  }

  private void send(Runnable completion) {
    if (!isSent) {
      isSent = true;
      delivery.execute(completion);
    }
  }
}
