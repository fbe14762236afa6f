package io.primacy.spring.internal.locks;

import io.primacy.election.HeldLock;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;
import javax.sql.DataSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Releases a transaction's locks as soon as the transaction is over. This runs before the
 * application's callbacks and event listeners, which may need the same locks, or be slow.
 */
public final class TransactionEnd implements TransactionSynchronization {

  private static final Logger LOG = System.getLogger("io.primacy.spring.TransactionEnd");

  /**
   * How long to wait for the store to confirm the releases. Short, because the transaction still
   * holds its connection.
   */
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(2);

  private final Queue<IntConsumer> actions = new ArrayDeque<>();
  private final List<HeldLock> released = new ArrayList<>();
  private boolean isOver;

  private TransactionEnd() {}

  /**
   * Starts to track this thread's transaction. Spring still reports a transaction as active during
   * its {@code afterCommit} callbacks, so only tracking reveals that it is over by then.
   *
   * @return empty if there is no transaction, or it is over
   */
  static Optional<TransactionEnd> watch() {
    boolean isActive =
        TransactionSynchronizationManager.isSynchronizationActive()
            && TransactionSynchronizationManager.isActualTransactionActive();
    return isActive
        ? Optional.of(forCurrentTransaction()).filter(end -> !end.isOver)
        : Optional.empty();
  }

  /**
   * Returns the instance for this thread's transaction, which must exist. If the transaction is
   * already over, actions run after its {@code afterCommit} callbacks.
   */
  public static TransactionEnd forCurrentTransaction() {
    for (TransactionSynchronization each :
        TransactionSynchronizationManager.getSynchronizations()) {
      if (each instanceof TransactionEnd end) {
        return end;
      }
    }
    TransactionEnd end = new TransactionEnd();
    TransactionSynchronizationManager.registerSynchronization(end);
    return end;
  }

  /**
   * Adds an action to run when the transaction ends, with the status of {@link #afterCompletion}.
   */
  public void onEnd(IntConsumer action) {
    actions.add(action);
  }

  /**
   * Pins a lock that is about to be released, so that its keys stay locked until the transaction
   * ends.
   */
  void deferRelease(HeldLock lock) {
    lock.pin()
        .ifPresent(pin -> {
          onEnd(status -> pin.close());
          released.add(lock);
        });
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  /*
   * Releases early only in a local transaction, which still has its connection bound here. In a JTA
   * transaction that Spring did not begin, this callback comes before the real commit.
   */
  @Override
  public void afterCommit() {
    if (TransactionSynchronizationManager.getResourceMap().keySet().stream()
        .anyMatch(DataSource.class::isInstance)) {
      afterCompletion(STATUS_COMMITTED);
    }
  }

  @Override
  public void afterCompletion(int status) {
    isOver = true;
    while (!actions.isEmpty()) {
      try {
        actions.remove().accept(status);
      } catch (RuntimeException e) {
        // Throwing would make a committed transaction look failed, and keep the other keys locked.
        LOG.log(Level.ERROR, "Cannot release a lock at the end of its transaction", e);
      }
    }
    awaitReleases();
  }

  /*
   * Waits for the store to confirm the releases. Otherwise the client's next request could reach
   * another node before the release does.
   */
  private void awaitReleases() {
    CompletableFuture<?>[] confirmations =
        released.stream()
            .map(lock -> lock.release().toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    released.clear();
    try {
      CompletableFuture.allOf(confirmations).get(RELEASE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException _) {
      LOG.log(
          Level.WARNING,
          "The store has not confirmed the release of a transaction's locks, so their keys may"
              + " still be busy. The node keeps trying.");
    }
  }
}
