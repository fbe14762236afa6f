package io.primacy.election.core.node;

import io.primacy.election.Candidacy.Failback;
import io.primacy.election.Directives;
import io.primacy.election.Timing;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.rules.Lease.Moment;
import io.primacy.election.core.rules.Safety;
import io.primacy.election.tck.sim.FaultyMachine;
import io.primacy.election.tck.sim.FaultyStore;
import io.primacy.election.tck.sim.SeededScheduler;
import java.util.Optional;

/**
 * What is wrong with a simulated world on purpose. The simulation must notice each of these.
 *
 * @param safety the safety checks of the core
 * @param wallStandsStill the wall clock stands still while a machine is suspended
 * @param versionsIgnored now and then the store writes whatever version was expected
 * @param hintsLost now and then the store forgets a hint
 * @param supervisors how they work
 */
public record Mutations(
    Safety safety,
    boolean wallStandsStill,
    boolean versionsIgnored,
    boolean hintsLost,
    SimulatedSupervisor.Manner supervisors) {

  static final Mutations NONE = of(Safety.CHECKS);

  static Mutations of(Safety safety) {
    return new Mutations(safety, false, false, false);
  }

  static Mutations of(SimulatedSupervisor.Manner supervisors) {
    return new Mutations(Safety.CHECKS, false, false, false, supervisors);
  }

  /** With supervisors as they should be. */
  Mutations(Safety safety, boolean wallStandsStill, boolean versionsIgnored, boolean hintsLost) {
    this(safety, wallStandsStill, versionsIgnored, hintsLost, SimulatedSupervisor.Manner.SOUND);
  }

  FaultyStore newStore(SeededScheduler scheduler) {
    FaultyStore store = new FaultyStore(scheduler);
    store.faults.ignoresVersions = versionsIgnored;
    store.faults.losesHints = hintsLost;
    return store;
  }

  FaultyMachine newMachine(SeededScheduler scheduler, double rate) {
    FaultyMachine machine = new FaultyMachine(scheduler, rate);
    if (wallStandsStill) {
      machine.hideSuspensions();
    }
    return machine;
  }

  /** A stale read, or the last write of the dead, is taken for life. */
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

  /** A slot that is not there is taken for one whose node is gone. */
  public static final class AbsentIsGone extends Safety {
    @Override
    public boolean isGone(Optional<SessionRecord> slot, long incarnation) {
      return slot.isEmpty() || super.isGone(slot, incarnation);
    }
  }

  /** An earlier incarnation, which may be a stale read, is taken for proof. */
  public static final class EarlierIsGone extends Safety {
    @Override
    public boolean isGone(Optional<SessionRecord> slot, long incarnation) {
      return slot.filter(session -> session.incarnation() < incarnation).isPresent()
          || super.isGone(slot, incarnation);
    }
  }

  /** A session that is open is taken for closed. */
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

  /** A challenger waits for the lease, and trusts the clocks. */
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

  /** A challenger waits for ever. */
  static final class NeverFences extends Safety {
    @Override
    public long expiresAt(long since, long leaseMillis, Timing timing) {
      return since + 1_000_000 * leaseMillis * 1_000;
    }
  }

  /** The next leader gets the token of the last. */
  public static final class TokenReused extends Safety {
    @Override
    public long nextEpoch(ElectionRecord election, long version, long floor) {
      return election.epoch() == 0 ? super.nextEpoch(election, version, floor) : election.epoch();
    }
  }

  /** Tokens of a record that was made anew start at 1. */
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

  /** An epoch that was led here already, or given up, is led again. */
  public static final class SpentIsForgotten extends Safety {
    @Override
    public boolean isUnused(long epoch, long spent) {
      return true;
    }
  }

  /** What a resource has seen is taken no notice of. */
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

  /** Tokens up to the floor are led, though none are given out. */
  public static final class LeadsBelowFloor extends Safety {
    @Override
    public boolean isAboveFloor(long epoch, long floor) {
      return true;
    }
  }

  /** Tokens up to the floor are given out, though none are led. */
  public static final class NamesBelowFloor extends Safety {
    @Override
    public long nextEpoch(ElectionRecord election, long version, long floor) {
      return super.nextEpoch(election, version, 0);
    }
  }

  /** A pause is taken no notice of. */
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

  /** A node that is drained leads all the same. */
  static final class NoDrain extends Safety {
    @Override
    public boolean isDrained(Directives directives, String node) {
      return false;
    }
  }

  /** A leader gives way to whoever is better at once. */
  static final class NoHoldOff extends Safety {
    @Override
    public long failbackAllowedAt(long since, Failback failback) {
      return since;
    }
  }

  /** A leader never gives way. */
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
