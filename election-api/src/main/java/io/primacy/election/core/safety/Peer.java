package io.primacy.election.core.safety;

import io.primacy.election.Timing;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.SessionRecord;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What this process has observed in a node's session record, and whether that node may still lead.
 * Immutable.
 *
 * <p>A leader is gone only if the session record says so: it shows that incarnation closed, or a
 * later one. If the record does not change for its own lease, measured here from the time when this
 * version was first seen, this node may close it with a write that is conditional on that version.
 * If the session was renewed in the meantime, the write fails. A record that is absent, or shows an
 * earlier incarnation, may be a stale read and is treated like one that does not change. If an
 * operator deleted the record and it was created again, the leader is gone after its lease.
 *
 * @param seen whether the record was read at all
 * @param version the version of the record, 0 while it is absent
 * @param session the content, if there is any
 * @param versionSince when this version was first seen; like all times here, on the monotonic clock
 * @param firstIncarnationSince when the current {@link SessionRecord#firstIncarnation} was first
 *     seen. That number changes if the record is deleted and created again
 * @param renewals how often its owner was seen to renew it, capped at about {@link
 *     #MAX_COUNTED_RENEWALS}
 * @param lastWriteSeenAt when its owner was last seen to write it
 * @param damaged whether the present content cannot be read; the session is then not closed
 */
public record Peer(
    boolean seen,
    long version,
    Optional<SessionRecord> session,
    long versionSince,
    long firstIncarnationSince,
    int renewals,
    long lastWriteSeenAt,
    boolean damaged) {

  /** The count is capped, because it would overflow after some years. */
  private static final int MAX_COUNTED_RENEWALS = 1_000;

  public static final Peer UNSEEN =
      new Peer(/* seen= */ false, 0, Optional.empty(), 0, 0, 0, 0, /* damaged= */ false);

  /** Whether a leader may still lead. */
  public sealed interface Status {

    /** The node knows that it no longer leads, and this incarnation will never lead again. */
    record Gone() implements Status {}

    /**
     * The node may still be leading, so no other node may lead before {@code until}.
     *
     * @param renewalPostpones whether a renewal of its session postpones that time
     */
    record PossiblyLeading(long until, boolean renewalPostpones) implements Status {}

    /**
     * The session has expired: {@code closed} may be written if the record still has this version.
     */
    record Expired(long version, SessionRecord closed) implements Status {}

    /** The node's session record has not been read yet. */
    record Unseen() implements Status {}
  }

  /**
   * Returns the state after a read of the session record, or after a conflict that returned this
   * content.
   */
  public Peer after(long newVersion, Optional<SessionRecord> content, long now) {
    if (seen && newVersion == version) {
      return this;
    }
    boolean sameFirstIncarnation = seen && firstIncarnation(content) == firstIncarnation(session);
    boolean renewed =
        sameFirstIncarnation
            && content.isPresent()
            && session.isPresent()
            && content.get().open()
            && content.get().run().equals(session.get().run())
            && content.get().incarnation() == session.get().incarnation();
    boolean open = content.filter(SessionRecord::open).isPresent();
    return new Peer(
        /* seen= */ true,
        newVersion,
        content,
        now,
        sameFirstIncarnation ? firstIncarnationSince : now,
        renewed ? 1 + Math.min(MAX_COUNTED_RENEWALS, renewals) : 0,
        // A closed record may have been written by another node, so it is no sign of life.
        open || !seen ? now : lastWriteSeenAt,
        /* damaged= */ false);
  }

  public Peer withDamage() {
    return new Peer(
        seen,
        version,
        session,
        versionSince,
        firstIncarnationSince,
        renewals,
        lastWriteSeenAt,
        /* damaged= */ true);
  }

  /**
   * Returns whether the observed node may still lead an election whose record names it as the
   * holder.
   */
  public Status status(Holder holder, Safety safety, Timing timing, long now) {
    if (!seen) {
      return new Status.Unseen();
    }
    if (safety.isGone(session, holder.incarnation())) {
      return new Status.Gone();
    }
    if (damaged) {
      return new Status.PossiblyLeading(
          Timer.NEVER, /* renewalPostpones= */ true); // Until the record is repaired.
    }
    SessionRecord found = session.orElseGet(() -> SessionRecord.fresh(holder.leaseMillis()));
    if (session.isPresent() && found.firstIncarnation() > holder.incarnation()) {
      // An operator deleted the record that this holder renewed. The holder cannot renew the new
      // record, so one lease is enough to wait.
      long until = safety.expiresAt(firstIncarnationSince, holder.leaseMillis(), timing);
      return now - until >= 0
          ? new Status.Gone()
          : new Status.PossiblyLeading(until, /* renewalPostpones= */ false);
    }
    boolean isHoldersSession = found.incarnation() == holder.incarnation();
    long lease =
        isHoldersSession
            ? found.leaseMillis()
            : Math.max(found.leaseMillis(), holder.leaseMillis());
    long until = safety.expiresAt(versionSince, lease, timing);
    return now - until >= 0
        ? new Status.Expired(version, found.closedFor(holder.incarnation()))
        : new Status.PossiblyLeading(until, /* renewalPostpones= */ true);
  }

  /**
   * Returns whether the session of a candidate is open and was renewed within its lease, as seen
   * here.
   */
  public boolean isAlive(long incarnation, long now) {
    return session.isPresent()
        && session.get().open()
        && session.get().incarnation() == incarnation
        && renewals > 0
        && now - versionSince < TimeUnit.MILLISECONDS.toNanos(session.get().leaseMillis());
  }

  private static long firstIncarnation(Optional<SessionRecord> session) {
    return session.map(SessionRecord::firstIncarnation).orElse(-1L);
  }
}
