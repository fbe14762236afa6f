package io.primacy.election.core.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.primacy.election.Actor;
import io.primacy.election.Directives.Directive;
import io.primacy.election.core.node.ShardCluster.Member;
import io.primacy.election.core.shards.ShardMutants;
import io.primacy.election.core.shards.ShardRules;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.sim.SeededScheduler;
import io.primacy.testing.NeedsItsSeeds;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs shard groups in virtual time.
 *
 * <p>{@code -Dsimulation.seeds=100000} runs more seeds, {@code -Dsimulation.first=N
 * -Dsimulation.seeds=1} replays one.
 */
@Tag("slow")
class ShardsSimulationTest {

  private static final Duration LEASE = Duration.ofNanos(Simulation.LEASE);
  private static final int SHARDS = 12;
  private static final long FEW = 30;
  private static final long FEW_WITH_FAILING_WORK = 4;

  /** The correct rules keep all promises with each of these seeds. */
  private static final List<Long> PROMISE_SEEDS = List.of(1L, 2L, 3L);

  /**
   * Nodes join, leave, crash, freeze and lose their connection, while a second planner writes
   * arbitrary plans. After that, each shard has one owner, the load is balanced, and nothing moves.
   */
  private static Optional<String> randomRun(long seed, ShardRules rules, Mutations mutations) {
    ShardCluster cluster = new ShardCluster(seed, SHARDS, LEASE, rules, mutations);
    SeededScheduler scheduler = cluster.scheduler;
    int size = 2 + scheduler.random.nextInt(3);
    IntStream.rangeClosed(1, size).forEach(i -> cluster.join("n" + i));
    cluster.store.faults.loss = scheduler.chance(0.5) ? 0.02 : 0;
    cluster.store.faults.staleness = scheduler.chance(0.5) ? 0.3 : 0;
    for (int event = 0; event < 12; event++) {
      cluster.runFor((long) (scheduler.random.nextDouble() * 2 * cluster.lease));
      injectFault(cluster, "n" + (1 + scheduler.random.nextInt(size)));
    }
    return heal(cluster, seed, Duration.ZERO);
  }

  /**
   * The same faults while checks, starts and running work fail. The lease is the default, because
   * the rules for those count in seconds and minutes.
   */
  private static Optional<String> runWithFailingWork(long seed) {
    ShardCluster cluster =
        new ShardCluster(seed, SHARDS, Duration.ofSeconds(10), ShardRules.RULES, Mutations.NONE);
    SeededScheduler scheduler = cluster.scheduler;
    int size = 2 + scheduler.random.nextInt(3);
    IntStream.rangeClosed(1, size).forEach(i -> cluster.join("n" + i));
    cluster.store.faults.loss = scheduler.chance(0.5) ? 0.02 : 0;
    cluster.store.faults.staleness = scheduler.chance(0.5) ? 0.3 : 0;
    for (int event = 0; event < 16; event++) {
      cluster.runFor((long) (scheduler.random.nextDouble() * 4 * cluster.lease));
      Member member = cluster.members.get("n" + (1 + scheduler.random.nextInt(size)));
      if (!member.isAlive() || scheduler.chance(0.3)) {
        injectFault(cluster, member.name);
      } else {
        breakWork(cluster, member);
      }
    }
    cluster.poisoned.clear();
    cluster.members.values().forEach(member -> member.setSick(false));
    return heal(cluster, seed, Duration.ofMinutes(10)); // The longest wait to hand a shard back.
  }

  /**
   * A check fails wherever one busy shard runs. The shards must come to rest, and survive the usual
   * faults while the brake is on.
   */
  private static Optional<String> runWithBusyShard(long seed) {
    ShardCluster cluster =
        new ShardCluster(seed, SHARDS, Duration.ofSeconds(20), ShardRules.RULES, Mutations.NONE);
    SeededScheduler scheduler = cluster.scheduler;
    int size = 2 + scheduler.random.nextInt(3);
    IntStream.rangeClosed(1, size).forEach(i -> cluster.join("n" + i));
    cluster.runFor(2 * cluster.quiet.toNanos());
    String busy = String.valueOf(scheduler.random.nextInt(SHARDS));
    checkUnderLoad(cluster, busy, Duration.ofMinutes(8));
    int before = cluster.grants;
    checkUnderLoad(cluster, busy, Duration.ofMinutes(10));
    // One node's share may leave and return once.
    if (cluster.grants - before > 2 * SHARDS / size) {
      cluster.fail("a busy shard caused " + (cluster.grants - before) + " starts in ten minutes");
    }
    for (int event = 0; event < 4; event++) {
      injectFault(cluster, "n" + (1 + scheduler.random.nextInt(size)));
      checkUnderLoad(cluster, busy, Duration.ofSeconds(scheduler.random.nextInt(90)));
    }
    cluster.members.values().forEach(member -> member.setSick(false));
    return heal(cluster, seed, cluster.quiet);
  }

  /** Each node notices a change of its load after a random delay of up to 15 s. */
  private static void checkUnderLoad(ShardCluster cluster, String busy, Duration length) {
    for (int second = 0; second < length.toSeconds(); second += 5) {
      cluster.runFor(Duration.ofSeconds(5).toNanos());
      for (Member member : cluster.members.values()) {
        boolean isBusy = member.owned().anyMatch(busy::equals);
        if (isBusy != member.sick && (second % 15 == 0 || cluster.scheduler.chance(0.5))) {
          member.setSick(isBusy);
        }
      }
    }
  }

  private static void breakWork(ShardCluster cluster, Member member) {
    switch (cluster.scheduler.random.nextInt(5)) {
      case 0, 1 -> member.setSick(!member.sick);
      case 2 -> cluster.members.values().forEach(each -> each.setSick(true));
      case 3 -> member.killWork(0.5);
      default -> {
        IntStream.range(0, SHARDS)
            .filter(any -> cluster.scheduler.chance(0.7))
            .forEach(shard -> cluster.poisoned.add(member.name + " " + shard));
        member.killWork(1);
      }
    }
  }

  /** Ends the faults. Every shard must work soon, and the moves must stop after the extra time. */
  private static Optional<String> heal(ShardCluster cluster, long seed, Duration extra) {
    cluster.store.faults.loss = 0;
    cluster.store.faults.staleness = 0;
    long healing = 12 * cluster.lease + 4 * cluster.quiet.toNanos();
    cluster.members.values().forEach(member -> member.link.cutOff = false);
    if (cluster.runUntil(() -> !cluster.isAnyClosing(), healing).isEmpty()) {
      cluster.fail("a node does not close");
    }
    for (Member member : List.copyOf(cluster.members.values())) {
      if (!member.isAlive()) {
        cluster.join(member.name);
      }
    }
    if (!extra.isZero()) {
      if (cluster.runUntil(cluster::allWork, healing).isEmpty()) {
        cluster.fail("not all shards work");
      }
      cluster.runFor(extra.toNanos());
    }
    if (cluster.runUntil(cluster::isBalanced, healing).isEmpty()) {
      cluster.fail("not all shards have an owner, or the load is not balanced");
    }
    cluster.runFor(2 * cluster.quiet.toNanos());
    int grants = cluster.grants;
    cluster.runFor(2 * cluster.quiet.toNanos());
    if (cluster.grants != grants || !cluster.isBalanced() || !cluster.allWork()) {
      cluster.fail("shards move although nothing happened");
    }
    return cluster.violation().map(why -> "seed " + seed + ": " + why + "\n" + cluster.describe());
  }

  private static void injectFault(ShardCluster cluster, String node) {
    Member member = cluster.members.get(node);
    SeededScheduler scheduler = cluster.scheduler;
    if (!member.isAlive()) {
      cluster.join(node);
      return;
    }
    switch (scheduler.random.nextInt(6)) {
      case 0 -> member.close();
      case 1 -> member.machine.kill();
      case 2 -> member.machine.pause((long) (scheduler.random.nextDouble() * 3 * cluster.lease));
      case 3 -> member.link.cutOff = !member.link.cutOff;
      case 4 -> cluster.writeAnyPlan();
      default ->
          cluster.planner().ifPresent(planner -> cluster.members.get(planner).machine.kill());
    }
  }

  @Test
  void noSeedCausesTwoOwnersOrAnOrphanedShard() {
    requireSound(Long.getLong("simulation.first", 1), Long.getLong("simulation.seeds", FEW));
  }

  @Test
  void afterFailingChecksAndWorkEveryShardWorksAndTheMovesStop() {
    requireSound(
        Long.getLong("simulation.first", 1),
        Long.getLong("simulation.seeds", FEW_WITH_FAILING_WORK),
        ShardsSimulationTest::runWithFailingWork);
  }

  @Test
  void aCheckThatFailsUnderLoadDoesNotKeepTheShardsMoving() {
    requireSound(
        Long.getLong("simulation.first", 1),
        Long.getLong("simulation.seeds", FEW_WITH_FAILING_WORK),
        ShardsSimulationTest::runWithBusyShard);
  }

  @Test
  @Tag("soak")
  void noneOfManySeedsBreaksAPropertyOfShards() {
    assumeTrue(Long.getLong("simulation.seeds") == null, "the seeds are given");
    requireSound(FEW + 1, 400);
    requireSound(FEW_WITH_FAILING_WORK + 1, 400, ShardsSimulationTest::runWithFailingWork);
    requireSound(FEW_WITH_FAILING_WORK + 1, 100, ShardsSimulationTest::runWithBusyShard);
  }

  private static void requireSound(long first, long seeds) {
    requireSound(first, seeds, seed -> randomRun(seed, ShardRules.RULES, Mutations.NONE));
  }

  private static void requireSound(long first, long seeds, LongFunction<Optional<String>> run) {
    Optional<String> broken =
        LongStream.range(first, first + seeds)
            .parallel()
            .mapToObj(run)
            .flatMap(Optional::stream)
            .findFirst();
    assertEquals("", broken.orElse(""));
  }

  /** Their shards have no candidate left, so a new planner must assign them. */
  @Test
  void ownerStandbyAndPlannerCanFailTogether() {
    Duration lease = Duration.ofSeconds(4);
    for (int seed = 1; seed <= 5; seed++) {
      ShardCluster cluster = new ShardCluster(seed, 60, lease, ShardRules.RULES, Mutations.NONE);
      IntStream.rangeClosed(1, 6).forEach(i -> cluster.join("n" + i));
      assertThat(cluster.runUntil(cluster::isBalanced, 20 * cluster.lease)).isPresent();
      cluster.runFor(2 * cluster.lease);
      String planner = cluster.planner().orElseThrow();
      Set<String> killed = new TreeSet<>(Set.of(planner));
      cluster.members.keySet().stream()
          .filter(n -> !n.equals(planner))
          .limit(2)
          .forEach(killed::add);
      killed.forEach(node -> cluster.members.get(node).machine.kill());
      Optional<Long> recovery = cluster.runUntil(cluster::allOwned, 20 * cluster.lease);
      long limit = 2 * cluster.lease + 1_000_000_000L;
      assertThat(recovery.filter(nanos -> nanos <= limit))
          .as("seed " + seed + ": " + recovery + "\n" + cluster.describe())
          .isPresent();
      assertEquals(Optional.empty(), cluster.violation());
    }
  }

  // ---- The number of moves, and what a wrong decision costs

  /**
   * Six nodes start, one joins, one closes, and one cannot start one of its shards. Returns the
   * first promise that is not kept.
   */
  private static Optional<String> firstBrokenPromise(long seed, ShardRules rules) {
    ShardCluster cluster = new ShardCluster(seed, 60, LEASE, rules, Mutations.NONE);
    long patience = 10 * cluster.lease;
    long latency = cluster.store.faults.latency;
    cluster.store.faults.latency = Duration.ofMillis(5).toNanos(); // Some owners come late.
    IntStream.rangeClosed(1, 5)
        .forEach(i -> {
          cluster.join("n" + i);
          cluster.runFor(cluster.lease / 2);
        });
    if (cluster.runUntil(cluster::isBalanced, patience).isEmpty() || cluster.grants != 60) {
      return Optional.of("start: " + cluster.grants + " shards were started");
    }
    cluster.store.faults.latency = latency;
    cluster.runFor(2 * cluster.quiet.toNanos());
    cluster.join("n6");
    cluster.runUntil(cluster::isBalanced, patience);
    cluster.runFor(cluster.lease);
    if (cluster.grants != 70 || !cluster.isBalanced()) {
      return Optional.of("join: " + (cluster.grants - 60) + " shards moved");
    }
    Member closed = cluster.members.get("n3");
    closed.close();
    Optional<Long> time = cluster.runUntil(() -> !closed.isAlive(), patience);
    boolean answered = time.filter(nanos -> nanos < Duration.ofMillis(200).toNanos()).isPresent();
    if (!answered || cluster.runUntil(cluster::allOwned, cluster.lease / 10).isEmpty()) {
      return Optional.of("close: " + time + " ns, " + cluster.describe());
    }
    cluster.runFor(cluster.quiet.toNanos() * 2);
    if (cluster.grants != 80) {
      return Optional.of("close: " + (cluster.grants - 70) + " shards moved");
    }
    return cluster.violation();
  }

  @Test
  void shardsMoveOnlyWhenTheyMust() {
    for (long seed : PROMISE_SEEDS) {
      assertThat(firstBrokenPromise(seed, ShardRules.RULES)).as("seed " + seed).isEmpty();
    }
  }

  /**
   * The shards of each node go to the one before it, which has just started. On a slow network, the
   * standbys must not be faster, because then each shard would move twice.
   *
   * <p>The latency is steady, because a node that leaves waits only a quarter of the lease for a
   * plan, and little longer for the next owner's renewal. If one message can take any time, some
   * seeds exceed those limits, and the standbys rightly take over.
   */
  @Test
  void aSlowNetworkCausesNoMoreMovesInARollingRestart() {
    requireSameMovesOnASlowNetwork(Long.getLong("simulation.first", 1));
  }

  @Test
  @Tag("soak")
  void noSeedCausesMoreMovesInARollingRestartOnASlowNetwork() {
    LongStream.rangeClosed(1, 100).forEach(ShardsSimulationTest::requireSameMovesOnASlowNetwork);
  }

  private static void requireSameMovesOnASlowNetwork(long seed) {
    int moves = movesInARollingRestart(seed, Duration.ofNanos(500_000));
    assertThat(moves).as("moves with seed " + seed).isLessThanOrEqualTo(45);
    assertEquals(moves, movesInARollingRestart(seed, Duration.ofMillis(50)), "seed " + seed);
  }

  private static ShardCluster settledCluster(int shards) {
    return settledCluster(Long.getLong("simulation.first", 1), shards);
  }

  /** Five nodes own the shards, and nothing moves any more. */
  private static ShardCluster settledCluster(long seed, int shards) {
    Duration lease = Duration.ofSeconds(4);
    ShardCluster cluster = new ShardCluster(seed, shards, lease, ShardRules.RULES, Mutations.NONE);
    IntStream.rangeClosed(1, 5).forEach(i -> cluster.join("n" + i));
    assertThat(cluster.runUntil(cluster::isBalanced, 20 * cluster.lease))
        .as(cluster::describe)
        .isPresent();
    cluster.runFor(2 * cluster.quiet.toNanos());
    return cluster;
  }

  private static int movesInARollingRestart(long seed, Duration latency) {
    ShardCluster cluster = settledCluster(seed, 30);
    cluster.store.faults.hasSteadyLatency = true;
    long patience = 20 * cluster.lease;
    cluster.store.faults.latency = latency.toNanos();
    int before = cluster.grants;
    for (Member member : List.copyOf(cluster.members.values())) {
      member.close();
      assertThat(cluster.runUntil(() -> !member.isAlive(), patience))
          .as(cluster::describe)
          .isPresent();
      cluster.join(member.name);
      CompletableFuture<Void> joined =
          cluster.members.get(member.name).group.joined().toCompletableFuture();
      assertThat(cluster.runUntil(joined::isDone, patience)).as(cluster::describe).isPresent();
    }
    cluster.runFor(3 * cluster.quiet.toNanos());
    assertTrue(cluster.isBalanced(), cluster::describe);
    return cluster.grants - before;
  }

  /**
   * Shards that move at the same time wait for each other while they have no owner. So the node
   * becomes a standby only after it has its own shards.
   */
  @Test
  void aNodeTakesOverTwoShardsAtATime() {
    ShardCluster cluster = settledCluster(120);
    cluster.store.faults.latency = Duration.ofMillis(1).toNanos();
    requireTwoTakeoversAtATime(cluster, shard -> true);
  }

  /**
   * A takeover that lasts longer than 50 ms no longer holds up the next one, because the owner may
   * still be stopping its work. With a mean latency of 5 ms, some takeovers last that long.
   */
  @Test
  void onlyASlowTakeoverLetsAThirdOneStart() {
    ShardCluster cluster = settledCluster(120);
    cluster.store.faults.latency = Duration.ofMillis(5).toNanos();
    Map<RecordKey, Long> startedAt = new HashMap<>();
    Pattern asksToOwn = Pattern.compile("\ncandidate node=n6 .* priority=1 ");
    cluster.store.onCommit((key, before, after) -> {
      if (asksToOwn.matcher(new String(after, UTF_8)).find()) {
        startedAt.putIfAbsent(key, cluster.scheduler.now());
      }
    });
    long slow = Duration.ofMillis(50).toNanos();
    requireTwoTakeoversAtATime(
        cluster,
        shard -> {
          Long start = startedAt.get(shardKey(shard));
          return start == null || cluster.scheduler.now() - start < slow;
        });
  }

  /** Lets a sixth node join, and watches the shards that have no owner and that count. */
  private static void requireTwoTakeoversAtATime(ShardCluster cluster, IntPredicate counts) {
    cluster.join("n6");
    BooleanSupplier hasMoved =
        () -> {
          if (cluster.owned() < cluster.shards - 2) {
            assertThat(cluster.withoutOwner().filter(counts))
                .as("shards without an owner")
                .hasSizeLessThanOrEqualTo(2);
          }
          return cluster.isBalanced();
        };
    assertThat(cluster.runUntil(hasMoved, 20 * cluster.lease)).as(cluster::describe).isPresent();
    assertThat(candidacies(cluster, "n6"))
        .as("elections in which n6 is a candidate")
        .isLessThanOrEqualTo(cluster.shards / 6 + 4);
  }

  @Test
  void theNextOwnerIsACandidateBeforeAShardMoves() {
    ShardCluster cluster = settledCluster(60);
    int grants = cluster.grants;
    cluster.join("n6");
    cluster.runFor(cluster.quiet.toNanos() - cluster.lease / 2);
    assertEquals(grants, cluster.grants);
    assertEquals(10, candidacies(cluster, "n6"));
    assertThat(cluster.runUntil(cluster::isBalanced, cluster.lease))
        .as(cluster::describe)
        .isPresent();
  }

  /** Otherwise the owner would stop, and nobody could take over until the pause ends. */
  @Test
  void aPausedShardStaysWithItsOwner() {
    ShardCluster cluster = settledCluster(60);
    Member member = cluster.members.get("n1");
    Set<String> paused = cluster.ownedBy("n1");
    Actor alice = new Actor("alice", "a test");
    long now = member.machine.time().wallMillis();
    Directive pause = Directive.pause(Optional.empty(), Duration.ofMinutes(2), alice, now);
    paused.forEach(
        shard -> member.process.operations().set(ShardCluster.GROUP + "." + shard, pause));
    cluster.join("n6");
    cluster.runFor(3 * cluster.quiet.toNanos());
    assertTrue(cluster.allOwned(), cluster::describe);
    assertEquals(paused, cluster.ownedBy("n1"));
    cluster.runFor(Duration.ofMinutes(2).toNanos());
    assertTrue(cluster.isBalanced(), cluster::describe);
  }

  /** Dead standbys are removed later, so that they do not delay the shards without an owner. */
  @Test
  void afterAFailureTheShardsWithoutAnOwnerComeFirst() {
    ShardCluster cluster = settledCluster(60);
    long patience = 20 * cluster.lease;
    Set<String> orphaned = cluster.ownedBy("n3");
    List<Long> before = versions(cluster);
    cluster.members.get("n3").machine.kill();
    assertThat(cluster.runUntil(cluster::allOwned, patience)).as(cluster::describe).isPresent();
    List<Long> after = versions(cluster);
    Set<String> written = new TreeSet<>();
    IntStream.range(0, cluster.shards)
        .filter(shard -> !after.get(shard).equals(before.get(shard)))
        .forEach(shard -> written.add(String.valueOf(shard)));
    assertEquals(orphaned, written);
    cluster.runFor(cluster.lease);
    assertThat(cluster.store.describe()).as(cluster::describe).doesNotContain("candidate node=n3 ");
  }

  private static long candidacies(ShardCluster cluster, String node) {
    return IntStream.range(0, cluster.shards)
        .mapToObj(ShardsSimulationTest::shardKey)
        .map(key -> new String(cluster.store.current(key).orElseThrow().value(), UTF_8))
        .filter(record -> record.contains("\ncandidate node=" + node + " "))
        .count();
  }

  private static List<Long> versions(ShardCluster cluster) {
    return IntStream.range(0, cluster.shards)
        .mapToObj(shard -> cluster.store.current(shardKey(shard)).orElseThrow().version())
        .toList();
  }

  private static RecordKey shardKey(int shard) {
    return new RecordKey("elections", ShardCluster.GROUP + "." + shard);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource
  @NeedsItsSeeds
  void eachWrongDecisionBreaksAPromise(ShardRules wrong, Set<String> promises) {
    boolean detected =
        PROMISE_SEEDS.stream()
            .flatMap(seed -> firstBrokenPromise(seed, wrong).stream())
            .anyMatch(broken -> promises.contains(broken.split(":", 2)[0]));
    assertTrue(detected, "no seed breaks " + promises);
  }

  static Stream<Arguments> eachWrongDecisionBreaksAPromise() {
    return Stream.of(
        mutant("the first node owns all shards", new ShardMutants.PlansAtOnce(), "start"),
        mutant("the standby does not wait", new ShardMutants.StandbyCampaignsAtOnce(), "start"),
        mutant(
            "the owner does not wait for the next one",
            new ShardMutants.LeavesAtOnce(),
            "join",
            "close"),
        mutant("the planner does not answer", new ShardMutants.NothingIsUrgent(), "close"));
  }

  private static Arguments mutant(String name, ShardRules wrong, String... promises) {
    return Arguments.of(Named.of(name, wrong), Set.of(promises));
  }

  @Test
  @NeedsItsSeeds
  void twoOwnersAreDetected() {
    Mutations impatient = Mutations.of(new Mutations.Impatient());
    assertTrue(
        LongStream.rangeClosed(1, 100)
            .mapToObj(seed -> randomRun(seed, ShardRules.RULES, impatient))
            .flatMap(Optional::stream)
            .anyMatch(why -> why.contains("two owners")));
  }
}
