package io.primacy.election.core.node;

import io.primacy.election.core.move.MoveAwareBackend;
import io.primacy.election.spi.EventLoop;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Tells a closing node that the other voters have stopped. The voter that is stopped last would
 * otherwise wait for the store until its lease expires. Giving up is as safe as a crash: the
 * session stays in the store, until it expires or the node's next process closes it (see {@link
 * EndedRun}). Confined to the event loop.
 */
final class LastVoterWatch {

  /** The polling interval. If the store works, a node usually closes before the first poll. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final MoveAwareBackend backend;
  private final EventLoop loop;

  LastVoterWatch(MoveAwareBackend backend, EventLoop loop) {
    this.backend = backend;
    this.loop = loop;
  }

  /**
   * Polls the voters as long as {@code isWaiting} is true, and runs {@code onMajorityLost} after
   * each poll that finds too many of them stopped. Does nothing for an external store.
   */
  void watchWhile(BooleanSupplier isWaiting, Runnable onMajorityLost) {
    if (backend.hasEmbeddedVoters()) {
      loop.schedule(POLL_INTERVAL, () -> check(isWaiting, onMajorityLost));
    }
  }

  private void check(BooleanSupplier isWaiting, Runnable onMajorityLost) {
    if (!isWaiting.getAsBoolean()) {
      return;
    }
    backend
        .haveTooManyVotersStopped()
        .thenAccept(majorityLost ->
            loop.execute(() -> {
              watchWhile(isWaiting, onMajorityLost);
              if (majorityLost && isWaiting.getAsBoolean()) {
                onMajorityLost.run();
              }
            }));
  }
}
