package io.primacy.spring.internal.locks;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Checks a transaction's locks after all {@code beforeCommit} callbacks. A plain callback is not
 * enough, because Spring skips any callback that is registered while the callbacks are running, as
 * happens when an event listener uses a lock.
 */
public final class LateCommitChecks implements TransactionExecutionListener {

  /** A callback that must be able to prevent the commit, however late it was registered. */
  public interface Check extends TransactionSynchronization {

    /** Throws to roll the transaction back. */
    void lastCheck(boolean readOnly);
  }

  private static final LateCommitChecks INSTANCE = new LateCommitChecks();

  private LateCommitChecks() {}

  /** Adds the checks to a transaction manager, unless it has them or accepts no listeners. */
  public static void addTo(Object bean) {
    if (bean instanceof PlatformTransactionManager
        && bean instanceof ConfigurableTransactionManager manager
        && !manager.getTransactionExecutionListeners().contains(INSTANCE)) {
      // The list is copied, because other threads may be iterating over it.
      List<TransactionExecutionListener> listeners =
          new CopyOnWriteArrayList<>(manager.getTransactionExecutionListeners());
      listeners.add(INSTANCE);
      manager.setTransactionExecutionListeners(listeners);
    }
  }

  @Override
  public void beforeCommit(TransactionExecution transaction) {
    if (!transaction.isNewTransaction()
        || !TransactionSynchronizationManager.isSynchronizationActive()) {
      return;
    }
    for (TransactionSynchronization each :
        TransactionSynchronizationManager.getSynchronizations()) {
      if (each instanceof Check check) {
        check.lastCheck(transaction.isReadOnly());
      }
    }
  }
}
