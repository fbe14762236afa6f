package io.primacy.election.core.node;

import io.primacy.election.HeldLock;
import io.primacy.election.Locks;
import io.primacy.election.core.locks.LockRecord;
import io.primacy.election.tck.sim.FaultyMachine;
import io.primacy.election.tck.sim.SeededScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Flows that lock random keys and write under them. They never ask whether they still hold a lock,
 * so only the fence protects the data.
 */
final class LockWorkload {

  static final String SET = "coins";

  private static final long MILLI = 1_000_000;

  /** Three keys in each of three buckets, so that both keys and records are contended. */
  private static final List<String> ALL_KEYS =
      IntStream.range(0, 3).boxed().flatMap(bucket -> keysIn(bucket, 3).stream()).toList();

  final List<String> keys = new ArrayList<>();

  /** Whether flows can take very long, or lose their connection to the database. */
  boolean hasMishaps = true;

  /** Whether lost connections are common, and a lock can have two transactions at once. */
  boolean hasManyDoubts;

  /** Whether all faults and mishaps are long over, so that every request must succeed. */
  boolean isCalm;

  boolean isStopped;
  Consumer<HeldLock> onGrant = lock -> {};
  private final SeededScheduler scheduler;
  private final LockChecker checker;
  private final long lease;

  LockWorkload(SeededScheduler scheduler, LockChecker checker, long lease) {
    this.scheduler = scheduler;
    this.checker = checker;
    this.lease = lease;
    for (int i = 2 + scheduler.random.nextInt(5); i > 0; i--) {
      keys.add(ALL_KEYS.get(scheduler.random.nextInt(ALL_KEYS.size())));
    }
  }

  static List<String> keysIn(int bucket, int count) {
    return IntStream.iterate(0, number -> number + 1)
        .mapToObj(number -> "coin " + number)
        .filter(key -> LockRecord.bucketOf(key) == bucket)
        .limit(count)
        .toList();
  }

  private long upTo(long nanos) {
    return scheduler.random.nextLong(nanos);
  }

  /** The flows of one process. */
  final class Flows {

    int calmGrants;
    private final Node node;
    private final Locks locks;
    private final FaultyMachine machine;

    Flows(Node node, FaultyMachine machine) {
      this.node = node;
      this.locks = node.locks(SET);
      this.machine = machine;
      for (int i = 1 + scheduler.random.nextInt(3); i > 0; i--) {
        next();
      }
    }

    private void next() {
      machine.schedule(upTo(scheduler.chance(0.5) ? 2 * MILLI : lease / 2), this::request);
    }

    private void request() {
      if (isStopped || node.rejectionIfEnded().isPresent()) {
        return;
      }
      Set<String> wanted = new TreeSet<>();
      for (int i = 1 + scheduler.random.nextInt(3); i > 0; i--) {
        wanted.add(keys.get(scheduler.random.nextInt(keys.size())));
      }
      boolean mustSucceed = isCalm;
      long wait = mustSucceed ? 5 * lease : scheduler.chance(0.3) ? 0 : upTo(3 * lease);
      locks
          .tryLockAsync(wanted, "flow " + scheduler.random.nextInt(100), Duration.ofNanos(wait))
          .exceptionally(failure -> Optional.empty())
          .thenAccept(result -> answered(result, mustSucceed));
    }

    private void answered(Optional<HeldLock> result, boolean mustSucceed) {
      checker.require(result.isPresent() || !mustSucceed, LockChecker.NO_PROGRESS);
      if (result.isEmpty()) {
        next();
        return;
      }
      calmGrants += mustSucceed ? 1 : 0;
      checker.granted(result.get());
      onGrant.accept(result.get());
      machine.schedule(0, () -> transact(result.get(), mustSucceed));
    }

    private void transact(HeldLock lock, boolean mustSucceed) {
      Optional<HeldLock.Pin> pin = lock.pin();
      if (pin.isEmpty()) {
        checker.require(!mustSucceed, LockChecker.NEEDLESS_LOSS);
        next();
        return;
      }
      checker.begin(lock);
      if (hasMishaps && scheduler.chance(hasManyDoubts ? 0.1 : 0.01)) {
        Optional<HeldLock.Pin> second =
            hasManyDoubts && scheduler.chance(0.5) ? lock.pin() : Optional.empty();
        // The connection breaks during the commit, which the database executes later.
        scheduler.schedule(upTo(lease / 4), () -> checker.commit(lock));
        pin.get().abandon();
        second.ifPresent(HeldLock.Pin::close);
        next();
        return;
      }
      if (scheduler.chance(0.1)) {
        lock.close(); // As in a method that runs inside a transaction.
      }
      boolean isLong = hasMishaps && scheduler.chance(0.03);
      machine.schedule(
          upTo(isLong ? 3 * lease : 20 * MILLI),
          () -> {
            checker.require(checker.commit(lock) || !mustSucceed, LockChecker.NEEDLESS_LOSS);
            pin.get().close();
            lock.close();
            next();
          });
    }
  }
}
