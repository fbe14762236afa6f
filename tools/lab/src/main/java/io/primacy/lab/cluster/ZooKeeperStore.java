package io.primacy.lab.cluster;

import io.primacy.election.Timing;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.ZooKeeperSetup;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One or more ZooKeeper servers, each in a process of its own. */
public final class ZooKeeperStore implements ClusterStore {

  /* The class is named in a string, because no backend is on this module's compile class path. */
  private static final String SERVER = "org.apache.zookeeper.server.quorum.QuorumPeerMain";
  private static final int PORTS_EACH = 3; // For clients, for replication, for elections.

  private static final int SHORT_TICK = 500; // Allows sessions of one second.

  private final int size;
  private final int tickMillis;
  private final List<String> options;
  private List<Integer> ports = List.of();
  private List<ClusterProcess> servers = List.of();
  private List<InetSocketAddress> addresses = List.of();

  /** Describes the servers without starting them. */
  public ZooKeeperStore(int size) {
    this(size, SHORT_TICK);
  }

  /**
   * Describes the servers without starting them.
   *
   * @param tickMillis ZooKeeper's unit of time: a session lasts at least two ticks
   * @param options JVM options of each server
   */
  public ZooKeeperStore(int size, int tickMillis, String... options) {
    this.size = size;
    this.tickMillis = tickMillis;
    this.options = List.of(options);
  }

  @Override
  public String provider() {
    return "zookeeper";
  }

  @Override
  public String title() {
    return size == 1 ? "a ZooKeeper server" : size + " ZooKeeper servers";
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public List<ClusterProcess> processes() {
    return servers;
  }

  @Override
  public List<Integer> ports(String process) {
    return IntStream.rangeClosed(1, size)
        .filter(number -> name(number).equals(process))
        .map(number -> ports.get(number - 1))
        .flatMap(first -> IntStream.range(first, first + PORTS_EACH))
        .boxed()
        .toList();
  }

  @Override
  public Map<String, String> settings(String node) {
    return Map.of("connect", connect(), "acl", "open");
  }

  /** The client addresses of all servers, separated by commas. */
  public String connect() {
    return addresses.stream()
        .map(address -> address.getHostString() + ":" + address.getPort())
        .collect(Collectors.joining(","));
  }

  @Override
  public Optional<ClusterProcess> leader() {
    return servers.stream().filter(server -> status(server).contains("Mode: leader")).findFirst();
  }

  @Override
  public boolean isReady(ClusterProcess server) {
    return status(server).contains("Mode: ");
  }

  @Override
  public void start(Cluster cluster, Timing timing, Duration limit) throws InterruptedException {
    start(cluster, limit);
  }

  /** See {@link ClusterStore#start}; the servers do not depend on the timing of elections. */
  public void start(Cluster cluster, Duration limit) throws InterruptedException {
    ports = FreePorts.inRows(size, PORTS_EACH);
    addresses =
        IntStream.rangeClosed(1, size)
            .mapToObj(i -> new InetSocketAddress(cluster.address(name(i)), ports.get(i - 1)))
            .toList();
    servers = IntStream.rangeClosed(1, size).mapToObj(i -> server(i, cluster)).toList();
    servers.forEach(ClusterProcess::start);
    awaitReady(limit);
  }

  /** Restarts one server after the other; waits until all are ready before the next one. */
  public void restartAll(Duration limit) throws InterruptedException {
    for (ClusterProcess server : servers) {
      server.restart(limit);
      awaitReady(limit);
    }
  }

  private ClusterProcess server(int number, Cluster cluster) {
    String name = name(number);
    List<String> arguments = new ArrayList<>(options);
    arguments.addAll(
        List.of(ParentWatch.class.getName(), SERVER, writeConfig(number, cluster).toString()));
    String purpose = "listens on " + cluster.address(name) + ":" + ports.get(number - 1);
    // The jar of the client also contains the server.
    String classPath =
        Stream.concat(
                Stream.of(System.getProperty("java.class.path")),
                InstalledBackends.jarsOf("zookeeper").stream().map(Path::toString))
            .collect(Collectors.joining(File.pathSeparator));
    return new ClusterProcess(cluster, name, classPath, arguments, purpose, line -> {});
  }

  private String name(int number) {
    return size == 1 ? "zookeeper" : "zookeeper-" + number;
  }

  private Path writeConfig(int number, Cluster cluster) {
    Path data = cluster.directory().resolve("zookeeper-" + number);
    List<String> lines = new ArrayList<>();
    lines.add("clientPortAddress=" + cluster.address(name(number)));
    lines.add("tickTime=" + tickMillis);
    lines.add("initLimit=10");
    for (int i = 1; i <= size && size > 1; i++) {
      int port = ports.get(i - 1);
      String address = cluster.address(name(i));
      lines.add("server." + i + "=" + address + ":" + (port + 1) + ":" + (port + 2));
    }
    try {
      Path file = cluster.directory().resolve("zoo-" + number + ".cfg");
      return ZooKeeperSetup.configure(file, data, number, ports.get(number - 1), lines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /* The reply to ZooKeeper's command srvr; empty if there is none. */
  private String status(ClusterProcess server) {
    return ZooKeeperSetup.ask(addresses.get(servers.indexOf(server)), "srvr");
  }
}
