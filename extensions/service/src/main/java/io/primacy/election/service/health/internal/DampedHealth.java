package io.primacy.election.service.health.internal;

import io.primacy.election.service.health.Schedule;

/**
 * The result of a repeated check, damped so that single failures do not change it. The first result
 * counts at once. After that, the {@link Schedule} defines how many equal results in a row change
 * it.
 *
 * @param state unknown until the first result; unknown counts as unhealthy
 * @param against the number of consecutive recent results that contradict the state
 */
public record DampedHealth(State state, int against) {

  /** The damped result, or unknown before the first one. */
  public enum State {
    UNKNOWN,
    HEALTHY,
    UNHEALTHY
  }

  /** The initial value, before the check's first result. */
  public static final DampedHealth UNKNOWN = new DampedHealth(State.UNKNOWN, 0);

  /** Returns the damped result after the check has passed ({@code good}) or failed once more. */
  public DampedHealth after(boolean good, Schedule schedule) {
    State observed = good ? State.HEALTHY : State.UNHEALTHY;
    if (state == State.UNKNOWN || state == observed) {
      return new DampedHealth(observed, 0);
    }
    boolean reachesThreshold = against + 1 >= (good ? schedule.rise() : schedule.fall());
    return reachesThreshold ? new DampedHealth(observed, 0) : new DampedHealth(state, against + 1);
  }

  /** Returns whether the damped result is healthy. */
  public boolean isHealthy() {
    return state == State.HEALTHY;
  }
}
