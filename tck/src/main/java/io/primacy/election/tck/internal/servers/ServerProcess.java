package io.primacy.election.tck.internal.servers;

import io.primacy.election.tck.Outage;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.election.tck.wire.PowerLoss;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A server that runs as a process of this machine. */
public final class ServerProcess implements ManagedServer {

  /** The argument of {@link #port} that selects the port for clients. */
  public static final String CLIENTS = "clients";

  private static final Logger LOG = System.getLogger(ServerProcess.class.getName());
  private static final int PROBE_TIMEOUT_MILLIS = 500;
  private static final Duration PORT_RELEASE_TIMEOUT = Duration.ofSeconds(30);

  private final Callable<List<String>> serverCommand;
  private final Path directory;
  private final ServerLog log;
  private final Map<String, Integer> ports = new LinkedHashMap<>(); // Guarded by itself.
  private volatile @Nullable Process process;

  public ServerProcess(String provider, int number, Callable<List<String>> serverCommand) {
    this.serverCommand = serverCommand;
    this.log = ServerLog.create(provider, number);
    try {
      this.directory = Files.createTempDirectory(provider + "-" + number + "-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Path directory() {
    return directory;
  }

  @Override
  public ServerLog log() {
    return log;
  }

  @Override
  public String listenAddress() {
    return "127.0.0.1:" + port(CLIENTS);
  }

  @Override
  public InetSocketAddress address() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port(CLIENTS));
  }

  public int port(String purpose) {
    synchronized (ports) {
      return ports.computeIfAbsent(purpose, _ -> FreePorts.one());
    }
  }

  private List<Integer> ports() {
    synchronized (ports) {
      return List.copyOf(ports.values());
    }
  }

  private Process requireProcess() {
    Process found = process;
    if (found == null) {
      throw new IllegalStateException(log.server() + " is not running");
    }
    return found;
  }

  @Override
  public boolean isRunning() {
    Process found = process;
    return found != null && found.isAlive();
  }

  @Override
  public boolean acceptsConnections() {
    try (Socket probe = new Socket()) {
      probe.connect(address(), PROBE_TIMEOUT_MILLIS);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public void start() throws Exception {
    // The shell ignores SIGXFSZ (file size limit exceeded). Otherwise rejectWrites() would kill the
    // server instead of making its writes fail.
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", "trap '' XFSZ; exec \"$@\"", "start"));
    command.addAll(serverCommand.call());
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.file().toFile()))
            .start();
  }

  /*
   * Kills the server as a crash would, with its children: some servers have several processes. A
   * child that survived could prevent the restart, as happens with PostgreSQL.
   */
  @Override
  public void kill() {
    Process killed = process;
    if (killed != null) {
      killWithChildren(killed).join();
    }
  }

  /*
   * Suspends the processes, lists them again, and kills them all. The second listing finds children
   * that were forked before the suspension.
   */
  private CompletableFuture<Void> killWithChildren(Process server) {
    if (!server.isAlive()) { // Its pid may belong to another process by now.
      return CompletableFuture.completedFuture(null);
    }
    Set<ProcessHandle> processes = new LinkedHashSet<>(withChildren(server));
    List<String> command = new ArrayList<>(List.of("sh", "-c", "kill -STOP \"$@\"", "stop"));
    processes.forEach(handle -> command.add(Long.toString(handle.pid())));
    try {
      run(command.toArray(String[]::new));
    } catch (IOException e) { // If a process has just exited, the rest still get the signal.
      LOG.log(Level.DEBUG, "Cannot stop every process of " + log.server(), e);
    }
    processes.addAll(withChildren(server));
    processes.forEach(ProcessHandle::destroyForcibly);
    // Waits for the Process too, because it learns of the exit later than its ProcessHandle.
    return CompletableFuture.allOf(
        Stream.concat(Stream.of(server.onExit()), processes.stream().map(ProcessHandle::onExit))
            .toArray(CompletableFuture<?>[]::new));
  }

  @Override
  public void pause() throws IOException {
    signal("STOP");
  }

  @Override
  public void resume() throws IOException {
    signal("CONT");
  }

  @Override
  public Outage powerOff() throws Exception {
    CompletableFuture<Void> exited = killWithChildren(requireProcess());
    // Waits for the ports rather than for the exit. An orphaned child's exit can be reported
    // seconds later, and the ports must not refuse connections meanwhile.
    awaitFreePorts();
    PowerLoss loss = PowerLoss.afterEnd(ports());
    return () -> {
      exited.join();
      loss.end();
    };
  }

  private void awaitFreePorts() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + PORT_RELEASE_TIMEOUT.toNanos();
    for (int port : ports()) {
      while (!FreePorts.isFree(port)) {
        if (System.nanoTime() - deadline > 0) {
          throw new IOException(
              "Port %d is still in use %d s after %s was killed. Its command must run the server in the foreground."
                  .formatted(port, PORT_RELEASE_TIMEOUT.toSeconds(), log.server()));
        }
        TimeUnit.MILLISECONDS.sleep(1);
      }
    }
  }

  private void signal(String signal) throws IOException {
    runForEachProcess(pid -> List.of("kill", "-" + signal, Long.toString(pid)));
  }

  /** Makes the server's file writes fail, by setting its file size limit to zero. */
  public void rejectWrites() throws IOException {
    runForEachProcess(pid -> {
      List<String> command = asUserOf(pid);
      command.addAll(List.of("prlimit", "--pid=" + pid, "--fsize=0:"));
      return command;
    });
  }

  private interface Command {
    List<String> forProcess(long pid) throws IOException;
  }

  /*
   * Runs a command for the server and each descendant. Ignores the failure for a process that has
   * exited meanwhile, because it had finished or could not write.
   */
  private void runForEachProcess(Command command) throws IOException {
    for (ProcessHandle handle : withChildren(requireProcess())) {
      try {
        run(command.forProcess(handle.pid()).toArray(String[]::new));
      } catch (IOException e) {
        if (handle.isAlive()) {
          throw e;
        }
      }
    }
  }

  @Override
  public void remove() throws IOException {
    kill();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Runs a program until it exits, and returns its output. Fails unless its exit code is 0. */
  public static String run(String... command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(String.join(" ", command) + " failed: " + output);
    }
    return output;
  }

  /*
   * Returns a command prefix that switches to the process's user. Even root needs a capability to
   * change another user's limits, and containers lack it.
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
