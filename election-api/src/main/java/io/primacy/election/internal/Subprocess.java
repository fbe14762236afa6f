package io.primacy.election.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Starts child processes, and explains the failure that occurs if Java was updated while this JVM
 * was running. The JVM starts processes through the program {@code jspawnhelper}. After an update,
 * that program either rejects the older JVM or has been deleted with the old installation.
 */
public final class Subprocess {

  private static final String LAUNCH_MECHANISM = "jdk.lang.Process.launchMechanism";

  private static final AtomicInteger STARTING = new AtomicInteger();

  // Guarded by itself. Java keeps a Process reachable until it has exited.
  private static final Set<Process> STARTED = Collections.newSetFromMap(new WeakHashMap<>());

  private Subprocess() {}

  /**
   * Starts a program. If that fails because of a Java update, the exception's message begins with
   * the remedy.
   */
  public static Process start(ProcessBuilder program) throws IOException {
    STARTING.incrementAndGet();
    try {
      Process process = program.start();
      synchronized (STARTED) {
        STARTED.removeIf(earlier -> !earlier.isAlive());
        STARTED.add(process);
      }
      return process;
    } catch (IOException e) {
      // The remedy comes first, because the status shows only the beginning of a failure.
      throw remedy(e).map(remedy -> new IOException(remedy + " " + e.getMessage(), e)).orElse(e);
    } finally {
      STARTING.decrementAndGet();
    }
  }

  /** Returns whether a process may exist that {@link #isRunning} does not know yet. */
  public static boolean isStarting() {
    return STARTING.get() > 0;
  }

  /** Returns whether this class has started a process, and Java still waits for its exit code. */
  public static boolean isRunning(long pid) {
    synchronized (STARTED) {
      return STARTED.stream().anyMatch(process -> process.pid() == pid && process.isAlive());
    }
  }

  /** Returns the remedy for a failed start, or empty if nothing points to a Java update. */
  public static Optional<String> remedy(IOException failure) {
    return String.valueOf(failure.getMessage()).contains("spawn helper") || isHelperGone()
        ? Optional.of(
            "Java may have been updated. Restart this process, with -D"
                + LAUNCH_MECHANISM
                + "=FORK to survive updates.")
        : Optional.empty();
  }

  /*
   * Looks for the file, because Java reports a missing helper as if the program itself did not
   * exist.
   */
  private static boolean isHelperGone() {
    String home = System.getProperty("java.home"); // A native image has none.
    return home != null
        && !System.getProperty("os.name", "").startsWith("Windows")
        && System.getProperty(LAUNCH_MECHANISM, "POSIX_SPAWN").equalsIgnoreCase("POSIX_SPAWN")
        && Files.notExists(Path.of(home, "lib", "jspawnhelper"));
  }
}
