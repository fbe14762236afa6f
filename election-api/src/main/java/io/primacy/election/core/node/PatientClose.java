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

  private final String run;
  private final Duration limit;
  private final CoreContext context;
  private final Timer notice;
  private boolean isOver;
  private boolean isDelayed;
  private volatile boolean hasGivenUp;

  PatientClose(String run, Duration limit, Runnable whenDelayed, CoreContext context) {
    this.run = run;
    this.limit = limit;
    this.context = context;
    this.notice =
        context.timer(
            () -> {
              if (!isDelayed && !isOver) {
                isDelayed = true;
                context.callbacks().execute(whenDelayed);
              }
            });
  }

  /**
   * Returns the extended deadline for closing the session, and schedules {@code onDelay} for the
   * default deadline. Both are in nanoseconds on the monotonic clock.
   */
  long begin(long usualEnd) {
    notice.set(usualEnd);
    return context.now() + limit.toNanos();
  }

  /**
   * Retries until the store shows no open session of this process, and then runs {@code onClosed}.
   */
  void closeRecord(String node, Runnable closed) {
    if (isOver) {
      return;
    }
    notice.atLatest(context.now() + context.renewNanos());
    DeadSessionClosing.start(
        node,
        run,
        context,
        outcome -> closed.run(),
        why ->
            context
                .loop()
                .schedule(Duration.ofNanos(context.retryNanos()), () -> closeRecord(node, closed)));
  }

  void giveUp() {
    hasGivenUp = true;
  }

  boolean hasGivenUp() {
    return hasGivenUp;
  }

  void end() {
    isOver = true;
  }
}
