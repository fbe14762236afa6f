package io.primacy.election.core.move;

import io.primacy.election.core.move.MoveRules.Stage;
import io.primacy.election.core.store.StoreFailures;
import io.primacy.election.internal.text.Advice;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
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
        .call(call -> stores.checkNewStore(call, /* forWriting= */ true))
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
