package io.primacy.lab.bench;

import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardGroup;
import io.primacy.election.ShardWorker;
import io.primacy.election.Shards;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.library.PrimacyLibrary;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A process that can join a group of shards, leave it, and join it again. */
final class ShardParticipant extends Participant {

  private static final String OWNS = "owns";
  private static final String STOPS = "stops";

  /** A resource that rejects the writes of former owners, like a fenced database. */
  static final class FencedResource {

    private final Map<Integer, Long> tokens = new HashMap<>(); // Guarded by this.

    synchronized boolean accepts(int shard, long token) {
      boolean accepted = token >= tokens.getOrDefault(shard, 0L);
      if (accepted) {
        tokens.put(shard, token);
      }
      return accepted;
    }
  }

  /**
   * A time during which this process worked on a shard.
   *
   * @param firstWrite when the resource accepted the first write
   * @param until when its worker was asked to stop; {@link Long#MAX_VALUE} while it owns the shard
   */
  record Ownership(int shard, long since, long firstWrite, long until) {

    Ownership endedAt(long time) {
      return new Ownership(shard, since, firstWrite, time);
    }
  }

  private final FencedResource resource;
  private final Map<Integer, Ownership> current = new ConcurrentHashMap<>();
  private final List<Ownership> ended = new ArrayList<>(); // Guarded by itself.

  /**
   * Starts the process, which is not a member yet.
   *
   * @param quiet how long no member must have joined or left before shards move
   * @param resource receives a write for each shard that this process begins to own
   */
  ShardParticipant(
      String service,
      String node,
      Duration session,
      int shards,
      Duration quiet,
      FencedResource resource,
      Path folder)
      throws IOException {
    super(
        "shards-" + node,
        folder,
        Main.class,
        List.of(
            service,
            node,
            Long.toString(session.toMillis()),
            Integer.toString(shards),
            Long.toString(quiet.toMillis())));
    this.resource = resource;
    startReading();
  }

  /** The shards on which the process works now. */
  List<Ownership> current() {
    return List.copyOf(current.values());
  }

  /** The ownership periods that have ended. */
  List<Ownership> ended() {
    synchronized (ended) {
      return List.copyOf(ended);
    }
  }

  /** Joins the group. */
  void join() throws IOException {
    send("join");
  }

  /** Leaves the group. The process hands over its shards. */
  void leave() throws IOException {
    send("leave");
  }

  @Override
  void receive(String line, long at) {
    String[] words = line.split(" ", -1);
    int shard = Integer.parseInt(words[1]);
    long time = Long.parseLong(words[2]);
    if (words[0].equals(OWNS)) {
      if (!resource.accepts(shard, Long.parseLong(words[3]))) {
        return; // Another process has already taken over the shard.
      }
      current.put(shard, new Ownership(shard, time, at, Long.MAX_VALUE));
    } else if (words[0].equals(STOPS)) {
      Ownership before = current.remove(shard);
      if (before != null) {
        synchronized (ended) {
          ended.add(before.endedAt(time));
        }
      }
    }
  }

  /** The main class of the child process. It exits when its standard input is closed. */
  static final class Main {

    private static final long LIMIT_SECONDS = 60;

    private Main() {}

    /** Arguments: service, node, session, number of shards, quiet period; times in milliseconds. */
    public static void main(String[] arguments) {
      BlockingQueue<String> commands = new LinkedBlockingQueue<>();
      readCommands(commands::add, () -> Runtime.getRuntime().halt(0));
      runAndExit(() -> {
        Duration session = Duration.ofMillis(Long.parseLong(arguments[2]));
        ShardGroup group =
            ShardGroup.numbered("flows", Integer.parseInt(arguments[3]))
                .withRebalanceAfter(Duration.ofMillis(Long.parseLong(arguments[4])));
        Elections elections =
            Elections.open(
                PrimacyLibrary.config(Backend.ZOOKEEPER, arguments[0], arguments[1], session));
        while (true) {
          commands.take(); // Commands alternate between join and leave. This is a join.
          try (Shards shards = elections.shards(group, shard -> new Worker())) {
            shards.joined().toCompletableFuture().get(LIMIT_SECONDS, TimeUnit.SECONDS);
            commands.take(); // Leave.
          }
        }
      });
    }
  }

  /** Prints when a shard begins and stops. */
  private static final class Worker implements ShardWorker {

    @Override
    public void granted(OwnedShard owned) {
      print(OWNS, Long.parseLong(owned.shard()), System.nanoTime(), owned.token().value());
    }

    @Override
    public void revoked(OwnedShard owned, EndReason reason) {
      print(STOPS, Long.parseLong(owned.shard()), System.nanoTime());
    }
  }
}
