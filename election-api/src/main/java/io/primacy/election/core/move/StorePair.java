package io.primacy.election.core.move;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.primacy.election.core.move.MoveRules.Stage;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.internal.RecordKinds;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.concurrent.CompletableFuture;

/**
 * The two stores of a move. Pairing them gives each an id and lets the new one name the old one, so
 * that a process with a wrong address finds out before it does any harm.
 */
record StorePair(TrackedStore old, TrackedStore next, MoveContext context) {

  /** Returns the stage of the move according to the cached states. */
  Stage stage() {
    return MoveRules.stage(old.state(), next.state(), context.safety());
  }

  Reservation reservation() {
    return new Reservation(old, next, context);
  }

  RecordTransfer transfer() {
    return new RecordTransfer(old.raw(), next.raw(), context);
  }

  /** Returns the exception that explains why records cannot be used or moved in this stage. */
  BackendException refusal(Stage stage) {
    return BackendException.refused(
        MoveMessages.wrongStage(stage, old.state(), oldStore(), nextStore()));
  }

  String oldStore() {
    return old.raw().description();
  }

  String nextStore() {
    return next.raw().description();
  }

  /**
   * Checks that the old store is in use. With a misspelled address or namespace, a node would lead
   * there alone, beside the real leader.
   *
   * @param writes whether to give the store its id, if it has none
   */
  CompletableFuture<Void> checkOldStore(Call call, boolean writes) {
    if (old.state().exists()) {
      return Call.DONE;
    }
    return hasRecords(call, old.raw())
        .thenCompose(
            isUsed -> {
              if (!isUsed) {
                throw BackendException.refused(MoveMessages.oldStoreIsEmpty(oldStore()));
              }
              return writes
                  ? old.change(call, StoreState.inUse(context.newId(), old.raw().namespace()))
                      .thenRun(() -> {})
                  : Call.DONE;
            });
  }

  /**
   * Reads the state of the new store, and completes with the stage.
   *
   * @param writes whether to reserve the store, if it is unused
   */
  CompletableFuture<Stage> checkNewStore(Call call, boolean writes) {
    return (writes ? next.confirm(call) : next.load(call, false))
        .thenCompose(
            found ->
                stageWith(found) == Stage.UNPAIRED
                    ? reserve(call, writes)
                    : completedFuture(stageWith(found)))
        .thenCompose(stage -> checkReservation(call, stage, writes).thenApply(checked -> stage));
  }

  private CompletableFuture<Void> checkReservation(Call call, Stage stage, boolean writes) {
    if (stage != Stage.PAIRED && stage != Stage.UNDER_WAY) {
      return Call.DONE;
    }
    if (writes) {
      return reservation().renewIfRecovered(call);
    }
    return stage == Stage.UNDER_WAY ? reservation().requireIntact(call) : Call.DONE;
  }

  private CompletableFuture<Stage> reserve(Call call, boolean writes) {
    return hasRecords(call, next.raw())
        .thenCompose(
            isUsed -> {
              if (isUsed) {
                // The records can also be those of a move that has begun in the meantime.
                return next.load(call, writes)
                    .thenApply(now -> now.exists() ? stageWith(now) : Stage.NEW_STORE_IS_TAKEN);
              }
              return writes
                  ? next.change(
                          call,
                          StoreState.reserved(context.newId(), old.state(), oldStore())
                              .withGuard(context.isNode() && next.canBeRecovered()))
                      .thenApply(this::stageWith)
                  : completedFuture(Stage.UNPAIRED);
            });
  }

  private Stage stageWith(StoreState ofNext) {
    return MoveRules.stage(old.state(), ofNext, context.safety());
  }

  /*
   * The list of elections is not written until a minute after the first start, so this also looks
   * for this node's session, and then for any record.
   */
  private CompletableFuture<Boolean> hasRecords(Call call, RawStore store) {
    RecordKey session = new RecordKey(RecordKinds.SESSIONS, context.backend().node());
    return store
        .read(call, References.ELECTION_LIST)
        .thenCombine(store.read(call, session), (list, own) -> list.isPresent() || own.isPresent())
        .thenCompose(
            found ->
                found ? completedFuture(true) : store.list(call).thenApply(all -> !all.isEmpty()));
  }
}
