package io.primacy.lab.bench;

import static java.util.Objects.requireNonNull;

import io.primacy.lab.bench.ShardParticipant.FencedResource;
import io.primacy.lab.bench.ShardParticipant.Ownership;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.cluster.Pause;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/** How shards move to a process that joins, and how long each one has no owner. */
final class ManyShards extends Measurement {

  private static final String PRIMACY = "Primacy";
  private static final int SHARDS = 1_000;
  private static final int NODES = 10;
  private static final Duration SESSION = Duration.ofSeconds(4);
  private static final Duration QUIET = Duration.ofSeconds(1);
  private static final Duration LIMIT = Duration.ofMinutes(5); // The machine can be busy.
  // The processes timestamp their events.
  private static final Duration POLLING = Duration.ofMillis(5);

  private static final int WARM_UP = 20;
  private static final int WARM_UP_QUICK = 3;
  private static final int ROUNDS = 15;
  private static final int ROUNDS_QUICK = 3;

  private static final String MOVES = "moves when a node joins";
  private static final String TIME = "time from the first move to the last";
  private static final String GAP = "interruption of each moved shard";

  ManyShards() {
    super("shards", "1,000 shards on 10 processes");
  }

  @Override
  String about() {
    return """
    Workers have nothing to drain. An 11th process joins, leaves and joins again; the first %d \
    times warm up the JVMs. The *interruption* lasts from the call that stops the old worker of a shard \
    until a resource that checks fencing tokens accepts the first write of the new one.\
    """
        .formatted(WARM_UP);
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    Row primacy = Row.primacy(SESSION);
    return List.of(
        Comparison.of("Moved when an 11th process joins", MOVES, primacy),
        Comparison.of("From the first move to the last", TIME, primacy),
        Comparison.of("Interruption of each moved shard", GAP, primacy));
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    int warmUp = quick ? WARM_UP_QUICK : WARM_UP;
    int all = warmUp + (quick ? ROUNDS_QUICK : ROUNDS);
    Samples samples = new Samples();
    Path folder = ScratchFolders.create();
    FencedResource resource = new FencedResource();
    List<ShardParticipant> members = new ArrayList<>();
    try (ZooKeeperServer server = new ZooKeeperServer();
        ShardParticipant joins =
            new ShardParticipant(
                server.connect(), "joins", SESSION, SHARDS, QUIET, resource, folder)) {
      try {
        for (int i = 1; i <= NODES; i++) {
          members.add(
              new ShardParticipant(
                  server.connect(), "n" + i, SESSION, SHARDS, QUIET, resource, folder));
          members.get(i - 1).join();
        }
        awaitBalance(members);
        List<ShardParticipant> more = new ArrayList<>(members);
        more.add(joins);
        for (int round = 0; round < all; round++) {
          progress.at(round, all, round < warmUp ? "warming up" : "a node joins");
          long before = System.nanoTime();
          joins.join();
          awaitBalance(more);
          addMoves(more, before, round < warmUp ? new Samples() : samples);
          joins.leave();
          awaitBalance(members);
        }
      } finally {
        members.forEach(ShardParticipant::close);
      }
    }
    return samples.figures();
  }

  /**
   * Waits until all shards have an owner, and the processes' shard counts differ by at most one.
   */
  private static void awaitBalance(List<ShardParticipant> members) throws Exception {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (true) {
      List<List<Ownership>> present = members.stream().map(ShardParticipant::current).toList();
      List<Integer> sizes = present.stream().map(List::size).toList();
      if (sizes.stream().mapToInt(size -> size).sum() == SHARDS
          && present.stream().flatMap(List::stream).map(Ownership::shard).distinct().count()
              == SHARDS
          && Collections.max(sizes) - Collections.min(sizes) <= 1) {
        return;
      }
      if (System.nanoTime() - deadline > 0) {
        throw new TimeoutException("The shards are not balanced after " + LIMIT + ": " + sizes);
      }
      Pause.take(POLLING);
    }
  }

  /** Adds the moves since a time at which no shard was moving. */
  private static void addMoves(List<ShardParticipant> members, long since, Samples samples) {
    List<Ownership> moved =
        members.stream()
            .flatMap(member -> member.current().stream())
            .filter(owned -> owned.since() - since > 0)
            .toList();
    Map<Integer, Ownership> before = new HashMap<>();
    members.stream()
        .flatMap(member -> member.ended().stream())
        .filter(owned -> owned.until() - since > 0)
        .forEach(owned -> before.put(owned.shard(), owned));
    samples.add(PRIMACY, MOVES, "shards", before.size());
    long first = before.values().stream().mapToLong(Ownership::until).min().orElseThrow();
    long last = moved.stream().mapToLong(Ownership::since).max().orElseThrow();
    samples.add(PRIMACY, TIME, "ms", (last - first) / 1e6);
    for (Ownership owned : moved) {
      Ownership old = requireNonNull(before.get(owned.shard()));
      samples.add(PRIMACY, GAP, "ms", (owned.firstWrite() - old.until()) / 1e6);
    }
  }
}
