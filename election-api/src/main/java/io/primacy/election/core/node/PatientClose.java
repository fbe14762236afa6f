package io.primacy.election.core.node;

import io.primacy.election.core.admin.DeadSessionClosing;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.store.CoreContext;
import java.time.Duration;

/**
 * Keeps trying to close a node's session record during shutdown, if the session ended while the
 * store was unavailable. This is as safe as closing the session of a dead process: the node has
 * left its elections and locks, and never opens another session.
 *
 * <p>A store that needs a recovery refuses these calls. The refusal makes this process take part in
 * the recovery, like any other node. Confined to the event loop, except {@link #hasGivenUp}.
 */
final class PatientClose {

  private final String runId;
  private final Duration timeout;
  private final CoreContext context;
  private final Timer delayNoticeTimer;
  private boolean isStopped;
  private boolean isDelayed;
  private volatile boolean hasGivenUp;

  PatientClose(String runId, Duration timeout, Runnable onDelay, CoreContext context) {
    this.runId = runId;
    this.timeout = timeout;
    this.context = context;
    this.delayNoticeTimer =
        context.timer(() -> {
          if (!isDelayed && !isStopped) {
            isDelayed = true;
            context.callbacks().execute(onDelay);
          }
        });
  }

  /**
   * Returns the extended deadline for closing the session, and schedules {@code onDelay} for the
   * default deadline. Both are in nanoseconds on the monotonic clock.
   */
  long begin(long defaultDeadline) {
    delayNoticeTimer.set(defaultDeadline);
    return context.now() + timeout.toNanos();
  }

  /**
   * Retries until the store shows no open session of this process, and then runs {@code onClosed}.
   */
  void closeRecord(String node, Runnable onClosed) {
    if (isStopped) {
      return;
    }
    delayNoticeTimer.setNoLaterThan(context.now() + context.renewNanos());
    DeadSessionClosing.start(
        node,
        runId,
        context,
        outcome -> onClosed.run(),
        _ ->
            context
                .loop()
                .schedule(
                    Duration.ofNanos(context.retryNanos()), () -> closeRecord(node, onClosed)));
  }

  void giveUp() {
    hasGivenUp = true;
  }

  boolean hasGivenUp() {
    return hasGivenUp;
  }

  void stop() {
    isStopped = true;
  }
}
