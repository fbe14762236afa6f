package io.primacy.election.tck.internal.timing;

import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.time.Duration;

/**
 * A rule failure that a slow machine may have caused: a call failed or took too long, or an
 * expected event did not happen in time.
 */
public sealed class LateError extends AssertionError {

  private static final long serialVersionUID = 1;

  private final Duration waited;

  private LateError(Duration waited, String message) {
    super(message);
    this.waited = waited;
  }

  /** Returns an error for a call that failed or took too long. */
  public static LateError forCall(String message) {
    return new LateError(Duration.ZERO, message);
  }

  /** Returns an error for an event that did not happen while the rule waited for it. */
  public static LateError forEvent(Duration waited, String message) {
    return new LateError(waited, message);
  }

  /**
   * Returns an error for an unexpected write outcome. It is a {@code LateError} only for {@code
   * Unknown}, because a slow machine cannot cause any other outcome.
   */
  public static AssertionError forOutcome(WriteOutcome found, String message) {
    return found instanceof WriteOutcome.Unknown ? forCall(message) : new AssertionError(message);
  }

  /**
   * A write that a rule sent during a fault never reached the store. This can happen to a correct
   * client on an idle machine, so the attempt has tested nothing.
   */
  public static final class UnsentWrite extends LateError {

    private static final long serialVersionUID = 1;

    public UnsentWrite(String message) {
      super(Duration.ZERO, message);
    }
  }

  /**
   * Returns how long the rule waited for an event, or zero if this error concerns a call. If the
   * store answers calls in much less time, the event was lost rather than late.
   */
  public Duration waited() {
    return waited;
  }
}
