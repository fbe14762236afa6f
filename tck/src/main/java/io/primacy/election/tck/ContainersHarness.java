package io.primacy.election.tck;

import static java.util.stream.Collectors.joining;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.tck.internal.servers.ContainerEngine;
import io.primacy.election.tck.internal.servers.ContainerNetwork;
import io.primacy.election.tck.internal.servers.ServerContainer;
import io.primacy.election.tck.internal.servers.ServerGroup;
import io.primacy.election.tck.internal.servers.ServerLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.GenericContainer;

/**
 * Runs the kit on servers in containers. A vendor describes the container of one server; this class
 * starts all of them, connects each node through its own proxy, kills, pauses and restarts the
 * containers, and injects faults into the connections.
 *
 * <p>It needs a container engine, and {@code org.testcontainers:testcontainers} 2 as a test
 * dependency of your project. {@code java -jar primacy-tck-VERSION.jar --containers NAME} creates
 * such a project, with a complete example.
 *
 * <p>A container keeps its files and addresses across restarts, and is removed at the end. Its
 * output remains in {@code target/tck}.
 */
public abstract class ContainersHarness extends GroupHarness {

  private static final int MAX_PORT = 65_535;
  private static final int MAX_SERVERS = 9;

  private final List<Server> servers;
  private final ServerGroup<Server> group;
  private volatile @Nullable ContainerEngine engine;
  private volatile @Nullable ContainerNetwork network;

  /**
   * @param servers how many servers form the store, at most 9; with three or more, the kit also
   *     stops individual servers
   * @param port the TCP port for clients, inside the container
   */
  @SuppressWarnings("this-escape") // Nothing calls the subclass before start().
  protected ContainersHarness(ElectionProvider provider, int servers, int port) {
    if (servers < 0 || servers > MAX_SERVERS || port < 1 || port > MAX_PORT) {
      throw new IllegalArgumentException(
          "Expected up to %d servers and then a port from 1 to %d, but got %d servers and port %d."
              .formatted(MAX_SERVERS, MAX_PORT, servers, port));
    }
    super(provider);
    this.servers = IntStream.rangeClosed(1, servers).mapToObj(n -> new Server(n, port)).toList();
    this.group =
        new ServerGroup<>(
            this,
            ContainersHarness.class,
            this.servers,
            server -> server.managed,
            this::isReady,
            this::leader);
  }

  /**
   * Describes a new container for a server: its image, command, environment and files. Do not start
   * it or give it a network. The server must listen on all of the container's addresses.
   *
   * <p>The container's wait strategy applies to its first start, and {@link #isReady} to every
   * start.
   */
  protected abstract GenericContainer<?> container(Server server) throws Exception;

  /**
   * Returns the provider's settings for a node. Take the servers' addresses from {@link
   * #connect(String)}.
   */
  @Override
  public abstract Map<String, String> settings(String node);

  @Override
  public abstract void deleteRecord(String namespace, RecordKey key) throws Exception;

  /**
   * Returns the servers' name and version, for the report. By default, the name and ID of the
   * image.
   */
  protected String version() throws Exception {
    if (servers.isEmpty()) {
      return "no image";
    }
    GenericContainer<?> first = servers.get(0).container();
    return first.getDockerImageName() + " (" + first.getContainerInfo().getImageId() + ")";
  }

  /**
   * Returns whether a server can serve clients. By default, checks that the server accepts a
   * connection and keeps it open.
   */
  protected boolean isReady(Server server) throws Exception {
    return server.managed.acceptsConnections();
  }

  /**
   * Returns the server that currently leads the others, which becomes the target of single-server
   * faults. If you do not override this, or return {@code super.leader()}, the kit targets each
   * server in turn, which takes longer.
   */
  protected Server leader() throws Exception {
    return group.guessLeader();
  }

  @Override
  final ServerGroup<?> group() {
    return group;
  }

  protected final List<Server> servers() {
    return servers;
  }

  /** Returns the addresses of all servers without proxies, for the tools of an operator. */
  protected final String connect() {
    return members(Server::address);
  }

  /**
   * Formats each server with the given function, and joins the results with commas. Many clusters
   * need such a member list in their configuration.
   */
  protected final String members(Function<Server, String> description) {
    return servers.stream().map(description).collect(joining(","));
  }

  /**
   * Returns all faults that can be injected. {@link #compactLog}, {@link #refuseWrites} and {@link
   * #fillDisks} are included if the vendor overrides them. {@link #powerOffOneServer} needs Linux
   * and an engine on this machine.
   */
  @Override
  public Set<Fault> faults() {
    Set<Fault> faults = group.faults();
    if (!engine().canSilencePorts()) {
      faults.remove(Fault.POWER_OFF_ONE_SERVER);
    }
    return faults;
  }

  @Override
  public Map<String, String> about() {
    return group.about(this::version);
  }

  @Override
  public void start() throws Exception {
    engine = ContainerEngine.find();
    ContainerNetwork created = ContainerNetwork.create(servers.size());
    network = created;
    List<Callable<Server>> starts = new ArrayList<>();
    for (Server server : servers) {
      GenericContainer<?> container = container(server);
      if (container.getContainerId() != null
          || container.getNetwork() != null
          || container.getNetworkMode() != null) {
        throw new IllegalStateException(
            "The container of %s is already started or has a network: return a new one from container(server), and leave both to the kit."
                .formatted(server));
      }
      created.attach(container, server.number);
      starts.add(() -> {
        server.managed.create(container);
        return server;
      });
    }
    runConcurrently(starts);
    group.awaitReady();
  }

  /*
   * A container's wait strategy may need a quorum, so the containers cannot start one after the
   * other.
   */
  private static void runConcurrently(List<Callable<Server>> starts) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      for (Future<Server> start : threads.invokeAll(starts)) {
        start.get();
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    } finally {
      threads.shutdown();
    }
  }

  @Override
  public void close() throws Exception {
    ContainerNetwork created = network;
    try (created) {
      group.close();
    }
  }

  private ContainerEngine engine() {
    ContainerEngine found = engine;
    if (found == null) {
      throw new IllegalStateException("The harness has not started: call start() first.");
    }
    return found;
  }

  /** One server of the store. */
  protected final class Server {

    private final int number;
    private final ServerContainer managed;

    private Server(int number, int port) {
      this.number = number;
      this.managed =
          new ServerContainer(
              ServerLog.create(provider().name(), number), ContainersHarness.this::engine, port);
    }

    /** Returns the server's number, starting at 1. */
    public int number() {
      return number;
    }

    /**
     * Returns the host name under which the other containers reach this server: {@code server1} and
     * so on.
     */
    public String name() {
      return ContainerNetwork.hostName(number);
    }

    /**
     * Returns the address at which tests reach this server's client port without a proxy, as {@code
     * host:port}.
     */
    public String address() {
      return host() + ":" + port();
    }

    /** Returns the host of {@link #address}. */
    public String host() {
      return engine().host();
    }

    /** Returns the port of {@link #address}. It differs from the port inside the container. */
    public int port() {
      return managed.address().getPort();
    }

    /** Returns the running container. Its mapped ports stay valid across restarts. */
    public GenericContainer<?> container() {
      return managed.container();
    }

    /**
     * Runs a program in the container until it exits, and returns its standard output.
     *
     * @throws IOException if its exit code is not 0; the message contains the output
     */
    public String run(String... command) throws IOException, InterruptedException {
      ExecResult result = container().execInContainer(command);
      // The message omits the arguments, which may include a password.
      if (result.getExitCode() != 0) {
        throw new IOException(
            "%s failed on %s: %s"
                .formatted(command[0], this, (result.getStdout() + result.getStderr()).strip()));
      }
      return result.getStdout().strip();
    }

    @Override
    public String toString() {
      return managed.toString();
    }
  }
}
