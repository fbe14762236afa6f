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
 * Checks twice in a lease that this node can write to the new store, until the move is complete. A
 * node that cannot keeps working in the old store, but its session does not say that it is ready.
 * So the voters of a new embedded store can start one after the other.
 */
final class Readiness {

  private static final Logger LOG = System.getLogger(Readiness.class.getName());

  /** The requests of a check that reserves the new store, and some to spare. */
  private static final int REQUESTS = 6;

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
    this.advice = Advice.in(context.backend().namespace());
  }

  /** The id of the new store, if the last check has passed. */
  Optional<String> readyFor() {
    return Boolean.TRUE.equals(isReady) && !isStopped
        ? Optional.of(stores.next().state().id())
        : Optional.empty();
  }

  /** Looks at a record of the old store for a node that would move without guarding the move. */
  void observe(RecordKey key, Optional<StoredRecord> found) {
    StoreState reserved = stores.next().state();
    if (reserved.isGuarded()
        && key.kind().equals(RecordKinds.SESSIONS)
        && found
            .flatMap(record -> SessionRecord.FORMAT.decoder().tryDecode(record.value()))
            .filter(
                session ->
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
        .limit()
        .times(REQUESTS)
        .call(this::checkNewStore)
        .thenAccept(
            stage -> {
              if (stage != Stage.PAIRED && stage != Stage.UNDER_WAY && stage != Stage.ARRIVED) {
                throw stores.refusal(stage);
              }
            })
        .whenComplete(
            (passed, failure) -> {
              report(failure);
              context.loop().schedule(context.backend().lease().dividedBy(2), this::check);
            });
  }

  private CompletableFuture<Stage> checkNewStore(Call call) {
    return stores
        .checkNewStore(call, true)
        .thenCompose(
            stage ->
                stage == Stage.PAIRED && hasUnguardedPeer
                    ? stores.reservation().withdrawGuard(call).thenApply(done -> stage)
                    : completedFuture(stage));
  }

  private void report(@Nullable Throwable failure) {
    Boolean before = isReady;
    isReady = failure == null;
    if (isStopped || Boolean.valueOf(failure == null).equals(before)) {
      return;
    }
    if (failure == null) {
      LOG.log(
          Level.INFO, advice.complete(MoveMessages.ready(stores.oldStore(), stores.nextStore())));
    } else {
      String why = StoreFailures.why(Call.cause(failure));
      LOG.log(Level.WARNING, advice.complete(MoveMessages.notReady(stores.nextStore(), why)));
    }
  }
}
