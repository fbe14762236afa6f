package io.primacy.lab.bench;

import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.service.health.internal.ProcessTree;
import io.primacy.lab.cluster.Threads;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.Processes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A child process that takes part in elections. It prints timestamped events, and reads commands
 * from its standard input. All times come from {@link System#nanoTime()}, which on Linux is the
 * same clock in all processes. The child exits when this object is closed or this program exits.
 */
abstract class Participant implements AutoCloseable {

  /** The event that the store has recorded all candidacies. */
  static final String CANDIDATE = "candidate";

  /** The event that the participant became leader, with the time. */
  static final String LEADS = "leads";

  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final long LONG_AGO = System.nanoTime() - TimeUnit.DAYS.toNanos(1);

  private final String name;
  private final Path log;
  private final Process process;
  private final Thread reader;
  private final Thread killAtExit = Threads.create("kills-frozen-process", this::close);
  private boolean candidate; // This and the following fields are guarded by this.
  private final List<Long> leaderTimes = new ArrayList<>();
  private long stopped = LONG_AGO;
  private boolean ended;

  /**
   * Starts a process.
   *
   * @param folder receives the log
   * @param program the main class
   */
  Participant(String name, Path folder, Class<?> program, List<String> arguments)
      throws IOException {
    this(name, folder, List.of(), program, arguments);
  }

  /** Starts a process with additional options of the JVM. */
  Participant(
      String name, Path folder, List<String> options, Class<?> program, List<String> arguments)
      throws IOException {
    this.name = name;
    this.log = folder.resolve(name + ".log");
    // Many of these processes share a few CPUs, so they run without G1's and C2's threads.
    process =
        JavaCommand.of(program)
            .options("-Xshare:auto", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m")
            .options(InstalledBackends.jvmOptions())
            .options(options)
            .arguments(arguments)
            .toProcessBuilder()
            .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    reader = Threads.daemon("reads-" + name, this::read);
  }

  /** Starts reading the output. Each subclass constructor must call this last. */
  final void startReading() {
    reader.start();
  }

  /** Receives a line of the output and the time at which it was read. */
  abstract void receive(String line, long at);

  /** The process that {@link #kill()} ends. */
  ProcessHandle victim() {
    return process.toHandle();
  }

  final Path log() {
    return log;
  }

  final Process process() {
    return process;
  }

  final synchronized void setCandidate(boolean now) {
    candidate = now;
    notifyAll();
  }

  final synchronized void addLeaderTime(long at) {
    leaderTimes.add(at);
    notifyAll();
  }

  final synchronized void setStopped(long at) {
    stopped = at;
    notifyAll();
  }

  /** Sends a command to the process. */
  final void send(String command) throws IOException {
    OutputStream input = process.getOutputStream();
    input.write((command + "\n").getBytes(StandardCharsets.US_ASCII));
    input.flush();
  }

  /** Returns when the store has recorded all candidacies. */
  final void awaitCandidate() throws InterruptedException, TimeoutException {
    awaitCandidate(LIMIT);
  }

  /** Returns when the store has recorded all candidacies. */
  final void awaitCandidate(Duration limit) throws InterruptedException, TimeoutException {
    require("become a candidate", limit, () -> candidate);
  }

  /** The last time at which the participant became leader; a day ago if it never did. */
  final synchronized long leaderSince() {
    return leaderTimes.isEmpty() ? LONG_AGO : leaderTimes.getLast();
  }

  /** How often the participant became leader. */
  final synchronized int leaderships() {
    return leaderTimes.size();
  }

  /** Whether the participant leads one election, according to its last event. */
  final synchronized boolean leads() {
    return !ended && leaderSince() - stopped > 0;
  }

  /** Waits until the participant has become leader after the given time. */
  final void awaitLeader(long after) throws InterruptedException, TimeoutException {
    require("lead", LIMIT, () -> leaderSince() - after > 0);
  }

  /**
   * Waits until the participant has become leader after the given time, and returns when it did;
   * empty on timeout.
   */
  final synchronized OptionalLong awaitLeader(long after, Duration limit)
      throws InterruptedException {
    return await(() -> leaderSince() - after > 0, limit)
        ? OptionalLong.of(leaderSince())
        : OptionalLong.empty();
  }

  /**
   * Waits for this many leaderships, in any elections, and returns the times at which they began.
   */
  final synchronized List<Long> awaitLeaderships(int count, Duration limit)
      throws InterruptedException, TimeoutException {
    require("lead " + count + " times", limit, () -> leaderTimes.size() >= count);
    return List.copyOf(leaderTimes);
  }

  /** Waits until the leader's task has stopped after the given time, and returns when it did. */
  final synchronized long awaitStop(long after) throws InterruptedException, TimeoutException {
    require("stop its work", LIMIT, () -> stopped - after > 0);
    return stopped;
  }

  /** Sends SIGKILL; returns the time just before. */
  final long kill() {
    ProcessHandle victim = victim();
    long at = System.nanoTime();
    victim.destroyForcibly();
    return at;
  }

  /** Sends SIGSTOP. */
  final void freeze() throws IOException, InterruptedException {
    Runtime.getRuntime().addShutdownHook(killAtExit); // A frozen process cannot notice our exit.
    Processes.signal("STOP", process.pid());
  }

  /** Sends SIGCONT. */
  final void thaw() throws IOException, InterruptedException {
    Processes.signal("CONT", process.pid());
    Runtime.getRuntime().removeShutdownHook(killAtExit);
  }

  /** Lets the process end by itself and reads its remaining output. */
  final void finish() throws IOException, InterruptedException {
    process.getOutputStream().close();
    reader.join(LIMIT.toMillis());
    if (reader.isAlive()) {
      throw new IllegalStateException(name + " did not exit within " + LIMIT + "; see " + log);
    }
  }

  /** Kills the process and its children, and waits for its end. */
  @Override
  public final void close() {
    ProcessTree.kill(process.toHandle());
    process.onExit().join();
  }

  private synchronized void require(String what, Duration limit, BooleanSupplier condition)
      throws InterruptedException, TimeoutException {
    if (!await(condition, limit)) {
      throw new TimeoutException(
          name
              + (ended ? " exited and did not " : " timed out after " + limit + " waiting to ")
              + what
              + "; see "
              + log);
    }
  }

  private synchronized boolean await(BooleanSupplier condition, Duration limit)
      throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
      if (ended || left <= 0) {
        return false;
      }
      wait(left);
    }
    return true;
  }

  private void read() {
    try (BufferedReader lines = process.inputReader()) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        receive(line, System.nanoTime());
      }
    } catch (IOException _) {
      // The pipe of a killed process is closed.
    }
    synchronized (this) {
      ended = true;
      notifyAll();
    }
  }

  /** Prints an event; runs in the process of the participant. */
  static void print(String event, long... values) {
    StringBuilder line = new StringBuilder(event);
    for (long value : values) {
      line.append(' ').append(value);
    }
    System.out.println(line);
    System.out.flush();
  }

  /**
   * Reads commands on a thread of its own; runs in the process of the participant.
   *
   * @param ended called when the measurement closed the pipe or ended
   */
  static void readCommands(Consumer<String> commands, Runnable ended) {
    Runnable read =
        () -> {
          try {
            BufferedReader lines =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
              commands.accept(line);
            }
          } catch (IOException _) {
            // Treated as the end of input.
          }
          ended.run();
        };
    Threads.daemon("parent-watch", read).start();
  }

  /** A main program that can fail. */
  interface Program {
    void run() throws Exception;
  }

  /** Runs a main program and ends its process, even if a library still has running threads. */
  static void runAndExit(Program program) {
    int code = 0;
    try {
      program.run();
    } catch (Exception e) {
      e.printStackTrace();
      code = 1;
    }
    Runtime.getRuntime().halt(code);
  }
}
