package io.primacy.spring.internal.locks;

import io.primacy.election.FencingToken;
import io.primacy.election.HeldLock;
import io.primacy.election.LockHolder;
import io.primacy.election.Locks;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;

/**
 * Locks whose release waits for the end of the thread's transaction. Otherwise a
 * {@code @Transactional} method would release its locks before Spring commits, and the next holder
 * would not see its writes.
 */
public final class TransactionalLocks implements Locks {

  private final Locks locks;
  private final TransactionalKeys keys;

  public TransactionalLocks(Locks locks) {
    this.locks = locks;
    this.keys = new TransactionalKeys(locks, TransactionalKeys.DEADLOCK_TIMEOUT);
  }

  @Override
  public String name() {
    return locks.name();
  }

  @Override
  public Optional<HeldLock> tryLock(Set<String> requestedKeys, String owner, Duration wait)
      throws InterruptedException {
    TransactionEnd.watch();
    return locks.tryLock(requestedKeys, owner, wait).map(Held::new);
  }

  @Override
  public CompletionStage<Optional<HeldLock>> tryLockAsync(
      Set<String> requestedKeys, String owner, Duration wait) {
    TransactionEnd.watch();
    CompletableFuture<Optional<HeldLock>> acquisition =
        locks.tryLockAsync(requestedKeys, owner, wait).toCompletableFuture();
    // thenApply is not enough: it would neither propagate a cancellation nor release a lock that is
    // granted afterwards.
    CompletableFuture<Optional<HeldLock>> result = new CompletableFuture<>();
    acquisition.whenComplete((lock, failure) -> {
      if (failure != null) {
        result.completeExceptionally(failure);
      } else if (!result.complete(lock.map(Held::new))) {
        lock.ifPresent(HeldLock::close);
      }
    });
    result.whenComplete((lock, _) -> acquisition.cancel(/* mayInterruptIfRunning= */ false));
    return result;
  }

  @Override
  public Lock asLock(String key) {
    return keys.of(key);
  }

  private record Held(HeldLock lock) implements HeldLock {

    @Override
    public CompletionStage<Void> release() {
      pinUntilTheTransactionEnds();
      return lock.release();
    }

    @Override
    public void close() {
      pinUntilTheTransactionEnds();
      lock.close();
    }

    /*
     * A pin keeps the keys locked after the release. A commit with an unknown outcome is not
     * handled here: a transaction under LockGuard has its own pin for that.
     */
    private void pinUntilTheTransactionEnds() {
      TransactionEnd.watch().ifPresent(end -> end.deferRelease(lock));
    }

    @Override
    public Set<String> keys() {
      return lock.keys();
    }

    @Override
    public boolean isHeld() {
      return lock.isHeld();
    }

    @Override
    public FencingToken token(String key) {
      return lock.token(key);
    }

    @Override
    public CompletionStage<End> ended() {
      return lock.ended();
    }

    @Override
    public LockHolder holder() {
      return lock.holder();
    }

    @Override
    public Optional<Pin> pin() {
      return lock.pin();
    }

    @Override
    public String toString() {
      return lock.toString();
    }
  }
}
