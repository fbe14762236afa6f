package io.primacy.spring.internal.locks;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.IntConsumer;
import javax.sql.DataSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Frees a transaction's keys as soon as it is over: before the application's callbacks and event
 * listeners, which may want the same keys, or take long.
 */
public final class TransactionEnd implements TransactionSynchronization {

  private static final Logger LOG = System.getLogger("io.primacy.spring.TransactionEnd");

  private final Queue<IntConsumer> actions = new ArrayDeque<>();
  private boolean isOver;

  private TransactionEnd() {}

  /**
   * Watches this thread's transaction. Spring still calls it active during its {@code afterCommit}
   * callbacks, so only a watched one is known to be over there.
   *
   * @return empty if there is none, or it is over
   */
  static Optional<TransactionEnd> watch() {
    boolean isActive =
        TransactionSynchronizationManager.isSynchronizationActive()
            && TransactionSynchronizationManager.isActualTransactionActive();
    return isActive ? Optional.of(ofThread()).filter(end -> !end.isOver) : Optional.empty();
  }

  /** Requires a transaction. If it is over, actions run after its {@code afterCommit} callbacks. */
  public static TransactionEnd ofThread() {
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

  /** The action receives the status of {@link #afterCompletion}. */
  public void then(IntConsumer action) {
    actions.add(action);
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  /*
   * In a JTA transaction that Spring did not begin, this comes before the real commit. Only a local
   * transaction still has its connection bound here.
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
  }
}
