package io.primacy.election.core.node;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardGroup;
import io.primacy.election.ShardWorker;
import io.primacy.election.Shards;
import io.primacy.election.Timing;
import io.primacy.election.core.shards.ShardRules;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.ShardMembers;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.tck.sim.FaultyMachine;
import io.primacy.election.tck.sim.FaultyStore;
import io.primacy.election.tck.sim.SeededScheduler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Nodes that share one group of shards, in virtual time. After each event, it checks that no shard
 * has two owners.
 */
final class ShardCluster {

  static final String GROUP = "flows";

  final SeededScheduler scheduler;
  final FaultyStore store;
  final Map<String, Member> members = new TreeMap<>();
  final Set<String> poisoned = new HashSet<>(); // "n1 4": n1 cannot start shard 4.
  final int shards;
  final long lease;
  final Duration quiet;
  int grants;
  private final Mutations mutations;
  private final ShardRules rules;
  private String violation;

  ShardCluster(long seed, int shards, Duration lease, ShardRules rules, Mutations mutations) {
    this.scheduler = new SeededScheduler(seed);
    this.store = mutations.newStore(scheduler);
    this.shards = shards;
    this.lease = lease.toNanos();
    this.quiet = lease.multipliedBy(3);
    this.rules = rules;
    this.mutations = mutations;
  }

  /** A node of the group. */
  final class Member implements ShardWorker {

    final String name;
    final FaultyMachine machine;
    final FaultyStore.Link link = new FaultyStore.Link();
    final Map<String, OwnedShard> held = new HashMap<>();
    final Node process;
    final Shards group;
    final Set<OwnedShard> dead = new LinkedHashSet<>();
    boolean sick;
    private boolean closes;

    Member(String name) {
      this.name = name;
      double rate = 1 + (scheduler.random.nextDouble() - 0.5) * 0.009;
      this.machine = mutations.newMachine(scheduler, rate);
      Timing timing = Timing.ofLease(Duration.ofNanos(lease));
      ElectionsConfig config =
          ElectionsConfig.builder()
              .node(name)
              .timing(timing)
              .provider(store.provider(machine, link))
              .build();
      this.process = Node.open(config, machine, mutations.safety());
      this.group =
          process.shards(
              ShardGroup.numbered(GROUP, shards).withRebalanceAfter(quiet), shard -> this, rules);
    }

    @Override
    public void granted(OwnedShard owned) {
      grants++;
      held.put(owned.shard(), owned);
      if (poisoned.contains(name + " " + owned.shard())) {
        throw new IllegalStateException("thrown by a worker of the simulation");
      }
    }

    @Override
    public void revoked(OwnedShard owned, EndReason reason) {
      held.remove(owned.shard(), owned);
    }

    /** Publishes the result of a health check, as the service does. */
    void setSick(boolean fails) {
      sick = fails;
      Internals.administration(process)
          .adjustShardGroups(chosen -> {
            Map<String, String> attributes = new TreeMap<>(chosen.attributes());
            if (fails) {
              attributes.put(ShardMembers.HEALTH, "data: failed by the simulation");
            }
            return chosen.withAttributes(attributes);
          });
    }

    /** Lets some running work die, and repeats all earlier reports. */
    void killWork(double share) {
      held.values().stream().filter(any -> scheduler.chance(share)).forEach(dead::add);
      dead.forEach(owned -> owned.fail(new IllegalStateException("died in the simulation")));
    }

    boolean isAlive() {
      return !machine.isKilled();
    }

    /** The shards that this node believes it owns. A paused process believes nothing. */
    Stream<String> owned() {
      return machine.isRunning()
          ? held.values().stream().filter(OwnedShard::isHeld).map(OwnedShard::shard)
          : Stream.empty();
    }

    boolean isClosing() {
      return closes && isAlive();
    }

    void close() {
      closes = true;
      process.closeAsync().thenRun(machine::kill);
    }
  }

  void join(String... names) {
    for (String name : names) {
      members.put(name, new Member(name));
    }
  }

  /** A planner that follows no rule writes a plan that any node could have written. */
  void writeAnyPlan() {
    RecordKey key = new RecordKey("plans", GROUP);
    Optional<StoredRecord> present = store.current(key);
    List<String> names = List.copyOf(members.keySet());
    StringBuilder text = new StringBuilder("primacy/1\nplan epoch=1 shards=" + shards);
    for (int shard = 0; shard < shards; shard++) {
      text.append("\nowner ")
          .append(names.get(scheduler.random.nextInt(names.size())))
          .append(' ')
          .append(names.get(scheduler.random.nextInt(names.size())))
          .append('=')
          .append(shard);
    }
    store.apply(
        key,
        present.map(StoredRecord::version).orElse(0L),
        text.append('\n').toString().getBytes(StandardCharsets.UTF_8));
  }

  // ---- Time

  void runFor(long time) {
    runUntil(() -> false, time);
  }

  /** Runs until a condition is true, and returns how long that took; empty if the time is over. */
  Optional<Long> runUntil(BooleanSupplier condition, long limit) {
    long start = scheduler.now();
    while (violation == null && !condition.getAsBoolean()) {
      if (!scheduler.step(start + limit)) {
        return Optional.empty();
      }
      check();
    }
    return Optional.of(scheduler.now() - start);
  }

  private void check() {
    Map<String, Member> owners = new HashMap<>();
    for (Member member : members.values()) {
      member
          .owned()
          .forEach(shard -> {
            Member other = owners.put(shard, member);
            if (other != null) {
              fail("shard " + shard + " has two owners: " + other.name + " and " + member.name);
            }
          });
    }
  }

  void fail(String why) {
    violation = violation == null ? why : violation;
  }

  Optional<String> violation() {
    return Optional.ofNullable(violation);
  }

  // ---- What the nodes own

  Set<String> ownedBy(String node) {
    return members.get(node).owned().collect(Collectors.toCollection(TreeSet::new));
  }

  boolean isAnyClosing() {
    return members.values().stream().anyMatch(Member::isClosing);
  }

  /** The number of shards that have an owner. */
  int owned() {
    return (int) members.values().stream().mapToLong(member -> member.owned().count()).sum();
  }

  /** The numbers of the shards that have no owner. */
  IntStream withoutOwner() {
    Set<String> owned =
        members.values().stream().flatMap(Member::owned).collect(Collectors.toSet());
    return IntStream.range(0, shards).filter(shard -> !owned.contains(String.valueOf(shard)));
  }

  /** Whether all shards have an owner whose work has not died. */
  boolean allWork() {
    return allOwned()
        && members.values().stream()
            .flatMap(each -> each.dead.stream())
            .noneMatch(OwnedShard::isHeld);
  }

  boolean allOwned() {
    return owned() == shards;
  }

  /** Whether all shards have an owner, and no node owns two more than another one. */
  boolean isBalanced() {
    List<Long> sizes =
        members.values().stream()
            .filter(Member::isAlive)
            .map(member -> member.owned().count())
            .sorted()
            .toList();
    return allOwned() && sizes.getLast() - sizes.get(0) <= 1;
  }

  /** The node that leads the election of the group. */
  Optional<String> planner() {
    return members.values().stream()
        .filter(member -> member.machine.isRunning())
        .filter(member -> member.process.election(GROUP).leadership().isPresent())
        .map(member -> member.name)
        .findFirst();
  }

  String describe() {
    StringBuilder text = new StringBuilder();
    members
        .keySet()
        .forEach(node -> text.append(node).append(" owns ").append(ownedBy(node)).append('\n'));
    return text.append(store.describe()).toString();
  }
}
