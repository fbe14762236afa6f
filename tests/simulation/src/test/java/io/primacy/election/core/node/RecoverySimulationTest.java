package io.primacy.election.core.node;

import static io.primacy.election.core.node.RecoveryWorld.ELECTION;
import static io.primacy.election.core.node.RecoveryWorld.LEASE;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Actor;
import io.primacy.election.Timing;
import io.primacy.election.core.node.RecoveryWorld.Instance;
import io.primacy.election.core.node.SimServers.Data;
import io.primacy.election.core.node.SimServers.Server;
import io.primacy.election.core.record.RecoveryProgress;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.rules.RecoverySafety;
import io.primacy.election.spi.StoreRecovery.Findings;
import io.primacy.election.spi.StoreRecovery.Policy;
import io.primacy.election.spi.StoreRecovery.Servers;
import io.primacy.election.spi.StoreRecovery.VersionClock;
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
  void storesThatLoseWritesStaySafeAndGetALeaderAgain() {
    simulate(20, RecoverySafety.CHECKS);
  }

  @Test
  @Tag("soak")
  void theSameWithManySeeds() {
    simulate(Integer.getInteger("seeds", 10_000), RecoverySafety.CHECKS);
  }

  @ParameterizedTest
  @MethodSource
  void eachWrongStepIsFound(RecoverySafety wrong) {
    assertThrows(
        RecoveryWorld.Unsafe.class,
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
              public boolean hasRival(Servers servers) {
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

    private final RecoveryWorld world;
    private final Set<Server> gone = new HashSet<>();

    History(long seed, RecoverySafety checks) {
      world = new RecoveryWorld(seed, checks);
    }

    void play() {
      int policy = world.agenda.random.nextInt(4);
      world.policy = policy == 0 ? Policy.ALWAYS : Policy.WHEN_SAFE;
      NAMES.forEach(name -> world.start(name, gone));
      world.run(LEASE);
      for (int disaster = 0; disaster < 3; disaster++) {
        changeLeader();
        switch (world.agenda.random.nextInt(5)) {
          case 0 -> switchOver();
          case 1 -> failOver();
          case 2 -> partition(world.newest().before(upTo(LEASE / 2)));
          case 3 -> failOverDuringRecovery();
          default -> restoreTwice();
        }
        settle();
      }
    }

    /* So that the lost writes contain tokens. */
    private void changeLeader() {
      for (int i = 0; i < 2; i++) {
        world
            .leader()
            .ifPresent(
                leader ->
                    leader
                        .node
                        .operations()
                        .stepDown(ELECTION, true, Duration.ZERO, new Actor("admin", "test")));
        world.run(LEASE / 4);
      }
    }

    private long upTo(long nanos) {
      return world.agenda.random.nextLong(nanos);
    }

    private void switchOver() {
      Server old = world.newest();
      old.isReadOnly = true;
      // The leader may notice nothing, and lead for the rest of its lease.
      world.leader().filter(any -> world.agenda.chance(0.5)).ifPresent(this::freeze);
      world.servers.promote(old.before(upTo(LEASE / 2)));
      disturb();
    }

    private void failOver() {
      Server old = world.newest();
      lose(old);
      world.servers.promote(old.before(upTo(LEASE / 2)));
      disturb();
    }

    private void lose(Server server) {
      gone.add(server);
      world.isolate(server);
    }

    /* The old primary keeps serving the leader. With ALWAYS, the others can at least see it. */
    private void partition(Data replica) {
      Server old = world.newest();
      Server promoted = world.servers.promote(replica);
      for (Instance process : world.living()) {
        if (process.leads()) {
          process.unreachable.add(promoted);
        } else {
          process.unreachable.add(old);
          world.run(world.policy == Policy.ALWAYS ? LEASE / 3 : 0);
          if (world.policy == Policy.ALWAYS) {
            process.unreachable.remove(old);
          }
        }
      }
      world.run(3 * LEASE);
      lose(old);
      world.processes.forEach(process -> process.unreachable.remove(promoted));
      disturb();
    }

    /* The second replica has stopped at any point of the first recovery. */
    private void failOverDuringRecovery() {
      Server first = world.newest();
      lose(first);
      Server second = world.servers.promote(first.before(upTo(LEASE / 2)));
      world.run(upTo(4 * LEASE));
      List<Data> states = second.past.stream().filter(each -> each.progress().isPresent()).toList();
      Data replica =
          states.isEmpty() ? second.data() : states.get(world.agenda.random.nextInt(states.size()));
      if (world.policy == Policy.WHEN_SAFE && world.leader().isPresent()) {
        partition(replica);
      } else {
        lose(second);
        world.servers.promote(replica);
        disturb();
      }
    }

    /* No process survives to remember a token, so only the clock can tell the two apart. */
    private void restoreTwice() {
      Data backup = world.newest().before(upTo(LEASE));
      for (int i = 0; i < 2; i++) {
        world.living().forEach(process -> process.machine.kill());
        world.newest().restore(backup);
        var accepted = world.accept(gone, true);
        for (int wait = 0; wait < 20 && !accepted.isDone(); wait++) {
          world.run(LEASE / 4);
        }
        assertTrue(accepted.isDone() && !accepted.isCompletedExceptionally(), "" + accepted);
        NAMES.forEach(name -> world.start(name, gone));
        world.run(LEASE / 2);
        changeLeader();
      }
    }

    private void disturb() {
      for (int i = 0; i < 2; i++) {
        world.run(upTo(LEASE));
        Instance victim = world.living().get(world.agenda.random.nextInt(NAMES.size()));
        if (world.agenda.chance(0.3)) {
          freeze(victim);
        } else if (world.agenda.chance(0.3)) {
          victim.machine.kill();
          world.start(victim.name, gone);
        }
      }
    }

    private void freeze(Instance process) {
      process.machine.pause(upTo(2 * LEASE));
    }

    /* An operator accepts the server if a dead process keeps the nodes from doing it. */
    private void settle() {
      world.run(4 * LEASE);
      if (world.leader().isEmpty()) {
        var unused = world.accept(gone, false);
      }
      world.run(3 * LEASE);
    }

    boolean endsWithALeader() {
      return world.leader().isPresent();
    }
  }
}
