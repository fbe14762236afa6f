package io.primacy.election.service;

import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One leadership, as its components see it. Each fencing token has its own activation. All methods
 * are thread-safe and do not block.
 */
public final class Activation {

  private final Leadership leadership;
  private final CompletableFuture<EndReason> cancelled = new CompletableFuture<>();
  private volatile long cancelledAt; // Nanoseconds. Written before cancelled completes.

  Activation(Leadership leadership) {
    this.leadership = leadership;
  }

  /** The election that was won. */
  public String election() {
    return leadership.election();
  }

  /** The fencing token of the leadership. */
  public FencingToken token() {
    return leadership.token();
  }

  /** The leadership. Check it before every action that only the leader may do. */
  public Leadership leadership() {
    return leadership;
  }

  /**
   * Whether the components must stop, because this node was asked to hand over or no longer leads.
   * Once true, it stays true. A component that is still starting must then abort.
   */
  public boolean isCancelled() {
    return cancelled.isDone() || !leadership.isHeld();
  }

  /** Why the leadership ends, if it does. */
  Optional<EndReason> reason() {
    return Optional.ofNullable(cancelled.getNow(null));
  }

  synchronized void cancel(EndReason reason) {
    if (!cancelled.isDone()) {
      cancelledAt = System.nanoTime();
      cancelled.complete(reason);
    }
  }

  /** The time since the cancellation; zero if there was none. */
  Duration sinceCancelled() {
    return cancelled.isDone() ? Duration.ofNanos(System.nanoTime() - cancelledAt) : Duration.ZERO;
  }

  CompletableFuture<EndReason> cancelled() {
    return cancelled;
  }

  @Override
  public String toString() {
    return "activation " + token() + " of '" + election() + "'";
  }
}
