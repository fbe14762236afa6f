package io.primacy.spring.internal.methods;

import io.primacy.election.Leadership;
import io.primacy.spring.internal.methods.Admission.Source;
import io.primacy.spring.internal.methods.Admission.Verdict;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Carries out the verdicts of {@link Admission} for one leadership. A wait ends with the leadership
 * at the latest, so the start limit and the drain limit bound it.
 */
final class Gate {

  private static final Logger LOG = System.getLogger("io.primacy.spring.LeaderMethods");

  /* Neither a listener that blocks nor a lease that expires tells anybody. */
  private static final long POLL_MILLIS = 10;

  private static final boolean HAS_TRANSACTIONS =
      ClassUtils.isPresent(
          "org.springframework.transaction.support.TransactionSynchronizationManager",
          Gate.class.getClassLoader());

  private final Leadership leadership;
  private final StartAttempt start;
  private final Set<Object> reportedPasses = ConcurrentHashMap.newKeySet();
  private final Set<Object> reportedTransactions = ConcurrentHashMap.newKeySet();
  private final Set<Object> reported = ConcurrentHashMap.newKeySet();

  /*
   * The waiting calls of a source all get the same verdict, so only the first in line polls. There can be
   * thousands on virtual threads, and before Java 24 each would pin a carrier thread in wait().
   */
  private final Map<Source, Semaphore> lines = new ConcurrentHashMap<>();

  private volatile Admission stage = Admission.STARTING;
  private volatile @Nullable ListenerWatch watch; // Null unless an event's listeners are running.

  Gate(Leadership leadership, StartAttempt start) {
    this.leadership = leadership;
    this.start = start;
  }

  Admission stage() {
    return stage;
  }

  /** When this returns, all calls that earlier stages admitted have been registered. */
  synchronized void enter(Admission next) {
    stage = next;
    notifyAll();
  }

  void watch(@Nullable ListenerWatch next) {
    watch = next;
  }

  /**
   * Admits this thread's call, after a wait if necessary.
   *
   * @param name the method or task, for the log
   * @param caller evaluated only if it matters, because that takes a walk over the stack
   * @param register runs before the stage can change, and must not block
   * @return null if the call is refused
   */
  <T> @Nullable T admit(Object name, Supplier<Source> caller, Function<Admission, T> register) {
    synchronized (this) {
      if (!leadership.isHeld()) {
        return null;
      }
      if (stage == Admission.OPEN) {
        return register.apply(stage);
      }
    }
    Source source = caller.get();
    if (start.admitsTransactions() && hasTransaction()) {
      T admitted = admitDuringStart(source, register);
      if (admitted != null) {
        warnOfPass(name);
        return admitted;
      }
    }
    Verdict verdict;
    do {
      synchronized (this) {
        verdict = verdictOn(source);
        if (verdict == Verdict.RUN) {
          return register.apply(stage);
        }
      }
    } while (verdict == Verdict.WAIT && await(name, source));
    report(name, source);
    return null;
  }

  private synchronized <T> @Nullable T admitDuringStart(
      Source source, Function<Admission, T> register) {
    return stage == Admission.STARTING && verdictOn(source) == Verdict.WAIT
        ? register.apply(stage)
        : null;
  }

  private Verdict verdictOn(Source source) {
    Verdict verdict = leadership.isHeld() ? stage.verdictOn(source) : Verdict.REFUSE;
    ListenerWatch present = watch;
    return verdict == Verdict.WAIT && present != null && present.letsPass(source)
        ? Verdict.RUN
        : verdict;
  }

  /** Returns false if the thread is interrupted. */
  private boolean await(Object name, Source source) {
    if (!hasTransaction()) {
      return awaitInLine(name, source);
    }
    start.transactionWaits(System.nanoTime());
    try {
      warnOfTransaction(name);
      return awaitInLine(name, source);
    } finally {
      start.transactionContinues(System.nanoTime());
    }
  }

  private boolean awaitInLine(Object name, Source source) {
    Semaphore line = lines.computeIfAbsent(source, same -> new Semaphore(1, true));
    try {
      line.acquire();
      try {
        while (stillWaits(source)) {
          ListenerWatch present = watch;
          if (present != null) {
            present.check(name, source);
          }
        }
      } finally {
        line.release();
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @SuppressWarnings("WaitNotInLoop") // The caller loops.
  private synchronized boolean stillWaits(Source source) throws InterruptedException {
    if (verdictOn(source) == Verdict.WAIT) {
      wait(POLL_MILLIS);
    }
    return verdictOn(source) == Verdict.WAIT;
  }

  private static boolean hasTransaction() {
    return HAS_TRANSACTIONS && TransactionSynchronizationManager.isActualTransactionActive();
  }

  private void warnOfPass(Object name) {
    if (reportedPasses.add(name)) {
      LOG.log(
          Level.WARNING,
          "A listener of Granted may be waiting for {0}, which calls {1} inside a transaction. The"
              + " previous start of {2} timed out while such a call waited, so these calls"
              + " now run although the listener has not returned, and can see its state half done."
              + " Put @LeaderOnly on the method that begins the transaction.",
          Thread.currentThread(),
          name,
          leadership.election());
    }
  }

  /* A listener that waits for one of its rows only seems to be reading from the database. */
  private void warnOfTransaction(Object name) {
    if (reportedTransactions.add(name)) {
      LOG.log(
          Level.WARNING,
          "{0} waits inside a transaction to call {1}, while the leadership of {2} begins or ends."
              + " Work that needs its rows is blocked until the start limit or the drain limit."
              + " Put @LeaderOnly on the method that begins the transaction.",
          Thread.currentThread(),
          name,
          leadership.election());
    }
  }

  /* A standby warns only once per process, which may have been weeks ago. */
  private void report(Object name, Source source) {
    boolean mayLoseWork =
        source != Source.SCHEDULE && source != Source.REQUEST && source != Source.MESSAGE;
    if (mayLoseWork && reported.add(name)) {
      LOG.log(
          Level.WARNING,
          "Did not run {0} for {1}, because the leadership of {2} ends. That is harmless if the"
              + " thread only polls. If it had taken an item, take that inside the method.",
          name,
          Thread.currentThread(),
          leadership.election());
    }
  }
}
