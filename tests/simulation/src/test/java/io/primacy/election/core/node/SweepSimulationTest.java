package io.primacy.election.core.node;

import static io.primacy.election.core.node.RecoveryCluster.LEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.Timing;
import io.primacy.election.core.node.RecoveryCluster.Unsafe;
import io.primacy.election.core.node.ReplicatedDatabase.Data;
import io.primacy.election.core.node.SharedDatabase.Instance;
import io.primacy.election.core.node.SharedDatabase.Stores;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.recovery.SuspectRecords;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.testing.NeedsItsSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes close the dead sessions of all applications, and no others. */
@Tag("slow")
class SweepSimulationTest {

  private static final long SEEDS = Long.getLong("simulation.seeds", 24);

  @Test
  void deadInstancesHoldUpNoSwitchover() {
    crashesAndThenASwitchover(Safety.CHECKS);
  }

  @Test
  @NeedsItsSeeds
  void judgingASessionByTheOwnLeaseIsDetected() {
    Safety wrong =
        new Safety() {
          @Override
          public long expiresAt(long firstSeen, long leaseMillis, Timing timing) {
            return super.expiresAt(firstSeen, timing.lease().toMillis(), timing);
          }
        };
    assertThatThrownBy(() -> crashesAndThenASwitchover(wrong)).isInstanceOf(Unsafe.class);
  }

  @Test
  @NeedsItsSeeds
  void overlookingARenewalIsDetected() {
    Safety wrong =
        new Safety() {
          @Override
          public boolean isSameWrite(StoredRecord earlier, StoredRecord later) {
            return true;
          }
        };
    assertThatThrownBy(() -> crashesAndThenASwitchover(wrong)).isInstanceOf(Unsafe.class);
  }

  @Test
  @NeedsItsSeeds
  void relyingOnANodeThatDoesNotSweepIsDetected() {
    Safety wrong =
        new Safety() {
          @Override
          public boolean sweepsOnwards(SessionRecord session, boolean wasSeenRenewed) {
            return wasSeenRenewed;
          }
        };
    assertThatThrownBy(() -> crashesAndThenASwitchover(wrong))
        .hasMessageContaining("without a recovery");
  }

  private static void crashesAndThenASwitchover(Safety safety) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      SharedDatabase shared = new SharedDatabase(seed, safety);
      Instance survivor = shared.start("app0", "n0", Stores.SHARED);
      List<Instance> others = new ArrayList<>();
      for (int i = 2; i < 8; i++) {
        Instance other = shared.open("app" + i / 2, "n" + i, i < 4 ? 3 * LEASE : LEASE).campaign();
        if (shared.scheduler.chance(0.5)) {
          other.client.sessions = Optional.empty();
        }
        others.add(other);
      }
      shared.run(2 * LEASE);
      for (Instance other : others) {
        other.machine.pause(shared.scheduler.delay(4 * LEASE));
        shared.run(shared.scheduler.delay(LEASE));
      }
      others.stream()
          .filter(any -> shared.scheduler.chance(0.6))
          .forEach(other -> other.machine.kill());
      shared.run(20 * LEASE);

      shared.failOver(shared.primary.data());

      shared.run(LEASE + LEASE / 10);
      shared.runUntil("a recovery with seed " + seed, survivor::leads);
    }
  }

  @Test
  void aSessionThatThePreviousServerRenewsStaysOpen() {
    splitBrain(true);
  }

  @Test
  @NeedsItsSeeds
  void closingSessionsInAStoreThatNeedsARecoveryIsDetected() {
    assertThatThrownBy(() -> splitBrain(false)).isInstanceOf(Unsafe.class);
  }

  /* The replica stops at one scan, and is promoted just before the next. */
  private static void splitBrain(boolean checksServer) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      SharedDatabase shared = new SharedDatabase(seed, Safety.CHECKS);
      Instance leader = shared.start("reports", "n1", Stores.SHARED);
      shared.runUntil("a leader", leader::leads);
      shared.start("reports", "n2", Stores.SHARED);
      Instance sweeper = shared.start("payments", "n1", Stores.SHARED);
      SimulatedSessions sessions = new SimulatedSessions(sweeper.client, checksServer);
      sweeper.client.sessions = Optional.of(sessions);
      shared.runUntil("a scan", () -> sessions.rowsRead > 0);
      Data replica = shared.primary.data();
      shared.run(LEASE * 9 / 10);

      shared.failOver(replica, leader);

      shared.run(6 * LEASE);
      assertThat(sweeper.leads()).isFalse();
    }
  }

  @Test
  void eachNodeReadsAFewSessionsAndTheLastOneClosesThemAll() {
    SharedDatabase shared = new SharedDatabase(1, Safety.CHECKS);
    List<Instance> lockers =
        IntStream.range(0, 80).mapToObj(i -> shared.open("app" + i % 3, "n" + i, LEASE)).toList();
    lockers.forEach(each -> each.node.call(done -> each.node.ownSession().ensureOpen()));

    shared.run(5 * LEASE);

    int rows =
        lockers.stream()
            .mapToInt(each -> ((SimulatedSessions) each.client.sessions.orElseThrow()).rowsRead)
            .sum();
    assertThat(rows / 5.0 / lockers.size()).as("rows per node and lease").isBetween(3.0, 5.0);

    // Each lost answer restarts the sweep, so no time limit would hold for every seed.
    shared.database.loss = 0;
    lockers.stream().skip(1).forEach(each -> each.machine.kill());
    shared.run(8 * LEASE);
    assertThat(SuspectRecords.of(shared.primary.data().records()).renewals()).hasSize(1);
  }
}
