package io.primacy.lab.cluster;

import io.primacy.testing.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Prevents a running process from creating threads, as if its user's process limit were reached.
 *
 * <p>That limit does not apply to root, so a root process is moved into a cgroup with a limit
 * instead.
 */
final class ThreadLimit implements AutoCloseable {

  private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));
  private static final Optional<Path> GROUPS = groups();

  private final long pid;
  private final String before; // The previous user limit or cgroup.

  private ThreadLimit(long pid) {
    this.pid = pid;
    this.before = IS_ROOT ? groupOf(pid) : userLimitOf(pid);
  }

  /** Whether this works here: on Linux, and for root only with control groups for threads. */
  static boolean isSupported() {
    return Platform.isLinux() && (!IS_ROOT || GROUPS.isPresent());
  }

  static ThreadLimit of(long pid) {
    ThreadLimit limit = new ThreadLimit(pid);
    if (!IS_ROOT) {
      limit.setUserLimit("1:");
      return limit;
    }
    Path group = limit.group();
    try {
      Files.createDirectory(group);
      Files.writeString(group.resolve("pids.max"), "1");
      Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
      return limit;
    } catch (IOException e) {
      throw new ClusterException("Cannot limit the threads of process " + pid + ": " + e + ".");
    }
  }

  /** Removes the limit. Has no effect if the process has ended. */
  @Override
  public void close() {
    if (!IS_ROOT) {
      setUserLimit(before + ":");
      return;
    }
    Path group = group();
    try {
      if (ProcessHandle.of(pid).isPresent()) {
        Path previous = Path.of(GROUPS.orElseThrow() + before, "cgroup.procs");
        Files.writeString(previous, Long.toString(pid));
      }
      Files.delete(group);
    } catch (IOException e) {
      throw new ClusterException("Cannot remove the limit of process " + pid + ": " + e + ".");
    }
  }

  /** Runs a command that changes a resource limit of a process. */
  static void run(List<String> command, long pid) {
    String text = "'" + String.join(" ", command) + "'";
    try {
      Process limiting =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      if (limiting.waitFor() != 0 && ProcessHandle.of(pid).isPresent()) {
        throw new ClusterException(text + " failed. Is util-linux installed?");
      }
    } catch (IOException e) {
      throw new ClusterException(
          text + " failed: " + e.getMessage() + ". Is util-linux installed?");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new ClusterException(text + " was interrupted.");
    }
  }

  private Path group() {
    return GROUPS.orElseThrow().resolve("primacy-lab-" + pid);
  }

  private void setUserLimit(String softLimit) {
    run(List.of("prlimit", "--pid", Long.toString(pid), "--nproc=" + softLimit), pid);
  }

  /* A line is 8:pids:/path in version 1 of control groups and 0::/path in version 2. */
  private static String groupOf(long pid) {
    boolean version1 = GROUPS.orElseThrow().endsWith("pids");
    return field(pid, "cgroup", version1 ? ":pids:" : "0::").replaceFirst(".*:", "");
  }

  /* The line contains "Max processes", the soft limit, the hard limit and the unit. */
  private static String userLimitOf(long pid) {
    return field(pid, "limits", "Max processes")
        .replaceFirst("Max processes +", "")
        .replaceFirst(" .*", "");
  }

  private static String field(long pid, String file, String text) {
    try (Stream<String> lines = Files.lines(Path.of("/proc", Long.toString(pid), file))) {
      return lines.filter(line -> line.contains(text)).findFirst().orElseThrow();
    } catch (IOException e) {
      throw new ClusterException("Cannot read the limits of process " + pid + ": " + e + ".");
    }
  }

  /* Linux has control groups for threads in one of two places. */
  private static Optional<Path> groups() {
    return Stream.of("/sys/fs/cgroup/pids", "/sys/fs/cgroup")
        .map(Path::of)
        .filter(Files::isWritable)
        .filter(ThreadLimit::limitsThreads)
        .findFirst();
  }

  private static boolean limitsThreads(Path groups) {
    Path trial = groups.resolve("primacy-lab-trial-" + ProcessHandle.current().pid());
    try {
      Files.createDirectory(trial);
      boolean limits = Files.exists(trial.resolve("pids.max"));
      Files.delete(trial);
      return limits;
    } catch (IOException _) {
      return false;
    }
  }
}
