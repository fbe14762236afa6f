package io.primacy.election.postgres;

import io.primacy.election.spi.EventLoop;
import java.util.concurrent.ThreadFactory;

/**
 * Creates the threads of one backend. An error that kills a thread, such as an OutOfMemoryError, is
 * rethrown on the backend's event loop so that it cannot go unnoticed.
 */
record PostgresThreads(String node, EventLoop loop) {

  /** Returns a factory for daemon threads named {@code postgres-PURPOSE-NODE}. */
  ThreadFactory forPurpose(String purpose) {
    return Thread.ofPlatform()
        .name("postgres-" + purpose + "-" + node)
        .daemon()
        .uncaughtExceptionHandler(this::rethrowOnLoop)
        .factory();
  }

  private void rethrowOnLoop(Thread thread, Throwable failure) {
    loop.execute(() -> {
      throw new AssertionError(thread.getName() + " has ended", failure);
    });
  }
}
