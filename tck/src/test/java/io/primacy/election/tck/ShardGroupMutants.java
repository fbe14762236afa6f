package io.primacy.election.tck;

import static io.primacy.election.tck.ElectionMutantHarness.mutant;

import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardGroup;
import io.primacy.election.ShardLocks;
import io.primacy.election.ShardWorker;
import io.primacy.election.Shards;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.MutantElections.MutantElection;
import io.primacy.election.tck.MutantElections.MutantLeadership;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Defects in groups of shards. */
final class ShardGroupMutants {

  private static final int MOST_OWNED = 8;

  private ShardGroupMutants() {}

  static List<Mutant> all() {
    return List.of(
        sharing("shares its shards with no other node", ShardGroupMutants::alone),
        working("reports every shard as owned forever", OwnedForever::new),
        new Mutant(
            "never replaces a plan",
            time ->
                new StoreMutantHarness(
                    time, (backend, context, harness) -> new OnePlan(backend, context))),
        sharing("owns at most eight shards", ShardGroupMutants::atMostEight),
        sharing("interrupts its shards when a node joins", ShardGroupMutants::interrupting),
        working("forgets the locks of unfinished work", Forgetful::new));
  }

  /** Joins a group on a correct node, with a defect. */
  private interface Joining {
    Shards join(Elections right, ShardGroup group, Function<String, ShardWorker> workers);
  }

  private static Mutant sharing(String name, Joining wrong) {
    return mutant(
        name,
        (right, time) ->
            new MutantElections(right, (e, all) -> new MutantElection(e)) {
              @Override
              public Shards shards(ShardGroup group, Function<String, ShardWorker> workers) {
                return wrong.join(right, group, workers);
              }
            });
  }

  /** A mutant with the same defect in each shard that a node owns. */
  private static Mutant working(String name, UnaryOperator<OwnedShard> wrong) {
    return sharing(
        name,
        (right, group, workers) -> {
          Map<OwnedShard, OwnedShard> wrapped = new HashMap<>();
          return right.shards(
              group,
              shard ->
                  new MutantWorker(workers.apply(shard)) {
                    @Override
                    public void granted(OwnedShard owned) throws Exception {
                      super.granted(wrapped.computeIfAbsent(owned, wrong));
                    }

                    @Override
                    public void revoked(OwnedShard owned, EndReason reason) throws Exception {
                      super.revoked(wrapped.computeIfAbsent(owned, wrong), reason);
                    }
                  });
        });
  }

  private static Shards alone(
      Elections right, ShardGroup group, Function<String, ShardWorker> workers) {
    ShardGroup own =
        ShardGroup.numbered(group.name() + "-" + right.node(), group.weights().size())
            .withRebalanceAfter(group.rebalanceAfter());
    return right.shards(own, workers);
  }

  private static Shards atMostEight(
      Elections right, ShardGroup group, Function<String, ShardWorker> workers) {
    Set<String> owns = new HashSet<>();
    return right.shards(
        group,
        shard ->
            new MutantWorker(workers.apply(shard)) {
              @Override
              public void granted(OwnedShard owned) throws Exception {
                super.granted(owned);
                owns.add(shard);
                if (owns.size() > MOST_OWNED) {
                  throw new IllegalStateException("a defect of this mutant");
                }
              }

              @Override
              public void revoked(OwnedShard owned, EndReason reason) throws Exception {
                owns.remove(shard);
                super.revoked(owned, reason);
              }
            });
  }

  private static Shards interrupting(
      Elections right, ShardGroup group, Function<String, ShardWorker> workers) {
    Shards shards = right.shards(group, workers);
    AtomicInteger members = new AtomicInteger();
    right
        .election(group.name())
        .observe(view -> {
          int now = view.candidates().size();
          if (now > members.getAndSet(now)) {
            shards
                .owned()
                .forEach(
                    shard -> right.election(group.name() + "." + shard).stepDown(Duration.ZERO));
          }
        });
    return shards;
  }

  /** Forwards its callbacks. */
  private static class MutantWorker implements ShardWorker {

    private final ShardWorker right;

    MutantWorker(ShardWorker right) {
      this.right = right;
    }

    @Override
    public void granted(OwnedShard owned) throws Exception {
      right.granted(owned);
    }

    @Override
    public void revoked(OwnedShard owned, EndReason reason) throws Exception {
      right.revoked(owned, reason);
    }
  }

  private static class MutantShard extends MutantLeadership implements OwnedShard {

    final OwnedShard owned;

    MutantShard(OwnedShard owned) {
      super(owned);
      this.owned = owned;
    }

    @Override
    public String shard() {
      return owned.shard();
    }

    @Override
    public void fail(Throwable cause) {
      owned.fail(cause);
    }

    @Override
    public ShardLocks locks() {
      return owned.locks();
    }
  }

  private static final class OwnedForever extends MutantShard {

    OwnedForever(OwnedShard owned) {
      super(owned);
    }

    @Override
    public boolean isHeld() {
      return true;
    }
  }

  private static final class Forgetful extends MutantShard {

    Forgetful(OwnedShard owned) {
      super(owned);
    }

    @Override
    public ShardLocks locks() {
      ShardLocks locks = owned.locks();
      return new ShardLocks() {
        @Override
        public boolean tryHold(String flow, Collection<Key> keys) {
          return locks.tryHold(flow, keys);
        }

        @Override
        public void release(String flow) {
          locks.release(flow);
        }

        @Override
        public void release(String flow, Collection<Key> keys) {
          locks.release(flow, keys);
        }

        @Override
        public void restore(String flow, Collection<Key> keys) {}

        @Override
        public void ready() {
          locks.ready();
        }

        @Override
        public Map<Key, String> held() {
          return locks.held();
        }
      };
    }
  }

  /** Refuses to replace plans, except for the client of the rule. */
  private static final class OnePlan extends MutantBackend {

    OnePlan(ElectionBackend right, BackendContext context) {
      super(right, context);
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
      boolean refused =
          key.kind().equals("plans") && expected > 0 && !context.node().startsWith("desk");
      return refused
          ? right.read(key).thenApply(WriteOutcome.Conflict::new)
          : right.write(key, expected, value);
    }
  }
}
