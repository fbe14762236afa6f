package io.primacy.election.kubernetes.internal;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * Slow work that several requests need. While it runs, callers share its result instead of queueing
 * up to repeat it. The work must have a time limit.
 */
public final class SharedRun<T> {

  private final Callable<T> work;
  private @Nullable FutureTask<T> task; // Guarded by this.

  public SharedRun(Callable<T> work) {
    this.work = work;
  }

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
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the request was interrupted.");
    }
  }
}
