package io.primacy.spring.internal.methods;

/**
 * Finds out whether a start reached its limit while a call with a transaction waited for it. A
 * listener that needs that transaction's rows looks like one that loads slowly, so only the next
 * start can act on it. Times are those of {@link System#nanoTime}. Thread-safe.
 */
final class StartAttempt {

  private final long deadline;
  private final boolean admitsTransactions;

  // Guarded by this. Stops changing at the deadline, because the listener may return much later.
  private int waitingTransactions;

  StartAttempt(long deadline, boolean admitsTransactions) {
    this.deadline = deadline;
    this.admitsTransactions = admitsTransactions;
  }

  boolean admitsTransactions() {
    return admitsTransactions;
  }

  synchronized void transactionWaits(long now) {
    if (!isLate(now)) {
      waitingTransactions++;
    }
  }

  synchronized void transactionContinues(long now) {
    if (!isLate(now)) {
      waitingTransactions--;
    }
  }

  synchronized boolean wasBlocked(long endedAt) {
    return isLate(endedAt) && waitingTransactions > 0;
  }

  private boolean isLate(long now) {
    return now - deadline >= 0;
  }
}
