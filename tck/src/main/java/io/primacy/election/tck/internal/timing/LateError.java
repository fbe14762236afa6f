package io.primacy.election.tck.internal.timing;

import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.time.Duration;

/** A call failed or took too long, or nothing happened in time. A slow machine may be the cause. */
public sealed class LateError extends AssertionError {

  private static final long serialVersionUID = 1;

  private final Duration waited;

  private LateError(Duration waited, String message) {
    super(message);
    this.waited = waited;
  }

  /** A call failed or took too long. */
  public static LateError ofCall(String message) {
    return new LateError(Duration.ZERO, message);
  }

  /** Something did not happen, although the rule waited for it. */
  public static LateError ofEvent(Duration waited, String message) {
    return new LateError(waited, message);
  }

  /** An unexpected write outcome. Only Unknown can be caused by a slow machine. */
  public static AssertionError ofOutcome(WriteOutcome found, String message) {
    return found instanceof WriteOutcome.Unknown ? ofCall(message) : new AssertionError(message);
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
   * How long the rule waited for something that is not a call; otherwise zero. If the store answers
   * calls much faster, the event is not late, but lost.
   */
  public Duration waited() {
    return waited;
  }
}
