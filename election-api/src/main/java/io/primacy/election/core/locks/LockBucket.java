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
 * Makes one bucket in the store agree with the requests of this node, as {@link LockRules} decide.
 * One write is in flight at a time, and the next one contains everything that has changed in the
 * meantime. Confined to the event loop.
 */
final class LockBucket implements RecordClient.Listener<LockRecord> {

  /**
   * A request in this bucket.
   *
   * @param answers how often the store had shown the record when the request came
   * @param writes how many writes had been sent by then
   */
  private record Entry(LockRequest request, ClaimRequest claimRequest, long answers, long writes) {}

  private record Withdrawal(long request, Runnable done) {}

  /**
   * @param isProbe whether it cannot succeed, and is sent only to learn the present record
   */
  private record Write(LockRecord content, WriteWindow.Slot slot, boolean isProbe) {}

  private static final Status UNSEEN = new Status.Unseen();

  private final int number;
  private final LockScope scope;
  private final CoreContext context;
  private final LockTurns turns;
  private final RecordClient<LockRecord> record;
  private final BucketWatch watch;
  private final Runnable decision = this::decide;
  private final Timer retry;
  private final Map<LockRequest, Entry> entries = new LinkedHashMap<>();
  private List<Withdrawal> withdrawals = new ArrayList<>();
  private LockRecord content = LockRecord.EMPTY;
  private long version; // 0 until the store shows another: the first write is also the first read.
  private long answers;
  // Expected by a write without an outcome.
  private OptionalLong inDoubtVersion = OptionalLong.empty();
  private @Nullable Write write;
  private long writes;
  private long lastAnsweredWrite;
  private boolean isOutcomeUnknown; // Of the last write.
  private int conflicts; // In a row.
  private boolean isDue;
  private boolean isClosed;

  LockBucket(String set, int number, LockScope scope, LockTurns turns) {
    this.number = number;
    this.scope = scope;
    this.context = scope.context();
    this.turns = turns;
    this.record =
        new RecordClient<>(LockRecord.key(set, number), LockRecord.FORMAT, context, false, this);
    this.watch = new BucketWatch(record, scope, this::decideSoon);
    this.retry = context.timer(decision);
  }

  RecordKey key() {
    return record.key();
  }

  void add(LockRequest request, ClaimRequest claimRequest) {
    entries.put(request, new Entry(request, claimRequest, answers, writes));
    decideSoon();
  }

  /** Calls back later, when the record has no claim of the request and cannot get one. */
  void remove(LockRequest request, Runnable done) {
    withdrawals.add(
        new Withdrawal(requireNonNull(entries.remove(request)).claimRequest().id(), done));
    decideSoon();
  }

  /** The sessions that have the first claims on the keys of a request. */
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

  /** Decides after the tasks that are waiting already, so that their changes share one write. */
  void decideSoon() {
    if (!isDue) {
      isDue = true;
      context.loop().execute(decision);
    }
  }

  void close() {
    isClosed = true;
    record.close();
    retry.set(Timer.NEVER);
    watch.close();
  }

  // ---- What the store shows

  @Override
  public void recordSeen(long newVersion, Optional<LockRecord> found) {
    answers++;
    version = newVersion;
    content = found.orElse(LockRecord.EMPTY);
    inDoubtVersion.ifPresent(this::updateInDoubt);
  }

  @Override
  public void outcomeUnknown(long expectedVersion) {
    isOutcomeUnknown = true;
    updateInDoubt(expectedVersion);
  }

  private void updateInDoubt(long expectedVersion) {
    boolean isOpen = scope.safety().mayTakeEffect(expectedVersion, version);
    inDoubtVersion = isOpen ? OptionalLong.of(expectedVersion) : OptionalLong.empty();
  }

  @Override
  public void unreadable() {
    answers++;
  }

  @Override
  public boolean readsAfterHint() {
    return !isClosed && watch.readsAfterHint();
  }

  // ---- Decisions

  @Override
  public void decide() {
    isDue = false;
    if (write != null && !record.isWriting()) {
      endWrite(write);
    }
    if (!record.isReadable()) {
      endRequestsOfDamagedRecord();
    }
    Optional<OwnSession> session = scope.host().ownSession();
    if (isClosed || session.isEmpty() || !record.isReadable()) {
      confirmWithdrawals(request -> true); // This node can do nothing more about their claims.
      return;
    }
    Optional<Claimant> me = scope.session().claimant();
    if (isSettled()) {
      Set<Long> stored = storedRequests(session.get().holder());
      confirmWithdrawals(request -> !stored.contains(request));
    }
    if (me.isPresent() && !isClosed) {
      execute(me.get(), session.get());
    }
  }

  /** Whether no write of this node can still change the record. */
  private boolean isSettled() {
    return !record.isWriting() && inDoubtVersion.isEmpty();
  }

  /** A new request first makes it look again, because the record may have been repaired. */
  private void endRequestsOfDamagedRecord() {
    for (Entry entry : List.copyOf(entries.values())) {
      if (entry.answers() < answers) {
        entry.request().onBucketDamaged(LockMessages.damaged(key(), scope));
      } else {
        record.read();
      }
    }
  }

  private void execute(Claimant me, OwnSession session) {
    Map<Holder, Status> statuses = checkOtherSessions(me);
    Set<Holder> gone = new HashSet<>(statuses.keySet());
    gone.removeIf(holder -> !scope.safety().isGone(statuses.getOrDefault(holder, UNSEEN)));
    List<Entry> present = List.copyOf(entries.values());
    Set<Long> timedOut =
        present.stream()
            .filter(entry -> entry.request().hasTimedOut())
            .map(entry -> entry.claimRequest().id())
            .collect(Collectors.toSet());
    Decision next =
        new LockRules(scope.safety(), content, version, me, gone)
            .decide(present.stream().map(Entry::claimRequest).toList(), timedOut);
    boolean needsProbe = false;
    for (Entry entry : present) {
      QueuePosition position = next.positions().get(entry.claimRequest().id());
      if (position != null && entry.equals(entries.get(entry.request()))) {
        report(entry, position, statuses, session);
        needsProbe |= position instanceof QueuePosition.Blocked && mayBeStale(entry);
      }
    }
    // If a request has come or gone meanwhile, this decision is outdated and another one is due.
    if (!isDue && !record.isWriting()) {
      writeIfNeeded(next.next(), needsProbe);
    }
    if (!me.mayClaim() && !entries.isEmpty()) {
      retry.atLatest(context.now() + context.retryNanos());
    }
    watch.update(statuses.keySet(), !entries.isEmpty(), next.sessionsAhead());
  }

  /** A read can be stale, so only the answer to a later write may refuse a request. */
  private boolean mayBeStale(Entry entry) {
    return lastAnsweredWrite <= entry.writes();
  }

  /** The same proof as for a leader: only its session record shows that a holder is gone. */
  private Map<Holder, Status> checkOtherSessions(Claimant me) {
    Map<Holder, Status> statuses = new LinkedHashMap<>();
    for (Claim claim : content.claims()) {
      if (!claim.holder().equals(me.holder())) {
        statuses.computeIfAbsent(claim.holder(), scope.host()::status);
      }
    }
    statuses.forEach(
        (holder, status) -> {
          if (!scope.safety().isGone(status)) {
            scope.host().closeIfExpired(holder, status);
          }
          if (status instanceof Status.PossiblyLeading orphan && !orphan.renewalPostpones()) {
            // Its session record was deleted, so no watch reports the end.
            retry.atLatest(orphan.until());
          }
        });
    return statuses;
  }

  private void report(
      Entry entry, QueuePosition position, Map<Holder, Status> statuses, OwnSession session) {
    LockRequest request = entry.request();
    if (position instanceof QueuePosition.First first) {
      request.onFirstInQueue(number, first.token(), content.lost(), session);
    } else if (request.wasFirstIn(number)) {
      request.onClaimLost();
    } else if (position instanceof QueuePosition.Behind behind) {
      watch.watchSessions(behind.holders());
      request.onBlocked(
          number, anyIsAlive(behind.holders(), statuses) ? WaitReason.QUEUE : WaitReason.STORE);
    } else if (position instanceof QueuePosition.Blocked blocked) {
      if (isSettled() && !mayBeStale(entry)) {
        watch.watchSessions(blocked.holders());
        request.onBlocked(
            number,
            anyIsAlive(blocked.holders(), statuses) ? WaitReason.OTHER_REQUEST : WaitReason.STORE);
      }
    } else if (position instanceof QueuePosition.BehindOwn) {
      request.onBlocked(number, WaitReason.OTHER_REQUEST);
    } else if (position instanceof QueuePosition.BucketFull) {
      watch.watchSessions(statuses.keySet());
      if (entry.answers() == answers) {
        record.read(); // What this node saw last may be long out of date.
      }
      boolean isCertain = entry.answers() < answers && !statuses.containsValue(UNSEEN);
      request.onBlocked(number, isCertain ? WaitReason.FULL_BUCKET : WaitReason.STORE);
    } else {
      request.onWritePending(number);
    }
  }

  /** Report contention only after reading the holder's session and finding it unexpired. */
  private static boolean anyIsAlive(Set<Holder> holders, Map<Holder, Status> statuses) {
    return holders.stream().map(statuses::get).anyMatch(Status.PossiblyLeading.class::isInstance);
  }

  private Set<Long> storedRequests(Holder me) {
    Set<Long> stored = new HashSet<>();
    if (!withdrawals.isEmpty()) {
      content.claims().stream()
          .filter(claim -> claim.holder().equals(me))
          .forEach(claim -> stored.add(claim.request()));
    }
    return stored;
  }

  private void confirmWithdrawals(LongPredicate hasLeft) {
    List<Withdrawal> all = withdrawals;
    withdrawals = new ArrayList<>();
    for (Withdrawal one : all) {
      if (hasLeft.test(one.request())) {
        one.done().run();
      } else {
        withdrawals.add(one);
      }
    }
  }

  // ---- Writes

  /**
   * After an unknown outcome, it writes even if nothing has changed, until it sees another version.
   * Otherwise the earlier write could add claims later, which nobody would remove.
   */
  private void writeIfNeeded(LockRecord next, boolean needsProbe) {
    boolean mustCreate = version == 0 && !entries.isEmpty();
    boolean isUnchanged = next.equals(content) && inDoubtVersion.isEmpty() && !mustCreate;
    if (isUnchanged) {
      conflicts = 0;
      if (!needsProbe) {
        return;
      }
    }
    long ready = record.readyAt();
    long turn = isUnchanged ? ready : turns.readyAt(number, conflicts);
    ready = turn - ready > 0 ? turn : ready;
    if (ready - context.now() > 0) {
      retry.set(ready);
      return;
    }
    scope
        .window()
        .tryAcquire(decision, LockPace.weight(next.claims().size()))
        .ifPresent(
            slot -> send(new Write(isUnchanged ? LockRecord.EMPTY : next, slot, isUnchanged)));
  }

  private void send(Write next) {
    write = next;
    writes++;
    isOutcomeUnknown = false;
    record.write(next.isProbe() ? RecordUpdate.NO_VERSION : version, next.content());
  }

  private void endWrite(Write ended) {
    write = null;
    scope.window().release(ended.slot());
    if (!isOutcomeUnknown) {
      lastAnsweredWrite = writes;
      watch.writeAnswered();
    }
    if (inDoubtVersion.isEmpty() && !isClosed && !ended.isProbe()) {
      conflicts = ended.content().equals(content) ? 0 : conflicts + 1;
      turns.onWriteEnded(number, conflicts, context.now() - ended.slot().sentAt());
    }
  }
}
