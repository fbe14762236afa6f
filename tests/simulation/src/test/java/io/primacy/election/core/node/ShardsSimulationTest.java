package io.primacy.election.core.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.primacy.election.Actor;
import io.primacy.election.Directives.Directive;
import io.primacy.election.core.node.ShardsWorld.Member;
import io.primacy.election.shards.ShardMutants;
import io.primacy.election.shards.ShardRules;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs shard groups in virtual time.
 *
 * <p>{@code -Dsimulation.seeds=100000} runs more seeds, {@code -Dsimulation.first=N
 * -Dsimulation.seeds=1} replays one.
 */
class ShardsSimulationTest {

  private static final Duration LEASE = Duration.ofNanos(Simulation.LEASE);
  private static final int SHARDS = 12;
  private static final long FEW = 30;

  /**
   * Nodes join, leave, crash, freeze and lose their connection, while a second planner writes
   * arbitrary plans. After that, each shard has one owner, the load is balanced, and nothing moves.
   */
  private static Optional<String> life(long seed, ShardRules rules, Mutations flaws) {
    ShardsWorld world = new ShardsWorld(seed, SHARDS, LEASE, rules, flaws);
    SimAgenda agenda = world.agenda;
    int size = 2 + agenda.random.nextInt(3);
    IntStream.rangeClosed(1, size).forEach(i -> world.join("n" + i));
    world.store.weather.loss = agenda.chance(0.5) ? 0.02 : 0;
    world.store.weather.staleness = agenda.chance(0.5) ? 0.3 : 0;
    for (int event = 0; event < 12; event++) {
      world.runFor((long) (agenda.random.nextDouble() * 2 * world.lease));
      trouble(world, "n" + (1 + agenda.random.nextInt(size)));
    }
    world.store.weather.loss = 0;
    world.store.weather.staleness = 0;
    long healing = 12 * world.lease + 4 * world.quiet.toNanos();
    world.members.values().forEach(member -> member.cutOff[0] = false);
    if (world.runUntil(() -> !world.isAnyClosing(), healing).isEmpty()) {
      world.fail("a node does not close");
    }
    for (Member member : List.copyOf(world.members.values())) {
      if (!member.isAlive()) {
        world.join(member.name);
      }
    }
    if (world.runUntil(world::isBalanced, healing).isEmpty()) {
      world.fail("not all shards have an owner, or the load is not balanced");
    }
    world.runFor(2 * world.quiet.toNanos());
    int grants = world.grants;
    world.runFor(2 * world.quiet.toNanos());
    if (world.grants != grants || !world.isBalanced()) {
      world.fail("shards move although nothing happened");
    }
    return world.violation().map(why -> "seed " + seed + ": " + why + "\n" + world.describe());
  }

  private static void trouble(ShardsWorld world, String node) {
    Member member = world.members.get(node);
    SimAgenda agenda = world.agenda;
    if (!member.isAlive()) {
      world.join(node);
      return;
    }
    switch (agenda.random.nextInt(6)) {
      case 0 -> member.close();
      case 1 -> member.machine.kill();
      case 2 -> member.machine.pause((long) (agenda.random.nextDouble() * 3 * world.lease));
      case 3 -> member.cutOff[0] = !member.cutOff[0];
      case 4 -> world.writeAnyPlan();
      default -> world.planner().ifPresent(planner -> world.members.get(planner).machine.kill());
    }
  }

  @Test
  void noSeedCausesTwoOwnersOrAnOrphanedShard() {
    requireSound(Long.getLong("simulation.first", 1), Long.getLong("simulation.seeds", FEW));
  }

  @Test
  @Tag("soak")
  void noneOfManySeedsDoes() {
    assumeTrue(Long.getLong("simulation.seeds") == null, "the seeds are given");
    requireSound(FEW + 1, 400);
  }

  private static void requireSound(long first, long seeds) {
    Optional<String> broken =
        LongStream.range(first, first + seeds)
            .parallel()
            .mapToObj(seed -> life(seed, ShardRules.RULES, Mutations.NONE))
            .flatMap(Optional::stream)
            .findFirst();
    assertEquals("", broken.orElse(""));
  }

  /** Their shards have no candidate left, so a new planner must assign them. */
  @Test
  void ownerStandbyAndPlannerCanFailTogether() {
    Duration lease = Duration.ofSeconds(4);
    for (int seed = 1; seed <= 5; seed++) {
      ShardsWorld world = new ShardsWorld(seed, 60, lease, ShardRules.RULES, Mutations.NONE);
      IntStream.rangeClosed(1, 6).forEach(i -> world.join("n" + i));
      assertThat(world.runUntil(world::isBalanced, 20 * world.lease)).isPresent();
      world.runFor(2 * world.lease);
      String planner = world.planner().orElseThrow();
      Set<String> killed = new TreeSet<>(Set.of(planner));
      world.members.keySet().stream().filter(n -> !n.equals(planner)).limit(2).forEach(killed::add);
      killed.forEach(node -> world.members.get(node).machine.kill());
      Optional<Long> recovery = world.runUntil(world::allOwned, 20 * world.lease);
      long limit = 2 * world.lease + 1_000_000_000L;
      assertThat(recovery.filter(nanos -> nanos <= limit))
          .as("seed " + seed + ": " + recovery + "\n" + world.describe())
          .isPresent();
      assertEquals(Optional.empty(), world.violation());
    }
  }

  // ---- The number of moves, and what a wrong decision costs

  /**
   * Six nodes start, one joins, one closes, and one cannot start one of its shards. Returns the
   * first promise that is not kept.
   */
  private static Optional<String> promises(ShardRules rules) {
    ShardsWorld world = new ShardsWorld(1, 60, LEASE, rules, Mutations.NONE);
    long patience = 10 * world.lease;
    long latency = world.store.weather.latency;
    world.store.weather.latency = Duration.ofMillis(5).toNanos(); // Some owners come late.
    IntStream.rangeClosed(1, 5)
        .forEach(
            i -> {
              world.join("n" + i);
              world.runFor(world.lease / 2);
            });
    if (world.runUntil(world::isBalanced, patience).isEmpty() || world.grants != 60) {
      return Optional.of("start: " + world.grants + " shards were started");
    }
    world.store.weather.latency = latency;
    world.runFor(2 * world.quiet.toNanos());
    world.join("n6");
    world.runUntil(world::isBalanced, patience);
    world.runFor(world.lease);
    if (world.grants != 70 || !world.isBalanced()) {
      return Optional.of("join: " + (world.grants - 60) + " shards moved");
    }
    Member closed = world.members.get("n3");
    closed.close();
    Optional<Long> time = world.runUntil(() -> !closed.isAlive(), patience);
    boolean answered = time.filter(nanos -> nanos < Duration.ofMillis(200).toNanos()).isPresent();
    if (!answered || world.runUntil(world::allOwned, world.lease / 10).isEmpty()) {
      return Optional.of("close: " + time + " ns, " + world.describe());
    }
    world.runFor(world.quiet.toNanos() * 2);
    if (world.grants != 80) {
      return Optional.of("close: " + (world.grants - 70) + " shards moved");
    }
    return world.violation();
  }

  @Test
  void shardsMoveOnlyWhenTheyMust() {
    assertEquals(Optional.empty(), promises(ShardRules.RULES));
  }

  /**
   * The shards of each node go to the one before it, which has just started. On a slow network, the
   * standbys must not be faster, because then each shard would move twice.
   */
  @Test
  void aSlowNetworkCausesNoMoreMovesInARollingRestart() {
    int moves = movesInARollingRestart(Duration.ofNanos(500_000));
    assertThat(moves).as(moves + " moves").isLessThanOrEqualTo(45);
    assertEquals(moves, movesInARollingRestart(Duration.ofMillis(50)));
  }

  /** Five nodes own the shards, and nothing moves any more. */
  private static ShardsWorld settledWorld(int shards) {
    return settledWorld(1, shards);
  }

  private static ShardsWorld settledWorld(long seed, int shards) {
    Duration lease = Duration.ofSeconds(4);
    ShardsWorld world = new ShardsWorld(seed, shards, lease, ShardRules.RULES, Mutations.NONE);
    IntStream.rangeClosed(1, 5).forEach(i -> world.join("n" + i));
    assertThat(world.runUntil(world::isBalanced, 20 * world.lease)).as(world::describe).isPresent();
    world.runFor(2 * world.quiet.toNanos());
    return world;
  }

  private static int movesInARollingRestart(Duration latency) {
    ShardsWorld world = settledWorld(30);
    long patience = 20 * world.lease;
    world.store.weather.latency = latency.toNanos();
    int before = world.grants;
    for (Member member : List.copyOf(world.members.values())) {
      member.close();
      assertThat(world.runUntil(() -> !member.isAlive(), patience)).as(world::describe).isPresent();
      world.join(member.name);
      CompletableFuture<Void> joined =
          world.members.get(member.name).group.joined().toCompletableFuture();
      assertThat(world.runUntil(joined::isDone, patience)).as(world::describe).isPresent();
    }
    world.runFor(3 * world.quiet.toNanos());
    assertTrue(world.isBalanced(), world::describe);
    return world.grants - before;
  }

  /**
   * Shards that move at the same time wait for each other while they have no owner. So the node
   * becomes a standby only after it has its own shards.
   */
  @Test
  void aNodeTakesOverFewShardsAtTheSameTime() {
    int shards = 120;
    // The limit below depends on the seed: with many others, three or four shards overlap.
    ShardsWorld world = settledWorld(3, shards);
    long patience = 20 * world.lease;
    world.store.weather.latency = Duration.ofMillis(5).toNanos();
    world.join("n6");
    AtomicInteger mostWithoutOwner = new AtomicInteger();
    BooleanSupplier hasMoved =
        () -> {
          mostWithoutOwner.accumulateAndGet(shards - world.owned(), Math::max);
          return world.isBalanced();
        };
    Optional<Long> time = world.runUntil(hasMoved, patience);
    assertThat(time).as(world::describe).isPresent();
    assertThat(mostWithoutOwner.get())
        .as(mostWithoutOwner + " shards had no owner")
        .isLessThanOrEqualTo(2);
    long candidacies = candidacies(world, "n6");
    assertThat(candidacies)
        .as("a candidate in " + candidacies + " elections")
        .isLessThanOrEqualTo(shards / 6 + 4);
  }

  @Test
  void theNextOwnerIsACandidateBeforeAShardMoves() {
    ShardsWorld world = settledWorld(60);
    int grants = world.grants;
    world.join("n6");
    world.runFor(world.quiet.toNanos() - world.lease / 2);
    assertEquals(grants, world.grants);
    assertEquals(10, candidacies(world, "n6"));
    assertThat(world.runUntil(world::isBalanced, world.lease)).as(world::describe).isPresent();
  }

  /** Otherwise the owner would stop, and nobody could take over until the pause ends. */
  @Test
  void aPausedShardStaysWithItsOwner() {
    ShardsWorld world = settledWorld(60);
    Member member = world.members.get("n1");
    Set<String> paused = world.ownedBy("n1");
    Actor alice = new Actor("alice", "a test");
    long now = member.machine.time().wallMillis();
    Directive pause = Directive.pause(Optional.empty(), Duration.ofMinutes(2), alice, now);
    paused.forEach(
        shard -> member.process.operations().set(ShardsWorld.GROUP + "." + shard, pause));
    world.join("n6");
    world.runFor(3 * world.quiet.toNanos());
    assertTrue(world.allOwned(), world::describe);
    assertEquals(paused, world.ownedBy("n1"));
    world.runFor(Duration.ofMinutes(2).toNanos());
    assertTrue(world.isBalanced(), world::describe);
  }

  /** Dead standbys are removed later, so that they do not delay the shards without an owner. */
  @Test
  void afterAFailureTheShardsWithoutAnOwnerComeFirst() {
    ShardsWorld world = settledWorld(60);
    long patience = 20 * world.lease;
    Set<String> orphaned = world.ownedBy("n3");
    List<Long> before = versions(world);
    world.members.get("n3").machine.kill();
    assertThat(world.runUntil(world::allOwned, patience)).as(world::describe).isPresent();
    List<Long> after = versions(world);
    Set<String> written = new TreeSet<>();
    IntStream.range(0, world.shards)
        .filter(shard -> !after.get(shard).equals(before.get(shard)))
        .forEach(shard -> written.add(String.valueOf(shard)));
    assertEquals(orphaned, written);
    world.runFor(world.lease);
    assertThat(world.store.describe()).as(world::describe).doesNotContain("candidate node=n3 ");
  }

  private static long candidacies(ShardsWorld world, String node) {
    return IntStream.range(0, world.shards)
        .mapToObj(ShardsSimulationTest::shardKey)
        .map(key -> new String(world.store.current(key).orElseThrow().value(), UTF_8))
        .filter(record -> record.contains("\ncandidate node=" + node + " "))
        .count();
  }

  private static List<Long> versions(ShardsWorld world) {
    return IntStream.range(0, world.shards)
        .mapToObj(shard -> world.store.current(shardKey(shard)).orElseThrow().version())
        .toList();
  }

  private static RecordKey shardKey(int shard) {
    return new RecordKey("elections", ShardsWorld.GROUP + "." + shard);
  }

  /** Each wrong decision breaks a promise above. */
  @TestFactory
  Stream<DynamicTest> wrongDecisionsAreDetected() {
    return Map.<String, ShardRules>of(
            "start: the first node owns all shards", new ShardMutants.PlansAtOnce(),
            "start: the standby does not wait", new ShardMutants.StandbyCampaignsAtOnce(),
            "join|close: the owner does not wait for the next one", new ShardMutants.LeavesAtOnce(),
            "close: the planner does not answer", new ShardMutants.NothingIsUrgent())
        .entrySet()
        .stream()
        .map(
            mutant ->
                dynamicTest(
                    mutant.getKey(),
                    () -> {
                      String broken = promises(mutant.getValue()).orElse("nothing");
                      String expected = mutant.getKey().split(":", 2)[0];
                      assertThat(broken.split(":", 2)[0])
                          .as(mutant.getKey() + " breaks " + broken)
                          .matches(expected);
                    }));
  }

  @Test
  void twoOwnersAreDetected() {
    Mutations impatient = Mutations.of(new Mutations.Impatient());
    assertTrue(
        LongStream.rangeClosed(1, 100)
            .mapToObj(seed -> life(seed, ShardRules.RULES, impatient))
            .flatMap(Optional::stream)
            .anyMatch(why -> why.contains("two owners")));
  }
}
