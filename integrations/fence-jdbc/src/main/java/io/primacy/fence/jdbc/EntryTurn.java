package io.primacy.fence.jdbc;

import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets one thread at a time enter a {@link LockFence}.
 *
 * <p>The threads that wait may hold every connection of the pool, while the one that enters needs
 * another. So the limit counts from the beginning of the present turn, not of each wait. Once it
 * has passed, all other threads fail at once and return their connections, until the turn has
 * ended. With a limit for each wait, new threads would keep the pool exhausted.
 */
final class EntryTurn {

  private final Duration limit;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();
  private boolean isTaken; // Guarded by the lock, as the next one.
  private long takenAt;

  EntryTurn(Duration limit) {
    this.limit = limit;
  }

  void take() throws SQLException {
    lock.lock();
    try {
      while (isTaken) {
        long remaining = limit.toNanos() - (System.nanoTime() - takenAt);
        if (remaining <= 0) {
          throw new SQLTransientException(
              ("Another thread has been entering the fence for more than %d ms, perhaps because the"
                      + " pool has no free connection. Roll back and try again.")
                  .formatted(limit.toMillis()));
        }
        ended.awaitNanos(remaining);
      }
      isTaken = true;
      takenAt = System.nanoTime();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SQLException("Interrupted while another thread was entering the fence.", e);
    } finally {
      lock.unlock();
    }
  }

  void end() {
    lock.lock();
    try {
      isTaken = false;
      ended.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
