package io.primacy.election.core.node;

import io.primacy.election.Candidacy.Failback;
import io.primacy.election.Directives;
import io.primacy.election.Timing;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Lease.Moment;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.tck.sim.FaultyMachine;
import io.primacy.election.tck.sim.FaultyStore;
import io.primacy.election.tck.sim.SeededScheduler;
import java.util.Optional;

/**
 * The deliberate defects of one simulated run. The simulations must detect each of them.
 *
 * @param safety the safety checks of the core; the nested classes are wrong variants
 * @param defect a broken assumption about the surroundings of the core
 */
public record Mutations(Safety safety, Defect defect) {

  enum Defect {
    NONE,
    /** All clocks stop while a machine is suspended. */
    CLOCKS_HIDE_SUSPENSIONS,
    STORE_IGNORES_VERSIONS,
    STORE_LOSES_HINTS,
    /** A supervisor closes the session of a process that is still running. */
    SUPERVISOR_CLOSES_TOO_EARLY,
    SUPERVISOR_NEVER_CLOSES
  }

  static final Mutations NONE = of(Safety.CHECKS);

  static Mutations of(Safety safety) {
    return new Mutations(safety, Defect.NONE);
  }

  static Mutations of(Defect defect) {
    return new Mutations(Safety.CHECKS, defect);
  }

  FaultyStore newStore(SeededScheduler scheduler) {
    FaultyStore store = new FaultyStore(scheduler);
    store.faults.ignoresVersions = defect == Defect.STORE_IGNORES_VERSIONS;
    store.faults.hintLoss = defect == Defect.STORE_LOSES_HINTS ? 0.3 : 0;
    return store;
  }

  FaultyMachine newMachine(SeededScheduler scheduler, double rate) {
    FaultyMachine machine = new FaultyMachine(scheduler, rate);
    if (defect == Defect.CLOCKS_HIDE_SUSPENSIONS) {
      machine.hideSuspensions();
    }
    return machine;
  }

  /** A stale read, or the last write of a dead process, counts as a sign of life. */
  static final class DeadIsAlive extends Safety {
    @Override
    public boolean isAliveAfter(int changes) {
      return true;
    }
  }

  /** A supervisor closes whatever session it finds. */
  static final class AnyRunIsDead extends Safety {
    @Override
    public boolean isOfDeadProcess(SessionRecord session, String run) {
      return true;
    }
  }

  /** A missing session record counts as proof that the node is gone. */
  public static final class AbsentIsGone extends Safety {
    @Override
    public boolean isGone(Optional<SessionRecord> slot, long incarnation) {
      return slot.isEmpty() || super.isGone(slot, incarnation);
    }
  }

  /**
   * An earlier incarnation counts as proof that the node is gone, although the read may be stale.
   */
  public static final class EarlierIsGone extends Safety {
    @Override
    public boolean isGone(Optional<SessionRecord> slot, long incarnation) {
      return slot.filter(session -> session.incarnation() < incarnation).isPresent()
          || super.isGone(slot, incarnation);
    }
  }

  /** An open session counts as closed. */
  public static final class OpenIsGone extends Safety {
    @Override
    public boolean isGone(Optional<SessionRecord> slot, long incarnation) {
      return slot.filter(session -> session.incarnation() >= incarnation).isPresent();
    }
  }

  /** The lease counts from when the renewal was confirmed. */
  static final class LeaseFromTheAnswer extends Safety {
    @Override
    public Moment leaseStart(Moment sent, Moment confirmed) {
      return confirmed;
    }
  }

  /** A challenger waits for a part of the lease. */
  static final class Impatient extends Safety {
    @Override
    public long expiresAt(long since, long leaseMillis, Timing timing) {
      return since + (long) (0.85 * leaseMillis * 1_000_000);
    }
  }

  /** A challenger does not wait. */
  public static final class NoPatience extends Safety {
    @Override
    public long expiresAt(long since, long leaseMillis, Timing timing) {
      return since;
    }
  }

  /** A challenger does not allow for clock drift. */
  static final class TrustsClocks extends Safety {
    @Override
    public long expiresAt(long since, long leaseMillis, Timing timing) {
      return since + leaseMillis * 1_000_000;
    }
  }

  /** A challenger waits for its own lease instead of the other's. */
  static final class OwnLeaseForAll extends Safety {
    @Override
    public long expiresAt(long since, long leaseMillis, Timing timing) {
      return super.expiresAt(since, timing.lease().toMillis(), timing);
    }
  }

  /** A challenger waits forever. */
  static final class NeverFences extends Safety {
    @Override
    public long expiresAt(long since, long leaseMillis, Timing timing) {
      return since + 1_000_000 * leaseMillis * 1_000;
    }
  }

  /** The next leader gets the token of the previous one. */
  public static final class TokenReused extends Safety {
    @Override
    public long nextEpoch(ElectionRecord election, long version, long floor) {
      return election.epoch() == 0 ? super.nextEpoch(election, version, floor) : election.epoch();
    }
  }

  /** Tokens start at 1 again in a recreated record. */
  static final class TokenRestarts extends Safety {
    @Override
    public long nextEpoch(ElectionRecord election, long version, long floor) {
      return election.epoch() + 1;
    }
  }

  /** Only the first token of a record follows its version; later ones trust the content. */
  static final class TokenTrustsTheContent extends Safety {
    @Override
    public long nextEpoch(ElectionRecord election, long version, long floor) {
      boolean recreated = election.epoch() == 0 || election.recreationWaitMillis() > 0;
      return super.nextEpoch(election, recreated ? version : 0, floor);
    }
  }

  /** Only the first incarnation of a record follows its version. */
  static final class IncarnationTrustsTheContent extends Safety {
    @Override
    public long nextIncarnation(SessionRecord session, long version) {
      return super.nextIncarnation(session, session.incarnation() == 0 ? version : 0);
    }
  }

  /** A node leads again with an epoch that it has already used or given up. */
  public static final class SpentIsForgotten extends Safety {
    @Override
    public boolean isUnused(long epoch, long spent) {
      return true;
    }
  }

  /** The highest token that a resource has seen is ignored. */
  static final class NoFloor extends Safety {
    @Override
    public boolean isAboveFloor(long epoch, long floor) {
      return true;
    }

    @Override
    public long nextEpoch(ElectionRecord election, long version, long floor) {
      return super.nextEpoch(election, version, 0);
    }
  }

  /** A node leads with a token at or below the floor, although it issues none. */
  public static final class LeadsBelowFloor extends Safety {
    @Override
    public boolean isAboveFloor(long epoch, long floor) {
      return true;
    }
  }

  /** A node issues tokens at or below the floor, although it leads with none. */
  public static final class NamesBelowFloor extends Safety {
    @Override
    public long nextEpoch(ElectionRecord election, long version, long floor) {
      return super.nextEpoch(election, version, 0);
    }
  }

  /** A pause is ignored. */
  static final class NoPause extends Safety {
    @Override
    public boolean isInForce(long left) {
      return false;
    }
  }

  /** A restarted process leads during a pause. */
  static final class AnyProcessResumes extends Safety {
    @Override
    public boolean isOfThisProcess(long incarnation, long unbrokenSince) {
      return true;
    }
  }

  /** A drained node still leads. */
  static final class NoDrain extends Safety {
    @Override
    public boolean isDrained(Directives directives, String node) {
      return false;
    }
  }

  /** A leader fails back without waiting for the hold-off. */
  static final class NoHoldOff extends Safety {
    @Override
    public long failbackAllowedAt(long since, Failback failback) {
      return since;
    }
  }

  /** A leader never fails back. */
  static final class NoGivingWay extends Safety {
    @Override
    public long failbackAllowedAt(long since, Failback failback) {
      return since + 1_000 * failback.holdOff().toNanos();
    }
  }

  /** A shorter lease is written at once, although this process may rely on a longer one. */
  public static final class ShortensAtOnce extends Safety {
    @Override
    public long leaseMillis(long wantedMillis, long promisedNanos) {
      return wantedMillis;
    }
  }

  /** A confirmed renewal counts for the longest lease, whatever it contains. */
  public static final class LongestLeaseCounts extends Safety {
    @Override
    public long confirmedMillis(SessionRecord confirmed, long longestMillis, long latestMillis) {
      return longestMillis;
    }
  }

  /** A confirmed renewal counts for the lease of the latest one, which may never take effect. */
  public static final class LatestLeaseCounts extends Safety {
    @Override
    public long confirmedMillis(SessionRecord confirmed, long longestMillis, long latestMillis) {
      return latestMillis;
    }
  }

  /** The election record contains the present lease, which can become longer. */
  static final class RecordsPresentLease extends Safety {
    @Override
    public long recordedMillis(long longestMillis, long latestMillis) {
      return latestMillis;
    }
  }
}
