package io.primacy.election.core.record;

import io.primacy.election.Actor;
import java.time.Duration;
import java.util.Optional;

/**
 * A request to change the leader. An operator writes it into the record of the election; the
 * application of the leader makes it directly.
 *
 * @param id identifies a request in the record
 * @param target the node that should lead next; empty for the best other candidate
 * @param coolDownMillis how long the present leader must not lead again
 * @param by the operator; empty if the application of the leader requests it
 * @param setAt when it was written, on the operator's wall clock
 */
public record HandoverRequest(
    String id,
    Kind kind,
    Optional<String> target,
    long coolDownMillis,
    Optional<Actor> by,
    long setAt) {

  public enum Kind {
    /** Hand over to the target. */
    HANDOVER,
    /** Hand over to the best other candidate and stay a candidate. */
    STEP_DOWN,
    /** Hand over to the best other candidate and leave the election. */
    WITHDRAW
  }

  /** The longest allowed cool-down. To exclude a node for longer, an operator drains it. */
  static final Duration MAX_COOL_DOWN = Duration.ofHours(1);

  /** Creates a request from the leader's own application. */
  public static HandoverRequest local(Kind kind, Optional<String> target, Duration coolDown) {
    return new HandoverRequest("", kind, target, coolDown.toMillis(), Optional.empty(), 0);
  }

  public static Duration requireValidCoolDown(Duration coolDown) {
    if (coolDown.isNegative() || coolDown.compareTo(MAX_COOL_DOWN) > 0) {
      throw new IllegalArgumentException(
          "A cool-down of "
              + coolDown.toSeconds()
              + " s: write 0 to "
              + MAX_COOL_DOWN.toMinutes()
              + " min, or drain the node.");
    }
    return coolDown;
  }
}
