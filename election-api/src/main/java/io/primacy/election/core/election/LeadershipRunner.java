package io.primacy.election.core.election;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Contender;
import io.primacy.election.EndReason;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.session.Session;
import io.primacy.election.core.store.CoreContext;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops the work of this process as the leader of one election, and ensures that the
 * leadership ends in time. Confined to the event loop.
 */
public final class LeadershipRunner {

  interface Listener {

    /** The contender has returned from {@code granted}, or has thrown. */
    void started(HeldLeadership leadership, boolean returned);

    /**
     * The work has stopped, or the drain limit is over.
     *
     * @param late whether the work did not stop within the limit
     */
    void stopped(boolean late);
  }

  private static final Logger LOG = System.getLogger(LeadershipRunner.class.getName());

  private final String election;
  private final CoreContext context;
  private final Session session;
  private final Publisher publisher;
  private final Listener listener;
  private final ContenderCalls calls;
  private @Nullable HeldLeadership held;
  private @Nullable Timer drainLimit; // Set while the contender is stopping.
  private @Nullable EndReason stopReason; // The reason that the contender was given.

  LeadershipRunner(
      String election,
      CoreContext context,
      Session session,
      Publisher publisher,
      Listener listener) {
    this.election = election;
    this.context = context;
    this.session = session;
    this.publisher = publisher;
    this.listener = listener;
    this.calls = new ContenderCalls(context.callbacks());
  }

  boolean isLeader() {
    return held != null;
  }

  boolean holds(HeldLeadership leadership) {
    return leadership.equals(held);
  }

  void start(long epoch, Contender contender) {
    HeldLeadership leadership = new HeldLeadership(election, epoch, session.lease(), contender);
    held = leadership;
    publisher.leads(leadership);
    calls.grant(
        leadership,
        returned -> context.loop().execute(() -> listener.started(leadership, returned)));
    LOG.log(Level.INFO, session.node() + " leads " + election + " with token " + epoch);
  }

  /**
   * Asks the contender to stop. The leadership lasts until it has returned or the limit is over.
   */
  void stop(EndReason reason) {
    HeldLeadership leadership = requireNonNull(held, "stopped while leading");
    if (reason == EndReason.CONTENDER_FAILED) {
      // The work never started, so nothing is gained by renewing first.
      callStop(leadership, reason);
      return;
    }
    session.renewBefore(
        () -> {
          if (holds(leadership)) {
            callStop(leadership, reason);
          }
        });
  }

  private void callStop(HeldLeadership leadership, EndReason reason) {
    Timer limit = context.timer(() -> listener.stopped(true));
    limit.set(context.now() + context.timing().drainLimit().toNanos());
    drainLimit = limit;
    stopReason = reason;
    calls.publishEnding(leadership, reason);
    calls.revoke(
        leadership,
        reason,
        () ->
            context
                .loop()
                .execute(
                    () -> {
                      if (holds(leadership)) {
                        listener.stopped(false);
                      }
                    }));
  }

  /**
   * Ends the leadership now. If the contender has already been given a reason, that reason stays.
   * Safe to call again after an {@link OutOfMemoryError}.
   */
  void end(EndReason reason) {
    HeldLeadership leadership = requireNonNull(held, "ended while leading");
    leadership.end();
    publisher.leadsNoMore();
    EndReason reported = stopReason != null ? stopReason : reason;
    if (stopReason == null) {
      calls.revoke(leadership, reported, () -> {});
    }
    calls.publishEnd(leadership, reported);
    close();
    held = null;
    stopReason = null;
    LOG.log(
        Level.INFO,
        session.node()
            + " no longer leads "
            + election
            + " with token "
            + leadership.token()
            + ": "
            + sentence(reported));
  }

  private static String sentence(EndReason reason) {
    return switch (reason) {
      case WITHDRAWN -> "it was withdrawn";
      case HANDED_OVER -> "it is handing over";
      case CLOSED -> "it is shutting down";
      case NOT_ELIGIBLE -> "it is no longer eligible, for example because of a health check";
      case DRAINED -> "an operator drained it";
      case CONTENDER_FAILED -> "its work did not start";
      case LEASE_EXPIRED -> "it could not renew its session";
      case FENCED -> "its session was closed or replaced by another process";
      case SUPERSEDED -> "the store names another leader, or a higher token";
      case RECORD_LOST -> "the record of the election was deleted or cannot be read";
      case FAILED -> "its event loop failed";
    };
  }

  void close() {
    if (drainLimit != null) {
      drainLimit.set(Timer.NEVER);
      drainLimit = null;
    }
  }
}
