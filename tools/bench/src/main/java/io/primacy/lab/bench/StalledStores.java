package io.primacy.lab.bench;

import io.primacy.election.Timing;
import io.primacy.lab.bench.library.LockTableLibrary;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterProcess;
import io.primacy.lab.cluster.Pause;
import io.primacy.lab.cluster.PostgresStore;
import io.primacy.lab.cluster.ZooKeeperStore;
import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** Three ZooKeeper servers and a PostgreSQL server that can stall. Used by one thread at a time. */
final class StalledStores implements AutoCloseable {

  private static final Duration LIMIT = Duration.ofMinutes(2); // The machine can be busy.

  private final Cluster cluster = Cluster.in(ScratchFolders.create());
  private final ZooKeeperStore zooKeeper =
      new ZooKeeperStore(3, ZooKeeperServer.DEFAULT_TICK, "-XX:TieredStopAtLevel=4", "-Xmx512m");
  private final PostgresStore postgres = new PostgresStore();

  /** Starts the servers; returns when all are ready. */
  StalledStores() throws IOException, InterruptedException, SQLException {
    try {
      zooKeeper.start(cluster, LIMIT);
      postgres.start(cluster, Timing.ofLease(Duration.ofSeconds(10)), LIMIT);
      try (Connection connection = DriverManager.getConnection(postgresUrl())) {
        LockTableLibrary.createTables(connection);
      }
    } catch (RuntimeException | InterruptedException | SQLException e) {
      cluster.close();
      throw e;
    }
  }

  String zooKeeperAddresses() {
    return zooKeeper.connect();
  }

  String postgresUrl() {
    String process = postgres.processes().get(0).name();
    return PostgresServer.url(postgres.ports(process).get(0));
  }

  void stallZooKeeper(Duration time) throws InterruptedException {
    stall(zooKeeper.processes(), time);
  }

  void stallPostgres(Duration time) throws InterruptedException {
    stall(postgres.processes(), time);
  }

  /** Suspends all processes; none is suspended for longer than this time and a few milliseconds. */
  private static void stall(List<ClusterProcess> processes, Duration time)
      throws InterruptedException {
    long end = System.nanoTime() + time.toNanos();
    try {
      processes.forEach(ClusterProcess::freeze);
      Pause.take(Duration.ofNanos(end - System.nanoTime()));
    } finally {
      processes.forEach(ClusterProcess::resume);
    }
  }

  void restartZooKeeper() throws InterruptedException {
    zooKeeper.restartAll(LIMIT);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
