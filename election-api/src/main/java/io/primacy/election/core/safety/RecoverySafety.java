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
 * The premises of the safety argument for a recovery, in docs/internals/architecture.md. As with
 * {@link Safety}, the simulation replaces each with a wrong one and must detect that.
 */
public class RecoverySafety {

  public static final RecoverySafety CHECKS = new RecoverySafety();

  private static final long GAP_MILLIS = 1000;

  /** Whether another server could be confirming leases right now. */
  public boolean hasOtherPrimary(Servers servers) {
    return !servers.writable().isEmpty();
  }

  /**
   * Whether stored progress is that of this server. A replica can hold the progress of its primary,
   * which may have finished since and granted tokens.
   */
  public boolean isOf(RecoveryProgress progress, Servers servers) {
    return progress.server().equals(servers.id());
  }

  /**
   * Whether stored progress accounts for everything that this process has seen. Otherwise,
   * elections may have continued elsewhere since, and its check-ins and its evidence are outdated.
   * If that happened on a server that the progress already names, a jump in the versions reveals
   * it.
   *
   * @param stored the highest version in the records
   */
  public boolean isCurrent(RecoveryProgress progress, Findings found, long stored) {
    long expected = aboveRemembered(Math.max(stored, progress.remembered()), found.clock());
    return progress.previous().containsAll(RecoveryProgress.storedNames(found.servers().previous()))
        && found.remembered() <= expected;
  }

  /** Whether no previous server confirms leases. One that cannot be reached proves nothing. */
  public boolean areReadOnly(Set<String> previous, Servers servers) {
    return servers.readOnly().containsAll(previous);
  }

  /** Whether the process of a session has stopped using the previous servers. */
  public boolean hasLeft(SessionRecord session, RecoveryProgress progress) {
    return !session.open() || session.hasCheckedIn(progress.id());
  }

  /** How long after the evidence a lease from a previous server can still be valid. */
  public Duration waitFor(long longestLeaseMillis, Timing timing) {
    return timing.patience(Duration.ofMillis(longestLeaseMillis));
  }

  /**
   * A number above everything that a stored counter can have reached in the lost writes. Counters
   * rise more slowly than the clock, so one that was ahead of it is now no further ahead.
   *
   * @param storedAt the time of the last write that the store still has
   */
  public long above(long stored, long storedAt, VersionClock clock) {
    long ahead = Math.max(0, stored - clock.versionAt(storedAt));
    long byClock = clock.versionAt(clock.now().toEpochMilli()) + ahead;
    return Math.max(byClock, aboveRemembered(stored, clock));
  }

  /** A number above a version that a process has seen, and above the writes just after it. */
  public long aboveRemembered(long remembered, VersionClock clock) {
    return remembered + GAP_MILLIS * clock.versionsPerMilli();
  }

  /** Whether a record has been raised, so that no version from the lost writes can be reused. */
  public boolean isRaised(long version, long floor) {
    return version > floor;
  }

  // ---- A raise without a recovery

  /** Whether a promoted server may be used without an operator if commits waited for a standby. */
  public boolean trustsPromotion(Policy policy) {
    return policy != Policy.MANUAL;
  }

  /**
   * The counter from which the floor of a raise is derived. A raise leaves epochs as they are, so
   * the versions must overtake one that {@code raiseAbove} has lifted.
   */
  public long highestCounter(long version, long epoch) {
    return Math.max(version, epoch);
  }

  /** Whether a raise jumped over a version, which therefore belongs to a lost write. */
  public boolean wasSkipped(long remembered, long beforeRaise, long floor) {
    return beforeRaise < remembered && remembered <= floor;
  }

  // ---- Jobs after a recovery

  /** Whether any process, with or without an open session, or an operator knows of a lost write. */
  public boolean isLossKnown(RecoveryProgress progress) {
    return progress.hasLoss();
  }

  /** Whether a process has said that it misses no write. A plain check-in does not say that. */
  public boolean missesNothing(SessionRecord session, RecoveryProgress progress) {
    return session.missesNothing(progress.id());
  }

  /**
   * Whether the process that would have run the jobs of an election is among those that report.
   *
   * @param ofLeader the session in which the recorded leader leads, if there is one
   */
  public boolean hasLeaderAsWitness(Optional<SessionRecord> ofLeader) {
    return ofLeader.filter(SessionRecord::open).isPresent();
  }

  /** Until when runs are uncertain after a recovery that has lost nothing. */
  public long remainingUncertainty(long earlierUntil) {
    return earlierUntil;
  }
}
