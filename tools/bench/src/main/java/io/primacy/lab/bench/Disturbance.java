package io.primacy.lab.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

/**
 * Something that a healthy leader should survive.
 *
 * @param at when it begins, counted from the start of the observation
 * @param length how long it lasts; zero if this depends on the servers
 */
record Disturbance(Duration at, Kind kind, Duration length) {

  /** What happens. */
  enum Kind {
    /** All processes of the ZooKeeper servers are suspended. */
    ZOOKEEPER_STALLS,
    /** All processes of the PostgreSQL server are suspended. */
    POSTGRES_STALLS,
    /** The ZooKeeper servers are killed and started again, one after the other. */
    ZOOKEEPER_RESTARTS,
    /** All processors are busy. */
    PROCESSORS_BUSY;

    boolean isStall() {
      return this == ZOOKEEPER_STALLS || this == POSTGRES_STALLS;
    }
  }

  static final Duration LONGEST_STALL = Duration.ofSeconds(2);

  private static final Duration SHORTEST_STALL = Duration.ofMillis(200);

  /** The minimum time between two stalls of a store, so that they do not merge into one. */
  private static final Duration RECOVERY = Duration.ofSeconds(8);

  /** Each part has six slots. The CPUs are busy in the first, and servers restart in the third. */
  private static final int SIXTHS = 6;

  /**
   * Divides the time into equal parts and plans disturbances for each. The stores stall at random
   * moments, but not while servers restart.
   *
   * @param stalls the number of stalls per store and part
   * @return the disturbances in chronological order
   */
  static List<Disturbance> plan(Duration time, int parts, int stalls, long seed) {
    Random random = new Random(seed);
    Duration part = time.dividedBy(parts);
    Duration sixth = part.dividedBy(SIXTHS);
    Duration each = sixth.multipliedBy(SIXTHS - 1).dividedBy(stalls);
    List<Disturbance> all = new ArrayList<>();
    for (int i = 0; i < parts; i++) {
      Duration begin = part.multipliedBy(i);
      Duration restart = begin.plus(sixth.multipliedBy(2));
      all.add(new Disturbance(begin, Kind.PROCESSORS_BUSY, sixth));
      all.add(new Disturbance(restart, Kind.ZOOKEEPER_RESTARTS, Duration.ZERO));
      for (int stall = 0; stall < stalls; stall++) {
        for (Kind kind : List.of(Kind.ZOOKEEPER_STALLS, Kind.POSTGRES_STALLS)) {
          Duration at =
              begin
                  .plus(each.multipliedBy(stall))
                  .plus(between(random, Duration.ZERO, each.minus(LONGEST_STALL).minus(RECOVERY)));
          Duration length = between(random, SHORTEST_STALL, LONGEST_STALL);
          all.add(new Disturbance(at.compareTo(restart) < 0 ? at : at.plus(sixth), kind, length));
        }
      }
    }
    all.sort(Comparator.comparing(Disturbance::at));
    return all;
  }

  private static Duration between(Random random, Duration least, Duration most) {
    return Duration.ofMillis(
        least.toMillis() + (long) (random.nextDouble() * most.minus(least).toMillis()));
  }
}
