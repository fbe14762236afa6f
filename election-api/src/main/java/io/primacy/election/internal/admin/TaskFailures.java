package io.primacy.election.internal.admin;

import java.util.function.Consumer;

/** Lets a service handle the failure of a {@code Contender.Task} like that of a component. */
public final class TaskFailures {

  /**
   * If this is bound during {@code granted}, it receives what the task throws later, on the task's
   * thread. It must then log the failure and end the leadership.
   */
  public static final ScopedValue<Consumer<Throwable>> HANDLER = ScopedValue.newInstance();

  private TaskFailures() {}
}
