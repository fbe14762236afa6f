package io.primacy.election.core.locks;

import static java.util.Objects.requireNonNull;

import io.primacy.election.ElectionException;
import io.primacy.election.core.locks.LockHost.OwnSession;
import io.primacy.election.core.locks.LockRules.ClaimRequest;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.store.CoreContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One request for a lock, from its first claim until the last one is removed. Created on any
 * thread, and confined to the event loop afterwards.
 *
 * <p>Its lowest bucket decides between requests for the same keys. With a short wait, it claims the
 * other buckets only once it is first there; with a long one, it claims all at once. If it must
 * wait in a bucket, it withdraws from all higher ones, and later passes them one by one. So it
 * never waits while it has a claim in a higher bucket, and requests cannot deadlock.
 */
final class LockRequest {

  private enum Phase {
    NEW,
    ALL_AT_ONCE,
    IN_ORDER,
    GRANTED,
    WITHDRAWING,
    ENDED
  }

  /** What a request is waiting for. */
  enum WaitReason {
    STORE,
    /** Its claims are behind those of a session that has not expired. */
    QUEUE,
    /** It has no claims in the bucket, because another request holds or wants a key. */
    OTHER_REQUEST,
    FULL_BUCKET
  }

  private final LockSet set;
  private final LockScope scope;
  private final CoreContext context;
  private final Map<Integer, List<String>> keys; // By bucket.
  private final List<Integer> order;
  private final String owner;
  private final long requestedAt;
  private final long waitNanos;
  private final long deadline;
  private final Timer timer;
  private final List<LockBucket> entered = new ArrayList<>(); // The first ones of the order.
  private final Map<Integer, Long> tokens = new HashMap<>(); // Of the buckets where it is first.
  private final Map<String, Long> lost = new HashMap<>();
  private final List<Runnable> whenEnded = new ArrayList<>(1);
  private Phase phase = Phase.NEW;
  private WaitReason waitReason = WaitReason.STORE;
  private boolean isWaitOver;
  private long attempt;
  private int unconfirmed; // Buckets that may still contain claims which it has withdrawn.
  private @Nullable Reply reply;
  private @Nullable GrantedLock lock;

  LockRequest(
      LockSet set, LockScope scope, Map<Integer, List<String>> keys, String owner, long waitNanos) {
    this.set = set;
    this.scope = scope;
    this.context = scope.context();
    this.keys = keys;
    this.order = scope.safety().order(keys.keySet(), owner);
    this.owner = owner;
    this.requestedAt = context.time().wallMillis();
    this.waitNanos = waitNanos;
    this.deadline = context.now() + waitNanos;
    this.timer = context.timer(this::due);
  }

  void start(Reply caller) {
    reply = caller;
    set.statistics().started(this);
    isWaitOver = waitNanos == 0;
    timer.set(isWaitOver ? limit() : deadline);
    newAttempt(Phase.ALL_AT_ONCE);
    if (LockPace.claimsAllAtOnce(context.timing(), waitNanos)) {
      enterMore();
    } else {
      enterNext();
    }
  }

  /** Applies to the buckets that it enters from now on. */
  private void newAttempt(Phase how) {
    attempt = scope.safety().nextAttempt(attempt, set.unusedAttempt());
    phase = how;
  }

  private void enterMore() {
    do {
      enterNext();
    } while (phase == Phase.ALL_AT_ONCE && entered.size() < order.size());
  }

  private LockBucket lastBucket() {
    return entered.get(entered.size() - 1);
  }

  private void enterNext() {
    waitReason = WaitReason.STORE;
    int number = order.get(entered.size());
    LockBucket bucket = set.bucket(number);
    entered.add(bucket);
    bucket.add(
        this, new ClaimRequest(attempt, requireNonNull(keys.get(number)), owner, requestedAt));
  }

  private boolean isWaiting() {
    return phase == Phase.ALL_AT_ONCE || phase == Phase.IN_ORDER;
  }

  boolean hasTimedOut() {
    return isWaitOver && isWaiting();
  }

  boolean holdsKeys() {
    return phase == Phase.GRANTED;
  }

  // ---- What its buckets report

  boolean wasFirstIn(int bucket) {
    return tokens.containsKey(bucket);
  }

  void onFirstInQueue(int bucket, long token, Map<String, Long> lostThere, OwnSession session) {
    if (tokens.putIfAbsent(bucket, token) != null) {
      return;
    }
    lostThere.forEach((node, generation) -> lost.merge(node, generation, Math::max));
    if (tokens.size() == order.size()) {
      grant(session);
    } else if (tokens.size() == entered.size()) {
      enterMore();
    } else {
      onWritePending(bucket);
    }
  }

  private void grant(OwnSession session) {
    phase = Phase.GRANTED;
    set.statistics().granted(this);
    timer.set(Timer.NEVER);
    Map<String, Long> byKey = new LinkedHashMap<>();
    keys.forEach((bucket, ofBucket) -> ofBucket.forEach(key -> byKey.put(key, tokens.get(bucket))));
    lock =
        new GrantedLock(
            this, scope, byKey, scope.session().holder(session.holder().node(), lost), session);
    reply().grant(lock);
  }

  /** It cannot have the keys of a bucket now. */
  void onBlocked(int bucket, WaitReason found) {
    int kept = order.indexOf(bucket) + 1;
    if (kept < entered.size()) {
      leaveBuckets(kept);
      newAttempt(Phase.IN_ORDER);
    }
    waitReason = found;
    if (found == WaitReason.OTHER_REQUEST || found == WaitReason.FULL_BUCKET) {
      timer.atLatest(deadline);
    }
  }

  /** Nothing but the store holds it up in this bucket. Contention is always in its last one. */
  void onWritePending(int bucket) {
    if (bucket == order.get(entered.size() - 1)) {
      waitReason = WaitReason.STORE;
    }
  }

  /** Somebody has deleted or overwritten a bucket in which it was first. */
  void onClaimLost() {
    if (lock != null) {
      scope.session().giveUp(lock.holder().generation());
    }
    lose();
  }

  void onBucketDamaged(ElectionException why) {
    if (holdsKeys()) {
      onClaimLost();
    } else {
      failIfWaiting(why);
    }
  }

  // ---- Time limits

  private long limit() {
    return deadline + scope.storeLimitNanos();
  }

  private void due() {
    if (!isWaiting()) {
      reply().refuse(); // The store has not confirmed the withdrawal, which goes on.
    } else if (waitReason == WaitReason.OTHER_REQUEST) {
      refuse();
    } else if (waitReason == WaitReason.FULL_BUCKET) {
      failIfWaiting(LockMessages.full(lastBucket().key()));
    } else if (context.now() - limit() < 0) {
      isWaitOver = true; // Its buckets now either grant the keys or take it out of the queue.
      entered.forEach(LockBucket::decideSoon);
      timer.set(limit());
    } else if (waitReason == WaitReason.QUEUE) {
      refuse();
    } else {
      failIfWaiting(LockMessages.requestNotConfirmed(set.name(), order.size(), waitNanos, scope));
    }
  }

  private void refuse() {
    lastBucket().holdersOfKeys(this).forEach(set.deadHolders()::refusedBy);
    // The caller learns of it afterwards, so that it never finds its own claims in the way.
    withdraw(reply()::refuse);
    timer.set(limit());
  }

  // ---- Its end

  /** Its claims are void: a lock is lost, and a waiting request starts over. */
  void lose() {
    if (lock != null) {
      lock.markLost();
      withdraw(() -> {});
    } else {
      restartIfWaiting();
    }
  }

  void restartIfWaiting() {
    if (isWaiting() && scope.safety().startsOver()) {
      leaveBuckets(0);
      lost.clear();
      newAttempt(Phase.IN_ORDER);
      enterNext();
    }
  }

  void failIfWaiting(ElectionException why) {
    if (isWaiting()) {
      reply().fail(why);
      withdraw(() -> {});
    }
  }

  /** The caller has lost interest. If the lock was granted already, its delivery releases it. */
  void cancelIfWaiting() {
    if (isWaiting()) {
      cancel();
    }
  }

  /** The caller was interrupted, and has not received the lock even if it was granted. */
  void cancel() {
    if (lock != null) {
      lock.endUse();
    }
    if (reply != null) {
      withdraw(reply::refuse);
    }
  }

  /**
   * Removes all claims. Idempotent.
   *
   * @param done called when no claim is left, or the session has ended
   */
  void withdraw(Runnable done) {
    if (phase == Phase.ENDED) {
      done.run();
      return;
    }
    whenEnded.add(done);
    if (phase != Phase.WITHDRAWING) {
      phase = Phase.WITHDRAWING;
      set.statistics().ended(this);
      timer.set(Timer.NEVER);
      leaveBuckets(0);
    }
  }

  /** Withdraws from all buckets except so many of the lowest. */
  private void leaveBuckets(int kept) {
    List<LockBucket> higher = entered.subList(kept, entered.size());
    unconfirmed += higher.size();
    higher.forEach(bucket -> bucket.remove(this, this::leftBucket));
    higher.clear();
    order.subList(kept, order.size()).forEach(tokens::remove);
  }

  private void leftBucket() {
    if (--unconfirmed == 0 && phase == Phase.WITHDRAWING) {
      phase = Phase.ENDED;
      timer.set(Timer.NEVER);
      whenEnded.forEach(Runnable::run);
      whenEnded.clear();
      set.remove(this);
    }
  }

  private Reply reply() {
    return requireNonNull(reply, "the request has not started");
  }
}
