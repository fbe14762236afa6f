package io.primacy.election.service;

/** Receives the state changes of a {@link Lifecycle}. */
@FunctionalInterface
interface LifecycleListener {

  /**
   * Called when the state has changed. Calls are made in order, one change at a time, on the thread
   * that made the change. They must return quickly and must not throw. An exception is only logged.
   */
  void changed(String election, LifecycleState before, LifecycleState now);

  /**
   * Called when a component did not return in time. Nothing can start before it is {@link #freed}.
   */
  default void stuck(String component, String problem) {}

  /** Called when a component that was stuck has returned. */
  default void freed(String component) {}
}
