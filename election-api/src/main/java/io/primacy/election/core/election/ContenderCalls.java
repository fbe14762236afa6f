package io.primacy.election.core.election;

import io.primacy.election.EndReason;
import io.primacy.election.core.loop.Serial;
import io.primacy.election.internal.FailureText;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Calls a contender: {@code granted}, then {@code revoked}, once for each leadership, in order and
 * never at the same time. The event loop submits the calls, and threads for user code run them.
 */
final class ContenderCalls {

  private final Executor threads;
  private final Serial serial;
  private boolean granted; // True between granted and revoked. Confined to the serial executor.

  ContenderCalls(Executor threads) {
    this.threads = threads;
    this.serial = new Serial(threads);
  }

  /**
   * Calls {@code granted}, unless the leadership has ended by then.
   *
   * @param result receives true if the contender returned, and false if it threw
   */
  void grant(HeldLeadership leadership, Consumer<Boolean> result) {
    serial.execute(
        () -> {
          // Asks the lease too, because after a freeze this thread can run before the event loop.
          if (!leadership.isHeld() || !leadership.takeGrant()) {
            return;
          }
          granted = true;
          result.accept(callGranted(leadership));
        });
  }

  /**
   * Calls {@code revoked} if {@code granted} was called for this leadership.
   *
   * @param finished runs after that in any case
   */
  void revoke(HeldLeadership leadership, EndReason reason, Runnable finished) {
    serial.execute(
        () -> {
          if (granted) {
            granted = false;
            callRevoked(leadership, reason);
          }
          leadership.lastCallReturned();
          finished.run();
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
  private static boolean callGranted(HeldLeadership leadership) {
    try {
      leadership.contender().granted(leadership);
      return true;
    } catch (Exception | Error e) {
      leadership.startFailed(FailureText.of(e));
      logFailure("granted", leadership, e);
      return false;
    }
  }

  /* Allocates nothing, because the leadership may have ended when memory ran out. */
  private static void callRevoked(HeldLeadership leadership, EndReason reason) {
    try {
      leadership.contender().revoked(leadership, reason);
    } catch (Exception | Error e) {
      logFailure("revoked", leadership, e);
    }
  }

  private static void logFailure(String method, HeldLeadership leadership, Throwable thrown) {
    if (thrown instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    try {
      Serial.warn("The contender threw from " + method + " of " + leadership, thrown);
    } catch (OutOfMemoryError e) {
      Serial.warn("The contender threw", thrown);
    }
  }
}
