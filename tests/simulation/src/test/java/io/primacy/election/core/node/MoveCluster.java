package io.primacy.election.core.node;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardWorker;
import io.primacy.election.core.move.MoveAwareBackend;
import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.safety.MoveSafety;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.tck.sim.FaultyMachine;
import io.primacy.election.tck.sim.FaultyStore.Link;
import io.primacy.election.tck.sim.SeededScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Simulated processes that use one store, or move between two. Times are in nanoseconds. */
final class MoveCluster {

  static final long LEASE = Duration.ofMillis(400).toNanos();

  /** The configuration of a process. */
  record Stores(MoveStore store, @Nullable MoveStore moveFrom) {

    Stores(MoveStore store) {
      this(store, null);
    }
  }

  final SeededScheduler scheduler;
  final MoveChecker checker;
  final List<Instance> processes = new ArrayList<>();
  private final Safety safety;

  /** The probability that a process dies, or is paused, right after a write of a move. */
  double crashesAtSteps;

  MoveCluster(long seed, MoveSafety premises) {
    this.scheduler = new SeededScheduler(seed);
    this.checker = new MoveChecker(scheduler, LEASE);
    this.safety =
        new Safety() {
          @Override
          public MoveSafety move() {
            return premises;
          }
        };
  }

  Instance start(String name, Stores stores) {
    return new Instance(name, stores, false);
  }

  Instance startCommand(Stores stores) {
    return new Instance("command", stores, true);
  }

  void runFor(long time) {
    runUntil(() -> false, time);
  }

  boolean runUntil(BooleanSupplier condition, long limit) {
    long end = scheduler.now() + limit;
    boolean hasEvent = true;
    while (hasEvent && !condition.getAsBoolean()) {
      hasEvent = scheduler.step(end);
    }
    return condition.getAsBoolean();
  }

  /** Runs until there is a result, and throws if it is a failure. */
  <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> result = stage.toCompletableFuture();
    if (!runUntil(result::isDone, 100 * LEASE)) {
      throw new IllegalStateException("No result within 100 leases");
    }
    return result.join();
  }

  /** A node, or a command of an operator. */
  final class Instance {

    final String name;
    final FaultyMachine machine = new FaultyMachine(scheduler, 1);
    final Node node;
    private final ElectionsConfig config;
    private final Map<MoveStore, Link> links = new HashMap<>();

    /** The process dies right after this many further writes; never if it is negative. */
    int writesLeft = -1;

    private Instance(String name, Stores stores, boolean isCommand) {
      this.name = name;
      ElectionsConfig.Builder builder =
          ElectionsConfig.builder()
              .node(name)
              .provider(provider(stores.store))
              .lease(Duration.ofNanos(LEASE));
      if (stores.moveFrom != null) {
        builder.moveFrom(provider(stores.moveFrom));
      }
      this.config = isCommand ? builder.build().asClientOnly() : builder.build();
      this.node = Node.open(config, machine, safety);
      processes.add(this);
    }

    private ElectionProvider provider(MoveStore store) {
      return store.provider(machine, link(store), this::sent);
    }

    Link link(MoveStore store) {
      return links.computeIfAbsent(store, each -> new Link());
    }

    private void sent(RecordKey key, byte[] value) {
      boolean isStep =
          (key.kind().equals(RecordKinds.MOVES) && value.length > 0)
              || MoveMark.parse(Optional.of(new StoredRecord(1, value))).isPresent();
      if (writesLeft-- == 0 || (isStep && scheduler.chance(crashesAtSteps))) {
        kill();
      } else if (isStep && scheduler.chance(crashesAtSteps)) {
        // Without the limit, a rare pause of the command would look like a move that is stuck.
        long pause = scheduler.delay(scheduler.chance(0.7) ? LEASE : 5 * LEASE);
        machine.pause(Math.min(pause, 20 * LEASE));
      }
    }

    void campaign(String election) {
      node.election(election)
          .campaign(
              Candidacy.plain(),
              new Contender() {
                @Override
                public void granted(Leadership leadership) {
                  checker.granted(leadership, machine, name);
                }

                @Override
                public void revoked(Leadership leadership, EndReason reason) {}
              });
    }

    void joinShards(String group, int count) {
      node.shards(
          group,
          count,
          shard ->
              new ShardWorker() {
                @Override
                public void granted(OwnedShard owned) {
                  checker.granted(owned, machine, name);
                }

                @Override
                public void revoked(OwnedShard owned, EndReason reason) {}
              });
    }

    /** Opens the store a second time, as the core of this process sees it. */
    ElectionBackend openBackend() {
      return MoveAwareBackend.open(
          config,
          config.backendContext(machine),
          machine.newLoop("client"),
          safety.move(),
          each -> each.provider().open(each.backendContext(machine)));
    }

    void close() {
      CompletableFuture<Void> closed = node.closeAsync().toCompletableFuture();
      runUntil(() -> closed.isDone() || machine.isKilled(), 3 * LEASE);
      kill();
    }

    void kill() {
      machine.kill();
      processes.remove(this);
    }
  }
}
