package io.primacy.spring;

import io.primacy.election.EndReason;
import io.primacy.election.Leadership;

/**
 * Tells the application that this instance leads, or no longer leads. Receive it with
 * {@code @EventListener}. Listeners are called synchronously: schedules, message listeners and
 * requests reach {@link LeaderOnly} methods only after the listeners of {@link Granted} have
 * returned, and another instance leads after the listeners of {@link Revoked} have returned, if the
 * reason is {@linkplain EndReason#isOrderly orderly}.
 *
 * <p>While the listeners of {@code Granted} run, calls from the application's other threads wait,
 * for at most half the start limit, and then throw. While the listeners of {@code Revoked} run,
 * such calls throw at once. So a listener should call {@link LeaderOnly} methods itself, with
 * {@code @Async} on them for parallel work.
 *
 * <p>A listener receives the events of all elections. {@link Leadership#election} tells them apart.
 */
public sealed interface LeadershipEvent {

  /** Returns the leadership that began or ended. */
  Leadership leadership();

  /**
   * This instance leads, so listeners can call {@link LeaderOnly} methods. If a listener throws an
   * exception, the leadership ends.
   */
  record Granted(Leadership leadership) implements LeadershipEvent {}

  /**
   * The leadership ends. If the reason is orderly, the work that was running has finished or was
   * interrupted at the drain limit, and listeners can still call {@link LeaderOnly} methods. This
   * event also follows a {@link Granted} whose listeners failed or were interrupted, so save only
   * state that was loaded.
   */
  record Revoked(Leadership leadership, EndReason reason) implements LeadershipEvent {}
}
