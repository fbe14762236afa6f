package io.primacy.lab.bench;

import io.primacy.lab.bench.PostgresMeter.Reading;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.library.LockClient;
import io.primacy.lab.bench.library.LockTableLibrary;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Lease;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.cluster.Pause;
import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** The statements, traffic and WAL that locks cost PostgreSQL, with many nodes or many locks. */
final class LockCost extends Measurement {

  private static final Duration LEASE = Duration.ofSeconds(10);
  private static final int BLOCK = 150;
  private static final int BLOCKS = 4;
  private static final int WARM_UP = 2;

  private static final String PRIMACY = "Primacy";
  private static final String REGISTRY = "JdbcLockRegistry";
  private static final String STATEMENTS = "statements";
  private static final String TRAFFIC = "traffic";
  private static final String WAL = "WAL";

  private enum Load {
    ONE_KEY("30 nodes, one key", 30, 0),
    NEW_KEYS("30 nodes, new keys", 30, 0),
    SOME_HELD("3 nodes, new keys, 1,000 held", 3, 1_000),
    MANY_HELD("3 nodes, new keys, 10,000 held", 3, 10_000);

    private final String title;
    private final int nodes;
    private final int held;

    Load(String title, int nodes, int held) {
      this.title = title;
      this.nodes = nodes;
      this.held = held;
    }

    String key() {
      return this == ONE_KEY ? "hot" : UUID.randomUUID().toString();
    }

    String quantity(String cost) {
      return title + ": " + cost;
    }

    String idle() {
      return nodes + " idle nodes, " + Figure.format(held) + " held: " + TRAFFIC;
    }
  }

  LockCost() {
    super("lock-cost", "Cost of locks on PostgreSQL");
  }

  @Override
  boolean needsQuietMachine() {
    return false;
  }

  @Override
  String about() {
    return """
    The cost of one lock and its release, as the mean of a block of %d. One thread in each \
    node locks and releases as fast as it can. A proxy counts the statements, except those \
    that begin, configure or end a transaction, and the traffic in both directions. The \
    figures include Primacy's renewals and the polling of both libraries, whose share is \
    larger on a slow or busy machine. Idle nodes are measured for one lease; \
    `JdbcLockRegistry` then sends nothing, and lets its locks expire.\
    """
        .formatted(BLOCK);
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    List<Comparison> all = new ArrayList<>();
    for (Load load : Load.values()) {
      for (String cost : List.of(STATEMENTS, TRAFFIC, WAL)) {
        String quantity = load.quantity(cost);
        all.add(
            Comparison.of(
                quantity, quantity, Row.primacy(LEASE), Row.rival(REGISTRY, Lease.of(LEASE))));
      }
      if (load.held > 0) {
        all.add(Comparison.of(load.idle(), load.idle(), Row.primacy(LEASE)));
      }
    }
    return all;
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    Samples samples = new Samples();
    List<Load> loads = quick ? List.of(Load.ONE_KEY, Load.SOME_HELD) : List.of(Load.values());
    for (Load load : loads) {
      try (PostgresServer server = PostgresServer.start();
          PostgresMeter meter = new PostgresMeter(server)) {
        try (Connection connection = server.dataSource().getConnection()) {
          LockTableLibrary.createTables(connection);
        }
        // Primacy comes last, so that the vacuum of its records does not count for the other one.
        for (String library : List.of(REGISTRY, PRIMACY)) {
          progress.at(loads.indexOf(load), loads.size(), load.title + ", " + library);
          try (Run run = new Run(library, load, meter, samples)) {
            run.measure();
          }
        }
      }
    }
    return samples.figures();
  }

  /** The nodes of one library under one load. */
  private static final class Run implements AutoCloseable {

    private final String library;
    private final Load load;
    private final PostgresMeter meter;
    private final Samples samples;
    private final Steps steps = new Steps();
    private final List<LockClient> nodes = new ArrayList<>();
    private final List<Reading> readings = new ArrayList<>(); // After each block. Guarded by this.
    private final Semaphore mayJoin = new Semaphore(1);
    private int locks; // Guarded by this.

    Run(String library, Load load, PostgresMeter meter, Samples samples) {
      this.library = library;
      this.load = load;
      this.meter = meter;
      this.samples = samples;
    }

    void measure() throws Exception {
      for (int i = 0; i < load.nodes; i++) {
        LockClient node =
            library.equals(PRIMACY)
                ? LockClient.primacy(Backend.POSTGRES, meter.url(), "n" + i, LEASE)
                : LockClient.jdbcLockRegistry(meter.url(), 1, LEASE);
        nodes.add(node);
        node.whileLocked(List.of(load.key()), () -> {});
        node.hold(Stream.generate(load::key).limit((load.held + i) / load.nodes).toList());
      }
      steps.forEach(nodes, this::keepLocking);
      for (int block = WARM_UP; block < WARM_UP + BLOCKS; block++) {
        Reading cost = readings.get(block).since(readings.get(block - 1));
        samples.add(
            library, load.quantity(STATEMENTS), "per lock", (double) cost.statements() / BLOCK);
        samples.add(library, load.quantity(TRAFFIC), "kB", cost.bytes() / 1e3 / BLOCK);
        samples.add(library, load.quantity(WAL), "kB", cost.walBytes() / 1e3 / BLOCK);
      }
      if (load.held > 0 && library.equals(PRIMACY)) {
        measureIdle();
      }
    }

    /** To measure a steady state, the nodes join one by one and do not stop between blocks. */
    private void keepLocking(LockClient node) throws Exception {
      if (!mayJoin.tryAcquire(2, TimeUnit.MINUTES)) {
        throw new TimeoutException("The first nodes of " + library + " have stopped locking.");
      }
      do {
        node.whileLocked(List.of(load.key()), () -> {});
        mayJoin.release();
      } while (countLock() < (WARM_UP + BLOCKS) * BLOCK);
    }

    private synchronized int countLock() throws SQLException {
      if (++locks % BLOCK == 0) {
        readings.add(meter.read());
      }
      return locks;
    }

    private void measureIdle() throws Exception {
      Pause.take(LEASE.dividedBy(2)); // Each node reads the last changes once.
      Reading before = meter.read();
      long begun = System.nanoTime();
      Pause.take(LEASE);
      long bytes = meter.read().since(before).bytes();
      samples.add(library, load.idle(), "kB/s", bytes * 1e6 / (System.nanoTime() - begun));
    }

    @Override
    public void close() {
      steps.close();
      nodes.forEach(LockClient::close);
    }
  }
}
