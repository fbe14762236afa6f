package io.primacy.election.tck.internal.rules.election;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Leadership;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardGroup;
import io.primacy.election.ShardLocks;
import io.primacy.election.Shards;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.internal.cluster.Client;
import io.primacy.election.tck.internal.cluster.RecordingContender;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.cluster.TestNode;
import io.primacy.election.tck.internal.rules.Rule;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tests the specification's SHARD rules: nodes share the shards of a group. Each shard is an
 * election whose leaderships the kit records, so the kit also checks that no shard has two owners
 * and that its tokens increase. The leader of the group, called the planner, writes the plan that
 * assigns the shards.
 */
public class ShardGroupRules {

  private static final String GROUP = "flows";
  private static final int SHARDS = 12;
  private static final RecordKey PLAN = new RecordKey("plans", GROUP);

  /** A node and its membership in the group. */
  private record Member(TestNode node, Shards shards) {

    int ownedCount() {
      return shards.owned().size();
    }

    /** Returns the tokens of all shards that this node owns. */
    Map<String, Long> tokens() {
      Map<String, Long> tokens = new HashMap<>();
      for (String shard : shards.owned()) {
        node.leadership(electionOf(shard))
            .map(Leadership::token)
            .ifPresent(token -> tokens.put(shard, token.value()));
      }
      return tokens;
    }

    @Override
    public String toString() {
      return node.toString();
    }
  }

  private static String electionOf(String shard) {
    return GROUP + "." + shard;
  }

  private static Member join(TckCluster cluster, String letter) {
    return join(cluster, letter, granted -> {});
  }

  /** Starts a member that runs an action whenever it owns a shard. */
  private static Member join(
      TckCluster cluster, String letter, RecordingContender.Action onGranted) {
    TestNode node = cluster.startNode(letter);
    ShardGroup group = ShardGroup.numbered(GROUP, SHARDS).withRebalanceAfter(cluster.lease());
    Shards shards = node.join(group, onGranted);
    cluster.awaitResult(node + " joins the group", shards.joined());
    return new Member(node, shards);
  }

  /** Waits until each member owns its part of the shards, and each shard has a standby. */
  private static void awaitEvenDistribution(TckCluster cluster, Member... members) {
    cluster.awaitWithin(
        cluster.eventLimit().times(3), // Several moves happen in sequence.
        "the shards are distributed over " + List.of(members),
        () ->
            Stream.of(members).allMatch(member -> member.ownedCount() == SHARDS / members.length)
                && hasNoProblems(cluster, members[0]));
  }

  private static boolean hasNoProblems(TckCluster cluster, Member member) {
    return cluster
        .awaitResult(
            member + " reads the state of the group",
            member.node().elections().operations().shards(GROUP))
        .problems()
        .isEmpty();
  }

  @Rule("SHARD-1")
  final void everyShardHasOneOwnerAndAStandby(TckCluster cluster) {
    Member a = join(cluster, "a");
    Member b = join(cluster, "b");

    awaitEvenDistribution(cluster, a, b);

    for (String id : List.of("alice", "bob", "carol", "dave")) {
      String owner = (a.shards().owned().contains(a.shards().shardOf(id)) ? a : b).node().name();
      for (Member member : List.of(a, b)) {
        cluster.await(
            member + " names " + owner + " as the owner of the shard of " + id,
            () -> member.shards().owner(id).equals(Optional.of(owner)));
      }
    }
  }

  @Rule("SHARD-2")
  final void aWrongPlanIsReplacedAndCausesNoSecondOwner(TckCluster cluster) {
    Member a = join(cluster, "a");
    Member b = join(cluster, "b");
    awaitEvenDistribution(cluster, a, b);

    // This plan assigns all shards to one node.
    String wrongPlan =
        "primacy/1\nplan epoch=1 shards=%s\nowner %s %s=%s\n"
            .formatted(
                SHARDS,
                b.node().name(),
                a.node().name(),
                String.join(",", IntStream.range(0, SHARDS).mapToObj(String::valueOf).toList()));
    Client planner = cluster.client("desk");
    AtomicLong written = new AtomicLong();
    cluster.await(
        "another planner writes a plan",
        () -> {
          long version = planner.tryRead(PLAN).map(StoredRecord::version).orElse(0L);
          if (planner.write(PLAN, version, wrongPlan) instanceof WriteOutcome.Committed committed) {
            written.set(committed.version());
          }
          return written.get() > 0;
        });

    // Wait until the real planner has replaced the wrong plan.
    planner.awaitVersion(PLAN, written.get() + 1);
    awaitEvenDistribution(cluster, a, b);
  }

  @Rule("SHARD-3")
  final void theStandbyTakesOverAllShardsOfADisconnectedNode(TckCluster cluster) {
    Member a = join(cluster, "a");
    cluster.await(
        "a is the planner", () -> a.node().elections().election(GROUP).leadership().isPresent());
    Member b = join(cluster, "b");
    awaitEvenDistribution(cluster, a, b);

    a.node().disconnect();
    cluster.await("b owns all shards", () -> b.ownedCount() == SHARDS);
    assertEquals(0, a.ownedCount(), "The number of shards that a still owns");

    a.node().reconnect();
    awaitEvenDistribution(cluster, a, b);
  }

  @Rule("SHARD-4")
  final void onlyTheShardsOfANodeThatJoinsOrClosesMove(TckCluster cluster) {
    Member a = join(cluster, "a");
    Member b = join(cluster, "b");
    awaitEvenDistribution(cluster, a, b);
    Map<String, Long> before = tokens(a, b);

    Member c = join(cluster, "c");
    awaitEvenDistribution(cluster, a, b, c);
    Map<String, Long> kept = tokens(a, b);
    requireKept(before, kept, "when c joined");

    c.node().close();
    awaitEvenDistribution(cluster, a, b);
    Map<String, Long> after = tokens(a, b);
    after.keySet().retainAll(kept.keySet());
    requireKept(kept, after, "when c closed");
  }

  private static Map<String, Long> tokens(Member a, Member b) {
    Map<String, Long> tokens = a.tokens();
    tokens.putAll(b.tokens());
    return tokens;
  }

  /** Fails if a shard that a node still owns was interrupted or has moved. */
  private static void requireKept(Map<String, Long> before, Map<String, Long> after, String when) {
    Map<String, Long> expected = new HashMap<>(before);
    expected.keySet().retainAll(after.keySet());
    assertEquals(expected, after, "The tokens of the shards that had no reason to move " + when);
  }

  @Rule("SHARD-5")
  final void theNextOwnerRestoresTheLocksOfUnfinishedWork(TckCluster cluster) throws Exception {
    String id = "alice";
    List<ShardLocks.Key> coin = List.of(new ShardLocks.Key(id, "coin"));
    Map<String, String> unfinished = new ConcurrentHashMap<>(); // The work of each shard.
    RecordingContender.Action restore =
        granted -> {
          OwnedShard owned = (OwnedShard) granted;
          if (unfinished.containsKey(owned.shard())) {
            owned.locks().restore(unfinished.get(owned.shard()), coin);
          }
          owned.locks().ready();
        };
    Member a = join(cluster, "a", restore);
    Member b = join(cluster, "b", restore);
    awaitEvenDistribution(cluster, a, b);
    String shard = a.shards().shardOf(id);
    boolean ownedByA = a.shards().owned().contains(shard);
    Member owner = ownedByA ? a : b;
    Member next = ownedByA ? b : a;
    assertEquals(Optional.of(true), tryHold(owner, "first", coin), "The first lock");
    unfinished.put(shard, "first");

    owner.node().disconnect();
    cluster.await(next + " owns the shard", () -> next.shards().owned().contains(shard));

    assertEquals(Optional.empty(), tryHold(owner, "second", coin), "A lock of the former owner");
    assertEquals(Optional.of(false), tryHold(next, "second", coin), "A lock of unfinished work");
    next.shards()
        .ifOwned(
            id,
            owned -> {
              owned.locks().release("first");
              return true;
            });
    assertEquals(Optional.of(true), tryHold(next, "second", coin), "A lock that was released");
  }

  private static Optional<Boolean> tryHold(Member member, String flow, List<ShardLocks.Key> keys)
      throws Exception {
    return member.shards().ifOwned(keys.get(0).id(), owned -> owned.locks().tryHold(flow, keys));
  }
}
