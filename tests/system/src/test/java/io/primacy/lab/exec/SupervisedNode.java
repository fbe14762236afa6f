package io.primacy.lab.exec;

import io.primacy.election.node.console.Json;
import io.primacy.lab.cluster.Cluster;
import io.primacy.testing.Processes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** The process of a supervisor with its node, and the events that both print. */
final class SupervisedNode implements AutoCloseable {

  static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration START_LIMIT = Duration.ofMinutes(3);
  private static final boolean CGROUP =
      Boolean.parseBoolean(System.getProperty("exec.cgroup", "true"));
  private static final List<String> WITHOUT_CGROUP =
      List.of(
          "unshare",
          "--mount",
          "sh",
          "-c",
          "mount -t tmpfs none /sys/fs/cgroup && exec \"$@\"",
          "sh");

  /** An event, and the monotonic time at which this process read it. */
  record Line(long at, JsonNode details) {
    String event() {
      return details.path("event").asString();
    }

    long number(String key) {
      return details.path(key).asLong();
    }
  }

  private final String name;
  private final Process process;
  private final List<Line> lines = new ArrayList<>(); // Guarded by this.
  private volatile boolean over;
  private final List<String> others = new ArrayList<>(); // Lines without an event. Guarded by this.

  private SupervisedNode(String name, Process process, Path out) {
    this.name = name;
    this.process = process;
    Thread reader = new Thread(() -> read(out), "reads-" + name);
    reader.setDaemon(true);
    reader.start();
  }

  static SupervisedNode start(Path directory, String name, String config) throws IOException {
    ProcessBuilder builder = command(directory, name, config, "run", "--supervised");
    builder
        .environment()
        .put("PATH", "/nothing"); // A small image has no program kill, for example.
    builder.redirectError(directory.resolve(name + ".log").toFile());
    Path out = directory.resolve(name + ".out");
    builder.redirectOutput(out.toFile());
    return new SupervisedNode(name, builder.start(), out);
  }

  /** What the configuration of a node can use and its program must not know. */
  static final String SECRET = "PRIMACY_DATABASE_PASSWORD";

  /** Starts a node that runs the program of its configuration. Its events go to standard error. */
  static SupervisedNode exec(Path directory, String name, String election, String config)
      throws IOException {
    ProcessBuilder builder = command(directory, name, config, "exec", election);
    builder.environment().put(SECRET, "for this test");
    builder.redirectOutput(directory.resolve(name + ".log").toFile());
    Path events = directory.resolve(name + ".out");
    builder.redirectError(events.toFile());
    return new SupervisedNode(name, builder.start(), events);
  }

  private static ProcessBuilder command(
      Path directory, String name, String config, String... subcommand) throws IOException {
    Path file = Files.writeString(directory.resolve(name + ".conf"), config);
    List<String> command = new ArrayList<>(CGROUP ? List.of() : WITHOUT_CGROUP);
    // The tests may run with these signals ignored, for example under nohup.
    command.addAll(List.of("env", "--default-signal=HUP,INT"));
    command.addAll(
        Cluster.javaCommand(
            "-Xshare:auto",
            "-XX:TieredStopAtLevel=1",
            "-Xmx64m",
            "--enable-native-access=ALL-UNNAMED",
            "io.primacy.election.node.Main"));
    command.addAll(List.of(subcommand));
    command.addAll(List.of("--json", "--config", file.toString()));
    return new ProcessBuilder(command);
  }

  long supervisor() {
    return process.pid();
  }

  /** The current process of the node. */
  ProcessHandle child() throws InterruptedException {
    Line last = await(0, "supervised", line -> true);
    for (Line line : all()) {
      last = line.event().equals("supervised") ? line : last;
    }
    return ProcessHandle.of(last.number("pid")).orElseThrow();
  }

  void signal(String signal) throws IOException, InterruptedException {
    send(signal, process.pid());
  }

  static void send(String signal, long pid) throws IOException, InterruptedException {
    Processes.trySignal(signal, pid);
  }

  int awaitExit() throws InterruptedException {
    if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
      throw new AssertionError(name + "'s supervisor still runs; " + all());
    }
    return process.exitValue();
  }

  /** The number of events so far. */
  synchronized int position() {
    return lines.size();
  }

  synchronized List<Line> all() {
    return List.copyOf(lines);
  }

  synchronized List<String> others() {
    return List.copyOf(others);
  }

  Line await(int from, String event) throws InterruptedException {
    return await(from, event, line -> true);
  }

  Line await(int from, String event, Predicate<Line> which) throws InterruptedException {
    return await(from, event, which, LIMIT);
  }

  /** Waits long enough for several processes to start on a busy machine. */
  Line awaitStart(int from, String event) throws InterruptedException {
    return await(from, event, line -> true, START_LIMIT);
  }

  private synchronized Line await(int from, String event, Predicate<Line> which, Duration limit)
      throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    while (true) {
      Optional<Line> found =
          lines.stream()
              .skip(from)
              .filter(line -> line.event().equals(event) && which.test(line))
              .findFirst();
      if (found.isPresent()) {
        return found.get();
      }
      long left = (end - System.nanoTime()) / 1_000_000;
      if (left <= 0) {
        throw new AssertionError("Expected of " + name + ": " + event + "; it said " + lines);
      }
      wait(left);
    }
  }

  /* Reads from a file, because a pipe would lose the events after the end of the supervisor. */
  private void read(Path out) {
    StringBuilder line = new StringBuilder();
    try (InputStream bytes = Files.newInputStream(out)) {
      while (!over) {
        int next = bytes.read();
        if (next < 0) {
          LockSupport.parkNanos(2_000_000);
        } else if (next == '\n') {
          handle(line.toString(), System.nanoTime());
          line.setLength(0);
        } else {
          line.append((char) next);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private synchronized void handle(String line, long at) {
    Json.parse(line)
        .ifPresentOrElse(details -> lines.add(new Line(at, details)), () -> others.add(line));
    notifyAll();
  }

  /** Kills the supervisor and the node. */
  @Override
  public void close() {
    List<ProcessHandle> children = process.descendants().toList();
    process.toHandle().destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
    over = true;
  }
}
