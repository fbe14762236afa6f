package io.primacy.election.core.safety;

import io.primacy.election.LastRecovery;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The premises of the safety argument for locks, in the manual's architecture page. As with {@link
 * Safety}, the simulation replaces each with a wrong one and must detect that. Some parameters are
 * used only by the wrong ones.
 */
public class LockSafety {

  public static final LockSafety CHECKS = new LockSafety();

  /** Whether a lock that has not been released is still held. */
  public boolean isHeld(Lease lease) {
    return lease.holds();
  }

  /** Whether the claims of another session may be removed. An expired one must be closed first. */
  public boolean isGone(Peer.Status status) {
    return status instanceof Peer.Status.Gone;
  }

  /** Whether closing a node ends its locks before it lets others take their keys. */
  public boolean endsLocksBeforeTheSession() {
    return true;
  }

  /** Whether a waiting request starts over when its claims have become void. */
  public boolean startsOver() {
    return true;
  }

  /**
   * The number of a request's next attempt. The claims of an earlier attempt are being removed, and
   * the record may still show them.
   *
   * @param previous the number of its last attempt; 0 if there was none
   */
  public long nextAttempt(long previous, long fresh) {
    return fresh;
  }

  /** The order in which a request waits for its buckets. One order for all prevents deadlocks. */
  public List<Integer> order(Set<Integer> buckets, String owner) {
    return buckets.stream().sorted().toList();
  }

  /** Whether a write with an unknown outcome can still add claims. */
  public boolean mayTakeEffect(long expectedVersion, long seenVersion) {
    return expectedVersion == seenVersion;
  }

  /** Whether the claims of a released lock may be removed. */
  public boolean mayWithdraw(int pins) {
    return pins == 0;
  }

  /**
   * Whether later holders must shut out the generation of a claim that is removed.
   *
   * @param ofThisSession whether the session that removes the claim has also made it
   */
  public boolean isLost(boolean ofThisSession, long generation, long presentGeneration) {
    return !ofThisSession || generation != presentGeneration;
  }

  /**
   * Whether a generation is below every later session of its node, whose incarnation will exceed
   * the present version of the session record.
   */
  public boolean isUsable(long generation, long incarnation, long sessionVersion) {
    return generation == incarnation || generation <= sessionVersion;
  }

  /** The generation up to which the store may have lost claims. */
  public long floor(Optional<LastRecovery> recovery) {
    return recovery.map(LastRecovery::floor).orElse(0L);
  }
}
