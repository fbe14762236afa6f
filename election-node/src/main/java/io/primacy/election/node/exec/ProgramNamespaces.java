package io.primacy.election.node.exec;

import java.io.Closeable;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Recognizes a program's processes by the Linux UTS namespace in which the program was started.
 * Such a namespace only separates the host name, so the program does not notice it. All of its
 * processes inherit the namespace, also when they change their user, their environment or their
 * limits, and only root can enter it.
 *
 * <p>Not thread-safe.
 */
final class ProgramNamespaces {

  private static final List<String> UNSHARE = List.of("unshare", "-u"); // BusyBox has no --uts.
  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
  private static final long POLL_MILLIS = 1;

  private final Path proc;
  private final String nodeNamespace;

  /*
   * The namespaces are kept open, because Linux reuses a namespace's number as soon as nobody has
   * it open.
   */
  private final Map<String, Closeable> openNamespaces = new HashMap<>();

  ProgramNamespaces(Path proc) {
    this.proc = proc;
    this.nodeNamespace = namespace("self");
  }

  /**
   * Returns the command prefix that starts a program in a new namespace, or an empty list where
   * that is not permitted, as in most containers.
   */
  static List<String> commandPrefix() {
    List<String> attempt = Stream.concat(UNSHARE.stream(), Stream.of("true")).toList();
    try {
      Process process = new ProcessBuilder(attempt).redirectError(Redirect.DISCARD).start();
      boolean ended = process.waitFor(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      process.destroyForcibly();
      return ended && process.exitValue() == 0 ? UNSHARE : List.of();
    } catch (IOException e) {
      return List.of(); // unshare is not installed.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return List.of();
    }
  }

  /**
   * Waits until a process that was started with {@link #commandPrefix} is in its namespace.
   *
   * @throws IOException if that takes too long
   */
  static void awaitEntry(ProcessHandle process) throws IOException {
    Path name = Path.of("/proc", Long.toString(process.pid()), "comm");
    long startNanos = System.nanoTime();
    boolean interrupted = false;
    try {
      // The process changes its name when unshare has created the namespace and called exec.
      while (read(name).equals(UNSHARE.get(0))) {
        if (System.nanoTime() - startNanos > START_TIMEOUT.toNanos()) {
          throw new IOException("'unshare' did not start the program within " + START_TIMEOUT);
        }
        try {
          Thread.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
          interrupted = true; // Keep waiting, or the program's namespace would stay unknown.
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Records the namespace of one of the program's processes, unless it is this node's own. */
  void add(String process) {
    String namespace = namespace(process);
    if (!namespace.isEmpty()
        && !namespace.equals(nodeNamespace)
        && !openNamespaces.containsKey(namespace)) {
      try {
        openNamespaces.put(namespace, Files.newInputStream(link(process)));
      } catch (IOException e) {
        // The process has ended.
      }
    }
  }

  /** Returns whether a process certainly belongs to the program. */
  boolean contains(String process) {
    return !openNamespaces.isEmpty() && openNamespaces.containsKey(namespace(process));
  }

  /**
   * Returns whether a process is in the namespace of this node, although the program has its own.
   */
  boolean isOutside(String process) {
    return !openNamespaces.isEmpty() && namespace(process).equals(nodeNamespace);
  }

  /** Forgets a program that has ended. */
  void clear() {
    for (Closeable namespace : openNamespaces.values()) {
      try {
        namespace.close();
      } catch (IOException e) {
        // Nothing was written, so nothing is lost.
      }
    }
    openNamespaces.clear();
  }

  private Path link(String process) {
    return proc.resolve(process).resolve("ns").resolve("uts");
  }

  /* Returns "" if the process has ended, or this node may not see it. */
  private String namespace(String process) {
    try {
      return Files.readSymbolicLink(link(process)).toString();
    } catch (IOException e) {
      return "";
    }
  }

  /* Returns "" if the process has ended, or this system is not Linux. */
  private static String read(Path file) {
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      return "";
    }
  }
}
