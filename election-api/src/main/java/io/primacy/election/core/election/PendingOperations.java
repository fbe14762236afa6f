package io.primacy.election.core.election;

import io.primacy.election.ElectionException;
import io.primacy.election.core.election.PendingOperations.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Operations of the application that complete when the store shows their result. */
public final class PendingOperations {

  /** The state that an operation wants this node to reach: a candidate, or out of the election. */
  public enum Result {
    CANDIDATE,
    OUT
  }

  private record Operation(Result wanted, BooleanSupplier isDone, CompletableFuture<Void> stage) {}

  private final Executor callbacks;
  private List<Operation> operations = List.of(); // Immutable, and usually empty.

  public PendingOperations(Executor callbacks) {
    this.callbacks = callbacks;
  }

  public void add(Result wanted, BooleanSupplier isDone, CompletableFuture<Void> stage) {
    List<Operation> extended = new ArrayList<>(operations);
    extended.add(new Operation(wanted, isDone, stage));
    operations = List.copyOf(extended);
  }

  /** Completes the operations that are done. */
  public void completeFinished() {
    removeIf(operation -> {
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
  public void fail(Result wanted, String reason) {
    fail(wanted, () -> new ElectionException(reason));
  }

  void fail(Result wanted, Supplier<ElectionException> reason) {
    removeIf(operation -> operation.wanted() == wanted && fail(operation, reason.get()));
  }

  public void failAll(ElectionException reason) {
    removeIf(operation -> fail(operation, reason));
  }

  private void removeIf(Predicate<Operation> finished) {
    if (!operations.isEmpty()) {
      List<Operation> remaining = new ArrayList<>(operations);
      remaining.removeIf(finished);
      operations = List.copyOf(remaining);
    }
  }

  /** Fails the operation. Always returns true, so that {@link #removeIf} removes it. */
  private boolean fail(Operation operation, ElectionException reason) {
    callbacks.execute(() -> operation.stage().completeExceptionally(reason));
    return true;
  }
}
