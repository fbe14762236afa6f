package io.primacy.election.kubernetes.internal;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent callers share one execution of slow work, such as a login. The result is not
 * cached: a caller that arrives after the work has finished runs it again. The work must enforce
 * its own timeout.
 */
public final class SharedRun<T> {

  private final Callable<T> work;
  private @Nullable FutureTask<T> task; // Guarded by this.

  public SharedRun(Callable<T> work) {
    this.work = work;
  }

  /** Runs the work on this thread, or waits for the execution that is already in progress. */
  public T get() throws IOException {
    FutureTask<T> current;
    synchronized (this) {
      if (task == null || task.isDone()) {
        task = new FutureTask<>(work);
      }
      current = task;
    }
    current.run(); // Returns immediately if another thread is running it.
    try {
      return current.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the request was interrupted.");
    }
  }
}
