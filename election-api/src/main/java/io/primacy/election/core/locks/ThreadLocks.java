package io.primacy.election.core.locks;

import io.primacy.election.HeldLock;
import io.primacy.election.Locks;
import io.primacy.election.internal.admin.Durations;
import io.primacy.election.internal.text.Excerpt;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * Adapts the keys of a set to reentrant, thread-owned locks, for {@link Locks#asLock}. Keeps
 * nothing for keys that are not held. Thread-safe.
 */
final class ThreadLocks {

  private static final Logger LOG = System.getLogger(ThreadLocks.class.getName());

  private record Owner(Thread thread, String key) {}

  private record Hold(GrantedLock lock, long count) {}

  private final LockSet set;
  private final Map<Owner, Hold> holds = new ConcurrentHashMap<>();

  ThreadLocks(LockSet set) {
    this.set = set;
  }

  Lock lockFor(String key) {
    return new KeyLock(key);
  }

  private final class KeyLock implements Lock {

    private final String key;

    KeyLock(String key) {
      this.key = key;
    }

    @Override
    public void lock() {
      lockUninterruptibly(Durations.ENDLESS);
    }

    @Override
    public boolean tryLock() {
      return lockUninterruptibly(Duration.ZERO);
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
      tryLock(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      Duration wait = Duration.ofNanos(Math.max(0, unit.toNanos(time)));
      return tryReenter() || recordIfGranted(set.tryLock(Set.of(key), threadName(), wait));
    }

    private boolean lockUninterruptibly(Duration wait) {
      if (tryReenter()) {
        return true;
      }
      LockRequest request = set.newRequest(Set.of(key), threadName(), wait);
      try {
        return recordIfGranted(set.submit(request, Runnable::run).toCompletableFuture().join());
      } catch (CompletionException e) {
        throw LockSet.withCallerStackTrace(e);
      }
    }

    private boolean tryReenter() {
      Hold hold = holds.get(owner());
      if (hold == null) {
        return false;
      }
      if (!hold.lock().isHeld()) {
        throw lockLostException();
      }
      holds.put(owner(), new Hold(hold.lock(), hold.count() + 1));
      return true;
    }

    private boolean recordIfGranted(Optional<HeldLock> result) {
      result.ifPresent(lock -> holds.put(owner(), new Hold((GrantedLock) lock, 1)));
      return result.isPresent();
    }

    @Override
    public void unlock() {
      Hold hold = holds.remove(owner());
      if (hold == null) {
        throw new IllegalMonitorStateException("This thread does not hold the " + this + ".");
      }
      if (hold.count() > 1) {
        holds.put(owner(), new Hold(hold.lock(), hold.count() - 1));
        return;
      }
      boolean wasHeld = hold.lock().isHeld();
      try {
        hold.lock().release(Runnable::run).toCompletableFuture().join();
      } catch (CompletionException e) {
        // Only the release failed. Throwing would suggest that the work under the lock had failed.
        LOG.log(Level.WARNING, LockSet.withCallerStackTrace(e).getMessage());
      }
      if (!wasHeld) {
        throw lockLostException();
      }
    }

    private IllegalMonitorStateException lockLostException() {
      return new IllegalMonitorStateException(
          "The " + this + " was lost while this thread held it, so another node may have had it.");
    }

    @Override
    public Condition newCondition() {
      throw new UnsupportedOperationException("A lock across nodes has no conditions.");
    }

    private Owner owner() {
      return new Owner(Thread.currentThread(), key);
    }

    @Override
    public String toString() {
      return "lock on '" + key + "' in '" + set.name() + "'";
    }
  }

  private static String threadName() {
    return Excerpt.of("thread " + Thread.currentThread().getName());
  }
}
