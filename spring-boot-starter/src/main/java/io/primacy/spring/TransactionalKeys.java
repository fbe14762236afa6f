package io.primacy.spring;

import io.primacy.election.Locks;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * {@link Locks#asLock} for {@link TransactionalLocks}: inside a transaction, {@code unlock} takes
 * effect when it has ended. Until then, the same thread can lock the key again.
 */
final class TransactionalKeys {

  private record Owner(Thread thread, String key) {}

  private final Locks locks;

  /** How often each thread may still call {@code unlock}. */
  private final Map<Owner, Integer> holds = new ConcurrentHashMap<>();

  TransactionalKeys(Locks locks) {
    this.locks = locks;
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
    private Lock lockOfKey() {
      return locks.asLock(key);
    }

    @Override
    public void lock() {
      lockOfKey().lock();
      count(true);
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
      lockOfKey().lockInterruptibly();
      count(true);
    }

    @Override
    public boolean tryLock() {
      return count(lockOfKey().tryLock());
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
      return count(lockOfKey().tryLock(time, unit));
    }

    private boolean count(boolean isLocked) {
      if (isLocked) {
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
      if (TransactionalLocks.isInTransaction()) {
        TransactionSynchronizationManager.registerSynchronization(new Unlock(lockOfKey()));
      } else {
        lockOfKey().unlock();
      }
    }

    @Override
    public Condition newCondition() {
      return lockOfKey().newCondition();
    }

    @Override
    public String toString() {
      return lockOfKey().toString();
    }
  }

  /** Not a record: Spring keeps these in a set, and each call of {@code unlock} must count. */
  private static final class Unlock implements TransactionSynchronization {

    private final Lock lock;

    Unlock(Lock lock) {
      this.lock = lock;
    }

    /** Locking it again needs no I/O, and throws if it was lost. That prevents the commit. */
    @Override
    public void beforeCommit(boolean readOnly) {
      if (lock.tryLock()) {
        lock.unlock();
      }
    }

    @Override
    public void afterCompletion(int status) {
      lock.unlock();
    }
  }
}
