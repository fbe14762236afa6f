package io.primacy.lab.bench;

import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ZooKeeperStore;
import java.io.IOException;
import java.time.Duration;

/** A ZooKeeper server on loopback, with its data on disk. */
final class ZooKeeperServer implements AutoCloseable {

  /** The tick time in ZooKeeper's sample configuration. A session lasts at least two ticks. */
  static final int DEFAULT_TICK = 2000;

  private static final int SHORT_TICK = 500; // Allows the same short session for all libraries.
  private static final Duration START_LIMIT = Duration.ofMinutes(2); // The machine can be busy.

  private final Cluster cluster = Cluster.in(ScratchFolders.create());
  private final ZooKeeperStore servers;

  /** Starts a single server; returns when it is ready. */
  ZooKeeperServer() throws IOException, InterruptedException {
    this(SHORT_TICK);
  }

  /** Starts a server with another tick time, and waits until it is ready. */
  ZooKeeperServer(int tickMillis) throws IOException, InterruptedException {
    this(1, tickMillis);
  }

  /** Starts several servers that replicate; returns when all are ready. */
  static ZooKeeperServer ensemble(int size) throws IOException, InterruptedException {
    return new ZooKeeperServer(size, SHORT_TICK);
  }

  private ZooKeeperServer(int size, int tickMillis) throws IOException, InterruptedException {
    // Measurements need the optimizing JIT compiler, which other clusters turn off.
    servers = new ZooKeeperStore(size, tickMillis, "-XX:TieredStopAtLevel=4", "-Xmx512m");
    try {
      servers.start(cluster, START_LIMIT);
    } catch (RuntimeException | InterruptedException e) {
      cluster.close();
      throw e;
    }
  }

  /** The addresses for clients. */
  String connect() {
    return servers.connect();
  }

  /** The port for clients of the first server. */
  int port() {
    return servers.ports(servers.processes().get(0).name()).get(0);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
