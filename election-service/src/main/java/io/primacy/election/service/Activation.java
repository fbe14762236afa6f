package io.primacy.election.service;

import static java.util.Objects.requireNonNull;

import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/**
 * One leadership, as its components see it. Each fencing token has its own activation. All methods
 * are thread-safe and do not block.
 */
public final class Activation {

  private final Leadership leadership;
  private final BiConsumer<Activation, Throwable> onFailure;
  private final AtomicBoolean failed = new AtomicBoolean();
  private final CompletableFuture<EndReason> cancelled = new CompletableFuture<>();
  private volatile long cancelledAt; // Nanoseconds. Written before cancelled completes.

  Activation(Leadership leadership, BiConsumer<Activation, Throwable> onFailure) {
    this.onFailure = onFailure;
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

  /**
   * Reports that a component has died, for example because its thread caught an exception. This has
   * the same effect as an exception from {@link Component#start}: all components that have started
   * are stopped, including the dead one, and another node takes over. If there is none, this node
   * starts again after a pause.
   *
   * <p>Only the first call counts. After the activation {@linkplain #isCancelled was cancelled},
   * the cause is only logged, so a late call cannot affect a later leadership.
   *
   * @param cause is logged; operators also see the first line of its message, and of its root
   *     cause's
   */
  public void fail(Throwable cause) {
    requireNonNull(cause, "cause");
    if (!failed.getAndSet(true)) {
      onFailure.accept(this, cause);
    }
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
