package io.primacy.election.core.node;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.core.node.ReplicatedDatabase.Server;
import io.primacy.election.core.safety.RecoverySafety;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.spi.StoreRecovery.Policy;
import io.primacy.election.tck.sim.FaultyMachine;
import io.primacy.election.tck.sim.SeededScheduler;
import io.primacy.election.tck.sim.TestProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Real nodes on {@link ReplicatedDatabase}. After each event it checks that at most one process
 * leads, and that each token is higher than all earlier ones, on whichever server they were
 * granted.
 */
final class RecoveryCluster {

  static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(4));
  static final long LEASE = TIMING.lease().toNanos();
  static final String ELECTION = "ledger";

  final SeededScheduler scheduler;
  final ReplicatedDatabase servers;
  final List<Instance> processes = new ArrayList<>();
  final List<Long> tokens = new ArrayList<>();
  Policy policy = Policy.WHEN_SAFE;
  private final Safety safety;
  private Optional<String> violation = Optional.empty();

  RecoveryCluster(long seed, RecoverySafety checks) {
    this.scheduler = new SeededScheduler(seed);
    this.servers = new ReplicatedDatabase(scheduler);
    servers.safety = checks;
    this.safety =
        new Safety() {
          @Override
          public RecoverySafety recovery() {
            return checks;
          }
        };
  }

  final class Instance implements Contender {
    final String name;
    final FaultyMachine machine;
    final Node node;
    final Set<Server> unreachable;
    final ReplicatedDatabase.Client backend;
    Leadership leadership;

    Instance(String name, Set<Server> unreachable, boolean isNode) {
      this.name = name;
      this.unreachable = new HashSet<>(unreachable);
      double rate = 1 + (scheduler.random.nextDouble() - 0.5) * TIMING.clockDrift();
      this.machine = new FaultyMachine(scheduler, rate);
      this.backend =
          servers.new Client(machine, policy, server -> !this.unreachable.contains(server));
      TestProvider store = new TestProvider(context -> backend);
      ElectionsConfig config =
          ElectionsConfig.builder()
              .namespace(ReplicatedDatabase.NAMESPACE)
              .node(name)
              .timing(TIMING)
              .provider(store)
              .build();
      this.node = Node.open(isNode ? config : config.asClientOnly(), machine, safety);
    }

    boolean leads() {
      return !machine.isKilled() && leadership != null && leadership.isHeld();
    }

    @Override
    public void granted(Leadership granted) {
      leadership = granted;
      long token = granted.token().value();
      if (granted.isHeld() && !tokens.isEmpty() && token <= tokens.getLast()) {
        violation = Optional.of("token " + token + " after " + tokens);
      }
      if (granted.isHeld()) {
        tokens.add(token);
      }
    }

    @Override
    public void revoked(Leadership revoked, EndReason reason) {}
  }

  Instance start(String name, Set<Server> unreachable) {
    Instance process = new Instance(name, unreachable, true);
    process.node.election(ELECTION).campaign(Candidacy.plain(), process);
    processes.add(process);
    return process;
  }

  /** An operator's command, which takes part in no election. */
  Instance command(Set<Server> unreachable) {
    return new Instance("command", unreachable, false);
  }

  CompletableFuture<Void> accept(Set<Server> unreachable, boolean force) {
    return command(unreachable)
        .node
        .operations()
        .accept(new Actor("admin", "failover"), force)
        .toCompletableFuture();
  }

  List<Instance> living() {
    return processes.stream().filter(process -> !process.machine.isKilled()).toList();
  }

  Optional<Instance> leader() {
    return processes.stream().filter(Instance::leads).findAny();
  }

  Server newest() {
    return servers.all.getLast();
  }

  /** Cuts a server off from all processes. */
  void isolate(Server server) {
    processes.forEach(process -> process.unreachable.add(server));
  }

  /** Lets time pass, and throws as soon as safety is violated. */
  void run(long nanos) {
    long until = scheduler.now() + nanos;
    while (scheduler.step(until)) {
      if (processes.stream().filter(Instance::leads).count() > 1) {
        violation = Optional.of("two leaders");
      }
      if (violation.isPresent()) {
        throw new Unsafe(violation.get() + " at " + scheduler.now() / 1_000_000 + " ms");
      }
    }
  }

  /** Lets time pass until the stage has completed. */
  <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> answer = stage.toCompletableFuture();
    runUntil("an answer", answer::isDone);
    return answer.join();
  }

  Instance awaitLeader() {
    runUntil("a leader", () -> leader().isPresent());
    return leader().orElseThrow();
  }

  private void runUntil(String expected, BooleanSupplier isDone) {
    long limit = scheduler.now() + 10 * LEASE;
    while (!isDone.getAsBoolean()) {
      if (scheduler.now() > limit) {
        throw new AssertionError("Ten leases have passed without " + expected);
      }
      run(LEASE / 200);
    }
  }

  static final class Unsafe extends AssertionError {
    private static final long serialVersionUID = 1L;

    Unsafe(String message) {
      super(message);
    }
  }
}
