package io.primacy.election;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * A lock on one or more keys, which this process holds until it releases the lock or loses its
 * session. Thread-safe.
 */
public interface HeldLock extends AutoCloseable {

  /** Why a lock has ended. */
  enum End {
    RELEASED,
    /**
     * The node has lost its session or was closed, the lock's record was deleted or damaged, or a
     * {@link Pin} was abandoned. Another node may hold the keys by now.
     */
    LOST
  }

  /**
   * Holds back the release of a lock while a transaction is under way. Only the first call of
   * either method counts.
   */
  interface Pin extends AutoCloseable {

    /**
     * Reports that the transaction may still commit, for example because its connection broke
     * during the commit. The lock is lost, and the next holder finds this holder's {@linkplain
     * LockHolder#generation generation} among the {@linkplain LockHolder#lost lost} generations.
     */
    void abandon();

    /** Reports that the transaction has certainly ended. */
    @Override
    void close();
  }

  Set<String> keys();

  /** Returns whether the lock is still held. Needs no I/O. Never true again after it was false. */
  boolean isHeld();

  /**
   * Returns the fencing token of one key. It is larger than the tokens of all earlier holders of
   * that key.
   *
   * @throws IllegalArgumentException if the key is not part of this lock
   */
  FencingToken token(String key);

  /** Completes on a thread for user code when the lock has ended. Never fails. */
  CompletionStage<End> ended();

  /**
   * Ends the lock at once. Idempotent.
   *
   * @return completes on a thread for user code when the store has recorded the release, or the
   *     session has ended. Does not wait while the lock is {@linkplain #pin pinned}. Fails with
   *     {@link ElectionException} if the store has not confirmed within two call timeouts; the node
   *     keeps trying
   */
  CompletionStage<Void> release();

  /** Releases the lock without waiting for the store. */
  @Override
  void close();

  /**
   * Returns what a fence needs to know: who holds this lock, and which former holders it must shut
   * out.
   */
  LockHolder holder();

  /**
   * Pins the lock on behalf of a fence. This keeps other requests from getting the keys after a
   * release, until the pin is closed. A pin does not prevent the loss of the lock.
   *
   * @return the pin, or empty if the lock has ended
   */
  Optional<Pin> pin();
}
