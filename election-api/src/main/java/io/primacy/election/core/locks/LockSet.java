package io.primacy.election.core.locks;

import io.primacy.election.ElectionException;
import io.primacy.election.HeldLock;
import io.primacy.election.Locks;
import io.primacy.election.internal.text.Excerpt;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Lock;

/**
 * Implements {@link Locks} for one named set: creates a {@link LockRequest} for each call, and owns
 * the set's buckets. Confined to the event loop, except where noted.
 */
final class LockSet implements Locks {

  private final String name;
  private final LockScope scope;
  private final LockTurns turns;
  private final LockStatistics statistics;
  private final DeadHolderLog deadHolders;
  private final ThreadLocks threadLocks = new ThreadLocks(this);
  private final Semaphore requestPermits = new Semaphore(MOST_REQUESTS);
  private final Map<Integer, LockBucket> buckets = new TreeMap<>();
  private final Set<LockRequest> requests = new LinkedHashSet<>();
  private long lastAttempt;

  LockSet(String name, LockScope scope) {
    this.name = name;
    this.scope = scope;
    this.turns = new LockTurns(name, scope.context());
    this.statistics = new LockStatistics(name, scope.context()::now);
    this.deadHolders = new DeadHolderLog(name, scope);
  }

  // ---- For all threads

  LockStatistics statistics() {
    return statistics;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Optional<HeldLock> tryLock(Set<String> keys, String owner, Duration wait)
      throws InterruptedException {
    LockRequest request = newRequest(keys, owner, wait);
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    try {
      return submit(request, Runnable::run).toCompletableFuture().get();
    } catch (InterruptedException e) {
      scope.context().loop().execute(request::cancel);
      throw e;
    } catch (ExecutionException e) {
      throw withCallerStackTrace(e);
    }
  }

  /** Wraps the cause of an asynchronous failure in an exception with the caller's stack trace. */
  static ElectionException withCallerStackTrace(Exception wrapper) {
    Throwable cause = wrapper.getCause() == null ? wrapper : wrapper.getCause();
    return new ElectionException(String.valueOf(cause.getMessage()), cause);
  }

  @Override
  public CompletionStage<Optional<HeldLock>> tryLockAsync(
      Set<String> keys, String owner, Duration wait) {
    LockRequest request = newRequest(keys, owner, wait);
    CompletableFuture<Optional<HeldLock>> answer =
        submit(request, scope.context().callbacks()).toCompletableFuture();
    // The caller can complete the returned future first, for example by cancelling it. The lock
    // must then be closed here: it has no time-to-live, and would be held forever.
    CompletableFuture<Optional<HeldLock>> result = new CompletableFuture<>();
    answer.whenComplete((lock, failure) -> {
      if (failure != null) {
        result.completeExceptionally(failure);
      } else if (!result.complete(lock)) {
        lock.ifPresent(HeldLock::close);
      }
    });
    result.whenComplete((lock, _) -> {
      if (!answer.isDone()) {
        scope.context().loop().execute(request::cancelIfWaiting);
      }
    });
    return result;
  }

  @Override
  public Lock asLock(String key) {
    LockLimits.requireValidKey(key);
    return threadLocks.lockFor(key);
  }

  LockRequest newRequest(Set<String> keys, String owner, Duration wait) {
    return new LockRequest(
        this, scope, LockLimits.keysByBucket(keys, owner), owner, LockLimits.waitNanos(wait));
  }

  /**
   * Hands a request to the event loop.
   *
   * @param delivery the executor that completes the result; a direct executor is safe if only a
   *     blocked caller waits for it
   */
  CompletionStage<Optional<HeldLock>> submit(LockRequest request, Executor delivery) {
    Optional<ElectionException> refusal =
        scope.node().rejectionIfEnded().or(this::acquirePermitOrError);
    if (refusal.isPresent()) {
      return CompletableFuture.failedStage(refusal.get());
    }
    return scope.node().callUntilClosed(result -> start(request, new Reply(result, delivery)));
  }

  private Optional<ElectionException> acquirePermitOrError() {
    return requestPermits.tryAcquire()
        ? Optional.empty()
        : Optional.of(
            new ElectionException(
                ("This node already holds or waits for %d locks of '%s', which is the limit. Check"
                        + " that every lock is closed, and limit the concurrent requests.")
                    .formatted(MOST_REQUESTS, name)));
  }

  // ---- For the event loop

  private void start(LockRequest request, Reply reply) {
    Optional<ElectionException> ended = scope.node().rejectionIfEnded();
    if (ended.isPresent()) {
      reply.fail(ended.get());
      return;
    }
    requests.add(request);
    request.start(reply);
    if (scope.host().ownSession().isEmpty()) {
      scope.node().ownSession().ensureOpen();
    }
    turns.follow();
  }

  DeadHolderLog deadHolders() {
    return deadHolders;
  }

  long nextAttemptId() {
    return ++lastAttempt;
  }

  LockBucket bucket(int number) {
    return buckets.computeIfAbsent(number, _ -> new LockBucket(name, number, scope, turns));
  }

  /** Removes a request that has ended and has no claims left. */
  void remove(LockRequest request) {
    if (requests.remove(request)) {
      requestPermits.release();
      if (requests.isEmpty()) {
        scope.onIdle().run();
      }
    }
  }

  boolean isIdle() {
    return requests.isEmpty();
  }

  boolean holdsKeys() {
    return requests.stream().anyMatch(LockRequest::holdsKeys);
  }

  void decideSoon() {
    buckets.values().forEach(LockBucket::decideSoon);
  }

  void restartWaiting() {
    List.copyOf(requests).forEach(LockRequest::restartIfWaiting);
  }

  void sessionLost() {
    List.copyOf(requests).forEach(LockRequest::lose);
    decideSoon();
  }

  void failWaiting(ElectionException failure) {
    List.copyOf(requests).forEach(request -> request.failIfWaiting(failure));
  }

  void endHeldLocks() {
    List.copyOf(requests).forEach(LockRequest::endIfGranted);
  }

  /** Describes the locks that the application has yet to release, if there are any. */
  Optional<String> describeHeldLocks() {
    List<String> keys =
        requests.stream().filter(LockRequest::holdsKeys).flatMap(LockRequest::keys).toList();
    return keys.isEmpty()
        ? Optional.empty()
        : Optional.of("the lock on " + Excerpt.of(String.join(", ", keys)) + " in " + name);
  }

  void close() {
    turns.close();
    buckets.values().forEach(LockBucket::close);
    sessionLost();
  }
}
