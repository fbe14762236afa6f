package io.primacy.voters.seeded;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * The faults that a seed chooses for one cluster. Purely random faults rarely hit the moments that
 * matter, so most scenes first bring about an election or a recovery, and then interrupt it.
 */
final class Episode {

  private static final int SCENES = 4;

  private final EpisodeVoters cluster;
  private final SplittableRandom random;
  private final List<String> all;

  private interface Scene {
    void play() throws IOException;
  }

  /** The minority that has missed writes, and the majority: one voter, and the keepers. */
  private record Roles(List<String> behind, String other, List<String> keepers) {}

  Episode(EpisodeVoters cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
    this.all = cluster.ids();
  }

  void play() throws IOException {
    List<Scene> scenes =
        new ArrayList<>(
            List.of(
                this::storm,
                this::missedElection,
                this::interruptedVote,
                this::interruptedRecovery,
                this::interruptedReadmission,
                this::crashAfterCatchingUp));
    Collections.shuffle(scenes, new Random(random.nextLong()));
    recover();
    for (Scene scene : scenes.subList(0, SCENES)) {
      scene.play();
      recover();
    }
  }

  private void recover() {
    cluster.heal();
    all.forEach(cluster::start);
    cluster.requireService(all);
  }

  private void storm() throws IOException {
    for (int step = 0; step < 5; step++) {
      String victim = shuffled(all, random.nextBoolean()).getFirst();
      int percent = oneOf(List.of(0, 30, 60, 100));
      Links.Rule lossy = lossy(percent);
      cluster.setNetwork(
          percent + "% of the topics of " + victim + " are lost or late",
          (from, to, topic) ->
              from.equals(victim) || to.equals(victim) ? lossy.delay(from, to, topic) : 0);
      switch (random.nextInt(7)) {
        case 0 -> cluster.stallDisk(oneOf(all));
        case 1 -> cluster.breakConnections(oneOf(all));
        case 2 -> end(oneOf(all));
        case 3 -> cluster.empty(oneOf(all), random.nextBoolean());
        case 4 -> cluster.crash(all, random.nextLong());
        default -> {}
      }
      cluster.runFor(random.nextInt(1500));
      all.forEach(cluster::start);
      cluster.runFor(random.nextInt(500));
    }
  }

  /* The leader hears about only one topic, and may not notice that it was replaced. */
  private void missedElection() {
    String old = cluster.latestLeader();
    Topic heard = oneOf(List.of(Topic.LEADER, Topic.LEADER, Topic.ENTRIES, Topic.OTHER));
    cluster.setNetwork(
        old + " is cut off, except for " + heard,
        (from, to, topic) ->
            (from.equals(old) || to.equals(old)) && topic != heard ? Links.LOST : 0);
    cluster.runUntil(() -> !cluster.latestLeader().equals(old), 3000);
    cluster.runFor(random.nextInt(500));
  }

  private Roles leaveMinorityBehind(int writes) {
    List<String> order = shuffled(all, random.nextBoolean());
    List<String> behind = order.subList(0, all.size() / 2);
    List<String> majority = order.subList(behind.size(), all.size());
    cluster.setNetwork(
        behind + " cut off",
        (from, to, topic) -> behind.contains(from) == behind.contains(to) ? 0 : Links.LOST);
    if (random.nextBoolean()) {
      behind.forEach(cluster::stop);
    }
    cluster.requireService(majority);
    cluster.runForWrites(writes);
    return new Roles(behind, majority.getFirst(), majority.subList(1, majority.size()));
  }

  /* The minority begins an election. While one vote is outstanding, a keeper votes and leaves. */
  private void interruptedVote() throws IOException {
    Roles roles = leaveMinorityBehind(0);
    String keeper = oneOf(roles.keepers());
    cluster.crash(all, random.nextLong());
    AtomicBoolean voted = new AtomicBoolean();
    cluster.setNetwork(
        "the votes of " + roles.other() + " are lost",
        (from, to, topic) -> {
          if (topic == Topic.VOTE && from.equals(keeper)) {
            voted.set(true);
          }
          return topic == Topic.VOTE && from.equals(roles.other()) ? Links.LOST : 0;
        });
    roles.behind().forEach(cluster::start);
    cluster.runFor(800); // In JGroups, the oldest member holds the elections.
    cluster.start(roles.other());
    cluster.runFor(300);
    cluster.start(keeper);
    cluster.runUntil(voted::get, 3000);
    cluster.stop(keeper);
    cluster.runFor(1000);
  }

  /*
   * An emptied voter overtakes the minority, but does not catch up; or it cannot reach the minority at all. Then the keepers disappear.
   */
  private void interruptedReadmission() throws IOException {
    boolean overtakes = random.nextBoolean();
    Roles roles = leaveMinorityBehind(overtakes ? 25 : 0);
    List<String> behind = roles.behind();
    String emptied = roles.other();
    cluster.empty(emptied, random.nextBoolean());
    cluster.crash(roles.keepers(), random.nextLong());
    long goal = behind.stream().mapToLong(cluster::stored).max().orElseThrow();
    BooleanSupplier isAhead = () -> cluster.stored(emptied) > goal;
    cluster.setNetwork(
        "%s get no entries, and %s %s"
            .formatted(
                behind,
                emptied,
                overtakes ? "only a few more than " + goal : "does not reach them"),
        (from, to, topic) -> {
          if (topic == Topic.ENTRIES || topic == Topic.SNAPSHOT) {
            return behind.contains(to) || !overtakes || isAhead.getAsBoolean() ? Links.LOST : 0;
          }
          return !overtakes && from.equals(emptied) && behind.contains(to) ? Links.LOST : 0;
        });
    all.forEach(cluster::start);
    cluster.runUntil(isAhead, 3000);
    cluster.crash(all, random.nextLong());
    cluster.heal();
    cluster.start(emptied);
    behind.forEach(cluster::start);
    cluster.runFor(2000);
  }

  /* All voters die just after one has caught up, often by a snapshot. Only a majority returns. */
  private void crashAfterCatchingUp() throws IOException {
    Roles roles = leaveMinorityBehind(random.nextInt(10, 30));
    long goal = cluster.stored(roles.other());
    cluster.heal();
    all.forEach(cluster::start);
    cluster.runUntil(() -> cluster.stored(roles.behind().getFirst()) >= goal, 5000);
    cluster.runForWrites(random.nextInt(4));
    cluster.crash(all, random.nextLong());
    List<String> majority = new ArrayList<>(roles.behind());
    majority.add(roles.other());
    majority.forEach(cluster::start);
    cluster.requireService(majority);
  }

  /*
   * One voter of the majority may lose its data, and the keepers disappear while the cluster recovers. Those that remain may refuse to serve, but must
   * not forget.
   */
  private void interruptedRecovery() throws IOException {
    Roles roles = leaveMinorityBehind(random.nextInt(12));
    String other = roles.other();
    List<String> keepers = roles.keepers();
    if (random.nextBoolean()) {
      cluster.crash(keepers, random.nextLong());
    }
    switch (random.nextInt(4)) {
      case 0 -> cluster.stallDisk(other);
      case 1 -> end(other);
      default -> cluster.empty(other, random.nextBoolean());
    }
    returnUntilSilenced(keepers);
    for (String keeper : keepers) {
      end(keeper);
    }
    cluster.runFor(random.nextInt(500));
    if (random.nextInt(3) == 0) {
      cluster.crash(all, random.nextLong());
      roles.behind().forEach(cluster::start);
      cluster.start(other);
    }
    cluster.heal();
    cluster.runFor(2000);
  }

  /* Starts all voters. After a few messages about one topic, the keepers take no further part. */
  private void returnUntilSilenced(List<String> keepers) {
    Topic fatal =
        oneOf(List.of(Topic.VOTE, Topic.VOTE, Topic.LEADER, Topic.ENTRIES, Topic.SNAPSHOT));
    AtomicInteger left =
        new AtomicInteger(fatal == Topic.SNAPSHOT ? 1 : 1 + random.nextInt(1 << random.nextInt(4)));
    int percent = oneOf(List.of(0, 0, 30));
    Links.Rule lossy = lossy(percent);
    cluster.setNetwork(
        "%s fall silent after %s messages about %s; %d%% of the topics are lost or late"
            .formatted(keepers, left, fatal, percent),
        (from, to, topic) -> {
          if (topic == Topic.OTHER) {
            return 0;
          }
          if (left.get() == 0 && keepers.contains(from)) {
            return Links.LOST;
          }
          if (topic == fatal && keepers.contains(from) && !keepers.contains(to)) {
            left.decrementAndGet();
            return 0;
          }
          return lossy.delay(from, to, topic);
        });
    for (String id : shuffled(all, false)) {
      cluster.runFor(random.nextInt(400));
      cluster.start(id);
    }
    cluster.runUntil(() -> left.get() == 0, 3000);
  }

  private void end(String voter) throws IOException {
    if (random.nextBoolean()) {
      cluster.stop(voter);
    } else {
      cluster.crash(List.of(voter), random.nextLong());
    }
  }

  /* All messages of one link and topic share a fate; retries would hide the loss of single ones. */
  private Links.Rule lossy(int percent) {
    long salt = random.nextLong();
    return (from, to, topic) -> {
      SplittableRandom fate = new SplittableRandom(salt + Objects.hash(from, to, topic.name()));
      if (fate.nextInt(100) >= percent) {
        return 0;
      }
      return fate.nextInt(3) == 0 ? fate.nextInt(800) : Links.LOST;
    };
  }

  private List<String> shuffled(List<String> voters, boolean leaderFirst) {
    List<String> order = new ArrayList<>(voters);
    Collections.shuffle(order, new Random(random.nextLong()));
    if (leaderFirst) {
      Collections.swap(order, 0, order.indexOf(cluster.latestLeader()));
    }
    return order;
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
