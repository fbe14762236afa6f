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
 * Keeps the promise of a {@linkplain StoreState#isGuarded guarded} reservation. Other namespaces
 * recover the new store without an operator, although the whole move may be among the lost writes.
 * Only the old store can tell. If the move had begun, this namespace waits for an operator.
 */
record Reservation(TrackedStore old, TrackedStore next, MoveContext context) {

  /** The record of a recovery that no operator has allowed. */
  private record Unattended(long version, long floor) {}

  /** Fails if the new store may have lost records. Call it before a record is created there. */
  CompletableFuture<Void> requireIntact(Call call) {
    if (!next.mustRecheck()) {
      return Call.DONE;
    }
    return next.reread(call)
        .thenCompose(read -> unattendedRecovery(call))
        .thenAccept(
            found -> {
              if (found.isPresent()) {
                throw refusal();
              }
            });
  }

  /** Reserves the store anew if it was recovered before the move began, and fails if afterwards. */
  CompletableFuture<Void> renewIfRecovered(Call call) {
    StoreState reserved = next.state();
    return unattendedRecovery(call)
        .thenCompose(
            found ->
                found.isEmpty()
                    ? Call.DONE
                    : old.confirm(call)
                        .thenCompose(confirmed -> renew(call, reserved, found.get())));
  }

  private CompletableFuture<Void> renew(Call call, StoreState reserved, Unattended recovery) {
    if (!context.safety().hasNotBegun(old.state())) {
      return requireIntact(call); // Another process may have renewed it just before the move.
    }
    String id = context.safety().idAfterRecovery(reserved, next.raw().namespace(), recovery.floor);
    return (reserved.id().equals(id)
            ? completedFuture(reserved)
            : next.change(call, reserved.withId(id)))
        .thenCompose(
            present -> present.id().equals(id) ? forget(call, recovery) : renewIfRecovered(call));
  }

  /* Its floor would shut the sessions that arrive from the old store out of the fences of locks. */
  private CompletableFuture<Void> forget(Call call, Unattended recovery) {
    byte[] none = MoveMark.placeholder(context.newId()).encode();
    return next.raw().put(call, RecoveryRecord.KEY, recovery.version, none).thenRun(() -> {});
  }

  /** Makes all namespaces wait for an operator, because some node would not keep the promise. */
  CompletableFuture<?> withdrawGuard(Call call) {
    StoreState state = next.state();
    return state.isGuarded() ? next.change(call, state.withGuard(false)) : Call.DONE;
  }

  private CompletableFuture<Optional<Unattended>> unattendedRecovery(Call call) {
    if (!next.canBeRecovered() || next.state().phase() != StoreState.Phase.ARRIVING) {
      return completedFuture(Optional.empty());
    }
    return next.raw()
        .read(call, RecoveryRecord.KEY)
        .thenApply(MoveMark::recordIn)
        .thenCompose(
            found ->
                found.isEmpty()
                    ? completedFuture(Optional.empty())
                    : recoveryInOldStore(call).thenApply(inOld -> unattended(found.get(), inOld)));
  }

  /* A stale answer would cause a false alarm, but an operator may only be allowed to read. */
  private CompletableFuture<Optional<StoredRecord>> recoveryInOldStore(Call call) {
    return old.raw()
        .readLatest(call, RecoveryRecord.KEY)
        .exceptionallyCompose(
            failure ->
                Call.isRefusal(failure)
                    ? old.raw().read(call, RecoveryRecord.KEY)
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
    return BackendException.refused(MoveMessages.recoveredWithoutTheMove(next.raw().description()));
  }
}
