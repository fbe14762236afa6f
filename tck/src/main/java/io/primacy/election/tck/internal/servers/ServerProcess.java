package io.primacy.election.tck.internal.servers;

import io.primacy.election.tck.Outage;
import io.primacy.election.tck.wire.FreePorts;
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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A server that runs as a process of this machine. */
public final class ServerProcess implements ManagedServer {

  /** The purpose of the port that clients connect to. */
  public static final String CLIENTS = "clients";

  private static final Logger LOG = System.getLogger(ServerProcess.class.getName());
  private static final int PROBE_MILLIS = 500;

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
      probe.connect(address(), PROBE_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void start() throws Exception {
    // Ignore SIGXFSZ; otherwise fillDisks would kill the server instead of making its writes
    // fail.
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
   * child that survived could prevent the restart, as one of PostgreSQL does.
   */
  @Override
  public void kill() {
    Process killed = process;
    if (killed == null || !killed.isAlive()) {
      return;
    }
    List<ProcessHandle> all = stopWithChildren(killed);
    all.forEach(ProcessHandle::destroyForcibly);
    all.forEach(one -> one.onExit().join());
    killed.onExit().join(); // The Process learns of the exit later than its handle.
  }

  /* Lists the processes again once they are stopped, because until then they can fork. */
  private List<ProcessHandle> stopWithChildren(Process server) {
    List<String> command = new ArrayList<>(List.of("sh", "-c", "kill -STOP \"$@\"", "stop"));
    withChildren(server).forEach(one -> command.add(Long.toString(one.pid())));
    try {
      run(command.toArray(String[]::new));
    } catch (IOException e) { // If one has just exited, the others still get the signal.
      LOG.log(Level.DEBUG, "Cannot stop every process of " + log.server(), e);
    }
    return withChildren(server);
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
    List<ProcessHandle> processes = stopWithChildren(running());
    PowerLoss loss = PowerLoss.of(running().pid(), ports()).closeConnections();
    processes.forEach(ProcessHandle::destroyForcibly);
    return loss;
  }

  private void signal(String signal) throws IOException {
    runForEachProcess(pid -> List.of("kill", "-" + signal, Long.toString(pid)));
  }

  public void rejectWrites() throws IOException {
    runForEachProcess(
        pid -> {
          List<String> command = asUserOf(pid);
          command.addAll(List.of("prlimit", "--pid=" + pid, "--fsize=0:"));
          return command;
        });
  }

  private interface Command {
    List<String> forProcess(long pid) throws IOException;
  }

  /* Some processes may exit meanwhile: they have done their job, or cannot write. */
  private void runForEachProcess(Command command) throws IOException {
    for (ProcessHandle one : withChildren(running())) {
      try {
        run(command.forProcess(one.pid()).toArray(String[]::new));
      } catch (IOException e) {
        if (one.isAlive()) {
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

  /** Runs a program to its end and returns its output. Fails unless its exit code is 0. */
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
