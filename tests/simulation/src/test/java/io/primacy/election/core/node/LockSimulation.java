package io.primacy.election.core.node;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.HeldLock;
import io.primacy.election.Timing;
import io.primacy.election.core.locks.LockRecord;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.core.safety.LockSafety;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.StoreRecovery.Policy;
import io.primacy.election.tck.sim.FaultyMachine;
import io.primacy.election.tck.sim.FaultyStore;
import io.primacy.election.tck.sim.SeededScheduler;
import io.primacy.election.tck.sim.TestProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * One random life of nodes that share a set of locks: ten leases with faults, and then a time
 * without, in which every node must get its locks.
 */
final class LockSimulation {

  enum World {
    /** Half of the nodes change their lease at random, as with {@code lease = auto}. */
    FAULTS,
    /** An operator also deletes buckets. */
    DELETIONS,
    /** Like {@link #FAULTS}, but many commits are in doubt, often beside a second transaction. */
    DOUBTS,
    /** The store fails over to replicas that lack its last writes, and is recovered. */
    RECOVERIES
  }

  private static final long LEASE = 1_000_000_000;

  final LockChecker checker = new LockChecker();
  private final World world;
  private final SeededScheduler scheduler;
  private final FaultyStore store;
  private final ReplicatedDatabase database;
  private final Safety safety;
  private final LockWorkload workload;
  private final List<Instance> running = new ArrayList<>();
  private final List<Instance> stopped = new ArrayList<>();

  LockSimulation(long seed, World world, LockSafety checks) {
    this.world = world;
    this.scheduler = new SeededScheduler(seed);
    this.store = new FaultyStore(scheduler);
    this.database = new ReplicatedDatabase(scheduler);
    this.workload = new LockWorkload(scheduler, checker, LEASE);
    this.safety =
        new Safety() {
          @Override
          public LockSafety locks() {
            return checks;
          }
        };
  }

  private final class Instance {
    final String name;
    final FaultyStore.Link link = new FaultyStore.Link();
    final FaultyMachine machine;
    final Node node;
    final LockWorkload.Flows flows;

    Instance(String name) {
      this.name = name;
      // A node with a longer lease can miss all renewals of another one without losing its own.
      Timing timing = timing(world != World.RECOVERIES && name.equals("n1") ? 2 * LEASE : LEASE);
      double rate = 1 + (scheduler.random.nextDouble() - 0.5) * 0.99 * timing.clockDrift();
      machine = new FaultyMachine(scheduler, rate);
      ElectionsConfig config =
          ElectionsConfig.builder().node(name).timing(timing).provider(provider()).build();
      node =
          world != World.RECOVERIES && scheduler.chance(0.5)
              ? Node.open(config, machine, safety, new RandomLeases(machine.nonce(), timing))
              : Node.open(config, machine, safety);
      flows = workload.new Flows(node, machine);
    }

    private ElectionProvider provider() {
      return world == World.RECOVERIES
          ? new TestProvider(
              context -> database.new Client(machine, Policy.ALWAYS, server -> server == primary()))
          : store.provider(machine, link);
    }
  }

  private static Timing timing(long leaseNanos) {
    Duration lease = Duration.ofNanos(leaseNanos);
    Timing usual = Timing.ofLease(lease);
    Duration tenth = lease.dividedBy(10);
    return new Timing(
        lease,
        usual.renewEvery(),
        tenth,
        usual.clockDrift(),
        usual.margin(),
        usual.stagger(),
        tenth);
  }

  private ReplicatedDatabase.Server primary() {
    return database.all.getLast();
  }

  /** Returns the first violation. */
  Optional<String> run() {
    checker.promisesExclusion = world != World.DELETIONS;
    workload.hasManyDoubts = world == World.DOUBTS;
    workload.onGrant = this::checkGeneration;
    store.onCommit(this::mayLoseTheAnswerToClosing);
    store.faults.staleness = scheduler.chance(0.5) ? 0.3 : 0;
    store.faults.loss = scheduler.random.nextInt(3) * 0.005;
    for (int i = 2 + scheduler.random.nextInt(3); i > 0; i--) {
      start("n" + i);
    }
    for (int i = 4 + scheduler.random.nextInt(12); i > 0; i--) {
      scheduler.schedule(
          upTo(10 * LEASE), world == World.RECOVERIES ? this::disaster : this::fault);
    }
    runUntil(() -> false, 10 * LEASE);
    workload.hasMishaps = false;
    runUntil(() -> false, 3 * LEASE);
    store.faults.loss = 0;
    runUntil(() -> false, 5 * LEASE);
    if (world != World.RECOVERIES) { // Its store never stops losing answers.
      workload.isCalm = true;
      checker.promisesExclusion = true;
      runUntil(this::allNodesGotLocks, 20 * LEASE);
      checker.require(allNodesGotLocks(), LockChecker.NO_PROGRESS);
      requireNoOrphans();
    } else {
      long before = checker.grants;
      runUntil(() -> checker.grants > before, 10 * LEASE);
      checker.require(checker.grants > before, LockChecker.NO_PROGRESS);
    }
    return checker.violation();
  }

  private boolean allNodesGotLocks() {
    return running.stream().allMatch(process -> process.flows.calmGrants > 2);
  }

  private void runUntil(BooleanSupplier done, long limit) {
    long until = scheduler.now() + limit;
    while (checker.violation().isEmpty() && !done.getAsBoolean() && scheduler.step(until)) {
      // Each step runs one event.
    }
  }

  private void start(String name) {
    running.add(new Instance(name));
  }

  private long upTo(long nanos) {
    return scheduler.random.nextLong(nanos);
  }

  private <T> T anyOf(List<T> all) {
    return all.get(scheduler.random.nextInt(all.size()));
  }

  private void fault() {
    if (running.isEmpty()) {
      return;
    }
    Instance victim = anyOf(running);
    // Lengths around the lease are the dangerous ones.
    long length = scheduler.chance(0.5) ? upTo(5 * LEASE / 2) : 7 * LEASE / 10 + upTo(LEASE / 2);
    switch (scheduler.random.nextInt(world == World.DELETIONS ? 13 : 11)) {
      case 0, 1 ->
          during(length, () -> victim.link.cutOff = true, () -> victim.link.cutOff = false);
      case 2 -> victim.machine.pause(length);
      case 3 -> during(length / 2, () -> store.faults.stalled = true, store::resume);
      case 4 -> during(length, () -> store.faults.loss = 0.2, () -> store.faults.loss = 0);
      case 5 -> {
        long usual = new FaultyStore.Faults().latency;
        during(length, () -> store.faults.latency = LEASE / 50, () -> store.faults.latency = usual);
      }
      case 6 -> restart(victim, victim.machine::kill, length);
      case 7 -> restart(victim, victim.node::closeAsync, length);
      case 8 -> victim.machine.stepWallClock(upTo(7200 * LEASE) - 3600 * LEASE);
      case 9 -> store.delete(new RecordKey(RecordKinds.SESSIONS, victim.name));
      case 10 -> scheduler.schedule(length, new Instance(victim.name).node::closeAsync);
      default -> store.delete(bucketOf(anyOf(workload.keys)));
    }
  }

  private void disaster() {
    if (running.isEmpty()) {
      return;
    }
    Instance victim = anyOf(running);
    if (scheduler.chance(0.2)) {
      restart(victim, victim.machine::kill, upTo(LEASE));
    } else if (scheduler.chance(0.5)) {
      victim.machine.pause(upTo(3 * LEASE));
    } else if (scheduler.now() > 2 * LEASE) { // The replica has the namespace by then.
      victim.machine.pause(upTo(3 * LEASE));
      database.promote(primary().before(upTo(LEASE)));
    }
  }

  private void during(long length, Runnable begin, Runnable end) {
    begin.run();
    scheduler.schedule(length, end);
  }

  private void restart(Instance victim, Runnable stop, long after) {
    running.remove(victim);
    stopped.add(victim);
    during(after, stop, () -> start(victim.name));
  }

  /** Other nodes can then take its keys before it knows that its session is closed. */
  private void mayLoseTheAnswerToClosing(RecordKey key, byte[] before, byte[] after) {
    try {
      if (key.kind().equals(RecordKinds.SESSIONS)
          && !SessionRecord.FORMAT.decoder().decode(after).open()) {
        stopped.stream()
            .filter(process -> process.name.equals(key.name()))
            .forEach(process -> process.link.cutOff = scheduler.chance(0.5));
      }
    } catch (UnreadableRecordException e) {
      throw new AssertionError(e);
    }
  }

  private void checkGeneration(HeldLock lock) {
    store
        .current(new RecordKey(RecordKinds.SESSIONS, lock.holder().node()))
        .ifPresent(session ->
            checker.require(
                lock.holder().generation() <= session.version(), LockChecker.GENERATION));
  }

  /** At the end, a request is given up while the store still has its write. */
  private void requireNoOrphans() {
    workload.isStopped = true;
    runUntil(() -> false, LEASE);
    Instance last = anyOf(running);
    Set<String> key = Set.of(workload.keys.get(0));
    Runnable request =
        () ->
            last.node
                .locks(LockWorkload.SET)
                .tryLockAsync(key, "last", Duration.ZERO)
                .thenAccept(lock -> lock.ifPresent(HeldLock::close));
    request.run();
    runUntil(() -> false, 2 * LEASE);
    during(
        last.node.timing().callTimeout().toNanos() * 3,
        () -> store.faults.stalled = true,
        store::resume);
    request.run();
    runUntil(() -> false, 4 * LEASE);
    for (String each : workload.keys) {
      store.current(bucketOf(each)).ifPresent(this::requireNoLivingClaim);
    }
  }

  private void requireNoLivingClaim(StoredRecord bucket) {
    try {
      for (LockRecord.Claim claim : LockRecord.decode(bucket.value()).claims()) {
        checker.require(
            running.stream()
                .noneMatch(process ->
                    process.name.equals(claim.holder().node())
                        && process.node.session().incarnation() == claim.holder().incarnation()),
            LockChecker.ORPHAN);
      }
    } catch (UnreadableRecordException e) {
      throw new AssertionError(e);
    }
  }

  private static RecordKey bucketOf(String key) {
    return LockRecord.key(LockWorkload.SET, LockRecord.bucketOf(key));
  }
}
