package io.primacy.election.core.session;

import static java.util.Objects.requireNonNull;

import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Lease;
import io.primacy.election.core.safety.Lease.Moment;
import io.primacy.election.core.session.SessionRules.OpenSession;
import io.primacy.election.core.store.CoreContext;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which session this process has open, and how long it may rely on it. Only a confirmed
 * write starts or extends the {@link Lease}. Confined to the event loop.
 */
final class SessionLease {

  private final CoreContext context;
  private final SentWrites writes;
  private Optional<OpenSession> open = Optional.empty();
  private @Nullable Lease lease;
  private long openedAtNanos;
  private long lostIncarnation;
  // This process's first session since it was last fenced or replaced; MAX_VALUE if there is none.
  private long minOwnIncarnation = Long.MAX_VALUE;
  private OptionalLong previousLastWrite = OptionalLong.empty();

  SessionLease(CoreContext context, SentWrites writes) {
    this.context = context;
    this.writes = writes;
  }

  /**
   * Returns the open session. It remains here after its lease has expired, until {@link #abandon}.
   */
  Optional<OpenSession> openSession() {
    return open;
  }

  /** Returns the lease of the latest session, or null before the first one. */
  @Nullable Lease lease() {
    return lease;
  }

  long remainingNanos() {
    return lease == null ? 0 : lease.remainingNanos();
  }

  /** Returns the incarnation of the open session, otherwise of the last lost one, otherwise 0. */
  long incarnation() {
    return open.map(OpenSession::incarnation).orElse(lostIncarnation);
  }

  long lostIncarnation() {
    return lostIncarnation;
  }

  /** Returns the wall-clock time of the previous session's last write, if it is known. */
  OptionalLong previousLastWrite() {
    return previousLastWrite;
  }

  /**
   * Returns this node as the election rules see it, if its session is open and its lease is valid.
   */
  Optional<Self> self(String node) {
    if (lease == null || !lease.holds()) {
      return Optional.empty();
    }
    return open.map(session ->
        new Self(
            node,
            session.incarnation(),
            session.firstIncarnation(),
            openedAtNanos,
            context.safety().recordedMillis(context.leaseMillis(), writes.latestLeaseMillis()),
            previousLastWrite,
            minOwnIncarnation));
  }

  /** Remembers when the previous session was last written, before a new session replaces it. */
  void rememberPrevious(Optional<SessionRecord> previous) {
    previousLastWrite = previous.map(SessionRecord::writtenAt).orElse(OptionalLong.empty());
  }

  /**
   * Starts the lease of a new session. It has already expired if the confirmation came too late.
   *
   * @param onClockJump called on any thread if the wall clock was set or the machine was suspended
   */
  Lease start(SessionRecord confirmed, Runnable onClockJump) {
    open = Optional.of(new OpenSession(confirmed.incarnation(), confirmed.firstIncarnation()));
    openedAtNanos = context.now();
    minOwnIncarnation = Math.min(minOwnIncarnation, confirmed.incarnation());
    lease = new Lease(context.time(), lengthNanos(confirmed), startOf(confirmed), onClockJump);
    return lease;
  }

  /** Extends the lease, counted from when the renewal was sent. An expired lease stays expired. */
  void extend(SessionRecord confirmed) {
    requireNonNull(lease, "no session is open").extend(startOf(confirmed), lengthNanos(confirmed));
  }

  private Moment startOf(SessionRecord confirmed) {
    return context.safety().leaseStart(writes.sentAt(confirmed), Moment.now(context.time()));
  }

  private long lengthNanos(SessionRecord confirmed) {
    long millis =
        context
            .safety()
            .confirmedMillis(confirmed, context.leaseMillis(), writes.latestLeaseMillis());
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  /** Gives up the open session. It is never used again. */
  void abandon() {
    lostIncarnation = incarnation();
    open = Optional.empty();
    endLease();
  }

  /**
   * Ends the lease. Allocates no memory, so that it also works after an {@link OutOfMemoryError}.
   */
  void endLease() {
    if (lease != null) {
      lease.end();
    }
  }

  /**
   * Records that an operator has fenced this process, or that another process has used its name.
   */
  void markIdentityLost() {
    minOwnIncarnation = Long.MAX_VALUE;
  }

  /** Forgets the earlier sessions, because the node has taken another name. */
  void forgetEarlierSessions() {
    lostIncarnation = 0;
    minOwnIncarnation = Long.MAX_VALUE;
  }
}
