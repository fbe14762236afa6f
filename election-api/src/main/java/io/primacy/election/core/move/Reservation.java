package io.primacy.election.core.move;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.record.RecoveryProgress;
import io.primacy.election.core.record.RecoveryRecord;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Protects a move against an automatic recovery of its new store.
 *
 * <p>A move first reserves its namespace in the new store. If that reservation is {@linkplain
 * StoreState#isGuarded guarded}, other namespaces may recover the store without an operator,
 * although the lost writes could include the whole move. This class detects such a recovery, and
 * asks the old store whether the move had begun. If so, this namespace waits for an operator.
 * Otherwise, the reservation is renewed.
 */
record Reservation(TrackedStore oldStore, TrackedStore newStore, MoveContext context) {

  /**
   * A recovery that ran without an operator: the version of its record, and its floor, above which
   * all later versions lie.
   */
  private record Unattended(long version, long floor) {}

  /** Fails if the new store may have lost records. Call it before a record is created there. */
  CompletableFuture<Void> requireIntact(Call call) {
    if (!newStore.mustRecheck()) {
      return Call.DONE;
    }
    return newStore
        .reread(call)
        .thenCompose(read -> unattendedRecovery(call))
        .thenAccept(found -> {
          if (found.isPresent()) {
            throw refusal();
          }
        });
  }

  /** Renews the reservation after an automatic recovery, or fails if the move had already begun. */
  CompletableFuture<Void> renewIfRecovered(Call call) {
    StoreState reserved = newStore.state();
    return unattendedRecovery(call)
        .thenCompose(found ->
            found.isEmpty()
                ? Call.DONE
                : oldStore
                    .confirm(call)
                    .thenCompose(confirmed -> renew(call, reserved, found.get())));
  }

  private CompletableFuture<Void> renew(Call call, StoreState reserved, Unattended recovery) {
    if (!context.safety().hasNotBegun(oldStore.state())) {
      return requireIntact(call); // Another process may have renewed it just before the move.
    }
    String id =
        context.safety().idAfterRecovery(reserved, newStore.raw().namespace(), recovery.floor);
    return (reserved.id().equals(id)
            ? completedFuture(reserved)
            : newStore.change(call, reserved.withId(id)))
        .thenCompose(present ->
            present.id().equals(id) ? eraseRecoveryRecord(call, recovery) : renewIfRecovered(call));
  }

  /*
   * Erases the recovery record. Otherwise, lock fences would reject the sessions that arrive from
   * the old store, because they are below the recovery's floor.
   */
  private CompletableFuture<Void> eraseRecoveryRecord(Call call, Unattended recovery) {
    byte[] placeholder = MoveMark.placeholder(context.newRandomId()).encode();
    return newStore
        .raw()
        .put(call, RecoveryRecord.KEY, recovery.version, placeholder)
        .thenRun(() -> {});
  }

  private CompletableFuture<Optional<Unattended>> unattendedRecovery(Call call) {
    if (!newStore.canBeRecovered() || newStore.state().phase() != StoreState.Phase.ARRIVING) {
      return completedFuture(Optional.empty());
    }
    return newStore
        .raw()
        .read(call, RecoveryRecord.KEY)
        .thenApply(MoveMark::recordIn)
        .thenCompose(found ->
            found.isEmpty()
                ? completedFuture(Optional.empty())
                : recoveryInOldStore(call).thenApply(inOld -> unattended(found.get(), inOld)));
  }

  /* A stale read would cause a false alarm, so use a plain read only if writing is denied. */
  private CompletableFuture<Optional<StoredRecord>> recoveryInOldStore(Call call) {
    return oldStore
        .raw()
        .readLatest(call, RecoveryRecord.KEY)
        .exceptionallyCompose(failure ->
            Call.isRefusal(failure)
                ? oldStore.raw().read(call, RecoveryRecord.KEY)
                : CompletableFuture.failedFuture(failure));
  }

  private static Optional<Unattended> unattended(
      StoredRecord inNext, Optional<StoredRecord> inOld) {
    boolean cameWithTheMove =
        MoveMark.forwardingIn(inOld)
            .filter(mark -> Arrays.equals(mark.content(), inNext.value()))
            .isPresent();
    return RecoveryRecord.FORMAT
        .decoder()
        .tryDecode(inNext.value())
        .filter(recovery -> !cameWithTheMove && !RecoveryProgress.isAcceptance(recovery.evidence()))
        .map(recovery -> new Unattended(inNext.version(), recovery.floor()));
  }

  private BackendException refusal() {
    return BackendException.refused(
        MoveMessages.recoveredWithoutTheMove(newStore.raw().description()));
  }
}
