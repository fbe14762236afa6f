package io.primacy.lab.cluster;

import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The processes of one run, their files, and the timeline of what happens to them. Closing it kills
 * all processes. This also happens on Ctrl-C; for SIGKILL, see {@link ParentWatch}.
 */
public final class Cluster implements AutoCloseable {

  /** The environment variable that tells a process its run number, counted per process name. */
  static final String RUN = "PRIMACY_LAB_RUN";

  /**
   * The main class of nodes and operator commands. The upgrade test also starts it in released
   * builds, so the name must not change.
   */
  public static final String MAIN_CLASS = "io.primacy.lab.Main";

  private static final Path MEMORY = Path.of("/dev/shm");
  private static final long REQUIRED_BYTES = 1L << 30;
  private static final Duration KILL_LIMIT = Duration.ofSeconds(5);

  private final Path directory;
  private final ProcessLauncher launcher;
  private final Timeline timeline = new Timeline();
  private final Thread hook = Threads.create("stop-cluster", this::stop);
  private final List<LaunchedProcess> started = new ArrayList<>(); // Guarded by this.
  private @Nullable LedgerFollower follower; // Guarded by this.
  private final Map<String, Path> builds = new HashMap<>(); // By process. Guarded by this.
  private boolean keepsFiles; // Guarded by this.
  private boolean closed; // Guarded by this.

  private Cluster(Path directory, ProcessLauncher launcher, boolean keepsFiles) {
    this.directory = directory;
    this.launcher = launcher;
    this.keepsFiles = keepsFiles;
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /** A cluster on this machine. Its files are deleted when it is closed. */
  public static Cluster open() throws IOException {
    return new Cluster(newDirectory(), new ProcessLauncher.Local(), false);
  }

  /** A cluster with one container for each process. Its files are deleted when it is closed. */
  public static Cluster openInContainers() throws IOException {
    Path directory = newDirectory();
    try {
      return new Cluster(directory, ContainerLauncher.open(directory), false);
    } catch (RuntimeException e) {
      Files.delete(directory);
      throw e;
    }
  }

  /** A cluster on this machine with its files in a directory that the caller deletes. */
  public static Cluster in(Path directory) {
    return in(directory, new ProcessLauncher.Local());
  }

  /** A cluster with one container for each process, with its files in a directory as above. */
  public static Cluster inContainers(Path directory) {
    return in(directory, ContainerLauncher.open(directory));
  }

  public static Cluster in(Path directory, ProcessLauncher launcher) {
    return new Cluster(directory, launcher, true);
  }

  /*
   * Prefers a RAM disk. Stores sync every write, which can take longer than a lease on a busy
   * disk, and files in memory survive a killed process just as well.
   */
  private static Path newDirectory() throws IOException {
    Path usual = Path.of(System.getProperty("java.io.tmpdir"));
    boolean useMemory =
        usual.equals(Path.of("/tmp"))
            && Files.isWritable(MEMORY)
            && Files.getFileStore(MEMORY).getUsableSpace() >= REQUIRED_BYTES;
    return Files.createTempDirectory(useMemory ? MEMORY : usual, "primacy-");
  }

  public Path directory() {
    return directory;
  }

  public Timeline timeline() {
    return timeline;
  }

  /** The ledger that all nodes append to. */
  public Path ledger() {
    return directory.resolve("ledger");
  }

  /** Adds the appends to the ledger to the timeline from now on. The ledger need not exist yet. */
  public synchronized void followLedger() {
    follower = new LedgerFollower();
  }

  /**
   * Selects the classes and backends of a process, from its next start on.
   *
   * @param checkout the source tree of another build; empty for this build
   */
  public synchronized void useBuild(String process, Optional<Path> checkout) {
    checkout.ifPresentOrElse(build -> builds.put(process, build), () -> builds.remove(process));
  }

  private synchronized Optional<Path> build(String process) {
    return Optional.ofNullable(builds.get(process));
  }

  /** The configuration file of a node. */
  public Path configFile(String node) {
    return directory.resolve(node + ".conf");
  }

  /** The IP address at which the other processes reach a process. */
  String address(String process) {
    return launcher.address(process);
  }

  /** Keeps the files when the cluster is closed, and returns their directory. */
  public synchronized Path keepFiles() {
    keepsFiles = true;
    return directory;
  }

  /**
   * The command line of a Java process with the same class path and backends as this one, for
   * processes that do not belong to a cluster.
   *
   * @param arguments JVM options, the main class and its arguments
   */
  public static List<String> javaCommand(String... arguments) {
    List<String> command = new ArrayList<>(List.of(ProcessLauncher.java()));
    command.addAll(javaArguments(System.getProperty("java.class.path"), List.of(arguments)));
    return command;
  }

  private static List<String> javaArguments(String classPath, List<String> arguments) {
    List<String> all = new ArrayList<>(InstalledBackends.jvmOptions());
    all.addAll(List.of("-cp", classPath));
    all.addAll(arguments);
    return all;
  }

  /** Starts the first run of a Java process that has this program's class path. */
  LaunchedProcess start(String name, List<String> arguments, Consumer<String> output) {
    return start(name, 1, System.getProperty("java.class.path"), arguments, output);
  }

  /**
   * Starts a Java process with the same backends as this one.
   *
   * @param name also names its log file, which receives its standard error
   * @param run passed to the process in the environment variable {@link #RUN}
   * @param arguments JVM options, the main class and its arguments
   * @param output receives each line of standard output
   */
  LaunchedProcess start(
      String name, int run, String classPath, List<String> arguments, Consumer<String> output) {
    List<String> all =
        new ArrayList<>(List.of("-Xshare:auto", "-XX:TieredStopAtLevel=1", "-Xmx256m"));
    all.add("-Djdk.serialFilter=!*"); // Stricter than ./primacy, which permits JMX.
    Optional<Path> build = build(name);
    if (build.isPresent()) {
      Path node = nodeTargetOf(build.get());
      all.addAll(
          javaArguments(
              node.resolve("dist/conf") + ":" + librariesOf(build.get()) + "/*", List.of()));
      // If an option is given twice, the last value wins.
      all.add("-Dprimacy.backends=" + node.resolve("dist/backends") + ":" + node + "/dist-atomix");
      all.addAll(arguments);
    } else {
      all.addAll(javaArguments(classPath, arguments));
    }
    return start(
        name, log -> launcher.start(name, all, Map.of(RUN, Integer.toString(run)), log, output));
  }

  /** Starts a process with a log file. */
  interface Launch {
    LaunchedProcess start(Path log) throws IOException;
  }

  /** Starts any process, which is killed when the cluster is closed. */
  synchronized LaunchedProcess start(String name, Launch launch) {
    if (closed) {
      throw new ClusterException("The cluster is closed; " + name + " was not started.");
    }
    try {
      LaunchedProcess process = launch.start(directory.resolve(name + ".log"));
      started.add(process);
      return process;
    } catch (IOException e) {
      throw new CommandException(
          ExitCode.SOFTWARE, "Process " + name + " cannot be started: " + e.getMessage() + ".");
    }
  }

  @Override
  public void close() {
    stop();
    Threads.removeShutdownHook(hook);
  }

  private synchronized void stop() {
    if (closed) {
      return;
    }
    closed = true;
    if (follower != null) {
      follower.thread.shutdownNow();
    }
    List<CompletableFuture<?>> ends = new ArrayList<>();
    started.forEach(process -> ends.addAll(process.killTree()));
    try {
      CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new))
          .get(KILL_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // All processes have already been killed.
    } catch (TimeoutException | ExecutionException _) {
      System.getLogger(Cluster.class.getName())
          .log(System.Logger.Level.WARNING, "A killed process has not exited after " + KILL_LIMIT);
    }
    launcher.close();
    if (!keepsFiles) {
      deleteFiles();
    }
  }

  private void deleteFiles() {
    try (Stream<Path> tree = Files.walk(directory)) {
      for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    } catch (IOException | UncheckedIOException e) {
      System.getLogger(Cluster.class.getName())
          .log(System.Logger.Level.WARNING, "Cannot delete " + directory, e);
    }
  }

  private final class LedgerFollower {

    private static final long INTERVAL_MILLIS = 5;

    private final Ledger.Tail accepted = new Ledger.Tail(ledger());
    private final Ledger.Tail refused = new Ledger.Tail(Ledger.refusedFile(ledger()));
    private final ScheduledExecutorService thread =
        Executors.newSingleThreadScheduledExecutor(task -> Threads.daemon("follow-ledger", task));

    LedgerFollower() {
      thread.scheduleWithFixedDelay(this::read, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void read() {
      try {
        for (Ledger.Entry entry : accepted.next()) {
          timeline.add(at -> new Timeline.Accepted(at, entry));
        }
        for (Ledger.Entry entry : refused.next()) {
          timeline.add(at -> new Timeline.Refused(at, entry));
        }
      } catch (IOException e) {
        // Stops this task. The next wait for an append then times out, and Check.ofLedger reports
        // why.
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Where a built source tree has the lab's jars. */
  public static Path librariesOf(Path tree) {
    return tree.resolve("tools/lab/target/dist/lib");
  }

  /**
   * Returns where a source tree builds its node and stores. Preview 14 has no extensions folder.
   */
  public static Path nodeTargetOf(Path tree) {
    return tree.resolve(
        Files.exists(tree.resolve("extensions/node/pom.xml"))
            ? "extensions/node/target"
            : "election-node/target");
  }
}
