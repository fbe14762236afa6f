package io.primacy.voters.seeded;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Loses and delays messages between voters. Like TCP, it never reorders or repeats them. */
final class Links implements AutoCloseable {

  static final int LOST = -1;
  static final Rule HEALTHY = (from, to, topic) -> 0;

  private final Map<List<String>, ExecutorService> queues = new HashMap<>(); // Guarded by this.
  private final Set<String> dead = new HashSet<>(); // Guarded by this.
  private Rule rule = HEALTHY; // Guarded by this.
  private boolean closed; // Guarded by this.

  /** Decides the fate of each message, one at a time. */
  interface Rule {

    /** The delay in milliseconds, or {@link #LOST}. */
    int delay(String from, String to, Topic topic);
  }

  synchronized void follow(Rule next) {
    rule = next;
  }

  /** Loses all further messages from and to a voter. Those that are under way still arrive. */
  synchronized void unplug(String voter) {
    dead.add(voter);
  }

  synchronized void plugIn(String voter) {
    dead.remove(voter);
  }

  synchronized boolean transmit(String from, String to, Topic topic, Runnable deliver) {
    int delay =
        closed || dead.contains(from) || dead.contains(to) ? LOST : rule.delay(from, to, topic);
    if (delay == LOST) {
      return false;
    }
    long due = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delay);
    queues
        .computeIfAbsent(List.of(from, to), link -> Executors.newSingleThreadExecutor())
        .execute(() -> {
          for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
            LockSupport.parkNanos(left);
          }
          deliver.run();
        });
    return true;
  }

  @Override
  public synchronized void close() {
    closed = true;
    queues.values().forEach(ExecutorService::shutdown);
  }
}
