package io.primacy.spring.internal.methods;

import io.primacy.election.Leadership;
import io.primacy.spring.internal.methods.LeadershipStage.Source;
import io.primacy.spring.internal.methods.LeadershipStage.Verdict;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits, delays or refuses the calls of {@code @LeaderOnly} methods during one leadership. {@link
 * LeadershipStage} gives the verdict, from the leadership's stage and the kind of caller (its
 * {@link Source}).
 *
 * <p>Admitting every call while the lease is held would expose half-loaded state. A leadership
 * begins with its <em>start</em>, in which the application's listeners of {@code
 * LeadershipEvent.Granted} load their state. Suppose that such a listener reads accounts from the
 * database for a second. During that second:
 *
 * <ul>
 *   <li>The listener's own calls run.
 *   <li>The call of a {@code @Scheduled} method and the first call of an HTTP request are refused.
 *   <li>A call from a worker thread waits, and runs when the listener has returned.
 * </ul>
 *
 * <p>The listener may in turn wait for that worker, or for an account that the worker's transaction
 * has locked. So the wait is limited. Once one call has waited that long, no call waits any more in
 * this start. Otherwise a worker that retries could lock the next account, and block the listener
 * again.
 */
final class Gate {

  private static final Logger LOG = System.getLogger("io.primacy.spring.LeaderMethods");

  private final Leadership leadership;
  private final Duration maxWait;

  // Opens when the start or the leadership ends, or when a call has waited for maxWait.
  private final CountDownLatch waitIsOver = new CountDownLatch(1);
  private volatile LeadershipStage stage = LeadershipStage.STARTING;

  /**
   * @param maxWait how long a call may wait for the start
   */
  Gate(Leadership leadership, Duration maxWait) {
    this.leadership = leadership;
    this.maxWait = maxWait;
    leadership.ended().thenRun(waitIsOver::countDown);
  }

  LeadershipStage stage() {
    return stage;
  }

  /**
   * Moves to the next stage. When this returns, all calls that earlier stages admitted have been
   * registered.
   */
  synchronized void enter(LeadershipStage next) {
    stage = next;
    waitIsOver.countDown();
  }

  /**
   * Admits this thread's call, after a wait if necessary.
   *
   * @param name the method or task, for the log
   * @param caller supplies the call's source. Evaluated only if needed, because it walks the stack
   * @param register records the admitted call. Runs before the stage can change, and must not block
   * @return the result of {@code register}, or null if the call is refused
   */
  <T> @Nullable T admit(
      Object name, Supplier<Source> caller, Function<LeadershipStage, T> register) {
    synchronized (this) {
      if (!leadership.isHeld()) {
        return null;
      }
      if (stage == LeadershipStage.OPEN) {
        return register.apply(stage);
      }
    }
    Source source = caller.get();
    if (stage.verdictOn(source) == Verdict.WAIT) {
      awaitStart(name);
    }
    synchronized (this) {
      return admits(source) ? register.apply(stage) : null;
    }
  }

  /** Returns whether a call from this source would run at once. */
  boolean admits(Source source) {
    return leadership.isHeld() && stage.verdictOn(source) == Verdict.RUN;
  }

  private void awaitStart(Object name) {
    try {
      if (!waitIsOver.await(TimeUnit.NANOSECONDS.convert(maxWait), TimeUnit.NANOSECONDS)
          && stopWaiting()) {
        LOG.log(
            Level.WARNING,
            "Refused the call of {0} on {1}, because the listeners of Granted for {2} have not"
                + " returned within {3} ms, which is half the start limit. If a listener waits for"
                + " that thread, let it call the method itself, with @Async on the method for"
                + " parallel work. If a listener needs rows that the thread has locked, put"
                + " @LeaderOnly on the method that begins the transaction.",
            name,
            Thread.currentThread(),
            leadership.election(),
            String.valueOf(maxWait.toMillis()));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends the wait of all calls. Returns false if it was already over. */
  private synchronized boolean stopWaiting() {
    boolean isFirst = waitIsOver.getCount() > 0;
    waitIsOver.countDown();
    return isFirst;
  }
}
