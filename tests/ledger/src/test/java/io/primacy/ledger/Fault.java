package io.primacy.ledger;

import io.primacy.postgres.PostgresServer;
import java.time.Duration;
import java.util.Random;

/** Something that happens to the service. It is over when {@link Action#run} returns. */
record Fault(String name, Impact impact, Action action) {

  enum Impact {
    NO_REQUEST_FAILS,
    REQUESTS_MAY_FAIL
  }

  interface Action {
    void run(InstancePair cluster, Random random) throws Exception;
  }

  /** Replaces both instances. If the leader goes first, the leadership moves twice. */
  static Fault rollingDeployment() {
    return new Fault(
        "rolling deployment",
        Impact.NO_REQUEST_FAILS,
        (cluster, random) -> {
          for (Instance instance : cluster.shuffled(random)) {
            replace(cluster, instance, "TERM", random);
            sleepUpTo(Duration.ofSeconds(2), random);
          }
        });
  }

  static Fault leaderStops() {
    return new Fault(
        "the leader is stopped",
        Impact.NO_REQUEST_FAILS,
        (cluster, random) -> replace(cluster, cluster.awaitLeader(), "TERM", random));
  }

  static Fault leaderCrashes() {
    return new Fault(
        "the leader is killed",
        Impact.REQUESTS_MAY_FAIL,
        (cluster, random) -> replace(cluster, cluster.awaitLeader(), "KILL", random));
  }

  /** The leader wakes up in the middle of its transactions, when its successor is at work. */
  static Fault leaderFreezes() {
    return new Fault(
        "the leader freezes",
        Impact.REQUESTS_MAY_FAIL,
        (cluster, random) -> {
          Instance leader = cluster.awaitLeader();
          leader.signal("STOP");
          Timeline.waitFor("the standby takes over").until(cluster.otherThan(leader)::leads);
          sleepUpTo(Duration.ofSeconds(2), random);
          leader.signal("CONT");
        });
  }

  /** The leader wakes up around the end of its lease, so that it races with the takeover. */
  static Fault leaderStalls() {
    return new Fault(
        "the leader stalls",
        Impact.REQUESTS_MAY_FAIL,
        (cluster, random) -> {
          Instance leader = cluster.awaitLeader();
          leader.signal("STOP");
          Thread.sleep((long) (InstancePair.LEASE.toMillis() * random.nextDouble(0.6, 1.2)));
          leader.signal("CONT");
        });
  }

  /** The leadership survives some of these outages. */
  static Fault databaseRestarts(PostgresServer server) {
    return new Fault(
        "the database restarts",
        Impact.REQUESTS_MAY_FAIL,
        (cluster, random) -> {
          server.crash();
          sleepUpTo(InstancePair.LEASE.plusSeconds(1), random);
          server.restart();
        });
  }

  private static void replace(InstancePair cluster, Instance instance, String signal, Random random)
      throws Exception {
    cluster.stop(instance, signal);
    sleepUpTo(InstancePair.LEASE, random);
    cluster.replenish();
  }

  static void sleepUpTo(Duration limit, Random random) throws InterruptedException {
    Thread.sleep(random.nextLong(limit.toMillis()));
  }
}
