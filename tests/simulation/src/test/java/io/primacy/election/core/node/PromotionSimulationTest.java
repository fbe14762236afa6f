package io.primacy.election.core.node;

import static io.primacy.election.core.node.RecoveryCluster.ELECTION;
import static io.primacy.election.core.node.RecoveryCluster.LEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.FencingToken;
import io.primacy.election.HeldLock;
import io.primacy.election.JobHistory;
import io.primacy.election.JobRun;
import io.primacy.election.Leadership;
import io.primacy.election.core.node.RecoveryCluster.Instance;
import io.primacy.election.core.node.RecoveryCluster.Unsafe;
import io.primacy.election.core.node.ReplicatedDatabase.Data;
import io.primacy.election.core.node.ReplicatedDatabase.Server;
import io.primacy.election.core.record.RecoveryProgress;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.RecoverySafety;
import io.primacy.election.spi.StoreRecovery.Policy;
import io.primacy.election.spi.StoreRecovery.VersionClock;
import io.primacy.testing.NeedsItsSeeds;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Promotions that may or may not have lost writes: what a raise of the versions protects, and when
 * jobs may continue after a recovery. Each premise has a scenario that fails without it.
 */
@Tag("slow")
class PromotionSimulationTest {

  enum Scenario {
    SYNCHRONOUS_STANDBY,
    LOST_REGIONS,
    LIFTED_EPOCH,
    LATE_WITNESS,
    MANUAL_IN_A_PARTITION,
    CLEAN_SWITCHOVER,
    LOST_RUN,
    SILENT_LEADER,
    NO_RECORDED_LEADER,
    WITNESS_WITHOUT_SESSION,
    FORCED,
    RESTORED_REPORTS
  }

  @ParameterizedTest
  @EnumSource
  void eachScenarioIsSafeForOneSeed(Scenario scenario) {
    new History(0, RecoverySafety.CHECKS).play(scenario);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("soak")
  void eachScenarioIsSafeForManySeeds(Scenario scenario) {
    for (long seed = 1; seed <= Integer.getInteger("seeds", 300); seed++) {
      History history = new History(seed, RecoverySafety.CHECKS);
      assertDoesNotThrow(() -> history.play(scenario), "seed " + seed);
    }
  }

  @ParameterizedTest
  @MethodSource
  @NeedsItsSeeds
  void eachWrongPremiseIsFound(Scenario scenario, RecoverySafety wrong) {
    assertThrows(
        Unsafe.class,
        () -> {
          for (long seed = 0; seed < 10; seed++) {
            new History(seed, wrong).play(scenario);
          }
        });
  }

  static Stream<Arguments> eachWrongPremiseIsFound() {
    return Stream.of(
        Arguments.of(
            Scenario.LOST_REGIONS,
            Named.of(
                "raises only new records",
                new RecoverySafety() {
                  @Override
                  public boolean isRaised(long version, long floor) {
                    return true;
                  }
                })),
        Arguments.of(
            Scenario.LOST_REGIONS,
            Named.of(
                "skips a fixed number of tokens",
                new RecoverySafety() {
                  @Override
                  public long above(long stored, long storedAt, VersionClock clock) {
                    return stored + 1_000_000;
                  }
                })),
        Arguments.of(
            Scenario.LIFTED_EPOCH,
            Named.of(
                "ignores a lifted epoch",
                new RecoverySafety() {
                  @Override
                  public long highestCounter(long version, long epoch) {
                    return version;
                  }
                })),
        Arguments.of(
            Scenario.LATE_WITNESS,
            Named.of(
                "forgets the versions before a raise",
                new RecoverySafety() {
                  @Override
                  public boolean wasSkipped(long remembered, long beforeRaise, long floor) {
                    return false;
                  }
                })),
        Arguments.of(
            Scenario.MANUAL_IN_A_PARTITION,
            Named.of(
                "ignores manual",
                new RecoverySafety() {
                  @Override
                  public boolean trustsPromotion(Policy policy) {
                    return true;
                  }
                })),
        Arguments.of(
            Scenario.SILENT_LEADER,
            Named.of(
                "takes a check-in for a report",
                new RecoverySafety() {
                  @Override
                  public boolean missesNothing(SessionRecord session, RecoveryProgress progress) {
                    return session.hasCheckedIn(progress.id());
                  }
                })),
        Arguments.of(
            Scenario.NO_RECORDED_LEADER,
            Named.of(
                "needs no recorded leader",
                new RecoverySafety() {
                  @Override
                  public boolean hasLeaderAsWitness(Optional<SessionRecord> ofLeader) {
                    return true;
                  }
                })),
        Arguments.of(
            Scenario.WITNESS_WITHOUT_SESSION,
            Named.of(
                "listens only to open sessions",
                new RecoverySafety() {
                  @Override
                  public boolean isLossKnown(RecoveryProgress progress) {
                    return false;
                  }
                })),
        Arguments.of(
            Scenario.LOST_RUN,
            Named.of(
                "forgets an earlier loss",
                new RecoverySafety() {
                  @Override
                  public long remainingUncertainty(long earlierUntil) {
                    return 0;
                  }
                })));
  }

  private static final class History {

    private final RecoveryCluster cluster;
    private final Set<Server> gone = new HashSet<>();

    History(long seed, RecoverySafety checks) {
      cluster = new RecoveryCluster(seed, checks);
    }

    void play(Scenario scenario) {
      cluster.policy =
          scenario == Scenario.MANUAL_IN_A_PARTITION ? Policy.MANUAL : Policy.WHEN_SAFE;
      startTwo();
      switch (scenario) {
        case SYNCHRONOUS_STANDBY -> synchronousStandby();
        case LOST_REGIONS -> lostRegions();
        case LIFTED_EPOCH -> liftedEpoch();
        case LATE_WITNESS -> lateWitness();
        case MANUAL_IN_A_PARTITION -> manualInAPartition();
        case CLEAN_SWITCHOVER -> cleanSwitchover();
        case LOST_RUN -> lostRun();
        case SILENT_LEADER -> silentLeader();
        case NO_RECORDED_LEADER -> noRecordedLeader();
        case WITNESS_WITHOUT_SESSION -> witnessWithoutSession();
        case FORCED -> forced();
        case RESTORED_REPORTS -> restoredReports();
      }
    }

    private void synchronousStandby() {
      cluster.servers.hasSynchronousStandby = true;
      Instance leader = cluster.awaitLeader();
      Leadership leadership = leader.leadership;
      HeldLock lock = lock(leader).orElseThrow();
      for (int i = 0; i < 3; i++) {
        promote(snapshot());
        cluster.run(cluster.scheduler.random.nextLong(2 * LEASE));
      }
      cluster.run(LEASE);
      assertThat(leadership.isHeld()).isTrue();
      assertThat(lock.isHeld()).isTrue();
      cluster.living().forEach(process -> assertThat(lock(process)).isEmpty());
      assertThat(recoveries()).isZero();
      changeLeader();
    }

    /* No process survives, and the second replica lacks the first raise too. */
    private void lostRegions() {
      cluster.servers.hasSynchronousStandby = true;
      Data remote = snapshot();
      for (int i = 0; i < 2; i++) {
        changeLeader();
        changeLeader();
        killAll();
        promote(remote);
        startTwo();
      }
      assertThat(recoveries()).isZero();
    }

    private void liftedEpoch() {
      var _ = cluster.awaitLeader().node.election(ELECTION).raiseAbove(new FencingToken(1L << 40));
      cluster.run(2 * LEASE);
      assertThat(cluster.awaitLeader().leadership.token().value()).isGreaterThan(1L << 40);
      lostRegions();
    }

    private void lateWitness() {
      cluster.servers.hasSynchronousStandby = true;
      Data remote = snapshot();
      Instant ranAt = runJob();
      cluster.run(LEASE / 2);
      List<Instance> witnesses = cluster.living();
      witnesses.forEach(process -> process.machine.pause(5 * LEASE));
      promote(remote);
      cluster.start("n3", gone);
      cluster.run(2 * LEASE);
      if (cluster.scheduler.chance(0.5)) {
        promote(snapshot());
      }
      cluster.run(2 * LEASE);
      assertThat(cluster.awaitLeader().name).isEqualTo("n3");
      assertThat(recoveries()).isZero();

      cluster.run(8 * LEASE);
      requireUncertain(ranAt);
      assertThat(recoveries()).isOne();
    }

    private void manualInAPartition() {
      cluster.servers.hasSynchronousStandby = true;
      Server old = cluster.newest();
      cluster.isolate(cluster.servers.promote(old.before(LEASE / 2)));
      Instance remote = cluster.start("n3", Set.of(old));
      cluster.run(4 * LEASE);
      old.isReadOnly = true;
      cluster.await(cluster.accept(Set.of(old), false));
      assertThat(cluster.awaitLeader()).isEqualTo(remote);
    }

    private void cleanSwitchover() {
      runJob();
      recoverOn(snapshot());
      assertThat(recoveries()).isOne();
      assertThat(uncertainUntil()).isEmpty();
    }

    /* The job's record is missing altogether, and stays so during the second recovery. */
    private void lostRun() {
      Data replica = snapshot();
      Instant ranAt = runJob();
      recoverOn(replica);
      requireUncertain(ranAt);
      Optional<Instant> first = uncertainUntil();

      recoverOn(snapshot());
      requireUncertain(ranAt);
      assertThat(uncertainUntil()).isEqualTo(first);
    }

    private void silentLeader() {
      cluster.awaitLeader().backend.reportsLosses = false;
      Data replica = snapshot();
      Instant ranAt = runJob();
      recoverOn(replica);
      requireUncertain(ranAt);
    }

    private void noRecordedLeader() {
      cluster.living().forEach(process -> cluster.await(process.node.closeAsync()));
      killAll();
      Data replica = snapshot();
      startTwo();
      Instant ranAt = runJob();
      killAll();
      cluster.policy = Policy.ALWAYS;
      promote(replica);
      startTwo();
      requireUncertain(ranAt);
    }

    /* The recorded nodes sleep through a leadership that exists only in the lost writes. */
    private void witnessWithoutSession() {
      cluster.living().forEach(process -> process.unreachable.add(cluster.newest()));
      Data replica = snapshot();
      cluster.start("n3", gone);
      cluster.run(3 * LEASE);
      Instant ranAt = runJob();
      recoverOn(replica);
      requireUncertain(ranAt);
    }

    private void forced() {
      Instant ranAt = runJob();
      cluster.await(cluster.accept(gone, true));
      requireUncertain(ranAt);
    }

    /* The backup dates from a recovery in which all nodes had reported that they miss nothing. */
    private void restoredReports() {
      promote(snapshot());
      cluster.run(LEASE);
      Data backup = snapshot();
      assertThat(backup.progress()).isPresent();
      cluster.run(4 * LEASE);
      Instant ranAt = runJob();
      killAll();
      cluster.run(LEASE);
      cluster.newest().restore(backup);
      cluster.await(cluster.accept(gone, true));
      startTwo();
      requireUncertain(ranAt);
    }

    private void startTwo() {
      cluster.start("n1", gone);
      cluster.start("n2", gone);
      cluster.awaitLeader();
      cluster.run(LEASE + cluster.scheduler.random.nextLong(LEASE));
    }

    private void killAll() {
      cluster.living().forEach(process -> process.machine.kill());
    }

    private void changeLeader() {
      var _ = cluster.awaitLeader().node.election(ELECTION).stepDown(Duration.ZERO);
      cluster.run(LEASE / 2);
      cluster.awaitLeader();
    }

    private Optional<HeldLock> lock(Instance process) {
      return cluster.await(
          process
              .node
              .locks("coins")
              .tryLockAsync(Set.of("coin"), "flow", Duration.ofNanos(LEASE)));
    }

    private Data snapshot() {
      return cluster.newest().data();
    }

    private long recoveries() {
      return snapshot().raises().recoveries();
    }

    private void promote(Data replica) {
      gone.add(cluster.newest());
      cluster.isolate(cluster.newest());
      cluster.servers.promote(replica);
    }

    private void recoverOn(Data replica) {
      promote(replica);
      cluster.run(5 * LEASE);
    }

    private JobHistory jobs() {
      return cluster.awaitLeader().node.election(ELECTION).jobs(Set.of("pay"));
    }

    private Instant runJob() {
      Instance leader = cluster.awaitLeader();
      long now = cluster.scheduler.wallMillis();
      JobRun run =
          new JobRun(
              leader.name,
              leader.leadership.token().value(),
              now,
              JobRun.Result.SUCCEEDED,
              1,
              0,
              now);
      cluster.await(jobs().replace(leader.leadership, "pay", Optional.empty(), run));
      return Instant.ofEpochMilli(now);
    }

    private Optional<Instant> uncertainUntil() {
      return cluster.await(jobs().refresh());
    }

    private void requireUncertain(Instant lostRun) {
      if (uncertainUntil().filter(lostRun::isBefore).isEmpty()) {
        throw new Unsafe("the next leader would repeat the run of " + lostRun);
      }
    }
  }
}
