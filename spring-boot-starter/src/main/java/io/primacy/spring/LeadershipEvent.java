package io.primacy.spring;

import io.primacy.election.EndReason;
import io.primacy.election.Leadership;

/**
 * Tells the application that this instance leads, or no longer leads. Receive it with
 * {@code @EventListener}. Listeners are called synchronously: methods with {@link LeaderOnly} run
 * after the listeners of {@link Granted} have returned, and another instance leads after those of
 * {@link Revoked} have returned, if the reason is {@linkplain EndReason#isOrderly orderly}.
 */
public sealed interface LeadershipEvent {

  /** The leadership that began or ended. */
  Leadership leadership();

  /** This instance leads. If a listener throws an exception, the leadership ends. */
  record Granted(Leadership leadership) implements LeadershipEvent {}

  /**
   * The leadership ends. If the reason is orderly, all {@link LeaderOnly} methods have already
   * returned.
   */
  record Revoked(Leadership leadership, EndReason reason) implements LeadershipEvent {}
}
