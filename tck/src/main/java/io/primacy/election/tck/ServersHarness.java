package io.primacy.election.tck;

import static java.util.stream.Collectors.joining;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.tck.internal.servers.ServerGroup;
import io.primacy.election.tck.internal.servers.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Runs the kit on servers that are processes of this machine. A vendor describes how to start one
 * server; this class starts all of them, connects each node through its own proxy, and injects
 * faults into processes and connections. It needs Linux, but no root. If you have a container image
 * of the server, extend {@link ContainersHarness} instead.
 *
 * <p>The data of a server is deleted at the end. Its output remains in {@code target/tck}.
 */
public abstract class ServersHarness extends GroupHarness {

  private final List<Server> servers;
  private final ServerGroup<Server> group;
  private final Thread shutdownHook;

  /**
   * @param servers how many servers form the store; with three or more, the kit also stops
   *     individual servers
   */
  @SuppressWarnings("this-escape") // Nothing calls the subclass before start().
  protected ServersHarness(ElectionProvider provider, int servers) {
    super(provider);
    this.servers = IntStream.rangeClosed(1, servers).mapToObj(Server::new).toList();
    this.group =
        new ServerGroup<>(
            this,
            ServersHarness.class,
            this.servers,
            server -> server.process,
            this::isReady,
            this::leader);
    this.shutdownHook = new Thread(group::killAll, "kill-servers");
  }

  /** Returns the command that runs a server in the foreground. Also used for each restart. */
  protected abstract List<String> command(Server server) throws Exception;

  /**
   * Returns the servers' name and version, for the report. By default, this is the first line that
   * the program in {@link #command} prints when run with {@code --version}.
   */
  protected String version() throws Exception {
    return run(command(servers.get(0)).get(0), "--version").lines().findFirst().orElseThrow();
  }

  @Override
  public abstract void deleteRecord(String namespace, RecordKey key) throws Exception;

  /** Creates the data of a server before its first start, if the server does not do it itself. */
  protected void prepare(Server server) throws Exception {}

  /** Returns whether a server can serve clients. By default, checks that it accepts connections. */
  protected boolean isReady(Server server) throws Exception {
    return server.process.acceptsConnections();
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
   * Runs a program until it exits, and returns its output.
   *
   * @throws IOException if its exit code is not 0; the message contains the output
   */
  protected static String run(String... command) throws IOException {
    return ServerProcess.run(command);
  }

  /**
   * Returns all faults that can be injected. {@link #compactLog} and {@link #refuseWrites} are
   * included if the vendor overrides them.
   */
  @Override
  public Set<Fault> faults() {
    Set<Fault> faults = group.faults();
    faults.add(Fault.FILL_DISKS);
    return faults;
  }

  @Override
  public Map<String, String> about() {
    return group.about(this::version);
  }

  @Override
  public void start() throws Exception {
    Runtime.getRuntime().addShutdownHook(shutdownHook);
    for (Server server : servers) {
      prepare(server);
    }
    group.startAll();
  }

  /*
   * Makes the operating system reject all file writes, as if the disk were full. Some servers
   * crash long after a write has failed, so ending the outage restarts all of them. They then know
   * only what is on their disks.
   */
  @Override
  public Outage fillDisks() throws Exception {
    for (Server server : servers) {
      server.process.rejectWrites();
    }
    return () -> group.killAll().end();
  }

  @Override
  public void close() throws Exception {
    group.close();
    Runtime.getRuntime().removeShutdownHook(shutdownHook);
  }

  /** One server of the store. */
  protected final class Server {

    private final int number;
    private final ServerProcess process;

    private Server(int number) {
      this.number = number;
      this.process = new ServerProcess(provider().name(), number, () -> command(this));
    }

    /** Returns the server's number, starting at 1. */
    public int number() {
      return number;
    }

    /** Returns the address for clients, as {@code host:port}. */
    public String address() {
      return address(ServerProcess.CLIENTS);
    }

    /** Returns the address for another purpose, for example for the other servers. */
    public String address(String purpose) {
      return "127.0.0.1:" + port(purpose);
    }

    /** Returns the data directory, which starts empty and is kept while the server is stopped. */
    public Path directory() {
      return process.directory();
    }

    /** Returns the port for clients, on 127.0.0.1. */
    public int port() {
      return port(ServerProcess.CLIENTS);
    }

    /** Returns a port for another purpose. The same purpose always has the same port. */
    public int port(String purpose) {
      return process.port(purpose);
    }

    String lastOutput() throws IOException {
      return process.log().lastLines();
    }

    @Override
    public String toString() {
      return process.log().server();
    }
  }
}
