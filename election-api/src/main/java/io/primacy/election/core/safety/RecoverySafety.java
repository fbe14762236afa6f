package io.primacy.election.core.safety;

import io.primacy.election.Timing;
import io.primacy.election.core.record.RecoveryProgress;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.spi.StoreRecovery.Findings;
import io.primacy.election.spi.StoreRecovery.Policy;
import io.primacy.election.spi.StoreRecovery.Servers;
import io.primacy.election.spi.StoreRecovery.VersionClock;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The checks that make it safe to recover a store that may have lost writes, as
 * docs/internals/proofs.md explains. As with {@link Safety}, the simulation tests override each
 * check with a faulty mutant and must detect the fault.
 *
 * <p>A recovery first needs <em>evidence</em> that no previous database server still confirms
 * renewals, for example because every process has <em>checked in</em> on the new server. It then
 * waits for the old leases to expire, and <em>raises</em> the version of every record above a
 * <em>floor</em>, which exceeds all lost versions and tokens.
 */
public class RecoverySafety {

  public static final RecoverySafety CHECKS = new RecoverySafety();

  /** The margin above a known version, as a time span on the {@link VersionClock}. */
  private static final long GAP_MILLIS = 1000;

  /** Returns whether another server could be confirming leases right now. */
  public boolean hasOtherPrimary(Servers servers) {
    return !servers.writable().isEmpty();
  }

  /**
   * Returns whether the stored progress of a recovery belongs to this server. A replica can hold
   * the progress of its primary, which may have finished since and granted tokens.
   */
  public boolean isOf(RecoveryProgress progress, Servers servers) {
    return progress.server().equals(servers.id());
  }

  /**
   * Returns whether the stored progress accounts for everything that this process has seen.
   * Otherwise, elections may have continued elsewhere since, so the recorded check-ins and evidence
   * are outdated. If that happened on a server that the progress already names, a jump in the
   * versions reveals it.
   *
   * @param stored the highest version in the records
   */
  public boolean isCurrent(RecoveryProgress progress, Findings findings, long stored) {
    long expected =
        aboveRemembered(Math.max(stored, progress.rememberedVersion()), findings.clock());
    return progress
            .previousServers()
            .containsAll(RecoveryProgress.storedNames(findings.servers().previous()))
        && findings.remembered() <= expected;
  }

  /**
   * Returns whether all previous servers are known to be read-only, and so cannot confirm renewals.
   * An unreachable server does not count as read-only.
   */
  public boolean areReadOnly(Set<String> previous, Servers servers) {
    return servers.readOnly().containsAll(previous);
  }

  /** Returns whether the process of a session has stopped using the previous servers. */
  public boolean hasLeft(SessionRecord session, RecoveryProgress progress) {
    return !session.open() || session.hasCheckedIn(progress.id());
  }

  /**
   * Returns how long to wait after the evidence was read, which is as long as a lease from a
   * previous server can still be valid.
   */
  public Duration waitFor(long longestLeaseMillis, Timing timing) {
    return timing.patience(Duration.ofMillis(longestLeaseMillis));
  }

  /**
   * Returns a number above every value that a stored counter can have reached in the lost writes.
   * Counters rise more slowly than the clock, so a counter's lead over the clock cannot have grown.
   *
   * @param storedAt the time of the last write that the store still has
   */
  public long above(long stored, long storedAt, VersionClock clock) {
    long ahead = Math.max(0, stored - clock.versionAt(storedAt));
    long byClock = clock.versionAt(clock.now().toEpochMilli()) + ahead;
    return Math.max(byClock, aboveRemembered(stored, clock));
  }

  /**
   * Returns a number above a version that a process has seen, and above the writes just after it.
   */
  public long aboveRemembered(long remembered, VersionClock clock) {
    return remembered + GAP_MILLIS * clock.versionsPerMilli();
  }

  /**
   * Returns whether a record has been raised, so that no version from the lost writes can be
   * reused.
   */
  public boolean isRaised(long version, long floor) {
    return version > floor;
  }

  // ---- Raising the versions without a full recovery

  /** Returns whether a promoted synchronous standby may be used without an operator. */
  public boolean trustsPromotion(Policy policy) {
    return policy != Policy.MANUAL;
  }

  /**
   * Returns the counter from which the floor of a raise is derived. A raise does not change epochs,
   * so the floor must also cover an epoch that {@code raiseAbove} has lifted above its record's
   * version.
   */
  public long highestCounter(long version, long epoch) {
    return Math.max(version, epoch);
  }

  /** Returns whether a raise jumped over a version, which therefore belongs to a lost write. */
  public boolean wasSkipped(long remembered, long beforeRaise, long floor) {
    return beforeRaise < remembered && remembered <= floor;
  }

  // ---- Jobs after a recovery

  /**
   * Returns whether an operator or any process, even one without an open session, knows of a lost
   * write.
   */
  public boolean isLossKnown(RecoveryProgress progress) {
    return progress.hasLoss();
  }

  /**
   * Returns whether a process has reported that the store still has every write that the process
   * remembers. A plain check-in does not imply this.
   */
  public boolean missesNothing(SessionRecord session, RecoveryProgress progress) {
    return session.missesNothing(progress.id());
  }

  /**
   * Returns whether an election's leader, which would have run its jobs, has an open session, and
   * is therefore among the processes that report lost writes.
   *
   * @param leaderSession the session in which the recorded leader leads, if there is one
   */
  public boolean hasLeaderAsWitness(Optional<SessionRecord> leaderSession) {
    return leaderSession.filter(SessionRecord::open).isPresent();
  }

  /**
   * Returns the time up to which it is unknown whether jobs have run, after a recovery that has
   * lost nothing. Only the uncertainty from an earlier recovery remains.
   */
  public long remainingUncertainty(long earlierUntil) {
    return earlierUntil;
  }
}
