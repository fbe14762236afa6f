package io.primacy.election.core.session;

import static java.util.Objects.requireNonNull;

import io.primacy.election.EndReason;
import io.primacy.election.Interruptions;
import io.primacy.election.NodeView;
import io.primacy.election.SessionView;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Lease;
import io.primacy.election.core.safety.Lease.Moment;
import io.primacy.election.core.safety.Peer;
import io.primacy.election.core.session.SessionRules.Decision;
import io.primacy.election.core.session.SessionRules.Finding;
import io.primacy.election.core.session.SessionRules.Goal;
import io.primacy.election.core.session.SessionRules.OpenSession;
import io.primacy.election.core.store.Attempt;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.RecordClient;
import io.primacy.election.core.store.StoreClient;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.WritePurpose;
import java.lang.System.Logger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The session of this node, which proves to other nodes that this process is alive. This class
 * executes the decisions of {@link SessionRules}: it reads and writes the session record, and acts
 * on the responses. Confined to the event loop, unless a method says otherwise.
 *
 * <p>Extending the lease whenever the store responds would not be safe. Other nodes start to count
 * when they see a renewal, which can be long before this node learns that the renewal succeeded. So
 * each write carries a sequence number, and the lease counts from when the write with the stored
 * number was sent. For example, with a lease of 10 s:
 *
 * <pre>
 * 0 s     Renewal 7 is sent, and confirmed as version 41. The lease lasts until 10 s.
 * 2.5 s   Renewal 8 expects version 41. The store writes version 42, but its response is lost.
 * 6.25 s  Renewal 8 times out. Renewal 9 also expects version 41, so at most one takes effect.
 * 6.3 s   Renewal 9 conflicts with version 42, which contains the sequence number 8.
 * </pre>
 *
 * <p>The lease now lasts until 12.5 s, which is 10 s after renewal 8 was sent. A late response to
 * renewal 8 would have had the same effect, since both reach {@link #recordSeen}. If neither had
 * arrived by 10 s, the session would be lost, even though renewal 8 succeeded.
 *
 * <p>A node opens a session if its record is closed, or if an earlier process of the same node has
 * not renewed the record for a whole lease. In both cases, the write is conditional on the version
 * that was read. While another process keeps renewing the record, this process waits for that one
 * to exit, or takes another name if none is configured.
 *
 * <p>{@link SentWrites} knows when each write was sent, {@link SessionLease} turns a confirmed
 * write into a lease, and {@link RenewalPace} sets the length of the next lease.
 */
public final class Session implements RecordClient.Listener<SessionRecord> {

  /** Receives the session's lifecycle events on the event loop. */
  public interface Listener {

    void opened();

    /**
     * Called when the session is lost, see {@link Session#lossReason()}. A new session follows
     * unless the node is closing.
     */
    void lost();

    /** Called when the session is closed for good, as far as this process can ensure it. */
    void done();
  }

  private static final Logger LOG = System.getLogger(Session.class.getName());

  private final ProcessInfo process;
  private final CoreContext context;
  private final Listener listener;
  private final Optional<NodeNames> names; // Only if this node has no configured name.
  private final Timer timer;
  private final SentWrites writes;
  private final SessionLease sessionLease;
  private final RenewalPace pace;
  private final RenewalBeforeStop beforeStop;
  private final SessionLog log;
  private final List<Runnable> nameObservers = new CopyOnWriteArrayList<>();
  private RecordClient<SessionRecord> record;

  // The input of the next decision. SessionRules.State describes these values.
  private Goal goal = Goal.NOTHING;
  private Peer seen = Peer.UNSEEN;
  private Optional<OtherProcess> otherProcess = Optional.empty();
  private boolean reading;
  private boolean mustRead;
  private long renewDue;
  private long readDue;

  private boolean ended; // This instance makes no more decisions, and opens no further session.
  private boolean hasSentOpen; // An opening write was sent, and no close is confirmed since.
  private @Nullable LeaseGuard guard; // Watches the latest lease.
  private EndReason lossReason = EndReason.LEASE_EXPIRED;

  // Written by the event loop, read by all threads.
  private volatile String node;
  private volatile SessionStatus status = SessionStatus.NONE;

  /**
   * Creates an idle instance, which does not access the store until {@link #ensureOpen}.
   *
   * @param node the name of the node, or of its application if the node takes a free name
   * @param takesFreeName whether the node has no configured name
   */
  public Session(
      String node,
      boolean takesFreeName,
      ProcessInfo process,
      RenewalPace pace,
      CoreContext context,
      Listener listener) {
    this.node = node;
    this.process = process;
    this.pace = pace;
    this.context = context;
    this.listener = listener;
    this.names =
        takesFreeName ? Optional.of(new NodeNames(node, context, this::rename)) : Optional.empty();
    this.record = recordOf(node);
    this.timer = context.timer(this::timerFired);
    this.writes = new SentWrites(context.timing().lease());
    this.sessionLease = new SessionLease(context, writes);
    this.beforeStop = new RenewalBeforeStop(context, this::renewSoon);
    this.log = new SessionLog(LOG, context);
  }

  private RecordClient<SessionRecord> recordOf(String name) {
    return new RecordClient<>(
        new RecordKey(RecordKinds.SESSIONS, name),
        SessionRecord.FORMAT.refusingBlocked(),
        context,
        /* urgent= */ true,
        this);
  }

  // ---- For all threads

  /** Returns the name of this node. */
  public String node() {
    return node;
  }

  /** Runs an observer on a callback thread after each change of name. Any thread may call this. */
  public Registration observeName(Runnable observer) {
    nameObservers.add(observer);
    return () -> nameObservers.remove(observer);
  }

  public SessionView view() {
    StoreClient store = context.store();
    return status.view(
        store.failures().latest(context.timing().lease()), store.failures().refusal());
  }

  /** Returns how long the renewals of this node have been interrupted. */
  public Interruptions interruptions() {
    return pace.history().interruptions();
  }

  /** Returns this node as other nodes see it. */
  public NodeView asNode() {
    return process.view(node, status, interruptions(), context);
  }

  // ---- For the elections of this node

  /** Starts to open a session if there is none. */
  public void ensureOpen() {
    if (goal == Goal.NOTHING) {
      goal = Goal.SESSION;
    }
    advance();
  }

  public void close() {
    goal = Goal.END;
    advance();
  }

  /** Returns this node's identity if its session is open and its lease is valid. */
  public Optional<Self> self() {
    return sessionLease.self(node);
  }

  /** Returns the lease of the open session. Call this only if {@link #self} is present. */
  public Lease lease() {
    return requireNonNull(sessionLease.lease(), "no session is open");
  }

  /**
   * Returns whether the store may still show a session of this process as open, even an expired
   * one.
   */
  public boolean mayBeOpenInStore() {
    // No session was opened if the store has never confirmed one and refuses this process, say for
    // a wrong password. A refusal during a recovery does not count.
    boolean wasNeverAdmitted =
        sessionLease.lease() == null
            && context
                .store()
                .failures()
                .refusal()
                .filter(refusal -> !refusal.awaitsRecovery())
                .isPresent();
    return hasSentOpen && !wasNeverAdmitted;
  }

  /** Returns the version of the session record that was seen last. */
  public long recordVersion() {
    return seen.version();
  }

  /** Returns why the last session was lost. */
  public EndReason lossReason() {
    return lossReason;
  }

  /** Returns the guard of {@link #lease}. */
  public LeaseGuard guard() {
    return requireNonNull(guard, "no session is open");
  }

  /**
   * Adds the interruptions that a peer has measured to the history of this node. Called only when
   * this node stops watching the peer: if nodes copied interruptions from each other all the time,
   * no interruption would ever be forgotten.
   */
  public void inheritInterruptions(SessionRecord peerSession) {
    pace.mergeHistory(peerSession);
  }

  /** Renews the session once more before a leader stops its work, see {@link RenewalBeforeStop}. */
  public void renewBefore(Runnable stop) {
    beforeStop.add(stop);
  }

  // ---- Decisions

  private void timerFired() {
    log.recordTimerDelay(context.now() - timer.dueAt());
    advance();
  }

  private void renewNow() {
    renewDue = context.now();
    advance();
  }

  /** Renews in a separate task, unless a write is already in flight. */
  private void renewSoon() {
    renewDue = record.isWriting() ? renewDue : context.now();
    context.loop().execute(this::advance);
  }

  /** Executes all decisions that are due, and publishes the resulting status. */
  private void advance() {
    while (!ended && step()) {
      // Each step changes the input of the next decision.
    }
    publish();
  }

  /**
   * Publishes the status to other threads. Call this before notifying the listener, which reads the
   * status.
   */
  private void publish() {
    status =
        goal == Goal.END || ended
            ? new SessionStatus(
                SessionView.State.CLOSED,
                sessionLease.incarnation(),
                /* lease= */ null,
                /* detail= */ "")
            : SessionStatus.of(
                sessionLease.incarnation(),
                isOpen(),
                /* wanted= */ goal != Goal.NOTHING,
                sessionLease.lease(),
                otherProcess,
                isSearchingForName());
  }

  /** Executes the next decision. Returns whether another one is due immediately. */
  private boolean step() {
    pace.updateChoice();
    switch (rules().next(state())) {
      case Decision.Wait(long until) -> {
        timer.set(until);
        return false;
      }
      case Decision.Expire _ -> loseSession(EndReason.LEASE_EXPIRED, log.describeExpiry(lease()));
      case Decision.End _ -> end();
      case Decision.Read _ -> read();
      case Decision.FindName _ -> names.orElseThrow().search();
      case Decision.Create _ ->
          record.write(
              /* expectedVersion= */ 0,
              SessionRecord.fresh(context.leaseMillis()),
              WritePurpose.OPEN_SESSION);
      case Decision.Open opening -> {
        hasSentOpen = true;
        sessionLease.rememberPrevious(seen.session());
        seen.session().ifPresent(pace::mergeHistory);
        write(opening.session(), /* staysOpen= */ true, opening.leaseMillis());
      }
      case Decision.Renew renewal ->
          write(renewal.session(), /* staysOpen= */ true, renewal.leaseMillis());
      case Decision.Close closing ->
          write(closing.session(), /* staysOpen= */ false, closing.leaseMillis());
    }
    return true;
  }

  private SessionRules rules() {
    return new SessionRules(
        context.timing(),
        context.safety(),
        process.run(),
        /* takesFreeName= */ names.isPresent(),
        context.outageNanos(),
        context.now());
  }

  private SessionRules.State state() {
    OptionalLong promisedUntil = writes.promisedUntil();
    return new SessionRules.State(
        goal,
        sessionLease.openSession(),
        sessionLease.remainingNanos(),
        sessionLease.lostIncarnation(),
        seen,
        otherProcess,
        mustRead,
        /* answerPending= */ reading || record.isWriting() || isSearchingForName(),
        /* unreadable= */ !record.isReadable(),
        renewDue,
        readDue,
        /* backoffUntil= */ record.readyAt(),
        pace.choice().leaseMillis(),
        promisedUntil.isPresent() ? promisedUntil.getAsLong() - context.now() : 0);
  }

  private boolean isOpen() {
    return sessionLease.openSession().isPresent();
  }

  private boolean isSearchingForName() {
    return names.filter(NodeNames::isSearching).isPresent();
  }

  /**
   * Switches to the session record of a free name. If an earlier attempt to open a session under
   * the old name takes effect late, that session is never used and simply expires.
   */
  private void rename(String freeName, Peer session) {
    record.close();
    record = recordOf(freeName);
    record.ignoreBefore(session.version());
    node = freeName;
    seen = session;
    otherProcess = Optional.empty();
    mustRead = false;
    sessionLease.forgetEarlierSessions();
    nameObservers.forEach(context.callbacks()::execute);
    advance();
  }

  private void end() {
    ended = true;
    publish();
    record.close();
    names.ifPresent(NodeNames::close);
    timer.set(Timer.NEVER);
    listener.done();
  }

  private void read() {
    reading = true;
    record.readAgain(() -> {
      reading = false;
      mustRead = false;
      readDue = context.now() + readPause();
      advance();
    });
  }

  /**
   * Returns the delay before the next read. The delay is short while another process has the record
   * but has not been seen to renew it, so that a duplicate process is reported quickly.
   */
  private long readPause() {
    boolean isOtherUndecided = otherProcess.filter(found -> !found.renewed()).isPresent();
    return isOtherUndecided
        ? context.retryNanos()
        : Math.min(context.renewNanos(), SessionLog.REPORT_EVERY_NANOS);
  }

  private void write(OpenSession session, boolean staysOpen, long leaseMillis) {
    renewDue = context.now() + pace.startInterval();
    Moment sentAt = Moment.now(context.time());
    writes.add(sentAt, leaseMillis);
    log.logLeaseChange(pace.choice());
    SessionRecord next = nextRecord(session, staysOpen, leaseMillis);
    if (staysOpen && isOpen()) {
      record.renew(attempt(sentAt, leaseMillis), seen.version(), next);
    } else {
      record.write(
          seen.version(), next, staysOpen ? WritePurpose.OPEN_SESSION : WritePurpose.CLOSE_SESSION);
    }
  }

  private SessionRecord nextRecord(OpenSession session, boolean staysOpen, long leaseMillis) {
    Optional<SessionRecord> stored = seen.session();
    SessionRecord plain =
        new SessionRecord(
            session.incarnation(),
            session.firstIncarnation(),
            process.run(),
            writes.latestSequence(),
            leaseMillis,
            staysOpen,
            stored.map(SessionRecord::notes).orElse(Map.of()),
            stored.map(SessionRecord::unknownLines).orElse(List.of()));
    SessionRecord next =
        process
            .addTo(plain, sessionLease.previousLastWrite())
            .withInterruptions(pace.history())
            .withNote(SessionRecord.AT, Long.toString(context.time().wallMillis()));
    return context.store().canBeRecovered() ? next.withRecoverySupport() : next;
  }

  /**
   * Returns the timeout and the retry delay of a renewal. Both depend on the current lease or on
   * the lease that the renewal contains, whichever is shorter.
   */
  private Attempt attempt(Moment sentAt, long leaseMillis) {
    long sinceFirstAttempt = writes.addRenewalAttempt(sentAt);
    long leaseAtStakeNanos =
        Math.min(TimeUnit.MILLISECONDS.toNanos(leaseMillis), lease().lastRenewal().lengthNanos());
    return rules().attempt(leaseAtStakeNanos, sinceFirstAttempt);
  }

  // ---- Answers from the store

  @Override
  public void recordSeen(long version, Optional<SessionRecord> content) {
    boolean changed = !seen.seen() || version != seen.version();
    seen = seen.after(version, content, context.now());
    if (changed) {
      writes.versionChanged();
    }
    if (content.filter(rules()::showsBreak).isPresent()) {
      // An operator has fenced this process, or another process has used its name.
      sessionLease.markIdentityLost();
    }
    switch (rules().find(state(), content, changed, writes.sequences())) {
      case Finding.Confirmed(SessionRecord session) when isOpen() -> handleRenewed(session);
      case Finding.Confirmed(SessionRecord session) -> opened(session);
      case Finding.Closed _ -> {
        hasSentOpen = false;
        sessionLease.abandon();
      }
      case Finding.Replaced _ ->
          loseSession(EndReason.FENCED, SessionLog.describeReplacement(content));
      case Finding.NoSession none -> {
        otherProcess = none.other();
        log.reportOtherProcess(node, otherProcess);
      }
    }
  }

  @Override
  public void outcomeUnknown(long expectedVersion) {
    // An open session ignores mustRead, and repeats its renewal without a read.
    mustRead = true;
    renewDue = record.readyAt();
  }

  @Override
  public void unreadable() {} // The record cannot be renewed, so the lease expires.

  @Override
  public void decide() {
    advance();
  }

  private void opened(SessionRecord confirmed) {
    boolean afterOtherProcess = otherProcess.filter(OtherProcess::renewed).isPresent();
    otherProcess = Optional.empty();
    lossReason = EndReason.LEASE_EXPIRED;
    Lease lease =
        sessionLease.start(
            confirmed, /* onClockJump= */ () -> context.loop().execute(this::renewNow));
    guard = new LeaseGuard(lease, context.guardLoop());
    pace.recordRenewal(writes.sentAt(confirmed), Moment.now(context.time()));
    if (lease.holds()) { // The confirmation can arrive after the lease has expired.
      publish();
      listener.opened();
    }
    log.logOpened(node, afterOtherProcess, names.isPresent());
  }

  private void handleRenewed(SessionRecord confirmed) {
    sessionLease.extend(confirmed);
    pace.recordRenewal(writes.sentAt(confirmed), Moment.now(context.time()));
    log.resetLongestStall();
    writes.forgetBefore(confirmed);
    beforeStop.runWaiting();
    if (confirmed.sequence() != writes.latestSequence()) {
      // An earlier attempt took effect, so the later ones cannot. Its lease is already partly over.
      renewDue = context.now();
    }
  }

  private void loseSession(EndReason reason, String cause) {
    sessionLease.abandon();
    mustRead = true;
    lossReason = reason;
    if (guard != null) {
      guard.onLeaseEnded(reason);
    }
    try {
      log.logLost(node, cause);
    } finally {
      publish();
      listener.lost();
    }
  }

  // ---- After an error on the event loop

  /** Ends the lease and nothing else. Allocates no memory. */
  public void fail() {
    ended = true;
    sessionLease.endLease();
    if (guard != null) {
      guard.onLoopFailed();
    }
  }

  public void publishFailure(String message) {
    status =
        new SessionStatus(
            SessionView.State.CLOSED, sessionLease.incarnation(), /* lease= */ null, message);
  }
}
