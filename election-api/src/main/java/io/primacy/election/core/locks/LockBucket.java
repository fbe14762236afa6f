package io.primacy.election.core.locks;

import static java.util.Objects.requireNonNull;

import io.primacy.election.core.locks.LockHost.OwnSession;
import io.primacy.election.core.locks.LockRecord.Claim;
import io.primacy.election.core.locks.LockRequest.WaitReason;
import io.primacy.election.core.locks.LockRules.ClaimRequest;
import io.primacy.election.core.locks.LockRules.Claimant;
import io.primacy.election.core.locks.LockRules.Decision;
import io.primacy.election.core.locks.LockRules.QueuePosition;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.safety.Peer.Status;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.RecordClient;
import io.primacy.election.core.store.RecordUpdate;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one bucket in the store in sync with this node's lock requests, as {@link LockRules}
 * decide. A <em>bucket</em> is a {@link LockRecord}, with a queue of <em>claims</em> for each key
 * that hashes to it. The first claim in a queue holds the key. Confined to the event loop.
 *
 * <p>Each write replaces the whole record, and is conditional on its version. If each request wrote
 * for itself, the requests of one node would conflict with each other. So only one write is in
 * flight at a time, and the next write batches all changes made in the meantime.
 *
 * <p>For example, "coin-16" and "coin-41" both hash to bucket 2, which has version 40. Node n2
 * holds "coin-41", and this node gets one request for each key:
 *
 * <ol>
 *   <li>One write, which expects version 40, appends both claims.
 *   <li>The write succeeds. The request for "coin-16" is first in its queue, and gets the lock.
 *   <li>Node n2 removes its claim. {@link BucketWatch} reads the record, and the request for
 *       "coin-41" gets its lock without another write.
 * </ol>
 *
 * <p>If the write in step 1 times out instead, it is <em>in doubt</em>: it can still take effect as
 * long as the record has version 40. Even if both requests give up, this class therefore keeps
 * writing until it sees another version. Otherwise the claims could appear later, and block their
 * keys with no request to remove them.
 *
 * <p>A <em>probe</em> is a write that always conflicts. Unlike a read, which can be stale, the
 * conflict returns the current record.
 */
final class LockBucket implements RecordClient.Listener<LockRecord> {

  /**
   * A request in this bucket.
   *
   * @param responseCount how many responses the bucket had received when the request was added
   * @param writeCount how many writes had been sent by then
   */
  private record Entry(
      LockRequest request, ClaimRequest claimRequest, long responseCount, long writeCount) {}

  /** A removed request, by its id, whose claims may still be in the store. */
  private record Withdrawal(long request, Runnable done) {}

  /**
   * A write in flight.
   *
   * @param isProbe whether the write is meant to conflict, and only fetches the current record
   */
  private record Write(LockRecord content, WriteWindow.Slot slot, boolean isProbe) {}

  private static final Status UNSEEN = new Status.Unseen();

  private final int number;
  private final LockScope scope;
  private final CoreContext context;
  private final LockTurns turns;
  private final RecordClient<LockRecord> record;
  private final BucketWatch watch;
  private final Runnable decideTask = this::decide;
  private final Timer retryTimer;
  private final Map<LockRequest, Entry> entries = new LinkedHashMap<>();
  private List<Withdrawal> withdrawals = new ArrayList<>();
  private LockRecord content = LockRecord.EMPTY;
  // The version is 0 until the first response: the first write also serves as the first read.
  private long version;
  private long responseCount;
  // The expected version of a write whose outcome is unknown and that may still take effect.
  private OptionalLong inDoubtVersion = OptionalLong.empty();
  private @Nullable Write writeInFlight;
  private long writeCount;
  private long lastAnsweredWrite; // The writeCount of the last write with a known outcome.
  private boolean isLastOutcomeUnknown;
  private int consecutiveConflicts;
  private boolean isDecisionScheduled;
  private boolean isClosed;

  LockBucket(String set, int number, LockScope scope, LockTurns turns) {
    this.number = number;
    this.scope = scope;
    this.context = scope.context();
    this.turns = turns;
    this.record =
        new RecordClient<>(
            LockRecord.key(set, number), LockRecord.FORMAT, context, /* urgent= */ false, this);
    this.watch = new BucketWatch(record, scope, this::decideSoon);
    this.retryTimer = context.timer(decideTask);
  }

  RecordKey key() {
    return record.key();
  }

  void add(LockRequest request, ClaimRequest claimRequest) {
    entries.put(request, new Entry(request, claimRequest, responseCount, writeCount));
    decideSoon();
  }

  /**
   * Withdraws a request. Runs {@code done} once its claims are gone and no write can restore them.
   */
  void remove(LockRequest request, Runnable done) {
    withdrawals.add(
        new Withdrawal(requireNonNull(entries.remove(request)).claimRequest().id(), done));
    decideSoon();
  }

  /** Returns the sessions that have the first claims on the keys of a request. */
  List<Holder> holdersOfKeys(LockRequest request) {
    Set<String> keys = new HashSet<>(requireNonNull(entries.get(request)).claimRequest().keys());
    List<Holder> holders = new ArrayList<>();
    for (Claim claim : content.claims()) {
      if (keys.remove(claim.key())) {
        holders.add(claim.holder());
      }
    }
    return holders;
  }

  /**
   * Schedules a decision behind the tasks already queued, so that their changes share one write.
   */
  void decideSoon() {
    if (!isDecisionScheduled) {
      isDecisionScheduled = true;
      context.loop().execute(decideTask);
    }
  }

  void close() {
    isClosed = true;
    record.close();
    retryTimer.set(Timer.NEVER);
    watch.close();
  }

  // ---- Responses from the store

  @Override
  public void recordSeen(long newVersion, Optional<LockRecord> found) {
    responseCount++;
    version = newVersion;
    content = found.orElse(LockRecord.EMPTY);
    inDoubtVersion.ifPresent(this::updateInDoubt);
  }

  @Override
  public void outcomeUnknown(long expectedVersion) {
    isLastOutcomeUnknown = true;
    updateInDoubt(expectedVersion);
  }

  private void updateInDoubt(long expectedVersion) {
    boolean isInDoubt = scope.safety().mayTakeEffect(expectedVersion, version);
    inDoubtVersion = isInDoubt ? OptionalLong.of(expectedVersion) : OptionalLong.empty();
  }

  @Override
  public void unreadable() {
    responseCount++;
  }

  @Override
  public boolean readsAfterHint() {
    return !isClosed && watch.readsAfterHint();
  }

  // ---- Decisions

  @Override
  public void decide() {
    isDecisionScheduled = false;
    if (writeInFlight != null && !record.isWriting()) {
      endWrite(writeInFlight);
    }
    if (!record.isReadable()) {
      endRequestsOfDamagedRecord();
    }
    Optional<OwnSession> session = scope.host().ownSession();
    if (isClosed || session.isEmpty() || !record.isReadable()) {
      confirmWithdrawals(request -> true); // This node can do nothing more about their claims.
      return;
    }
    Optional<Claimant> self = scope.session().claimant();
    if (hasNoPendingWrite()) {
      Set<Long> stored = storedRequests(session.get().holder());
      confirmWithdrawals(request -> !stored.contains(request));
    }
    if (self.isPresent() && !isClosed) {
      applyRules(self.get(), session.get());
    }
  }

  /** Returns true if no write of this node is in flight or in doubt. */
  private boolean hasNoPendingWrite() {
    return !record.isWriting() && inDoubtVersion.isEmpty();
  }

  /**
   * Ends the requests in a damaged bucket. For a request that was added after the last response,
   * reads the record again first, because it may have been repaired.
   */
  private void endRequestsOfDamagedRecord() {
    for (Entry entry : List.copyOf(entries.values())) {
      if (entry.responseCount() < responseCount) {
        entry.request().onBucketDamaged(LockMessages.damaged(key(), scope));
      } else {
        record.read();
      }
    }
  }

  /** Applies the rules, reports each request's position to it, and writes any change. */
  private void applyRules(Claimant self, OwnSession session) {
    Map<Holder, Status> statuses = checkOtherSessions(self);
    Set<Holder> gone = new HashSet<>(statuses.keySet());
    gone.removeIf(holder -> !scope.safety().isGone(statuses.getOrDefault(holder, UNSEEN)));
    List<Entry> currentEntries = List.copyOf(entries.values());
    Set<Long> timedOut =
        currentEntries.stream()
            .filter(entry -> entry.request().hasTimedOut())
            .map(entry -> entry.claimRequest().id())
            .collect(Collectors.toSet());
    Decision decision =
        new LockRules(scope.safety(), content, version, self, gone)
            .decide(currentEntries.stream().map(Entry::claimRequest).toList(), timedOut);
    boolean needsProbe = false;
    for (Entry entry : currentEntries) {
      QueuePosition position = decision.positions().get(entry.claimRequest().id());
      // A report earlier in this loop may have removed or replaced the entry.
      if (position != null && entry.equals(entries.get(entry.request()))) {
        reportPosition(entry, position, statuses, session);
        needsProbe |= position instanceof QueuePosition.Blocked && mayBeStaleFor(entry);
      }
    }
    // If a request has come or gone meanwhile, this decision is outdated and another one is due.
    if (!isDecisionScheduled && !record.isWriting()) {
      writeIfNeeded(decision.next(), needsProbe);
    }
    if (!self.mayClaim() && !entries.isEmpty()) {
      retryTimer.setNoLaterThan(context.now() + context.retryNanos());
    }
    watch.update(
        statuses.keySet(), /* hasRequests= */ !entries.isEmpty(), decision.sessionsAhead());
  }

  /**
   * Returns whether the known record may be older than the request. Reads can be stale, so that is
   * ruled out only by the response to a write that was sent after the request was added. Until
   * then, another node's claim is no reason to refuse the request.
   */
  private boolean mayBeStaleFor(Entry entry) {
    return lastAnsweredWrite <= entry.writeCount();
  }

  /**
   * Returns the status of every other session with a claim, and closes the expired sessions. As
   * with a leader, only the session record can prove that a holder is gone.
   */
  private Map<Holder, Status> checkOtherSessions(Claimant self) {
    Map<Holder, Status> statuses = new LinkedHashMap<>();
    for (Claim claim : content.claims()) {
      if (!claim.holder().equals(self.holder())) {
        statuses.computeIfAbsent(claim.holder(), scope.host()::status);
      }
    }
    statuses.forEach((holder, status) -> {
      if (!scope.safety().isGone(status)) {
        scope.host().closeIfExpired(holder, status);
      }
      if (status instanceof Status.PossiblyLeading orphan && !orphan.renewalPostpones()) {
        // The holder's session record was deleted, so no watch will report its expiry.
        retryTimer.setNoLaterThan(orphan.until());
      }
    });
    return statuses;
  }

  /**
   * Tells a request where it stands. Another session counts as the reason for a wait only once that
   * session is known to be alive. Until then, the request is waiting for the store.
   */
  private void reportPosition(
      Entry entry, QueuePosition position, Map<Holder, Status> statuses, OwnSession session) {
    LockRequest request = entry.request();
    if (!(position instanceof QueuePosition.First) && request.wasFirstIn(number)) {
      request.onClaimLost();
      return;
    }
    switch (position) {
      case QueuePosition.First(long token) ->
          request.onFirstInQueue(number, token, content.lost(), session);
      case QueuePosition.Behind(Set<Holder> holders) -> {
        watch.watchSessions(holders);
        request.onBlocked(
            number, isAnyAlive(holders, statuses) ? WaitReason.QUEUE : WaitReason.STORE);
      }
      case QueuePosition.Blocked(Set<Holder> holders) -> {
        if (hasNoPendingWrite() && !mayBeStaleFor(entry)) {
          watch.watchSessions(holders);
          request.onBlocked(
              number, isAnyAlive(holders, statuses) ? WaitReason.OTHER_REQUEST : WaitReason.STORE);
        }
      }
      case QueuePosition.BehindOwn _ -> request.onBlocked(number, WaitReason.OTHER_REQUEST);
      case QueuePosition.BucketFull _ -> {
        watch.watchSessions(statuses.keySet());
        if (entry.responseCount() == responseCount) {
          record.read(); // What this node saw last may be long out of date.
        }
        boolean isCertain =
            entry.responseCount() < responseCount && !statuses.containsValue(UNSEEN);
        request.onBlocked(number, isCertain ? WaitReason.FULL_BUCKET : WaitReason.STORE);
      }
      case QueuePosition.WritePending _ -> request.onWritePending(number);
    }
  }

  /** Returns whether any holder's session was read and found unexpired, which proves contention. */
  private static boolean isAnyAlive(Set<Holder> holders, Map<Holder, Status> statuses) {
    return holders.stream().map(statuses::get).anyMatch(Status.PossiblyLeading.class::isInstance);
  }

  /** Returns the ids of this session's requests in the record, if a withdrawal needs them. */
  private Set<Long> storedRequests(Holder self) {
    Set<Long> stored = new HashSet<>();
    if (!withdrawals.isEmpty()) {
      content.claims().stream()
          .filter(claim -> claim.holder().equals(self))
          .forEach(claim -> stored.add(claim.request()));
    }
    return stored;
  }

  private void confirmWithdrawals(LongPredicate hasLeft) {
    List<Withdrawal> unconfirmed = withdrawals;
    withdrawals = new ArrayList<>();
    for (Withdrawal withdrawal : unconfirmed) {
      if (hasLeft.test(withdrawal.request())) {
        withdrawal.done().run();
      } else {
        withdrawals.add(withdrawal);
      }
    }
  }

  // ---- Writes

  /**
   * Writes the record if it has changed or a probe is needed. While a write is in doubt, also
   * writes an unchanged record, because a new version keeps the earlier write from taking effect.
   */
  private void writeIfNeeded(LockRecord next, boolean needsProbe) {
    boolean mustCreate = version == 0 && !entries.isEmpty();
    boolean isUnchanged = next.equals(content) && inDoubtVersion.isEmpty() && !mustCreate;
    if (isUnchanged) {
      consecutiveConflicts = 0;
      if (!needsProbe) {
        return;
      }
    }
    // Wait for the backoff after a failure, and for any pause that another node has requested. A
    // probe changes nothing, so it ignores such a pause.
    long sendAt = record.readyAt();
    long turnAt = isUnchanged ? sendAt : turns.readyAt(number, consecutiveConflicts);
    sendAt = turnAt - sendAt > 0 ? turnAt : sendAt;
    if (sendAt - context.now() > 0) {
      retryTimer.set(sendAt);
      return;
    }
    scope
        .window()
        .tryAcquire(decideTask, LockPace.weight(next.claims().size()))
        .ifPresent(slot ->
            send(
                new Write(
                    isUnchanged ? LockRecord.EMPTY : next, slot, /* isProbe= */ isUnchanged)));
  }

  private void send(Write next) {
    writeInFlight = next;
    writeCount++;
    isLastOutcomeUnknown = false;
    record.write(next.isProbe() ? RecordUpdate.NO_VERSION : version, next.content());
  }

  private void endWrite(Write ended) {
    writeInFlight = null;
    scope.window().release(ended.slot());
    if (!isLastOutcomeUnknown) {
      lastAnsweredWrite = writeCount;
      watch.onWriteAnswered();
    }
    if (inDoubtVersion.isEmpty() && !isClosed && !ended.isProbe()) {
      // The write has succeeded if the record now has its content.
      consecutiveConflicts = ended.content().equals(content) ? 0 : consecutiveConflicts + 1;
      turns.onWriteEnded(number, consecutiveConflicts, context.now() - ended.slot().sentAt());
    }
  }
}
