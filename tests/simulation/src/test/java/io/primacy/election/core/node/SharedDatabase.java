package io.primacy.election.core.node;

import static io.primacy.election.core.node.RecoveryCluster.LEASE;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Leadership;
import io.primacy.election.Operations;
import io.primacy.election.core.node.RecoveryCluster.Unsafe;
import io.primacy.election.core.node.ReplicatedDatabase.Data;
import io.primacy.election.core.node.ReplicatedDatabase.Server;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.spi.StoreRecovery;
import io.primacy.election.tck.sim.FaultyMachine;
import io.primacy.election.tck.sim.SeededScheduler;
import io.primacy.election.tck.sim.TestProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Several applications with real nodes in one {@link ReplicatedDatabase}. Each process sees one
 * server at a time. After each event, it checks that no namespace has two leaders.
 */
final class SharedDatabase {

  final SeededScheduler scheduler;
  final ReplicatedDatabase database;
  final List<Instance> instances = new ArrayList<>();
  Server primary;
  private final ReplicatedDatabase oldStore;
  private final Safety safety;

  /** The stores in the configuration of a process. */
  enum Stores {
    SHARED,
    OLD,
    MOVING
  }

  SharedDatabase(long seed, Safety safety) {
    this.safety = safety;
    this.scheduler = new SeededScheduler(seed);
    this.database = new ReplicatedDatabase(scheduler);
    this.oldStore = new ReplicatedDatabase(scheduler);
    this.primary = database.all.get(0);
  }

  final class Instance {
    final FaultyMachine machine =
        new FaultyMachine(scheduler, 1 + (scheduler.random.nextDouble() - 0.5) * 0.009);
    final ReplicatedDatabase.Client client;
    final Node node;
    Server server = primary;

    private Instance(String namespace, String name, long lease, Stores stores, boolean isNode) {
      client = database.new Client(machine, StoreRecovery.Policy.WHEN_SAFE, each -> each == server);
      client.namespace = namespace;
      TestProvider old =
          new TestProvider(
              context -> oldStore.new Client(machine, StoreRecovery.Policy.WHEN_SAFE, any -> true));
      ElectionsConfig.Builder config =
          ElectionsConfig.builder()
              .namespace(namespace)
              .node(name)
              .lease(Duration.ofNanos(lease))
              .provider(stores == Stores.OLD ? old : new TestProvider(context -> client));
      if (stores == Stores.MOVING) {
        config.moveFrom(old);
      }
      node = Node.open(isNode ? config.build() : config.build().asClientOnly(), machine, safety);
    }

    Instance campaign() {
      node.election("ledger").campaign(Candidacy.plain());
      instances.add(this);
      return this;
    }

    boolean leads() {
      return !machine.isKilled()
          && node.election("ledger").leadership().filter(Leadership::isHeld).isPresent();
    }
  }

  Instance open(String namespace, String name, long lease) {
    return new Instance(namespace, name, lease, Stores.SHARED, true);
  }

  Instance start(String namespace, String name, Stores stores) {
    return new Instance(namespace, name, LEASE, stores, true).campaign();
  }

  /** Runs an operator's command to its end. */
  void command(String namespace, Stores stores, Function<Operations, CompletionStage<?>> command) {
    Instance process = new Instance(namespace, "command", LEASE, stores, false);
    CompletableFuture<?> result = command.apply(process.node.operations()).toCompletableFuture();
    runUntil("the end of the command", result::isDone);
    process.machine.kill();
    result.join();
  }

  Server oldServer() {
    return oldStore.all.get(0);
  }

  /** Promotes a replica. The previous server goes on serving the processes that stay behind. */
  void failOver(Data replica, Instance... behind) {
    primary = database.promote(replica);
    instances.stream()
        .filter(each -> !List.of(behind).contains(each))
        .forEach(each -> each.server = primary);
  }

  void run(long nanos) {
    scheduler.runFor(
        nanos,
        () -> {
          List<String> led =
              instances.stream()
                  .filter(Instance::leads)
                  .map(each -> each.client.namespace)
                  .toList();
          if (Set.copyOf(led).size() < led.size()) {
            throw new Unsafe("two leaders among " + led);
          }
        });
  }

  void runUntil(String expected, BooleanSupplier isDone) {
    long limit = scheduler.now() + 20 * LEASE;
    while (!isDone.getAsBoolean()) {
      if (scheduler.now() > limit) {
        throw new AssertionError("Twenty leases have passed without " + expected);
      }
      run(LEASE / 200);
    }
  }
}
