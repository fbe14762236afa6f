package io.primacy.election.service;

import io.primacy.election.Contender;
import io.primacy.election.internal.text.LogWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Calls the extensions of a service from any thread, but never after they were closed. */
final class Extensions {

  private static final Logger LOG = System.getLogger(Extensions.class.getName());

  /* How long close() waits for running callbacks. One that hangs must not prevent the shutdown. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final List<NodeExtension> extensions;
  private final LogWriter log;

  /* Both guarded by this. */
  private final List<Thread> threadsInCallback = new ArrayList<>();
  private boolean closed;

  Extensions(List<NodeExtension> extensions, LogWriter log) {
    this.log = log;
    this.extensions = List.copyOf(extensions);
  }

  Contender wrap(String election, Contender contender) {
    Contender wrapped = contender;
    for (NodeExtension extension : extensions) {
      wrapped = extension.wrap(election, wrapped);
    }
    return wrapped;
  }

  /**
   * Reports a change to each extension. An exception in one extension affects neither the others
   * nor the caller.
   */
  void report(Consumer<NodeExtension> change) {
    for (NodeExtension extension : extensions) {
      if (tryEnterCallback()) {
        try {
          Callbacks.runSafely(log, () -> change.accept(extension));
        } finally {
          exitCallback();
        }
      }
    }
  }

  private synchronized boolean tryEnterCallback() {
    return !closed && threadsInCallback.add(Thread.currentThread());
  }

  private synchronized void exitCallback() {
    threadsInCallback.remove(Thread.currentThread());
    notifyAll();
  }

  /** Waits for the callbacks that other threads have begun, and closes the extensions. */
  void close() {
    if (!stopReporting()) {
      LOG.log(Level.WARNING, "Closing the extensions, although a callback has not returned");
    }
    extensions.forEach(extension -> Callbacks.runSafely(log, extension::close));
  }

  /** Blocks new callbacks, and returns whether those on other threads have ended in time. */
  private synchronized boolean stopReporting() {
    closed = true;
    long deadline = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
    try {
      while (!threadsInCallback.stream().allMatch(Thread.currentThread()::equals)) {
        long left = deadline - System.nanoTime();
        if (left <= 0) {
          return false;
        }
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
      return true;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
