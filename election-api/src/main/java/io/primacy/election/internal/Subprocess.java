package io.primacy.election.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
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

  /** A failed start that is probably not the program's fault. */
  public static final class JavaUpdatedException extends IOException {

    private static final long serialVersionUID = 1L;

    private JavaUpdatedException(IOException cause) {
      // The remedy comes first, because the status shows only the beginning of a failure.
      super(
          "Java may have been updated. Restart this process, with -D%s=FORK to survive updates. %s"
              .formatted(LAUNCH_MECHANISM, cause.getMessage()),
          cause);
    }
  }

  /**
   * Starts a program.
   *
   * @throws JavaUpdatedException if a Java update seems to prevent that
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
      throw suggestsJavaUpdate(e) ? new JavaUpdatedException(e) : e;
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

  private static boolean suggestsJavaUpdate(IOException failure) {
    return String.valueOf(failure.getMessage()).contains("spawn helper") || isHelperGone();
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
