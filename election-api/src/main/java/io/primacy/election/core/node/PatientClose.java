package io.primacy.election.core.node;

import io.primacy.election.core.admin.DeadSessionClosing;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.store.CoreContext;
import java.time.Duration;

/**
 * Closes the record of a session that has ended while the store was away. This is as safe as
 * closing the session of a dead process: the node has left everything, and never opens another
 * session.
 *
 * <p>A store that needs a recovery refuses these calls. That starts the recovery in this process,
 * which checks in like any other node. Confined to the event loop, except {@link #hasGivenUp}.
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

  /** The session begins to close. Returns when to give up, instead of the usual time. */
  long begin(long usualEnd) {
    notice.set(usualEnd);
    return context.now() + limit.toNanos();
  }

  /** Tries until the store shows no open session of this process. */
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
