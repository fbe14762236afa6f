package io.primacy.election.service;

import io.primacy.election.EndReason;

/**
 * Something that runs only while this node leads, for example a listener or a scheduler.
 *
 * <p>The components of an election start one after the other when this node is elected, and stop in
 * the reverse order when the leadership ends. Each call has its own thread. Calls for one election
 * never overlap, except for a call that did not return in time; no component starts until that call
 * has returned.
 *
 * <p>{@link #stop} is called once for each {@link #start} that returned. If {@code start} throws,
 * it must clean up after itself. If the component dies later, it calls {@link Activation#fail}.
 */
public interface Component {

  /** Returns the name for logs and errors: one word, unique within the election. */
  String name();

  /**
   * Starts the component and returns within the {@linkplain LifecycleSettings#startLimit() start
   * limit}. The thread is interrupted when the limit expires or the leadership ends, and should
   * then throw an exception. Code that cannot be interrupted must check {@link
   * Activation#isCancelled}.
   *
   * @param activation the leadership; pass its fencing token to every resource that checks it
   * @throws Exception if the component cannot start. This ends the leadership: the other components
   *     stop, another node can lead, and this node becomes a candidate again after a delay
   */
  void start(Activation activation) throws Exception;

  /**
   * Stops the component and returns within the {@linkplain LifecycleSettings#stopLimit() stop
   * limit}. The thread is interrupted shortly before the limit expires. Even then, return only once
   * the work has ended, because a planned handover waits for this call. If the reason {@linkplain
   * EndReason#isOrderly() is orderly}, this node still leads, at most for the drain limit, and can
   * finish its work. Otherwise another node may already lead: release all resources and abandon
   * unfinished work. If the leadership began to end in an orderly way, but ran out of time before
   * this call, the reason is instead {@link EndReason#LEASE_EXPIRED}.
   *
   * @throws Exception if stopping fails. The exception is logged, and the component counts as
   *     stopped, even with {@link LifecycleSettings.WhenStuck#HALT}. Any work that it has left
   *     running can then overlap with the next leader's
   */
  void stop(Activation activation, EndReason reason) throws Exception;
}
