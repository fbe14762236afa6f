package io.primacy.election.core.locks;

import static java.util.Objects.requireNonNull;

import io.primacy.election.ElectionException;
import io.primacy.election.core.locks.LockHost.OwnSession;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.rules.LockRules.Wish;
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
 * <p>It first claims its keys in all buckets at once. If it would have to wait, it withdraws them,
 * and passes the buckets one by one in ascending order. So it never waits while it has a claim in a
 * higher bucket, and requests cannot deadlock.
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
  enum Obstacle {
    STORE,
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
  private final long deadline;
  private final Timer timer;
  private final List<LockBucket> entered = new ArrayList<>();
  private final Map<Integer, Long> tokens = new HashMap<>(); // Of the buckets where it is first.
  private final Map<String, Long> lost = new HashMap<>();
  private final List<Runnable> whenEnded = new ArrayList<>(1);
  private Phase phase = Phase.NEW;
  private Obstacle obstacle = Obstacle.STORE;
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
    this.deadline = context.now() + waitNanos;
    this.timer = context.timer(this::due);
  }

  void start(Reply caller) {
    reply = caller;
    set.tally().started(this);
    timer.set(limit());
    begin(order.size() > 1 ? Phase.ALL_AT_ONCE : Phase.IN_ORDER);
  }

  private void begin(Phase how) {
    leaveBuckets();
    attempt = scope.safety().nextAttempt(attempt, set.unusedAttempt());
    phase = how;
    do {
      enterNext();
    } while (how == Phase.ALL_AT_ONCE && entered.size() < order.size());
  }

  private void enterNext() {
    obstacle = Obstacle.STORE;
    int number = order.get(entered.size());
    LockBucket bucket = set.bucket(number);
    entered.add(bucket);
    bucket.add(this, new Wish(attempt, requireNonNull(keys.get(number)), owner, requestedAt));
  }

  private boolean isWaiting() {
    return phase == Phase.ALL_AT_ONCE || phase == Phase.IN_ORDER;
  }

  boolean holdsKeys() {
    return phase == Phase.GRANTED;
  }

  // ---- What its buckets report

  boolean wasFirstIn(int bucket) {
    return tokens.containsKey(bucket);
  }

  void isFirst(int bucket, long token, Map<String, Long> lostThere, OwnSession session) {
    if (tokens.putIfAbsent(bucket, token) != null) {
      return;
    }
    lostThere.forEach((node, generation) -> lost.merge(node, generation, Math::max));
    if (tokens.size() == order.size()) {
      grant(session);
    } else if (phase == Phase.IN_ORDER) {
      enterNext();
    }
  }

  private void grant(OwnSession session) {
    phase = Phase.GRANTED;
    set.tally().granted(this);
    timer.set(Timer.NEVER);
    Map<String, Long> byKey = new LinkedHashMap<>();
    keys.forEach((bucket, ofBucket) -> ofBucket.forEach(key -> byKey.put(key, tokens.get(bucket))));
    lock =
        new GrantedLock(
            this,
            scope,
            byKey,
            scope.session().holder(session.holder().node(), lost),
            session.lease());
    reply().grant(lock);
  }

  /** It cannot have the keys of a bucket now. */
  void mustWait(Obstacle found) {
    if (phase == Phase.ALL_AT_ONCE) {
      begin(Phase.IN_ORDER);
      return;
    }
    obstacle = found;
    if (found != Obstacle.STORE) {
      timer.atLatest(deadline);
    }
  }

  void isUnwritten() {
    obstacle = Obstacle.STORE;
  }

  /** Somebody has deleted or overwritten a bucket in which it was first. */
  void claimVanished() {
    if (lock != null) {
      scope.session().giveUp(lock.holder().generation());
    }
    lose();
  }

  void bucketIsDamaged(ElectionException why) {
    if (holdsKeys()) {
      claimVanished();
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
    } else if (obstacle == Obstacle.OTHER_REQUEST) {
      // The caller learns of it afterwards, so that it never finds its own claims in the way.
      withdraw(reply()::refuse);
      timer.set(limit());
    } else if (obstacle == Obstacle.FULL_BUCKET) {
      failIfWaiting(LockMessages.full(entered.get(entered.size() - 1).key()));
    } else if (context.now() - limit() >= 0) {
      failIfWaiting(
          LockMessages.notConfirmed("a request for a lock of '" + set.name() + "'", scope));
    } else {
      timer.set(limit());
    }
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
      begin(Phase.IN_ORDER);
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
      set.tally().ended(this);
      timer.set(Timer.NEVER);
      leaveBuckets();
    }
  }

  private void leaveBuckets() {
    unconfirmed += entered.size();
    entered.forEach(bucket -> bucket.remove(this, this::leftBucket));
    entered.clear();
    tokens.clear();
    lost.clear();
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
