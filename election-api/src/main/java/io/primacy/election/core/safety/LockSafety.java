package io.primacy.election.core.safety;

import io.primacy.election.LastRecovery;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The checks that the safety proof for locks in docs/internals/proofs.md relies on. As with {@link
 * Safety}, the simulation tests override each check with a faulty mutant and must detect the fault.
 * That is why some methods are trivial, or have parameters that only mutants use.
 *
 * <p>Keys are hashed into <em>buckets</em>, each of which is one record. A lock request queues for
 * a key by adding a <em>claim</em> to the key's bucket. A claim carries its node's
 * <em>generation</em>, a number that starts at the session's incarnation, and by which the database
 * fence rejects former holders.
 */
public class LockSafety {

  public static final LockSafety CHECKS = new LockSafety();

  /** Returns whether a lock that has not been released is still held. */
  public boolean isHeld(Lease lease) {
    return lease.holds();
  }

  /**
   * Returns whether the claims of another session may be removed. A session that has merely expired
   * must be closed first.
   */
  public boolean isGone(Peer.Status status) {
    return status instanceof Peer.Status.Gone;
  }

  /**
   * Returns whether a closing node keeps its session until all its locks have ended and are
   * released.
   */
  public boolean keepsSessionForHeldLocks() {
    return true;
  }

  /** Returns whether a waiting request starts over when its claims have become void. */
  public boolean startsOver() {
    return true;
  }

  /**
   * Returns the number of a request's next attempt. The number must be unused, because the record
   * may still show the claims of an earlier attempt while they are being removed.
   *
   * @param previous the number of its last attempt; 0 if there was none
   */
  public long nextAttempt(long previous, long unused) {
    return unused;
  }

  /**
   * Returns the order in which a request waits for its buckets. All requests use the same order,
   * which prevents deadlocks.
   */
  public List<Integer> order(Set<Integer> buckets, String owner) {
    return buckets.stream().sorted().toList();
  }

  /** Returns whether a write with an unknown outcome can still add claims. */
  public boolean mayTakeEffect(long expectedVersion, long seenVersion) {
    return expectedVersion == seenVersion;
  }

  /**
   * Returns whether the claims of a released lock may be removed.
   *
   * @param pins the number of transactions that still use the lock
   */
  public boolean mayWithdraw(int pins) {
    return pins == 0;
  }

  /**
   * Returns whether later holders must fence off the generation of a claim that is removed.
   *
   * @param madeByThisSession whether the session that removes the claim has also made it
   */
  public boolean isLost(boolean madeByThisSession, long generation, long currentGeneration) {
    return !madeByThisSession || generation != currentGeneration;
  }

  /**
   * Returns whether a node may use a generation. The generation must be below the incarnation of
   * every later session, and those incarnations will exceed the current version of the session
   * record.
   */
  public boolean isUsable(long generation, long incarnation, long sessionVersion) {
    return generation == incarnation || generation <= sessionVersion;
  }

  /** Returns the generation up to which the store may have lost claims. */
  public long floor(Optional<LastRecovery> recovery) {
    return recovery.map(LastRecovery::floor).orElse(0L);
  }
}
