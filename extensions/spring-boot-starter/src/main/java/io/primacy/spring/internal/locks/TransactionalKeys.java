package io.primacy.spring.internal.locks;

import io.primacy.election.Locks;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Implements {@link Locks#asLock} for {@link TransactionalLocks}: inside a transaction, {@code
 * unlock} takes effect only when the transaction has ended. Until then, the same thread can lock
 * the key again.
 *
 * <p>As a result, code that locks one key at a time can end up holding several, and two such
 * transactions can deadlock. So a thread with a deferred {@code unlock} does not wait forever.
 */
final class TransactionalKeys {

  private record Owner(Thread thread, String key) {}

  static final Duration DEADLOCK_TIMEOUT = Duration.ofSeconds(30);

  /** How many calls of {@code unlock} each thread has deferred, across all sets of locks. */
  private static final Map<Thread, Integer> DEFERRED_UNLOCKS = new ConcurrentHashMap<>();

  private final Locks locks;
  private final Duration deadlockTimeout;

  /** The hold count of each thread and key, not counting deferred unlocks. */
  private final Map<Owner, Integer> holds = new ConcurrentHashMap<>();

  TransactionalKeys(Locks locks, Duration deadlockTimeout) {
    this.locks = locks;
    this.deadlockTimeout = deadlockTimeout;
  }

  private static boolean hasDeferredUnlock() {
    return DEFERRED_UNLOCKS.containsKey(Thread.currentThread());
  }

  Lock of(String key) {
    locks.asLock(key); // Refuses a key that is too long.
    return new KeyLock(key);
  }

  private final class KeyLock implements Lock {

    private final String key;

    KeyLock(String key) {
      this.key = key;
    }

    /* Looked up each time, because the application context can restart its elections. */
    private Lock delegate() {
      return locks.asLock(key);
    }

    @Override
    public void lock() {
      if (hasDeferredUnlock()) {
        lockUninterruptiblyWithTimeout();
      } else {
        delegate().lock();
      }
      recordHoldIf(/* isLocked= */ true);
    }

    private void lockUninterruptiblyWithTimeout() {
      long deadline = System.nanoTime() + deadlockTimeout.toNanos();
      boolean wasInterrupted = false;
      try {
        while (true) {
          try {
            lockWithin(deadline - System.nanoTime());
            return;
          } catch (InterruptedException _) {
            wasInterrupted = true;
          }
        }
      } finally {
        if (wasInterrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }

    private void lockWithin(long nanos) throws InterruptedException {
      if (!delegate().tryLock(nanos, TimeUnit.NANOSECONDS)) {
        throw new CannotAcquireLockException(
            ("The %s was not free within %d ms. This may be a deadlock, because this transaction"
                    + " holds the keys that it has unlocked until it ends. Roll back and try again,"
                    + " and lock keys in the same order everywhere.")
                .formatted(this, deadlockTimeout.toMillis()));
      }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
      if (hasDeferredUnlock()) {
        lockWithin(deadlockTimeout.toNanos());
      } else {
        delegate().lockInterruptibly();
      }
      recordHoldIf(/* isLocked= */ true);
    }

    @Override
    public boolean tryLock() {
      return recordHoldIf(delegate().tryLock());
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
      return recordHoldIf(delegate().tryLock(time, unit));
    }

    private boolean recordHoldIf(boolean isLocked) {
      if (isLocked) {
        TransactionEnd.watch();
        holds.merge(new Owner(Thread.currentThread(), key), 1, Integer::sum);
      }
      return isLocked;
    }

    @Override
    public void unlock() {
      Owner owner = new Owner(Thread.currentThread(), key);
      if (!holds.containsKey(owner)) {
        throw new IllegalMonitorStateException("This thread does not hold the " + this + ".");
      }
      holds.computeIfPresent(owner, (same, count) -> count == 1 ? null : count - 1);
      Optional<TransactionEnd> end = TransactionEnd.watch();
      if (end.isPresent()) {
        Unlock unlock = new Unlock(delegate());
        TransactionSynchronizationManager.registerSynchronization(unlock);
        end.get().onEnd(unlock::run);
        DEFERRED_UNLOCKS.merge(Thread.currentThread(), 1, Integer::sum);
        unlock.requireHeld(); // Reports a loss at once, as outside a transaction.
      } else {
        delegate().unlock();
      }
    }

    @Override
    public Condition newCondition() {
      return delegate().newCondition();
    }

    @Override
    public String toString() {
      return delegate().toString();
    }
  }

  /**
   * A deferred unlock. It is not a record, because Spring keeps synchronizations in a set, and each
   * call of {@code unlock} must count.
   */
  private static final class Unlock implements LateCommitChecks.Check {

    private final Thread thread = Thread.currentThread();
    private final Lock lock;

    Unlock(Lock lock) {
      this.lock = lock;
    }

    @Override
    public void beforeCommit(boolean readOnly) {
      requireHeld();
    }

    @Override
    public void lastCheck(boolean readOnly) {
      requireHeld();
    }

    /**
     * Throws if the lock was lost, which prevents the commit. A reentrant {@code tryLock} detects
     * the loss without I/O.
     */
    void requireHeld() {
      if (lock.tryLock()) {
        lock.unlock();
      }
    }

    void run(int status) {
      DEFERRED_UNLOCKS.computeIfPresent(thread, (same, count) -> count == 1 ? null : count - 1);
      try {
        lock.unlock();
      } catch (IllegalMonitorStateException lost) {
        if (status != STATUS_ROLLED_BACK) { // After a rollback, the loss has done no harm.
          throw lost;
        }
      }
    }
  }
}
