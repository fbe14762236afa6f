package io.primacy.election.service;

/** Receives the changes of state. */
@FunctionalInterface
interface LifecycleListener {

  /**
   * The state changed. Called in order, one change at a time, on the thread that made the change;
   * must return quickly and must not throw. An exception is only logged.
   */
  void changed(String election, LifecycleState before, LifecycleState now);

  /** A component did not return in time. Nothing can start before it is {@link #freed}. */
  default void stuck(String component, String what) {}

  /** A component that was stuck has returned. */
  default void freed(String component) {}
}
