package io.primacy.election.service;

import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One leadership, as its components see it. Each fencing token has its own activation. All methods
 * are thread-safe and do not block.
 */
public final class Activation {

  private final Leadership leadership;
  private final BiConsumer<Activation, Throwable> onFailure;
  private final CompletableFuture<EndReason> cancelled = new CompletableFuture<>();
  private volatile long cancelledAt; // Nanoseconds. Written before cancelled completes.
  private boolean hasFailed; // This field and the next are guarded by cancelled.
  private @Nullable Throwable unreportedFailure;

  Activation(Leadership leadership, BiConsumer<Activation, Throwable> onFailure) {
    this.onFailure = onFailure;
    this.leadership = leadership;
  }

  /** Returns the name of the election that was won. */
  public String election() {
    return leadership.election();
  }

  /** Returns the fencing token of the leadership. */
  public FencingToken token() {
    return leadership.token();
  }

  /** Returns the leadership. Check it before every action that only the leader may do. */
  public Leadership leadership() {
    return leadership;
  }

  /**
   * Returns whether the components must stop, because this node was asked to hand over or no longer
   * leads. Once true, it stays true. A component that is still starting must then abort.
   */
  public boolean isCancelled() {
    return cancelled.isDone() || !leadership.isHeld();
  }

  /**
   * Reports that a component has died, for example because its thread caught an exception. This has
   * the same effect as an exception from {@link Component#start}: all components that have started
   * are stopped, including the dead one, and another node takes over. If there is none, this node
   * starts again after a delay.
   *
   * <p>Only the first call counts. After the activation {@linkplain #isCancelled was cancelled},
   * the cause is only logged, because a stop often makes work throw. But past the drain limit, the
   * next leader stops waiting for {@link Component#stop}, unless the cause is an interrupt, a
   * closed connection, a cancelled or rejected task, or a {@code NotLeadingException}. A late call
   * cannot affect a later leadership. The call also counts if memory has run out, and then takes
   * effect once memory is available again.
   *
   * @param cause the failure, which is logged; operators also see the first line of its message,
   *     and of its root cause's message
   */
  public void fail(Throwable cause) {
    // Avoids requireNonNull, whose message string needs memory when it is first used.
    if (cause == null) {
      throw new NullPointerException("cause");
    }
    synchronized (cancelled) {
      if (hasFailed) {
        return;
      }
      hasFailed = true;
      unreportedFailure = cause;
    }
    reportFailure();
  }

  /** Reports the failure, if that remains to be done. The service calls this periodically. */
  void reportFailure() {
    Throwable cause = swapUnreported(null);
    if (cause == null) {
      return;
    }
    try {
      onFailure.accept(this, cause);
    } catch (VirtualMachineError _) {
      // Leave the retry to the next periodic call. Waiting for memory here might never end, because
      // the caller may be holding it.
      swapUnreported(cause);
    }
  }

  private @Nullable Throwable swapUnreported(@Nullable Throwable next) {
    synchronized (cancelled) {
      Throwable previous = unreportedFailure;
      unreportedFailure = next;
      return previous;
    }
  }

  /** Returns why this activation was cancelled, or empty if it was not. */
  Optional<EndReason> reason() {
    return Optional.ofNullable(cancelled.getNow(null));
  }

  synchronized void cancel(EndReason reason) {
    if (!cancelled.isDone()) {
      cancelledAt = System.nanoTime();
      cancelled.complete(reason);
    }
  }

  /** Returns the time since the cancellation; zero if there was none. */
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
