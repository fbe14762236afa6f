package io.primacy.election.spi;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Runs one task at a time, in order. Each task sees the effects of the earlier ones.
 *
 * <p>Can be called on any thread. After {@link #close}, new tasks are dropped.
 */
public interface EventLoop extends Executor, AutoCloseable {

  /** Runs a task once after a delay, unless the returned registration is closed first. */
  Registration schedule(Duration delay, Runnable task);

  /** Drops all waiting tasks and ends the thread, if there is one. Returns at once. Idempotent. */
  @Override
  void close();
}
