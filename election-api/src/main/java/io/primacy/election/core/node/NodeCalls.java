package io.primacy.election.core.node;

import io.primacy.election.ElectionException;
import io.primacy.election.core.loop.NodeLifecycle;
import io.primacy.election.core.store.CoreContext;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Passes calls from any thread to the event loop, and makes sure that each one gets a result. An
 * event loop that is closed or has failed drops its tasks, so their calls must be failed here.
 */
final class NodeCalls {

  private final NodeLifecycle lifecycle;
  private final CoreContext context;
  private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();

  NodeCalls(NodeLifecycle lifecycle, CoreContext context) {
    this.lifecycle = lifecycle;
    this.context = context;
  }

  /**
   * Runs a task on the event loop. The task must complete the future that it is given. The result
   * fails if the node is closing or has failed, even if that happens after this call.
   */
  <T> CompletionStage<T> call(Consumer<CompletableFuture<T>> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Optional<ElectionException> endCause = lifecycle.rejectionIfEnded();
    if (endCause.isPresent()) {
      result.completeExceptionally(endCause.get());
    } else {
      submit(result, () -> runUnlessEnded(task, result));
    }
    return result.minimalCompletionStage();
  }

  private <T> void runUnlessEnded(
      Consumer<CompletableFuture<T>> task, CompletableFuture<T> result) {
    Optional<ElectionException> endCause = lifecycle.rejectionIfEnded();
    if (endCause.isPresent()) {
      context.callbacks().execute(() -> result.completeExceptionally(endCause.get()));
    } else {
      task.accept(result);
    }
  }

  /**
   * Like {@link #call}, but also works while the node is closing and a leader finishes its work.
   */
  <T> CompletionStage<T> callUntilClosed(Consumer<CompletableFuture<T>> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    submit(result, () -> task.accept(result));
    return result.minimalCompletionStage();
  }

  @SuppressWarnings("CollectionUndefinedEquality") // Futures are equal only if identical.
  private void submit(CompletableFuture<?> result, Runnable task) {
    pending.add(result);
    result.whenComplete((_, error) -> pending.remove(result));
    context.loop().execute(task);
    // If the node has already ended, the loop has dropped the task, so the call is failed here. If
    // it ends after these checks, the thread that ends it fails all calls, including this one.
    if (lifecycle.isClosed()) {
      failAll(lifecycle.closedException());
    }
    ElectionException failure = lifecycle.failure();
    if (failure != null) {
      failAll(failure);
    }
  }

  void failAll(ElectionException cause) {
    List.copyOf(pending).forEach(call -> call.completeExceptionally(cause));
  }
}
