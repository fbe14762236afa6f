package io.primacy.election.core.move;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.primacy.election.core.move.MoveRules.Stage;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.core.store.StoreFailures;
import io.primacy.election.internal.Advice;
import io.primacy.election.internal.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Checks twice per lease that this node can write to the new store of a move, until the move is
 * complete. If the check fails, the node keeps working in the old store, but does not advertise
 * readiness in its session. This allows the voters of a new embedded store to start one at a time.
 */
final class Readiness {

  private static final Logger LOG = System.getLogger(Readiness.class.getName());

  /** A check's timeout in call timeouts: one per request that reserves the store, plus a margin. */
  private static final int TIMEOUTS_PER_CHECK = 6;

  private final StorePair stores;
  private final MoveContext context;
  private final Advice advice;
  private final AtomicBoolean isStarted = new AtomicBoolean();
  private volatile boolean isStopped;
  private volatile boolean hasUnguardedPeer;
  private volatile @Nullable Boolean isReady; // Null before the first check has ended.

  Readiness(StorePair stores) {
    this.stores = stores;
    this.context = stores.context();
    this.advice = Advice.forNamespace(context.backend().namespace());
  }

  /** Returns the id of the new store, if the last check has passed. */
  Optional<String> readyFor() {
    return Boolean.TRUE.equals(isReady) && !isStopped
        ? Optional.of(stores.newStore().state().id())
        : Optional.empty();
  }

  /**
   * Notes if a record of the old store is the session of a ready node that would not detect an
   * automatic recovery of the new store. The next readiness check then forbids such recoveries, see
   * {@link Reservation#withdrawGuard}.
   */
  void observe(RecordKey key, Optional<StoredRecord> found) {
    StoreState reserved = stores.newStore().state();
    if (reserved.isGuarded()
        && key.kind().equals(RecordKinds.SESSIONS)
        && found
            .flatMap(record -> SessionRecord.FORMAT.decoder().tryDecode(record.value()))
            .filter(session ->
                session.open() && session.isReadyFor(reserved.id()) && !session.guardsMove())
            .isPresent()) {
      hasUnguardedPeer = true;
    }
  }

  void start() {
    if (!isStarted.getAndSet(true)) {
      check();
    }
  }

  void stop() {
    isStopped = true;
  }

  private void check() {
    if (isStopped) {
      return;
    }
    context
        .calls()
        .withTimeoutMultipliedBy(TIMEOUTS_PER_CHECK)
        .call(this::checkNewStore)
        .thenAccept(stage -> {
          if (stage != Stage.PAIRED && stage != Stage.UNDER_WAY && stage != Stage.ARRIVED) {
            throw stores.refusal(stage);
          }
        })
        .whenComplete((passed, failure) -> {
          report(failure);
          context.loop().schedule(context.backend().lease().dividedBy(2), this::check);
        });
  }

  private CompletableFuture<Stage> checkNewStore(Call call) {
    return stores
        .checkNewStore(call, /* forWriting= */ true)
        .thenCompose(stage ->
            stage == Stage.PAIRED && hasUnguardedPeer
                ? stores.reservation().withdrawGuard(call).thenApply(done -> stage)
                : completedFuture(stage));
  }

  private void report(@Nullable Throwable failure) {
    Boolean wasReady = isReady;
    isReady = failure == null;
    if (isStopped || Boolean.valueOf(failure == null).equals(wasReady)) {
      return;
    }
    if (failure == null) {
      LOG.log(
          Level.INFO,
          advice.complete(
              MoveMessages.ready(stores.describeOldStore(), stores.describeNewStore())));
    } else {
      String reason = StoreFailures.reasonOf(Call.cause(failure));
      LOG.log(
          Level.WARNING, advice.complete(MoveMessages.notReady(stores.describeNewStore(), reason)));
    }
  }
}
