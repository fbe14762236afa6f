package io.primacy.election.core.election;

import io.primacy.election.ElectionException;
import io.primacy.election.core.election.PendingOperations.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Operations of the application that complete when the store shows their result. */
public final class PendingOperations {

  /** The state that an operation wants this node to reach. */
  public enum Result {
    CANDIDATE,
    OUT
  }

  private record Operation(Result wanted, BooleanSupplier isDone, CompletableFuture<Void> stage) {}

  private final Executor callbacks;
  private List<Operation> open = List.of(); // Immutable, and usually empty.

  public PendingOperations(Executor callbacks) {
    this.callbacks = callbacks;
  }

  public void add(Result wanted, BooleanSupplier isDone, CompletableFuture<Void> stage) {
    List<Operation> more = new ArrayList<>(open);
    more.add(new Operation(wanted, isDone, stage));
    open = List.copyOf(more);
  }

  /** Completes the operations that are done. */
  public void complete() {
    removeIf(
        operation -> {
          boolean done = operation.isDone().getAsBoolean();
          if (done) {
            callbacks.execute(() -> operation.stage().complete(null));
          }
          return done;
        });
  }

  /**
   * Fails the operations that want this result, because a later operation wants the opposite, or
   * because the record has no room for a candidate.
   */
  public void fail(Result wanted, String why) {
    removeIf(
        operation -> operation.wanted() == wanted && fail(operation, new ElectionException(why)));
  }

  public void failAll(ElectionException why) {
    removeIf(operation -> fail(operation, why));
  }

  private void removeIf(Predicate<Operation> finished) {
    if (!open.isEmpty()) {
      List<Operation> left = new ArrayList<>(open);
      left.removeIf(finished);
      open = List.copyOf(left);
    }
  }

  /** Fails the operation. Always returns true, so that {@link #removeIf} removes it. */
  private boolean fail(Operation operation, ElectionException why) {
    callbacks.execute(() -> operation.stage().completeExceptionally(why));
    return true;
  }
}
