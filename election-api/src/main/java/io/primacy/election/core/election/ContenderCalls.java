package io.primacy.election.core.election;

import io.primacy.election.EndReason;
import io.primacy.election.core.loop.Serial;
import io.primacy.election.internal.text.FailureText;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.threads.Threads;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls a contender: {@code granted}, then {@code revoked}, once for each leadership, in order and
 * never at the same time. The event loop and the {@code LeaseGuard}, which reports an expired lease
 * even if that loop is blocked, submit the calls, and threads for user code run them.
 */
final class ContenderCalls {

  /** Bound during each call of {@code granted}, for a {@link TaskContender}. */
  static final ScopedValue<TaskContender.Grant> GRANT = ScopedValue.newInstance();

  private static final String OUT_OF_MEMORY_ERROR = "java.lang.OutOfMemoryError";
  private static final String MAY_STILL_RUN =
      ". It counts as stopped, but its work may still be running";

  private final Executor threads;
  private final Serial serial;
  private final LogWriter log;
  private final TaskContender.Listener tasks;

  /** The leadership that was granted and is not yet revoked. Confined to the serial executor. */
  private @Nullable HeldLeadership granted;

  ContenderCalls(Executor threads, LogWriter log, TaskContender.Listener tasks) {
    this.threads = threads;
    this.log = log;
    this.tasks = tasks;
    this.serial = new Serial(threads);
  }

  /**
   * Calls {@code granted}, unless the leadership has ended by then.
   *
   * @param result receives true if the contender returned, and false if it threw
   */
  void grant(HeldLeadership leadership, Consumer<Boolean> result) {
    serial.execute(() -> {
      // isHeld() also checks the lease, which matters after a freeze: this thread can then run
      // before the event loop has ended the leadership.
      if (!leadership.isHeld() || !leadership.tryTakeGrant()) {
        return;
      }
      reportRetryingIfOutOfMemory(callGranted(leadership), result);
    });
  }

  private static void reportRetryingIfOutOfMemory(boolean succeeded, Consumer<Boolean> result) {
    while (true) {
      try {
        result.accept(succeeded);
        return;
      } catch (OutOfMemoryError _) {
        Threads.pauseForMemory();
      }
    }
  }

  /**
   * Calls {@code revoked} if {@code granted} was called for this leadership.
   *
   * @param onFinished runs afterwards, whether or not {@code revoked} was called
   */
  void revoke(HeldLeadership leadership, EndReason reason, Runnable onFinished) {
    serial.execute(() -> {
      if (leadership.equals(granted)) {
        granted = null;
        callRevoked(leadership, reason);
      }
      leadership.markLastCallReturned();
      onFinished.run();
    });
  }

  /** Runs an action once the contender has returned from all calls that were submitted so far. */
  void afterPendingCalls(Runnable action) {
    serial.execute(action);
  }

  /** Does not wait for the contender. */
  void publishEnding(HeldLeadership leadership, EndReason reason) {
    threads.execute(() -> leadership.publishEnding(reason));
  }

  /** Does not wait for the contender. */
  void publishEnd(HeldLeadership leadership, EndReason reason) {
    threads.execute(() -> leadership.publishEnd(reason));
  }

  /* Even an Error from user code counts only as a failure of that code, not of the node. */
  private boolean callGranted(HeldLeadership leadership) {
    try {
      return ScopedValue.where(GRANT, new TaskContender.Grant(leadership, tasks, log))
          .call(() -> {
            granted = leadership; // Only here, because the scope needs memory.
            leadership.contender().granted(leadership);
            return true;
          });
    } catch (Exception | Error e) {
      recordStartError(leadership, e);
      if (!leadership.reports().hasLogged(e)) {
        logFailure("granted", leadership, "", e);
      } else if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      return false;
    }
  }

  /*
   * Records why the start failed. Must not throw, or the node would keep leading without its work.
   */
  private static void recordStartError(HeldLeadership leadership, Throwable thrown) {
    try {
      leadership.setStartError(FailureText.of(thrown));
      // A lack of memory can leave a class uninitialized, which later causes a LinkageError.
    } catch (OutOfMemoryError | LinkageError _) {
      leadership.setStartError(OUT_OF_MEMORY_ERROR);
    }
  }

  /* Allocates nothing, because the leadership may have ended when memory ran out. */
  private void callRevoked(HeldLeadership leadership, EndReason reason) {
    try {
      leadership.contender().revoked(leadership, reason);
    } catch (Exception | Error e) {
      logFailure("revoked", leadership, MAY_STILL_RUN, e);
    }
  }

  private void logFailure(
      String method, HeldLeadership leadership, String consequence, Throwable thrown) {
    if (thrown instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    try {
      String warning = "The contender threw from " + method + " of " + leadership + consequence;
      log.write(() -> Serial.warn(warning, thrown));
    } catch (OutOfMemoryError _) {
      Serial.warn("The contender threw", thrown);
    }
  }
}
