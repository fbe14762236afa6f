package io.primacy.election.core.safety;

import io.primacy.election.Candidacy.Failback;
import io.primacy.election.Directives;
import io.primacy.election.Timing;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Lease.Moment;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/**
 * The checks that the safety proof in docs/internals/architecture.md relies on, and those that
 * enforce what operators decide. With a wrong result, two nodes can lead, or a node can ignore what
 * an operator has decided. The simulation tests override each check with a faulty mutant and must
 * detect the fault. That is why some methods are trivial, or have parameters that only mutants use.
 *
 * <p>The proof also relies on the {@link Lease}.
 */
public class Safety {

  public static final Safety CHECKS = new Safety();

  private static final long NANOS_PER_MILLI = 1_000_000;

  /** Returns the checks for the recovery of a store that may have lost writes. */
  public RecoverySafety recovery() {
    return RecoverySafety.CHECKS;
  }

  /** Returns the checks for locks. */
  public LockSafety locks() {
    return LockSafety.CHECKS;
  }

  /** Returns the checks for a move to another store. */
  public MoveSafety move() {
    return MoveSafety.CHECKS;
  }

  /**
   * Returns whether a session record proves that an incarnation of its node is gone. A record that
   * is absent, or shows an earlier incarnation, may be a stale read. A record that was deleted and
   * created again proves nothing about the incarnations before its first one.
   */
  public boolean isGone(Optional<SessionRecord> session, long incarnation) {
    return session
        .filter(found -> found.firstIncarnation() <= incarnation)
        .filter(found ->
            found.incarnation() > incarnation
                || (found.incarnation() == incarnation && !found.open()))
        .isPresent();
  }

  /**
   * Returns when another node may close a session record that has not changed since it was first
   * seen.
   */
  public long expiresAt(long firstSeen, long leaseMillis, Timing timing) {
    return firstSeen + timing.patience(Duration.ofMillis(leaseMillis)).toNanos();
  }

  /**
   * Returns whether two scans show the same write of a session. A server that has lost writes can
   * reuse a version, so the values are compared too: no process writes the same value twice.
   */
  public boolean isSameWrite(StoredRecord earlier, StoredRecord later) {
    return earlier.version() == later.version() && Arrays.equals(earlier.value(), later.value());
  }

  /**
   * Returns whether the owner of a session can be relied on to close the expired sessions that
   * {@code Sweep} assigns to it, so that this node need not watch them.
   */
  public boolean sweepsOnwards(SessionRecord session, boolean wasSeenRenewed) {
    return session.sweeps() && wasSeenRenewed;
  }

  /** Returns whether an open session belongs to a process that is known to be dead. */
  public boolean isOfDeadProcess(SessionRecord session, String deadRunId) {
    return session.run().equals(deadRunId);
  }

  /**
   * Returns whether this number of changes to its session record proves that a process is alive
   * although it was reported dead.
   */
  public boolean isAliveAfter(int changes) {
    return changes > 1; // The last write of a dead process can take effect late, once.
  }

  /**
   * Returns the moment from which a confirmed renewal extends the lease. This is when it was sent,
   * because other nodes may see the write and start counting before the confirmation arrives.
   */
  public Moment leaseStart(Moment sent, Moment confirmed) {
    return sent;
  }

  /**
   * Returns the lease to write into the session record. It ends no earlier than the lease in any
   * earlier write of this process: this process may rely on one of them, and other nodes see only
   * the last one.
   *
   * @param wantedMillis the lease that suits this node now
   * @param promisedNanos the time until the last lease that an earlier write promised ends; not
   *     positive if there is none
   */
  public long leaseMillis(long wantedMillis, long promisedNanos) {
    return Math.max(wantedMillis, -Math.floorDiv(-promisedNanos, NANOS_PER_MILLI)); // Rounded up.
  }

  /**
   * Returns how long a confirmed renewal is valid. Nothing else extends a leadership.
   *
   * @param longestMillis the longest lease of this process
   * @param latestMillis the lease in the latest renewal, which may not be confirmed yet
   */
  public long confirmedMillis(SessionRecord confirmed, long longestMillis, long latestMillis) {
    return confirmed.leaseMillis();
  }

  /**
   * Returns the lease to write into an election record. This is the longest lease of this process,
   * because the election record is not updated when the lease adapts.
   */
  public long recordedMillis(long longestMillis, long latestMillis) {
    return longestMillis;
  }

  /** Returns whether an epoch is above all epochs that this process has led or given up. */
  public boolean isUnused(long epoch, long highestUsed) {
    return epoch > highestUsed;
  }

  /** Returns whether an epoch is above the highest fencing token that a resource has seen. */
  public boolean isAboveFloor(long epoch, long floor) {
    return epoch > floor;
  }

  /** Returns whether an operator's pause with this many nanoseconds left is in force. */
  public boolean isInForce(long remainingNanos) {
    return remainingNanos > 0;
  }

  /**
   * Returns whether a leadership belonged to this process, and no operator has fenced the process
   * since. Only then may it lead again during a pause.
   */
  public boolean isOfThisProcess(long incarnation, long minOwnIncarnation) {
    return incarnation >= minOwnIncarnation;
  }

  /** Returns whether an operator has drained a node, so that it must not lead. */
  public boolean isDrained(Directives directives, String node) {
    return directives.isDrained(node);
  }

  /**
   * Returns when a leader may fail back to a better candidate that it first saw at the given time.
   */
  public long failbackAllowedAt(long since, Failback failback) {
    return since + failback.holdOff().toNanos();
  }

  /**
   * Returns the fencing token of the next leadership. No epoch exceeds the version of the write
   * that set it, so the version is at least every earlier token, even if somebody has deleted the
   * record or written back an old copy. Only {@code floor}, the highest token from an earlier
   * store, can lift an epoch above the version.
   */
  public long nextEpoch(ElectionRecord record, long version, long floor) {
    return 1 + Math.max(Math.max(record.epoch(), version), floor);
  }

  /**
   * Returns the incarnation of the next session, which is derived from the version as in {@link
   * #nextEpoch}. If an incarnation were used twice, a process could find itself in an old election
   * record, and lead with its token.
   */
  public long nextIncarnation(SessionRecord session, long version) {
    return 1 + Math.max(session.incarnation(), version);
  }
}
