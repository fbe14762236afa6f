package io.primacy.election.internal.stores;

import java.io.IOException;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Starts child processes and remembers them, so that a node can tell them from the orphans that it
 * has adopted.
 */
public final class Subprocess {

  private static final AtomicInteger STARTING = new AtomicInteger();

  // Guarded by itself. Java keeps a Process reachable until it has exited.
  private static final Set<Process> STARTED = Collections.newSetFromMap(new WeakHashMap<>());

  private Subprocess() {}

  public static Process start(ProcessBuilder program) throws IOException {
    STARTING.incrementAndGet();
    try {
      Process process = program.start();
      synchronized (STARTED) {
        STARTED.removeIf(earlier -> !earlier.isAlive());
        STARTED.add(process);
      }
      return process;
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
}
