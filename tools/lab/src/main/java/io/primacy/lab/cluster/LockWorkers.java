package io.primacy.lab.cluster;

import io.primacy.election.ElectionException;
import io.primacy.election.HeldLock;
import io.primacy.election.Locks;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.NodeEvent;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.tck.internal.history.HistoryFile;
import io.primacy.lab.cluster.LockHistory.Hold;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Threads that compete with those of other nodes for a few keys, and record their locks in a {@link
 * LockHistory}. They hold a lock most of the time, so that most faults hit a holder.
 */
public final class LockWorkers implements NodeExtension {

  /** The event that a node prints whenever it has held every key since the previous one. */
  public static final String LOCKED_ALL = "locked-all";

  private static final int THREADS = 3;
  private static final int KEYS = 8;
  private static final int MOST_KEYS_AT_ONCE = 3;
  private static final int MOST_SAMPLES = 10;
  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(5);
  private static final Duration WAIT = Duration.ofSeconds(2);
  private static final Duration RETRY = Duration.ofMillis(50);

  private final String run;
  private final Path history;
  private final EventSink events;
  private final AtomicLong requests = new AtomicLong();
  private final Set<String> held = new HashSet<>(); // Since the last event. Guarded by this.
  private volatile boolean closed;

  /**
   * Prepares the threads, which start with the node.
   *
   * @param run the run of the node, for example {@code n1#2}
   */
  LockWorkers(String run, Path history, EventSink events) {
    this.run = run;
    this.history = history;
    this.events = events;
  }

  @Override
  public void open(NodeStatus node) {
    Locks locks = node.elections().locks("coins");
    for (int i = 0; i < THREADS; i++) {
      Threads.daemon("locks-" + i, () -> work(locks)).start();
    }
  }

  @Override
  public void close() {
    closed = true;
  }

  private void work(Locks locks) {
    try (FileOutputStream file = new FileOutputStream(history.toFile(), true)) {
      while (!closed) {
        String owner = run + "/" + requests.incrementAndGet();
        Optional<HeldLock> granted = request(locks, owner);
        if (granted.isPresent()) {
          hold(granted.get(), owner, file);
        } else {
          Pause.take(RETRY);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static Optional<HeldLock> request(Locks locks, String owner) throws InterruptedException {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    Set<String> keys =
        random
            .ints(1 + random.nextInt(MOST_KEYS_AT_ONCE), 0, KEYS)
            .mapToObj(i -> "coin-" + i)
            .collect(Collectors.toSet());
    try {
      // Some requests do not wait, so that faults also meet withdrawals.
      return locks.tryLock(keys, owner, random.nextInt(4) == 0 ? Duration.ZERO : WAIT);
    } catch (ElectionException _) {
      return Optional.empty(); // Expected during a fault. The run fails if locking does not resume.
    }
  }

  private void hold(HeldLock lock, String owner, FileOutputStream file)
      throws IOException, InterruptedException {
    try (lock) {
      long from = HistoryFile.now();
      if (!lock.isHeld()) {
        return;
      }
      write(file, lock, owner, from, from);
      long to = from;
      for (int i = ThreadLocalRandom.current().nextInt(MOST_SAMPLES); i >= 0; i--) {
        Pause.take(SAMPLE_INTERVAL);
        long now = HistoryFile.now();
        if (lock.isHeld()) {
          to = now;
        }
      }
      write(file, lock, owner, from, to);
    }
    if (completesAllKeys(lock.keys())) {
      events.accept(NodeEvent.of(LOCKED_ALL, "has held each key"));
    }
  }

  private static void write(FileOutputStream file, HeldLock lock, String owner, long from, long to)
      throws IOException {
    LockHistory.append(
        file,
        lock.keys().stream()
            .map(key -> new Hold(key, owner, lock.token(key).value(), from, to))
            .toList());
  }

  private synchronized boolean completesAllKeys(Set<String> keys) {
    held.addAll(keys);
    if (held.size() < KEYS) {
      return false;
    }
    held.clear();
    return true;
  }
}
