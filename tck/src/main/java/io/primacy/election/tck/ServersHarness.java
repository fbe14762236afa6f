package io.primacy.election.tck;

import static java.util.stream.Collectors.joining;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.tck.wire.FreePorts;
import io.primacy.election.tck.wire.NodeNetwork;
import io.primacy.election.tck.wire.PowerLoss;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the kit on servers that are processes of this machine. A vendor describes how to start one
 * server; this class starts all of them, connects each node through its own proxy, and injects
 * faults into processes and connections. It needs Linux, but no root.
 *
 * <p>The data of a server is deleted at the end. Its output remains in {@code target/tck}.
 */
public abstract class ServersHarness implements BackendHarness {

  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int SHOWN_LINES = 20;

  private final ElectionProvider provider;
  private final List<Server> servers;
  private final Map<String, NodeNetwork> networks = new ConcurrentHashMap<>();
  private final Set<Server> frozen = ConcurrentHashMap.newKeySet();
  private final Thread shutdownHook = new Thread(this::killAll, "kill-servers");

  /**
   * @param servers how many servers form the store; with three or more, the kit also stops
   *     individual servers
   */
  @SuppressWarnings("this-escape") // Server's constructor reads only the provider, set above.
  protected ServersHarness(ElectionProvider provider, int servers) {
    this.provider = provider;
    this.servers = IntStream.rangeClosed(1, servers).mapToObj(Server::new).toList();
  }

  /** The command that runs a server in the foreground. Also used for each restart. */
  protected abstract List<String> command(Server server) throws Exception;

  /**
   * The servers' name and version, for the report. By default, this is the first line that the
   * program in {@link #command} prints when run with {@code --version}.
   */
  protected String version() throws Exception {
    return run(command(servers.get(0)).get(0), "--version").lines().findFirst().orElseThrow();
  }

  @Override
  public abstract void deleteRecord(String namespace, RecordKey key) throws Exception;

  /** Creates the data of a server before its first start, if the server does not do it itself. */
  protected void prepare(Server server) throws Exception {}

  /** Whether a server can serve clients. By default, whether it accepts connections. */
  protected boolean isReady(Server server) throws Exception {
    try (Socket connection = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      return connection.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  /** The server to stop when a rule needs one to fail. If possible, this is the store's leader. */
  protected Server leader() throws Exception {
    return servers.get(0);
  }

  protected final List<Server> servers() {
    return servers;
  }

  /** The addresses of all servers for a node, as {@code host:port,host:port}. */
  protected final String connect(String node) {
    return network(node).connect();
  }

  /** The addresses of all servers without proxies, for the tools of an operator. */
  protected final String connect() {
    return members(Server::address);
  }

  /** Describes all servers, separated by commas, as the configuration of many clusters requires. */
  protected final String members(Function<Server, String> description) {
    return servers.stream().map(description).collect(joining(","));
  }

  /**
   * Runs a program to its end and returns its output.
   *
   * @throws IOException if its exit code is not 0; the message contains the output
   */
  protected static String run(String... command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(String.join(" ", command) + " failed: " + output);
    }
    return output;
  }

  @Override
  public final ElectionProvider provider() {
    return provider;
  }

  /**
   * All faults that can be injected. {@link #compactLog} and {@link #refuseWrites} count if the
   * vendor overrides them.
   */
  @Override
  public Set<Fault> faults() {
    Set<Fault> faults = EnumSet.copyOf(NodeNetwork.FAULTS);
    faults.addAll(
        List.of(
            Fault.DELETE_RECORD,
            Fault.RESTART_SERVICE,
            Fault.FILL_DISKS,
            Fault.CUT_OFF_CLIENT,
            Fault.CUT_OFF_FOR_LONG,
            Fault.COUNT_REQUESTS));
    if (servers.size() > 2) {
      faults.addAll(
          List.of(Fault.STOP_ONE_SERVER, Fault.FREEZE_ONE_SERVER, Fault.POWER_OFF_ONE_SERVER));
    }
    if (overrides("compactLog")) {
      faults.add(Fault.COMPACT_LOG);
    }
    if (overrides("refuseWrites", String.class)) {
      faults.add(Fault.REFUSE_WRITES);
    }
    return faults;
  }

  private boolean overrides(String method, Class<?>... parameters) {
    try {
      Class<?> declaring = getClass().getMethod(method, parameters).getDeclaringClass();
      return declaring != BackendHarness.class && declaring != ServersHarness.class;
    } catch (NoSuchMethodException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public Duration lease() {
    return Duration.ofSeconds(3);
  }

  @Override
  public Duration eventually() {
    return Duration.ofSeconds(20);
  }

  @Override
  public int rulesAtOnce() {
    return 8;
  }

  @Override
  public Map<String, String> about() {
    try {
      String number = servers.size() == 1 ? "" : ", " + servers.size() + " servers";
      return Map.of("server", version() + number);
    } catch (Exception e) {
      throw new IllegalStateException("The version of the servers is unknown", e);
    }
  }

  @Override
  public void start() throws Exception {
    Runtime.getRuntime().addShutdownHook(shutdownHook);
    for (Server server : servers) {
      prepare(server);
    }
    startAll();
  }

  @Override
  public Outage stopService() {
    killAll();
    return this::startAll;
  }

  /*
   * Makes the operating system reject all file writes, as if the disk were full. Some servers
   * crash long after a write has failed, so ending the outage restarts all of them. They then know
   * only what is on their disks.
   */
  @Override
  public Outage fillDisks() throws Exception {
    for (Server server : servers) {
      server.rejectWrites();
    }
    return () -> {
      killAll();
      startAll();
    };
  }

  @Override
  public Outage stopOneServer() throws Exception {
    leader().kill();
    return this::startAll;
  }

  @Override
  public Outage freezeOneServer() throws Exception {
    return freeze(leader());
  }

  private Outage freeze(Server server) throws IOException {
    server.signal("STOP");
    frozen.add(server);
    return () -> {
      server.signal("CONT");
      frozen.remove(server);
      if (frozen.isEmpty()) { // A server may need the others to become ready.
        awaitReady();
      }
    };
  }

  /**
   * Suspends servers with signals. If you override {@link #freezeOneServer}, signals may not reach
   * your servers, so the list is empty unless you override this method, too.
   */
  @Override
  public List<ServerFaults> faultsOfEachServer() {
    return overrides("freezeOneServer")
        ? List.of()
        : servers.stream().<ServerFaults>map(FaultsOfServer::new).toList();
  }

  private final class FaultsOfServer implements ServerFaults {

    private final Server server;

    FaultsOfServer(Server server) {
      this.server = server;
    }

    @Override
    public Outage freeze() throws IOException {
      return ServersHarness.this.freeze(server);
    }

    @Override
    public Outage refuse(String node) {
      return network(node).refuse(servers.indexOf(server));
    }

    @Override
    public long connectionAttempts(String node) {
      return network(node).connectionAttempts(servers.indexOf(server));
    }

    @Override
    public boolean isLeader() throws Exception {
      return server.equals(leader());
    }
  }

  @Override
  public Outage powerOffOneServer() throws Exception {
    Server off = leader();
    List<ProcessHandle> processes = withChildren(off.running());
    PowerLoss loss = PowerLoss.of(off.running().pid(), off.ports()).closeConnections();
    processes.forEach(ProcessHandle::destroyForcibly);
    return () -> {
      loss.end();
      startAll();
    };
  }

  @Override
  public Outage cutOff(String node) {
    return network(node).cutOff();
  }

  @Override
  public Outage disturb(String node, Fault fault) {
    return network(node).disturb(fault);
  }

  /** Override this if the client encodes values: call this method with the encoded content. */
  @Override
  public LongSupplier countRequests(String node, byte[] content) {
    return network(node).countRequests(content);
  }

  @Override
  public void close() throws Exception {
    for (NodeNetwork ofNode : networks.values()) {
      ofNode.close();
    }
    killAll();
    Runtime.getRuntime().removeShutdownHook(shutdownHook);
    for (Server server : servers) {
      server.deleteData();
    }
  }

  private NodeNetwork network(String node) {
    List<Integer> ports = servers.stream().map(Server::port).toList();
    return networks.computeIfAbsent(node, name -> NodeNetwork.to(ports, lease()));
  }

  private void killAll() {
    servers.forEach(Server::kill);
  }

  /*
   * Starts every server that is not running, including those that died from a fault.
   */
  private void startAll() throws Exception {
    for (Server server : servers) {
      if (!server.isRunning()) {
        server.start();
      }
    }
    awaitReady();
  }

  private void awaitReady() throws Exception {
    long end = System.nanoTime() + START_LIMIT.toNanos();
    for (Server server : servers) {
      while (!isReady(server)) {
        if (!server.isRunning() || System.nanoTime() - end > 0) {
          throw new IllegalStateException(
              "%s %s. Its last output, from %s:%n%s"
                  .formatted(
                      server,
                      server.isRunning() ? "is not ready" : "exited",
                      server.log,
                      server.lastOutput()));
        }
        TimeUnit.NANOSECONDS.sleep(POLL_NANOS);
      }
    }
  }

  /** One server of the store. */
  protected final class Server {

    private final int number;
    private final Path directory;
    private final Path log;
    private final Map<String, Integer> ports = new LinkedHashMap<>(); // Guarded by itself.
    private volatile @Nullable Process process;

    private Server(int number) {
      this.number = number;
      try {
        this.directory = Files.createTempDirectory(provider.name() + "-" + number + "-");
        Path logs = Files.createDirectories(Path.of("target", "tck"));
        this.log = logs.resolve(provider.name() + "-" + number + ".log").toAbsolutePath();
        Files.deleteIfExists(log);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** The number of the server, from 1. */
    public int number() {
      return number;
    }

    /** The address for clients, as {@code host:port}. */
    public String address() {
      return address("clients");
    }

    /** The address for another purpose, for example for the other servers. */
    public String address(String purpose) {
      return "127.0.0.1:" + port(purpose);
    }

    /** An empty directory for the data, which is kept while the server is stopped. */
    public Path directory() {
      return directory;
    }

    /** The port for clients, on 127.0.0.1. */
    public int port() {
      return port("clients");
    }

    /** A port for another purpose. The same purpose always has the same port. */
    public int port(String purpose) {
      synchronized (ports) {
        return ports.computeIfAbsent(purpose, key -> FreePorts.one());
      }
    }

    private List<Integer> ports() {
      synchronized (ports) {
        return List.copyOf(ports.values());
      }
    }

    private Process running() {
      Process found = process;
      if (found == null) {
        throw new IllegalStateException(this + " is not running");
      }
      return found;
    }

    private boolean isRunning() {
      Process found = process;
      return found != null && found.isAlive();
    }

    private void start() throws Exception {
      // Ignore SIGXFSZ; otherwise fillDisks would kill the server instead of making its writes
      // fail.
      List<String> command =
          new ArrayList<>(List.of("sh", "-c", "trap '' XFSZ; exec \"$@\"", "start"));
      command.addAll(command(this));
      process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
              .start();
    }

    /*
     * Kills the server as a crash would, with its children: some servers have several processes.
     */
    private void kill() {
      Process killed = process;
      if (killed != null) {
        List<ProcessHandle> all = withChildren(killed);
        all.forEach(ProcessHandle::destroyForcibly);
        all.forEach(one -> one.onExit().join());
      }
    }

    private void signal(String signal) throws IOException {
      for (ProcessHandle one : withChildren(running())) {
        run("kill", "-" + signal, Long.toString(one.pid()));
      }
    }

    /*
     * Some processes may exit meanwhile, because they cannot write.
     */
    private void rejectWrites() throws IOException {
      for (ProcessHandle one : withChildren(running())) {
        try {
          List<String> command = asUserOf(one.pid());
          command.addAll(List.of("prlimit", "--pid=" + one.pid(), "--fsize=0:"));
          run(command.toArray(String[]::new));
        } catch (IOException e) {
          if (one.isAlive()) {
            throw e;
          }
        }
      }
    }

    String lastOutput() throws IOException {
      List<String> lines = new ArrayList<>(Files.readAllLines(log));
      return String.join(
          "\n", lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size()));
    }

    private void deleteData() throws IOException {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }

    @Override
    public String toString() {
      return provider.name() + " server " + number;
    }
  }

  /*
   * A command prefix that switches to the process's user. Even root needs a capability to change
   * another user's limits, and containers lack it.
   */
  private static List<String> asUserOf(long pid) throws IOException {
    List<String> command = new ArrayList<>();
    for (String line : Files.readAllLines(Path.of("/proc", Long.toString(pid), "status"))) {
      String[] ids = line.split("\\s+", -1);
      if (ids[0].equals("Uid:") && !ids[1].equals("0")) {
        command.addAll(List.of("setpriv", "--clear-groups", "--reuid=" + ids[1]));
      } else if (ids[0].equals("Gid:") && !command.isEmpty()) {
        command.add("--regid=" + ids[1]);
      }
    }
    return System.getProperty("user.name").equals("root") ? command : new ArrayList<>();
  }

  private static List<ProcessHandle> withChildren(Process process) {
    return Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
  }
}
