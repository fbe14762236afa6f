package io.primacy.election.zookeeper;

import static io.primacy.testing.Await.await;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.election.tck.wire.PowerLoss;
import io.primacy.testing.Certificates;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.Processes;
import io.primacy.testing.ZooKeeperSetup;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** ZooKeeper servers in separate processes, which can be killed and started again. */
final class TestEnsemble implements AutoCloseable {

  /** A server takes a snapshot after at most this many transactions. */
  static final int SNAP_COUNT = 200;

  /** Stands for the port of a server in a line of its configuration. */
  static final String CLIENT_PORT = "{client port}";

  private final Path home;
  private final List<Integer> ports; // First those for clients, then two for each server.
  private final List<Integer> clientPorts;
  private final List<String> jvmOptions = new ArrayList<>();
  private final Map<Integer, Path> data = new TreeMap<>();
  private final Map<Integer, Process> running = new TreeMap<>();

  private TestEnsemble(Path home, List<Integer> ports) {
    this.home = home;
    this.ports = ports;
    this.clientPorts = ports.subList(0, ports.size() / 3);
  }

  /** Starts servers and waits until they serve. A single one runs standalone. */
  static TestEnsemble of(int size, String... config) {
    try {
      return configured(size, config).started();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts one server with further options for its JVM. */
  static TestEnsemble withOptions(List<String> options, String... config) throws IOException {
    TestEnsemble ensemble = configured(1, config);
    ensemble.jvmOptions.addAll(options);
    return ensemble.started();
  }

  /** Starts one server that also has a port for TLS with client certificates. */
  static TestEnsemble withTls(int port, String keys, String trusted) {
    return of(
        1,
        "secureClientPort=" + port,
        "secureClientPortAddress=127.0.0.1",
        "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
        "ssl.keyStore.location=" + keys,
        "ssl.keyStore.password=" + Certificates.PASSWORD,
        "ssl.trustStore.location=" + trusted,
        "ssl.trustStore.password=" + Certificates.PASSWORD);
  }

  /** The cheapest real ensemble: one server, which leads itself. */
  static TestEnsemble ofOneMember() {
    return of(1, oneMember());
  }

  /** Returns the configuration with which a single server is an ensemble. */
  static String oneMember() {
    List<Integer> ports = FreePorts.inRows(2, 1);
    String peer = peer(1, ports.get(0), ports.get(1)) + ";127.0.0.1:" + CLIENT_PORT;
    return "standaloneEnabled=false\n" + peer;
  }

  /** Starts a server that has this ensemble's data and sessions, but no list of members. */
  TestEnsemble standaloneCopy() throws IOException {
    TestEnsemble copy = configured(1);
    Path to = Files.createDirectories(copy.data.get(0).resolve("version-2"));
    try (Stream<Path> files = Files.list(data.get(0).resolve("version-2"))) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    }
    return copy.started();
  }

  /** Prepares servers without starting them. */
  static TestEnsemble configured(int size, String... config) throws IOException {
    Path home = Files.createTempDirectory(Files.createDirectories(Path.of("target")), "ensemble");
    TestEnsemble ensemble = new TestEnsemble(home, FreePorts.inRows(3 * size, 1));
    for (int i = 0; i < size; i++) {
      ensemble.configure(i, config);
    }
    return ensemble;
  }

  private TestEnsemble started() throws IOException {
    for (int i = 0; i < size(); i++) {
      start(i);
    }
    awaitServing();
    return this;
  }

  int size() {
    return clientPorts.size();
  }

  List<Integer> clientPorts() {
    return clientPorts;
  }

  String connect() {
    return clientPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
  }

  /** Kills a server, as a loss of power would. */
  void kill(int server) {
    Processes.kill(running.remove(server));
  }

  /** Makes a server as silent as one whose machine lost power; it can still be killed. */
  PowerLoss cutPower(int server) throws Exception {
    int first = size() + 2 * server;
    return PowerLoss.of(
        running.get(server).pid(),
        List.of(clientPorts.get(server), ports.get(first), ports.get(first + 1)));
  }

  /** Sends a server a signal: STOP or CONT, for example. */
  void signal(int server, String signal) throws Exception {
    Processes.signal(signal, running.get(server).pid());
  }

  void start(int server) throws IOException {
    start(server, configOf(server));
  }

  private void start(int server, Path config) throws IOException {
    List<String> command = command(config, jvmOptions.toArray(String[]::new));
    running.put(server, Processes.start(command, config.resolveSibling("log")));
  }

  /** Starts a server without the lines of its configuration that match a regular expression. */
  void startWithout(int server, String lines) throws IOException {
    Path config = configOf(server);
    List<String> kept =
        Files.readAllLines(config).stream().filter(line -> !line.matches(lines)).toList();
    start(server, Files.write(config.resolveSibling("reduced.cfg"), kept));
  }

  /** Leaves a stopped server without data. */
  void moveDataAside(int server) throws IOException {
    Files.move(data.get(server).resolve("version-2"), data.get(server).resolve("old"));
  }

  private Path configOf(int server) {
    return home.resolve("server" + server).resolve("zoo.cfg");
  }

  /** The command that runs a server with this configuration. */
  static List<String> command(Path config, String... options) {
    return JavaCommand.of(ServerProcess.class)
        .classPath(serverClassPath())
        .options(
            "-Xmx128m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-Dzookeeper.jmx.log4j.disable=true",
            "-Dzookeeper.snapCount=" + SNAP_COUNT)
        .options(options)
        .arguments(config.toString())
        .toList();
  }

  /* With -Dzookeeper.server=VERSION, Maven copies the jars of that version, which replace the client's. */
  private static String serverClassPath() {
    String classPath = System.getProperty("java.class.path");
    String version = System.getProperty("zookeeper.server");
    if (version == null) {
      return classPath;
    }
    List<String> entries = new ArrayList<>(List.of(classPath.split(File.pathSeparator)));
    entries.removeIf(entry -> entry.matches(".*zookeeper(-jute)?-[\\d.]+\\.jar"));
    entries.add(
        0, Path.of("target", "zookeeper-" + version).toAbsolutePath() + File.separator + "*");
    return String.join(File.pathSeparator, entries);
  }

  /** Waits until every running server is part of a quorum. */
  void awaitServing() {
    await("all servers serve; see " + home)
        .pollInterval(Duration.ofMillis(20))
        .until(() -> List.copyOf(running.keySet()).stream().allMatch(this::isServing));
  }

  /** The server that leads the others. */
  int leader() {
    for (int server : running.keySet()) {
      String mode = ask(server, "srvr");
      if (mode.contains("Mode: leader") || mode.contains("Mode: standalone")) {
        return server;
      }
    }
    throw new IllegalStateException("No server leads");
  }

  String ask(int server, String word) {
    return ZooKeeperSetup.ask(clientPorts.get(server), word);
  }

  @Override
  public void close() {
    List.copyOf(running.keySet()).forEach(this::kill);
  }

  private boolean isServing(int server) {
    return ask(server, "srvr").contains("Mode: ");
  }

  private void configure(int server, String... config) throws IOException {
    int size = clientPorts.size();
    List<String> lines = new ArrayList<>(List.of(config));
    lines.replaceAll(line -> line.replace(CLIENT_PORT, "" + clientPorts.get(server)));
    for (int i = 0; size > 1 && i < size; i++) {
      lines.add(peer(i + 1, ports.get(size + 2 * i), ports.get(size + 2 * i + 1)));
    }
    Path own = Files.createDirectories(home.resolve("server" + server));
    data.put(server, Files.createTempDirectory("zookeeper-data").toAbsolutePath());
    ZooKeeperSetup.configure(
        own.resolve("zoo.cfg"), data.get(server), server + 1, clientPorts.get(server), lines);
  }

  /** The line in the configuration of all servers for one of them. */
  static String peer(int number, int port, int electionPort) {
    return "server.%d=127.0.0.1:%d:%d".formatted(number, port, electionPort);
  }
}
