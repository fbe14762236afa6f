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
 * One request for a lock, from its first claim until its last claim is removed. Created on any
 * thread, and confined to the event loop afterwards.
 *
 * <p>The keys can lie in several buckets, which are records with a queue of claims for each key,
 * and the lock is granted once the request is first in all of them. The lowest-numbered bucket
 * decides between requests for the same keys. A request with a short wait claims its other buckets
 * only once it is first there, while a request with a long wait claims all buckets at once.
 *
 * <p>A request that must wait in a bucket withdraws from all higher buckets, and later enters them
 * one by one. So it never waits while it has a claim in a higher bucket, and requests cannot
 * deadlock.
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
    /** The request's claims are queued behind those of a session that has not expired. */
    QUEUE,
    /** The request has no claims in the bucket, because another request holds or wants a key. */
    OTHER_REQUEST,
    FULL_BUCKET
  }

  private final LockSet set;
  private final LockScope scope;
  private final CoreContext context;
  private final Map<Integer, List<String>> keysByBucket;
  private final List<Integer> bucketOrder;
  private final String owner;
  private final long requestedAt;
  private final long waitNanos;
  private final long deadline;
  private final Timer timer;
  private final List<LockBucket> entered = new ArrayList<>(); // A prefix of bucketOrder.
  // The token from each bucket in which this request is first.
  private final Map<Integer, Long> tokens = new HashMap<>();
  private final Map<String, Long> lostGenerations = new HashMap<>();
  private final List<Runnable> endCallbacks = new ArrayList<>(1);
  private Phase phase = Phase.NEW;
  private WaitReason waitReason = WaitReason.STORE;
  private boolean isWaitOver;
  private long attempt;
  // The number of buckets that may still contain claims which this request has withdrawn.
  private int pendingWithdrawals;
  private @Nullable Reply reply;
  private @Nullable GrantedLock lock;

  LockRequest(
      LockSet set,
      LockScope scope,
      Map<Integer, List<String>> keysByBucket,
      String owner,
      long waitNanos) {
    this.set = set;
    this.scope = scope;
    this.context = scope.context();
    this.keysByBucket = keysByBucket;
    this.bucketOrder = scope.safety().order(keysByBucket.keySet(), owner);
    this.owner = owner;
    this.requestedAt = context.time().wallMillis();
    this.waitNanos = waitNanos;
    this.deadline = context.now() + waitNanos;
    this.timer = context.timer(this::onTimeout);
  }

  void start(Reply caller) {
    reply = caller;
    set.statistics().onStarted(this);
    isWaitOver = waitNanos == 0;
    timer.set(isWaitOver ? storeDeadline() : deadline);
    newAttempt(Phase.ALL_AT_ONCE);
    if (LockPace.claimsAllAtOnce(context.timing(), waitNanos)) {
      enterMore();
    } else {
      enterNext();
    }
  }

  /** Starts an attempt, whose id marks the claims in all buckets that are entered from now on. */
  private void newAttempt(Phase newPhase) {
    attempt = scope.safety().nextAttempt(attempt, set.nextAttemptId());
    phase = newPhase;
  }

  private void enterMore() {
    do {
      enterNext();
    } while (phase == Phase.ALL_AT_ONCE && entered.size() < bucketOrder.size());
  }

  private LockBucket lastBucket() {
    return entered.get(entered.size() - 1);
  }

  private void enterNext() {
    waitReason = WaitReason.STORE;
    int number = bucketOrder.get(entered.size());
    LockBucket bucket = set.bucket(number);
    entered.add(bucket);
    bucket.add(
        this,
        new ClaimRequest(attempt, requireNonNull(keysByBucket.get(number)), owner, requestedAt));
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

  // ---- Callbacks from the buckets

  boolean wasFirstIn(int bucket) {
    return tokens.containsKey(bucket);
  }

  void onFirstInQueue(int bucket, long token, Map<String, Long> lostInBucket, OwnSession session) {
    if (tokens.putIfAbsent(bucket, token) != null) {
      return;
    }
    lostInBucket.forEach((node, generation) -> lostGenerations.merge(node, generation, Math::max));
    if (tokens.size() == bucketOrder.size()) {
      grant(session);
    } else if (tokens.size() == entered.size()) {
      enterMore();
    } else {
      onWritePending(bucket);
    }
  }

  private void grant(OwnSession session) {
    phase = Phase.GRANTED;
    set.statistics().onGranted(this);
    timer.set(Timer.NEVER);
    Map<String, Long> byKey = new LinkedHashMap<>();
    keysByBucket.forEach(
        (bucket, bucketKeys) -> bucketKeys.forEach(key -> byKey.put(key, tokens.get(bucket))));
    lock =
        new GrantedLock(
            this,
            scope,
            byKey,
            scope.session().holder(session.holder().node(), lostGenerations),
            session);
    reply().grant(lock);
  }

  /** Records why the request must wait in a bucket, and withdraws from all higher buckets. */
  void onBlocked(int bucket, WaitReason reason) {
    int kept = bucketOrder.indexOf(bucket) + 1;
    if (kept < entered.size()) {
      leaveBuckets(kept);
      newAttempt(Phase.IN_ORDER);
    }
    waitReason = reason;
    if (reason == WaitReason.OTHER_REQUEST || reason == WaitReason.FULL_BUCKET) {
      timer.setNoLaterThan(deadline);
    }
  }

  /**
   * Notes that the request waits only for the store in this bucket. Only the last bucket entered
   * can be contended, so only that bucket determines the wait reason.
   */
  void onWritePending(int bucket) {
    if (bucket == bucketOrder.get(entered.size() - 1)) {
      waitReason = WaitReason.STORE;
    }
  }

  /** Handles the deletion or overwriting of a bucket in which this request was first. */
  void onClaimLost() {
    if (lock != null) {
      scope.session().abandonGeneration(lock.holder().generation());
    }
    lose();
  }

  void onBucketDamaged(ElectionException failure) {
    if (holdsKeys()) {
      onClaimLost();
    } else {
      failIfWaiting(failure);
    }
  }

  // ---- Time limits

  /** Returns the caller's deadline plus the time that the store gets to confirm the outcome. */
  private long storeDeadline() {
    return deadline + scope.storeTimeoutNanos();
  }

  private void onTimeout() {
    if (!isWaiting()) {
      reply().refuse(); // The store has not confirmed the withdrawal, which goes on.
    } else if (waitReason == WaitReason.OTHER_REQUEST) {
      refuse();
    } else if (waitReason == WaitReason.FULL_BUCKET) {
      failIfWaiting(LockMessages.full(lastBucket().key()));
    } else if (context.now() - storeDeadline() < 0) {
      isWaitOver = true; // Each bucket now either grants the keys or dequeues the request.
      entered.forEach(LockBucket::decideSoon);
      timer.set(storeDeadline());
    } else if (waitReason == WaitReason.QUEUE) {
      refuse();
    } else {
      failIfWaiting(
          LockMessages.requestNotConfirmed(set.name(), bucketOrder.size(), waitNanos, scope));
    }
  }

  private void refuse() {
    lastBucket().holdersOfKeys(this).forEach(set.deadHolders()::logRefusal);
    // Reply only after the withdrawal, so that a retry is not blocked by this request's claims.
    withdraw(reply()::refuse);
    timer.set(storeDeadline());
  }

  // ---- Ending the request

  /** Handles the loss of the claims: a granted lock ends, and a waiting request starts over. */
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
      lostGenerations.clear();
      newAttempt(Phase.IN_ORDER);
      enterNext();
    }
  }

  void failIfWaiting(ElectionException failure) {
    if (isWaiting()) {
      reply().fail(failure);
      withdraw(() -> {});
    }
  }

  /** Cancels a waiting request. If it was already granted, {@link LockSet} releases the lock. */
  void cancelIfWaiting() {
    if (isWaiting()) {
      cancel();
    }
  }

  /** Cancels the request even if it was granted, for a caller that will never receive the lock. */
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
    endCallbacks.add(done);
    if (phase != Phase.WITHDRAWING) {
      phase = Phase.WITHDRAWING;
      set.statistics().onEnded(this);
      timer.set(Timer.NEVER);
      leaveBuckets(0);
    }
  }

  /** Withdraws from all buckets except the lowest {@code kept} ones. */
  private void leaveBuckets(int kept) {
    List<LockBucket> higher = entered.subList(kept, entered.size());
    pendingWithdrawals += higher.size();
    higher.forEach(bucket -> bucket.remove(this, this::onWithdrawalConfirmed));
    higher.clear();
    bucketOrder.subList(kept, bucketOrder.size()).forEach(tokens::remove);
  }

  private void onWithdrawalConfirmed() {
    if (--pendingWithdrawals == 0 && phase == Phase.WITHDRAWING) {
      phase = Phase.ENDED;
      timer.set(Timer.NEVER);
      endCallbacks.forEach(Runnable::run);
      endCallbacks.clear();
      set.remove(this);
    }
  }

  private Reply reply() {
    return requireNonNull(reply, "the request has not started");
  }
}
