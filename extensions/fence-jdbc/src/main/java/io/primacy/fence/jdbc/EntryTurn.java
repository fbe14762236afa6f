package io.primacy.fence.jdbc;

import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A mutex that lets one thread at a time run the database statements of {@link LockFence#enter}.
 *
 * <p>The waiting threads may hold every connection of the pool, while the entering thread needs one
 * more. So the timeout counts from when the current holder acquired the mutex, not from the start
 * of each wait. Once it has passed, all other threads fail at once and return their connections,
 * until the mutex is released. With a timeout per wait, new threads would keep the pool exhausted.
 */
final class EntryTurn {

  private final Duration timeout;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition released = lock.newCondition();
  private boolean isTaken; // Guarded by the lock, as is takenAtNanos.
  private long takenAtNanos;

  EntryTurn(Duration timeout) {
    this.timeout = timeout;
  }

  void acquire() throws SQLException {
    lock.lock();
    try {
      while (isTaken) {
        long remaining = timeout.toNanos() - (System.nanoTime() - takenAtNanos);
        if (remaining <= 0) {
          throw new SQLTransientException(
              ("Another thread has been entering the fence for more than %d ms, perhaps because the"
                      + " pool has no free connection. Roll back and try again.")
                  .formatted(timeout.toMillis()));
        }
        released.awaitNanos(remaining);
      }
      isTaken = true;
      takenAtNanos = System.nanoTime();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SQLException("Interrupted while another thread was entering the fence.", e);
    } finally {
      lock.unlock();
    }
  }

  void release() {
    lock.lock();
    try {
      isTaken = false;
      released.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
