package io.primacy.election.core.node;

import static io.primacy.election.core.node.RecoveryCluster.ELECTION;
import static io.primacy.election.core.node.RecoveryCluster.LEASE;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Actor;
import io.primacy.election.FencingToken;
import io.primacy.election.Timing;
import io.primacy.election.core.node.RecoveryCluster.Instance;
import io.primacy.election.core.node.ReplicatedDatabase.Data;
import io.primacy.election.core.node.ReplicatedDatabase.Server;
import io.primacy.election.core.record.RecoveryProgress;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.RecoverySafety;
import io.primacy.election.spi.StoreRecovery.Findings;
import io.primacy.election.spi.StoreRecovery.Policy;
import io.primacy.election.spi.StoreRecovery.Servers;
import io.primacy.election.spi.StoreRecovery.VersionClock;
import io.primacy.testing.NeedsItsSeeds;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Servers lose a suffix of their writes again and again, also in the middle of a recovery, while
 * processes freeze, die and are cut off. No token may repeat, and no two processes may lead.
 */
class RecoverySimulationTest {

  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  @Test
  void aSampleOfSeedsStaysSafe() {
    simulate(2, RecoverySafety.CHECKS);
  }

  @Test
  @Tag("slow")
  void storesThatLoseWritesStaySafeAndGetALeaderAgain() {
    simulate(20, RecoverySafety.CHECKS);
  }

  @Test
  @Tag("soak")
  void storesThatLoseWritesStaySafeAndGetALeaderAgainForManySeeds() {
    simulate(Integer.getInteger("seeds", 10_000), RecoverySafety.CHECKS);
  }

  @ParameterizedTest
  @MethodSource
  @Tag("slow")
  @NeedsItsSeeds
  void eachWrongStepIsFound(RecoverySafety wrong) {
    assertThrows(
        RecoveryCluster.Unsafe.class,
        () -> {
          for (long seed = 0; seed < 60; seed++) {
            new History(seed, wrong).play();
          }
        });
  }

  private static void simulate(int seeds, RecoverySafety checks) {
    for (long seed = 0; seed < seeds; seed++) {
      History history = new History(seed, checks);
      assertDoesNotThrow(history::play, "seed " + seed);
      assertTrue(history.endsWithALeader(), "no leader with seed " + seed);
    }
  }

  static Stream<Named<RecoverySafety>> eachWrongStepIsFound() {
    return Stream.of(
        Named.of(
            "ignores a server that accepts writes",
            new RecoverySafety() {
              @Override
              public boolean hasOtherPrimary(Servers servers) {
                return false;
              }
            }),
        Named.of(
            "continues the recovery of another server",
            new RecoverySafety() {
              @Override
              public boolean isOf(RecoveryProgress progress, Servers servers) {
                return true;
              }

              @Override
              public boolean isCurrent(RecoveryProgress progress, Findings found, long stored) {
                return true;
              }
            }),
        Named.of(
            "takes an unreachable server for a stopped one",
            new RecoverySafety() {
              @Override
              public boolean areReadOnly(Set<String> previous, Servers servers) {
                return true;
              }
            }),
        Named.of(
            "does not wait for nodes to check in",
            new RecoverySafety() {
              @Override
              public boolean hasLeft(SessionRecord session, RecoveryProgress progress) {
                return true;
              }
            }),
        Named.of(
            "waits for a quarter of the lease",
            new RecoverySafety() {
              @Override
              public Duration waitFor(long longestLeaseMillis, Timing timing) {
                return Duration.ofMillis(longestLeaseMillis / 4);
              }
            }),
        Named.of(
            "skips a fixed number of tokens",
            new RecoverySafety() {
              @Override
              public long above(long stored, long storedAt, VersionClock clock) {
                return stored + 1_000_000;
              }
            }),
        Named.of(
            "raises no record",
            new RecoverySafety() {
              @Override
              public boolean isRaised(long version, long floor) {
                return true;
              }
            }));
  }

  /**
   * A random series of disasters, within what the safety argument assumes: no session is opened
   * that only lost writes know of, on a server that goes on serving it.
   */
  private static final class History {

    private final RecoveryCluster cluster;
    private final Set<Server> gone = new HashSet<>();

    History(long seed, RecoverySafety checks) {
      cluster = new RecoveryCluster(seed, checks);
    }

    void play() {
      int policy = cluster.scheduler.random.nextInt(4);
      cluster.policy = policy == 0 ? Policy.ALWAYS : Policy.WHEN_SAFE;
      NAMES.forEach(name -> cluster.start(name, gone));
      cluster.run(LEASE);
      for (int disaster = 0; disaster < 3; disaster++) {
        if (cluster.scheduler.chance(0.3)) {
          liftTokens();
        }
        changeLeader();
        switch (cluster.scheduler.random.nextInt(5)) {
          case 0 -> switchOver();
          case 1 -> failOver();
          case 2 -> partition(cluster.newest().before(upTo(LEASE / 2)));
          case 3 -> failOverDuringRecovery();
          default -> restoreTwice();
        }
        settle();
      }
    }

    /*
     * A resource demands tokens far above all versions. Every replica and backup gets that write,
     * because no recovery could know of a lost one.
     */
    private void liftTokens() {
      for (Instance leader : cluster.leader().stream().toList()) {
        long token = leader.leadership.token().value();
        leader.node.election(ELECTION).raiseAbove(new FencingToken(token + (1L << 40)));
        cluster.run(2 * LEASE);
      }
    }

    /* So that the lost writes contain tokens. */
    private void changeLeader() {
      for (int i = 0; i < 2; i++) {
        cluster
            .leader()
            .ifPresent(leader ->
                leader
                    .node
                    .operations()
                    .stepDown(ELECTION, true, Duration.ZERO, new Actor("admin", "test")));
        cluster.run(LEASE / 4);
      }
    }

    private long upTo(long nanos) {
      return cluster.scheduler.random.nextLong(nanos);
    }

    private void switchOver() {
      Server old = cluster.newest();
      old.isReadOnly = true;
      // The leader may notice nothing, and lead for the rest of its lease.
      cluster.leader().filter(any -> cluster.scheduler.chance(0.5)).ifPresent(this::freeze);
      cluster.servers.promote(old.before(upTo(LEASE / 2)));
      disturb();
    }

    private void failOver() {
      Server old = cluster.newest();
      lose(old);
      cluster.servers.promote(old.before(upTo(LEASE / 2)));
      disturb();
    }

    private void lose(Server server) {
      gone.add(server);
      cluster.isolate(server);
    }

    /* The old primary keeps serving the leader. With ALWAYS, the others can at least see it. */
    private void partition(Data replica) {
      Server old = cluster.newest();
      Server promoted = cluster.servers.promote(replica);
      for (Instance process : cluster.living()) {
        if (process.leads()) {
          process.unreachable.add(promoted);
        } else {
          process.unreachable.add(old);
          cluster.run(cluster.policy == Policy.ALWAYS ? LEASE / 3 : 0);
          if (cluster.policy == Policy.ALWAYS) {
            process.unreachable.remove(old);
          }
        }
      }
      cluster.run(3 * LEASE);
      lose(old);
      cluster.processes.forEach(process -> process.unreachable.remove(promoted));
      disturb();
    }

    /* The second replica has stopped at any point of the first recovery. */
    private void failOverDuringRecovery() {
      Server first = cluster.newest();
      lose(first);
      Server second = cluster.servers.promote(first.before(upTo(LEASE / 2)));
      cluster.run(upTo(4 * LEASE));
      List<Data> states = second.past.stream().filter(each -> each.progress().isPresent()).toList();
      Data replica =
          states.isEmpty()
              ? second.data()
              : states.get(cluster.scheduler.random.nextInt(states.size()));
      if (cluster.policy == Policy.WHEN_SAFE && cluster.leader().isPresent()) {
        partition(replica);
      } else {
        lose(second);
        cluster.servers.promote(replica);
        disturb();
      }
    }

    /* No process survives to remember a token, so only the clock can tell the two apart. */
    private void restoreTwice() {
      Data backup = cluster.newest().before(upTo(LEASE));
      for (int i = 0; i < 2; i++) {
        cluster.living().forEach(process -> process.machine.kill());
        cluster.newest().restore(backup);
        var accepted = cluster.accept(gone, true);
        for (int wait = 0; wait < 20 && !accepted.isDone(); wait++) {
          cluster.run(LEASE / 4);
        }
        assertTrue(accepted.isDone() && !accepted.isCompletedExceptionally(), "" + accepted);
        NAMES.forEach(name -> cluster.start(name, gone));
        cluster.run(LEASE / 2);
        changeLeader();
      }
    }

    private void disturb() {
      for (int i = 0; i < 2; i++) {
        cluster.run(upTo(LEASE));
        Instance victim = cluster.living().get(cluster.scheduler.random.nextInt(NAMES.size()));
        if (cluster.scheduler.chance(0.3)) {
          freeze(victim);
        } else if (cluster.scheduler.chance(0.3)) {
          victim.machine.kill();
          cluster.start(victim.name, gone);
        }
      }
    }

    private void freeze(Instance process) {
      process.machine.pause(upTo(2 * LEASE));
    }

    /* An operator accepts the server if a dead process keeps the nodes from doing it. */
    private void settle() {
      cluster.run(4 * LEASE);
      if (cluster.leader().isEmpty()) {
        var _ = cluster.accept(gone, false);
      }
      cluster.run(3 * LEASE);
    }

    boolean endsWithALeader() {
      return cluster.leader().isPresent();
    }
  }
}
