package io.primacy.election.core.move;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.StoreRecovery;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The {@link StoreRecovery} of a process that is moving its elections between two stores. Delegates
 * to the store that has lost writes, and ignores the old store once the move is complete.
 */
final class CompositeRecovery implements StoreRecovery {

  private final StorePair stores;
  private final BooleanSupplier isMoveComplete;
  private final Optional<StoreRecovery> oldRecovery;
  private final Optional<StoreRecovery> newRecovery;
  // The delegate that inspect() has selected, until release() is called.
  private volatile Optional<StoreRecovery> current = Optional.empty();

  private CompositeRecovery(StorePair stores, BooleanSupplier isMoveComplete) {
    this.stores = stores;
    this.isMoveComplete = isMoveComplete;
    this.oldRecovery = stores.oldStore().raw().backend().recovery();
    this.newRecovery = stores.newStore().raw().backend().recovery();
  }

  /** Returns the combined recovery, or empty if neither store supports recovery. */
  static Optional<StoreRecovery> of(StorePair stores, BooleanSupplier isMoveComplete) {
    CompositeRecovery both = new CompositeRecovery(stores, isMoveComplete);
    return both.all().isEmpty() ? Optional.empty() : Optional.of(both);
  }

  private List<StoreRecovery> all() {
    return Stream.concat(oldRecovery.stream(), newRecovery.stream()).toList();
  }

  private Optional<StoreRecovery> neededRecovery() {
    return oldRecovery
        .filter(recovery -> !isMoveComplete.getAsBoolean() && recovery.isNeeded())
        .or(() -> newRecovery.filter(StoreRecovery::isNeeded));
  }

  @Override
  public Policy policy() {
    return current.map(StoreRecovery::policy).orElse(Policy.MANUAL);
  }

  @Override
  public boolean isNeeded() {
    return neededRecovery().isPresent();
  }

  @Override
  public void whenNeeded(Runnable action) {
    all().forEach(recovery -> recovery.whenNeeded(action));
  }

  /*
   * An operator can force a recovery although neither store shows a loss. During a move, the target
   * would be ambiguous, so this fails and asks the operator to name the store.
   */
  @Override
  public CompletionStage<Inspection> inspect() {
    current =
        current
            .filter(recovery -> recovery.isNeeded() || neededRecovery().isEmpty())
            .or(this::neededRecovery)
            .or(() -> newRecovery.filter(recovery -> isMoveComplete.getAsBoolean()));
    return current
        .map(StoreRecovery::inspect)
        .orElseGet(() ->
            CompletableFuture.failedFuture(
                BackendException.refused(
                    MoveMessages.whichStore(
                        stores.describeOldStore(), stores.describeNewStore()))));
  }

  @Override
  public void release() {
    current = Optional.empty();
    all().forEach(StoreRecovery::release);
  }
}
