package io.primacy.election.core.locks;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Peer;
import io.primacy.election.core.store.CoreContext;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Logs an explanation when a lock is refused and its holder may have crashed. The keys become free
 * only after a node has watched the holder's session for a whole lease, so a short-lived program
 * could otherwise be refused on every run without knowing why. Confined to the event loop.
 */
final class DeadHolderLog {

  private static final Logger LOG = System.getLogger(DeadHolderLog.class.getName());

  private static final int MAX_NOTICES = 1_000;

  /**
   * Identifies a logged message, so that it is not repeated.
   *
   * @param stalledVersion the version at which the session record has stalled; 0 if it has not
   */
  private record Notice(Holder holder, long stalledVersion) {}

  private final String setName;
  private final LockScope scope;
  private final CoreContext context;
  private final SequencedSet<Notice> logged = new LinkedHashSet<>();

  DeadHolderLog(String setName, LockScope scope) {
    this.setName = setName;
    this.scope = scope;
    this.context = scope.context();
  }

  /**
   * Logs that this holder caused a refusal, unless it is known to be alive or was already logged.
   */
  void logRefusal(Holder holder) {
    Peer peer = scope.node().peers().peer(holder.node());
    if (!peer.seen()
        || !(scope.host().status(holder) instanceof Peer.Status.PossiblyLeading unexpired)
        || unexpired.until() == Timer.NEVER) {
      return;
    }
    long lease = peer.session().map(SessionRecord::leaseMillis).orElse(holder.leaseMillis());
    long silenceMillis = millisSinceRenewal(peer);
    // A live node renews several times per lease, so half a lease of silence is suspicious.
    boolean isOverdue = silenceMillis > lease / 2;
    if ((!isOverdue && peer.renewals() > 0)
        || !addIfNew(new Notice(holder, isOverdue ? peer.version() : 0))) {
      return;
    }
    long now = context.now();
    LOG.log(
        isOverdue ? Level.WARNING : Level.INFO,
        ("A lock of '%s' was refused because node %s holds one of its keys. %s once another node"
                + " has watched its session for a whole lease: a wait of %d s would succeed now, or"
                + " %d s in a new process.")
            .formatted(
                setName,
                holder.node(),
                isOverdue
                    ? "It has not renewed its session for %d s, and has probably crashed. Its keys are free"
                        .formatted(Math.round(silenceMillis / 1000.0))
                    : "If it has crashed, its keys are free",
                secondsAbove(unexpired.until() - now),
                // A cold JVM on a busy machine needs seconds to open its own session.
                secondsAbove(2 * (context.expiresAt(now, lease) - now))));
  }

  /**
   * Returns the time since the peer last renewed its session. Until this node has seen a renewal,
   * it uses the record's wall-clock time, which is accurate enough for a log message.
   */
  private long millisSinceRenewal(Peer peer) {
    long watchedMillis = NANOSECONDS.toMillis(context.now() - peer.versionSince());
    if (peer.renewals() > 0 || peer.session().isEmpty()) {
      return watchedMillis;
    }
    long wall = context.time().wallMillis();
    return Math.max(watchedMillis, wall - peer.session().get().writtenAt().orElse(wall));
  }

  private boolean addIfNew(Notice notice) {
    if (logged.size() > MAX_NOTICES) {
      logged.removeFirst();
    }
    return logged.add(notice);
  }

  private static long secondsAbove(long nanos) {
    return NANOSECONDS.toSeconds(nanos) + 1;
  }
}
