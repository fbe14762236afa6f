package io.primacy.spring;

import io.primacy.election.EndReason;
import io.primacy.election.Leadership;

/**
 * Tells the application that this instance leads, or no longer leads. Receive it with
 * {@code @EventListener}. Listeners are called synchronously: schedules, message listeners and
 * requests reach {@link LeaderOnly} methods only after the listeners of {@link Granted} have
 * returned, and another instance leads after those of {@link Revoked} have returned, if the reason
 * is {@linkplain EndReason#isOrderly orderly}.
 *
 * <p>A listener receives the events of all elections. {@link Leadership#election} tells them apart.
 */
public sealed interface LeadershipEvent {

  /** The leadership that began or ended. */
  Leadership leadership();

  /**
   * This instance leads, so listeners can call {@link LeaderOnly} methods. If a listener throws an
   * exception, the leadership ends.
   */
  record Granted(Leadership leadership) implements LeadershipEvent {}

  /**
   * The leadership ends. If the reason is orderly, the work that was running has finished or was
   * interrupted at the drain limit, and listeners can still call {@link LeaderOnly} methods.
   */
  record Revoked(Leadership leadership, EndReason reason) implements LeadershipEvent {}
}
