package io.primacy.lab.bench;

import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.library.LockClient;
import io.primacy.lab.bench.library.LockTableLibrary;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Lease;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.cluster.Threads;
import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** The throughput of locks, beside Curator on ZooKeeper and JdbcLockRegistry on PostgreSQL. */
final class LockThroughput extends Measurement {

  private static final Duration LEASE = Duration.ofSeconds(10);
  private static final Duration BLOCK = Duration.ofMillis(600);
  private static final Duration BLOCK_QUICK = Duration.ofMillis(200);
  private static final int ROUNDS = 10;
  private static final int ROUNDS_QUICK = 4;
  private static final int WARM_UP = 3;
  private static final int WARM_UP_QUICK = 1;
  private static final int NODES = 4;

  private static final String PRIMACY = "Primacy";

  private enum Store {
    ZOOKEEPER("ZooKeeper", "InterProcessMutex"),
    POSTGRES("PostgreSQL", "JdbcLockRegistry");

    private final String title;
    private final String rival;

    Store(String title, String rival) {
      this.title = title;
      this.rival = rival;
    }
  }

  private enum Load {
    ONE_THREAD("1 thread, new keys", 1, 1, 1),
    MANY_THREADS("16 threads, new keys", 1, 16, 1),
    MANY_NODES("4 nodes with 4 threads each, new keys", NODES, 4, 1),
    SAME_KEY("1 thread, one key", 1, 1, 0),
    CONTENDED("2 nodes, one key", 2, 1, 0),
    FIVE_KEYS("1 thread, 5 new keys at once", 1, 1, 5);

    private final String title;
    private final int nodes;
    private final int threads; // Of each node.
    private final int newKeys; // Of each lock; with 0, all locks have the same key.

    Load(String title, int nodes, int threads, int newKeys) {
      this.title = title;
      this.nodes = nodes;
      this.threads = threads;
      this.newKeys = newKeys;
    }

    List<String> keys() {
      ThreadLocalRandom random = ThreadLocalRandom.current();
      return newKeys == 0
          ? List.of("hot")
          : Stream.generate(() -> new UUID(random.nextLong(), random.nextLong()).toString())
              .limit(newKeys)
              .toList();
    }

    String on(Store store) {
      return store.title + ", " + title;
    }
  }

  private interface Connector {
    LockClient connect(int node) throws InterruptedException;
  }

  private record Library(String name, List<LockClient> nodes) {}

  private record Block(double millisPerLock, double longestWaitMillis) {}

  LockThroughput() {
    super("locks", "Locks");
  }

  @Override
  String about() {
    return """
    Threads lock and release as fast as they can, and each release waits for the store. The \
    libraries take turns in blocks of %d ms on the same server. Each value is the duration of \
    a block divided by its locks, so 0.5 ms means 2,000 locks per second. All nodes run in \
    one JVM, each with its own connections; `JdbcLockRegistry` has a pooled connection for \
    each thread. For five keys, Curator uses `InterProcessMultiLock`, and `JdbcLockRegistry` \
    locks them one by one. The *longest wait* in a block shows fairness: a library that lets \
    one node keep a contended key has a high throughput while the other node waits. No fence \
    is used.\
    """
        .formatted(BLOCK.toMillis());
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    List<Comparison> all = new ArrayList<>();
    for (Store store : Store.values()) {
      for (Load load : Load.values()) {
        all.add(comparison(load.on(store), store));
        if (load == Load.CONTENDED) {
          all.add(comparison(longestWait(store), store));
        }
      }
    }
    return all;
  }

  private static Comparison comparison(String quantity, Store store) {
    return Comparison.of(
        quantity, quantity, Row.primacy(LEASE), Row.rival(store.rival, Lease.of(LEASE)));
  }

  private static String longestWait(Store store) {
    return Load.CONTENDED.on(store) + ": longest wait";
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    Samples samples = new Samples();
    try (ZooKeeperServer server = new ZooKeeperServer(ZooKeeperServer.DEFAULT_TICK);
        Contest contest = new Contest(Store.ZOOKEEPER)) {
      contest.add(
          PRIMACY, i -> LockClient.primacy(Backend.ZOOKEEPER, server.connect(), "n" + i, LEASE));
      contest.add(Store.ZOOKEEPER.rival, i -> LockClient.curator(server.connect(), LEASE));
      contest.measure(quick, samples, progress);
    }
    try (PostgresServer server = PostgresServer.start();
        Contest contest = new Contest(Store.POSTGRES)) {
      try (Connection connection = server.dataSource().getConnection()) {
        LockTableLibrary.createTables(connection);
      }
      contest.add(PRIMACY, i -> LockClient.primacy(Backend.POSTGRES, server.url(), "n" + i, LEASE));
      contest.add(
          Store.POSTGRES.rival,
          i ->
              LockClient.jdbcLockRegistry(
                  server.url(), (i == 0 ? Load.MANY_THREADS : Load.MANY_NODES).threads, LEASE));
      contest.measure(quick, samples, progress);
    }
    return samples.figures();
  }

  /** The libraries on one server. */
  private static final class Contest implements AutoCloseable {

    private final Store store;
    private final List<Library> libraries = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(Threads.named("locker"));

    Contest(Store store) {
      this.store = store;
    }

    void add(String name, Connector connector) throws InterruptedException {
      Library library = new Library(name, new ArrayList<>());
      libraries.add(library);
      for (int i = 0; i < NODES; i++) {
        library.nodes().add(connector.connect(i));
      }
    }

    void measure(boolean quick, Samples samples, Progress progress) throws Exception {
      int rounds = quick ? ROUNDS_QUICK : ROUNDS;
      for (int round = quick ? -WARM_UP_QUICK : -WARM_UP; round < rounds; round++) {
        progress.at(Math.max(0, round), rounds, store.title);
        Collections.rotate(libraries, 1);
        for (Load load : Load.values()) {
          for (Library library : libraries) {
            Block block = block(library, load, quick ? BLOCK_QUICK : BLOCK);
            if (round >= 0) {
              samples.add(library.name(), load.on(store), "ms", block.millisPerLock());
            }
            if (round >= 0 && load == Load.CONTENDED) {
              samples.add(library.name(), longestWait(store), "ms", block.longestWaitMillis());
            }
          }
        }
      }
    }

    private Block block(Library library, Load load, Duration length) throws Exception {
      AtomicLong locks = new AtomicLong();
      AtomicLong longestWait = new AtomicLong();
      long begun = System.nanoTime();
      List<Callable<Void>> tasks = new ArrayList<>();
      for (LockClient node : library.nodes().subList(0, load.nodes)) {
        Callable<Void> task =
            () -> {
              do {
                List<String> keys = load.keys();
                long asked = System.nanoTime();
                node.whileLocked(
                    keys, () -> longestWait.accumulateAndGet(System.nanoTime() - asked, Math::max));
                locks.incrementAndGet();
              } while (System.nanoTime() - begun < length.toNanos());
              return null;
            };
        tasks.addAll(Collections.nCopies(load.threads, task));
      }
      for (Future<Void> task : threads.invokeAll(tasks)) {
        task.get();
      }
      return new Block((System.nanoTime() - begun) / 1e6 / locks.get(), longestWait.get() / 1e6);
    }

    @Override
    public void close() {
      threads.shutdownNow();
      libraries.forEach(library -> library.nodes().forEach(LockClient::close));
    }
  }
}
