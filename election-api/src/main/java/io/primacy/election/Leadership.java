package io.primacy.election;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One leadership of this node: begins once, ends once and never resumes.
 *
 * <pre>{@code
 * // On a thread that revoked waits for. During a handover, isHeld() stays true until then.
 * Future<EndReason> ending = leadership.ending().toCompletableFuture();
 * while (leadership.isHeld() && !ending.isDone()) {
 *   try {
 *     ledger.postNext(leadership.token()); // Rejected if the ledger has seen a higher token.
 *   } catch (RuntimeException e) {
 *     logAndBackOff(e);
 *   }
 * }
 * }</pre>
 *
 * <p>All methods can be called from all threads. None waits for the store.
 */
public interface Leadership {

  /** Returns the name of the election. */
  String election();

  /** Returns the fencing token of this leadership. Send it to each resource that can check it. */
  FencingToken token();

  /**
   * Returns whether this node leads at the time of the call. Once false, it stays false. Allocates
   * no memory.
   *
   * <p>No other process receives {@code true} for the same election at the same moment, if the
   * clock rates of the machines differ by no more than the configured limit. The process can stop
   * between this call and the action that follows. To be safe in this case too, send the {@link
   * #token()} with the action.
   */
  boolean isHeld();

  /**
   * Returns how long {@link #isHeld()} remains true if no further renewal succeeds; zero if it is
   * false. Use it to refuse work that takes longer.
   */
  Duration remaining();

  /**
   * Runs an action if this node leads, and checks afterwards that it still leads.
   *
   * @return the result of the action
   * @throws NotLeadingException if this node does not lead before the action, which then does not
   *     run, or no longer leads after it, so that another node may have led in the meantime
   * @throws Exception if the action throws it
   */
  @SuppressWarnings("exports") // Callers compile without the annotation's module.
  default <T extends @Nullable Object> T whileHeld(Callable<T> action) throws Exception {
    if (!isHeld()) {
      throw NotLeadingException.before(election(), token());
    }
    T result = action.call();
    if (!isHeld()) {
      throw NotLeadingException.during(election(), token());
    }
    return result;
  }

  /**
   * Completes when the leadership begins to end, and at the latest with {@link #ended}. With an
   * {@linkplain EndReason#isOrderly orderly} reason, this node still leads. Does not wait for the
   * contender, so that a start which takes long can be cancelled.
   *
   * <p>Each call retains some memory until the leadership ends, so keep the result instead of
   * calling this in a loop.
   */
  default CompletionStage<EndReason> ending() {
    return ended();
  }

  /** Completes when the leadership has ended. Does not wait for the contender. */
  CompletionStage<EndReason> ended();
}
