package io.primacy.election.service;

import io.primacy.election.Contender;
import io.primacy.election.internal.LogWriter;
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
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

  private final List<NodeExtension> all;
  private final LogWriter log;

  /* Both guarded by this. */
  private final List<Thread> calling = new ArrayList<>();
  private boolean closed;

  Extensions(List<NodeExtension> all, LogWriter log) {
    this.log = log;
    this.all = List.copyOf(all);
  }

  Contender wrap(String election, Contender contender) {
    Contender wrapped = contender;
    for (NodeExtension extension : all) {
      wrapped = extension.wrap(election, wrapped);
    }
    return wrapped;
  }

  /**
   * Reports a change to each extension. An exception in one extension affects neither the others
   * nor the caller.
   */
  void report(Consumer<NodeExtension> change) {
    for (NodeExtension extension : all) {
      if (begin()) {
        try {
          Callbacks.runSafely(log, () -> change.accept(extension));
        } finally {
          end();
        }
      }
    }
  }

  private synchronized boolean begin() {
    return !closed && calling.add(Thread.currentThread());
  }

  private synchronized void end() {
    calling.remove(Thread.currentThread());
    notifyAll();
  }

  /** Waits for the callbacks that other threads have begun, and closes the extensions. */
  void close() {
    if (!stopReporting()) {
      LOG.log(Level.WARNING, "Closing the extensions, although a callback has not returned");
    }
    all.forEach(extension -> Callbacks.runSafely(log, extension::close));
  }

  /** Blocks new callbacks, and returns whether those on other threads have ended in time. */
  private synchronized boolean stopReporting() {
    closed = true;
    long deadline = System.nanoTime() + CLOSE_LIMIT.toNanos();
    try {
      while (!calling.stream().allMatch(Thread.currentThread()::equals)) {
        long left = deadline - System.nanoTime();
        if (left <= 0) {
          return false;
        }
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
