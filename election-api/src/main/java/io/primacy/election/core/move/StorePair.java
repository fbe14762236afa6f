package io.primacy.election.core.move;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.primacy.election.core.move.MoveRules.Stage;
import io.primacy.election.core.record.ElectionNames;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.concurrent.CompletableFuture;

/**
 * The old and the new store of a move of the elections. Pairing gives each store an id and records
 * the old store's id in the new store, so that a process with a wrong address finds out before it
 * does any harm.
 */
record StorePair(TrackedStore oldStore, TrackedStore newStore, MoveContext context) {

  /** Returns the stage of the move according to the cached states. */
  Stage stage() {
    return MoveRules.stage(oldStore.state(), newStore.state(), context.safety());
  }

  Reservation reservation() {
    return new Reservation(oldStore, newStore, context);
  }

  RecordTransfer transfer() {
    return new RecordTransfer(oldStore.raw(), newStore.raw(), context);
  }

  /** Returns the exception that explains why records cannot be used or moved in this stage. */
  BackendException refusal(Stage stage) {
    return BackendException.refused(
        MoveMessages.wrongStage(stage, oldStore.state(), describeOldStore(), describeNewStore()));
  }

  String describeOldStore() {
    return oldStore.raw().description();
  }

  String describeNewStore() {
    return newStore.raw().description();
  }

  /**
   * Checks that the old store is in use. With a misspelled address or namespace, a node would lead
   * there alone, beside the real leader.
   *
   * @param forWriting whether to give the store its id, if it has none
   */
  CompletableFuture<Void> checkOldStore(Call call, boolean forWriting) {
    if (oldStore.state().exists()) {
      return Call.DONE;
    }
    return hasRecords(call, oldStore.raw())
        .thenCompose(isUsed -> {
          if (!isUsed) {
            throw BackendException.refused(MoveMessages.oldStoreIsEmpty(describeOldStore()));
          }
          return forWriting
              ? oldStore
                  .change(call, StoreState.inUse(context.newRandomId(), oldStore.raw().namespace()))
                  .thenRun(() -> {})
              : Call.DONE;
        });
  }

  /**
   * Reads the state of the new store, and completes with the stage.
   *
   * @param forWriting whether to reserve the store, if it is unused
   */
  CompletableFuture<Stage> checkNewStore(Call call, boolean forWriting) {
    return (forWriting ? newStore.confirm(call) : newStore.load(call, /* forWriting= */ false))
        .thenCompose(found ->
            stageWith(found) == Stage.UNPAIRED
                ? reserve(call, forWriting)
                : completedFuture(stageWith(found)))
        .thenCompose(
            stage -> checkReservation(call, stage, forWriting).thenApply(checked -> stage));
  }

  private CompletableFuture<Void> checkReservation(Call call, Stage stage, boolean forWriting) {
    if (stage != Stage.PAIRED && stage != Stage.UNDER_WAY) {
      return Call.DONE;
    }
    if (forWriting) {
      return reservation().renewIfRecovered(call);
    }
    return stage == Stage.UNDER_WAY ? reservation().requireIntact(call) : Call.DONE;
  }

  private CompletableFuture<Stage> reserve(Call call, boolean forWriting) {
    return hasRecords(call, newStore.raw())
        .thenCompose(isUsed -> {
          if (isUsed) {
            // The records can also be those of a move that has begun in the meantime.
            return newStore
                .load(call, forWriting)
                .thenApply(
                    reloaded -> reloaded.exists() ? stageWith(reloaded) : Stage.NEW_STORE_IS_TAKEN);
          }
          return forWriting
              ? newStore
                  .change(
                      call,
                      StoreState.reserved(
                              context.newRandomId(), oldStore.state(), describeOldStore())
                          .withGuard(context.isNode() && newStore.canBeRecovered()))
                  .thenApply(this::stageWith)
              : completedFuture(Stage.UNPAIRED);
        });
  }

  private Stage stageWith(StoreState nextState) {
    return MoveRules.stage(oldStore.state(), nextState, context.safety());
  }

  /*
   * The list of elections can be missing, as in a namespace with only locks, so this also looks
   * for this node's session, and then for any record.
   */
  private CompletableFuture<Boolean> hasRecords(Call call, RawStore store) {
    RecordKey session = new RecordKey(RecordKinds.SESSIONS, context.backend().node());
    return store
        .read(call, ElectionNames.FIRST)
        .thenCombine(
            store.read(call, session),
            (list, ownSession) -> list.isPresent() || ownSession.isPresent())
        .thenCompose(found ->
            found ? completedFuture(true) : store.list(call).thenApply(all -> !all.isEmpty()));
  }
}
