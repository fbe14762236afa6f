package io.primacy.election;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;

/**
 * Exclusive locks on any keys, shared by all nodes that use the same name. See {@link
 * Elections#locks}. Thread-safe.
 *
 * <pre>{@code
 * Locks accounts = elections.locks("accounts");
 * try (HeldLock lock =
 *     accounts.tryLock(Set.of("alice"), "payment-17", Duration.ofSeconds(5)).orElseThrow()) {
 *   ledger.debit("alice", 100, lock.token("alice"));
 * }
 * }</pre>
 *
 * <p>A lock lasts until it is released, or until its node loses its session. It belongs to no
 * thread and is not reentrant: a second request for the same key waits, even in the same process.
 * Requests never deadlock over their keys, and if several ask for the same free keys, one of them
 * wins. Nodes that wait for a key take turns, and each node serves its own requests in order.
 *
 * <p>A process can freeze while it holds a lock, and resume after another node has taken it. Only
 * the resource can reject its writes then: use {@code LockFence} of {@code fence-jdbc}, or send the
 * {@linkplain HeldLock#token token} with each write.
 */
public interface Locks {

  /** The maximum {@linkplain String#length length} of a key, and of an owner. */
  int LONGEST_TEXT = 200;

  /** The maximum number of keys in one request. */
  int MOST_KEYS = 1_000;

  /** The maximum number of requests that one node can hold or wait for in one set of locks. */
  int MOST_REQUESTS = 20_000;

  String name();

  /**
   * Locks all keys or none.
   *
   * @param keys the keys to lock, which can be any strings
   * @param owner tells operators who holds the keys, for example the id of a payment
   * @param wait how long to wait for other holders; can be zero. The store gets two more call
   *     timeouts to answer
   * @return the lock, which the caller must close; empty if another request held or wanted one of
   *     the keys until the end of the wait
   * @throws IllegalArgumentException if there is no key, the wait is negative, or {@link
   *     #LONGEST_TEXT} or {@link #MOST_KEYS} is exceeded
   * @throws ElectionException if the store does not answer, the set has no room for the request, or
   *     the elections are closed. No key is locked then
   * @throws InterruptedException if the thread is interrupted; the request is withdrawn
   */
  Optional<HeldLock> tryLock(Set<String> keys, String owner, Duration wait)
      throws InterruptedException;

  /**
   * Like {@link #tryLock}, without blocking. The stage completes on a thread for user code.
   *
   * <p>If you complete its {@code toCompletableFuture()} first, as {@code cancel} and {@code
   * orTimeout} do, the request is withdrawn. Cancelling a dependent stage, or giving up in {@code
   * get}, does not withdraw it: you must still close the lock that it delivers.
   */
  CompletionStage<Optional<HeldLock>> tryLockAsync(Set<String> keys, String owner, Duration wait);

  /**
   * Returns one key as a {@link Lock}, for code that expects one. It is reentrant and belongs to a
   * thread. It has no token and no conditions, so it cannot be fenced.
   *
   * <p>{@code unlock} waits for the store, and throws {@link IllegalMonitorStateException} if the
   * lock was lost in the meantime. The other methods can throw {@link ElectionException}.
   */
  Lock asLock(String key);
}
