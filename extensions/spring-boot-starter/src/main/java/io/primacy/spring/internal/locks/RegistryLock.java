package io.primacy.spring.internal.locks;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.DistributedLock;

/** Presents a lock as Spring Integration's {@link DistributedLock}. */
record RegistryLock(Lock delegate) implements DistributedLock {

  private static final Logger LOG = System.getLogger("io.primacy.spring.DistributedLocks");
  private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

  @Override
  public void lock() {
    delegate.lock();
  }

  @Override
  public void lock(Duration timeToLive) {
    warnOnce();
    lock();
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    delegate.lockInterruptibly();
  }

  @Override
  public boolean tryLock() {
    return delegate.tryLock();
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    return delegate.tryLock(time, unit);
  }

  @Override
  public boolean tryLock(Duration wait, Duration timeToLive) throws InterruptedException {
    warnOnce();
    return tryLock(TimeUnit.NANOSECONDS.convert(wait), TimeUnit.NANOSECONDS);
  }

  @Override
  public void unlock() {
    delegate.unlock();
  }

  @Override
  public Condition newCondition() {
    return delegate.newCondition();
  }

  private static void warnOnce() {
    if (!HAS_WARNED.getAndSet(true)) {
      LOG.log(
          Level.WARNING,
          "The time to live of a lock is ignored. It is held until you call unlock, or until this"
              + " instance loses its lease.");
    }
  }
}
