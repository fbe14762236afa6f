package io.primacy.lab.cluster;

import io.primacy.election.Timing;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.election.tck.internal.wire.TcpProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A store with one server, which can consist of several processes. Each node connects to it through
 * a proxy of its own.
 */
public abstract class SingleServerStore implements ClusterStore {

  private final Map<String, TcpProxy> proxies = new LinkedHashMap<>(); // By the name of the node.
  private final String server;
  private int port;
  private List<ClusterProcess> servers = List.of();

  /**
   * @param server the name of the provider and of the process
   */
  SingleServerStore(String server) {
    this.server = server;
  }

  /**
   * What starts the server.
   *
   * @param asOwner a command prefix that switches to the server's user
   */
  record Installation(List<String> command, List<String> asOwner) {}

  /** Creates the data of the server in an empty directory. */
  abstract Installation install(Path directory, int port) throws IOException, InterruptedException;

  /** Whether the server answers. */
  abstract boolean answers(int port);

  /** The settings of a node that connects to this address. */
  abstract Map<String, String> settings(String node, String address);

  @Override
  public final String provider() {
    return server;
  }

  @Override
  public final int size() {
    return 1;
  }

  @Override
  public final List<ClusterProcess> processes() {
    return servers;
  }

  @Override
  public final boolean isRequired(ClusterProcess process) {
    return servers.contains(process);
  }

  @Override
  public final List<Integer> ports(String process) {
    return process.equals(server) ? List.of(port) : List.of();
  }

  @Override
  public final boolean hasProxies() {
    return true;
  }

  @Override
  public final List<TcpProxy> connections(String process) {
    return process.equals(server)
        ? List.copyOf(proxies.values())
        : Stream.ofNullable(proxies.get(process)).toList();
  }

  @Override
  public final Map<String, String> settings(String node) {
    return settings(node, proxies.computeIfAbsent(node, name -> proxy()).connect());
  }

  private TcpProxy proxy() {
    try {
      return new TcpProxy(port);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public final void start(Cluster cluster, Timing timing, Duration limit)
      throws InterruptedException {
    port = FreePorts.inRows(1, 1).get(0);
    Installation installed;
    try {
      installed =
          install(Files.createDirectory(cluster.directory().resolve(server + "-data")), port);
    } catch (IOException e) {
      throw new ClusterException("The server cannot be installed: " + e.getMessage() + ".");
    }
    ClusterProcess started =
        new ClusterProcess(
            cluster,
            server,
            "listens on 127.0.0.1:" + port,
            (run, additional) ->
                cluster.start(
                    server,
                    log -> new ServerProcess(installed.command(), installed.asOwner(), log)));
    servers = List.of(started);
    started.start();
    awaitReady(limit);
  }

  @Override
  public final boolean isReady(ClusterProcess process) {
    return answers(port);
  }

  /** Signals must reach all processes of the server. */
  private static final class ServerProcess extends LaunchedProcess {

    /*
     * The shell execs the server. First, it starts a watcher that stops the server when stdin
     * closes, which means that this program has exited. The watcher must not be a child of the
     * server.
     */
    private static final String END_WITH_PARENT =
        """
        exec 3<&0
        ( (read -r never <&3; kill -QUIT $$ 2>/dev/null) & )
        exec "$@" </dev/null 3<&-
        """;

    private final List<String> asOwner;

    ServerProcess(List<String> command, List<String> asOwner, Path log) throws IOException {
      super(ProcessLauncher.start(endingWithParent(command), Map.of(), log), line -> {});
      this.asOwner = asOwner;
    }

    private static List<String> endingWithParent(List<String> command) {
      List<String> all = new ArrayList<>(List.of("/bin/sh", "-c", END_WITH_PARENT, "server"));
      all.addAll(command);
      return all;
    }

    /*
     * Stops the parent first, so that it cannot fork again. During crash recovery it may have no
     * children, which makes pkill fail.
     */
    @Override
    String suspendCommand() {
      return super.suspendCommand() + " && (pkill -STOP -P " + pid() + " || true)";
    }

    @Override
    String resumeCommand() {
      return "pkill -CONT -P " + pid() + "; " + super.resumeCommand();
    }

    /*
     * Kills the children too: a survivor would hold the server's shared memory and block a
     * restart.
     */
    @Override
    void kill() {
      if (isAlive()) {
        ThreadLimit.run(
            List.of("/bin/sh", "-c", suspendCommand() + "; pkill -KILL -P " + pid() + "; true"),
            pid());
      }
      super.kill();
    }

    @Override
    void fillDisk() {
      fillDisk(asOwner, pid());
      children().forEach(child -> fillDisk(asOwner, child.pid()));
    }
  }
}
