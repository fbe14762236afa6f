package io.primacy.election.tck.internal.cluster;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/** Compares the threads and open files of this process before and after repeated actions. */
public final class LeakCheck {

  /** Repetitions before the first count, because some resources are created once and reused. */
  private static final int WARM_UP_REPETITIONS = 10;

  /** Differences this small can have causes other than a leak. */
  private static final int TOLERANCE = 8;

  /** Threads that the JDK creates when they are first needed and never stops. */
  private static final List<String> JDK_THREADS =
      List.of("ForkJoinPool.commonPool", "CompletableFutureDelayScheduler", "Common-Cleaner");

  private static final Set<String> RELAY_THREADS = Set.of("proxy-requests", "proxy-answers");

  private LeakCheck() {}

  /** Repeats an action, and fails if threads or open files remain. */
  public static void repeat(TckCluster cluster, int times, Runnable action) {
    run(WARM_UP_REPETITIONS, action);
    Set<Thread> before = threads();
    long files = openFiles();

    run(times, action);

    awaitThreadsEnded(cluster, before, TOLERANCE, times);
    cluster.await(
        "fewer than %d additional open files remain after %d repetitions; before: %d, now: %d"
            .formatted(TOLERANCE, times, files, openFiles()),
        () -> openFiles() < files + TOLERANCE);
  }

  /**
   * Waits until fewer than {@code limit} new threads remain, or fails the rule. The failure message
   * lists the threads from before the wait.
   */
  public static void awaitThreadsEnded(
      TckCluster cluster, Set<Thread> before, int limit, int repetitions) {
    String names =
        additionalThreads(before, threads()).stream()
            .collect(groupingBy(Thread::getName, TreeMap::new, counting()))
            .entrySet()
            .stream()
            .map(name -> name.getKey() + " (" + name.getValue() + ")")
            .collect(joining(", "));
    cluster.await(
        "fewer than %d additional threads remain after %d repetitions; now: %s"
            .formatted(limit, repetitions, names),
        () -> additionalThreads(before, threads()).size() < limit);
  }

  /*
   * Returns all live threads except JDK_THREADS. Avoids Thread.getAllStackTraces(), because
   * collecting stack traces is slow.
   */
  public static Set<Thread> threads() {
    ThreadGroup root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    // activeCount() is only an estimate, and enumerate() drops the threads that do not fit.
    Thread[] found = new Thread[2 * root.activeCount() + TOLERANCE];
    int count = root.enumerate(found);
    Set<Thread> threads = new HashSet<>(Arrays.asList(found).subList(0, count));
    threads.removeIf(thread -> JDK_THREADS.stream().anyMatch(thread.getName()::startsWith));
    return threads;
  }

  /*
   * Returns the threads that were added. The kit's proxies have relay threads for each connection,
   * so a new relay thread does not count if another has ended: a pool has then only replaced a
   * connection.
   */
  static Set<Thread> additionalThreads(Set<Thread> before, Set<Thread> now) {
    Set<Thread> added = new HashSet<>(now);
    added.removeAll(before);
    long ended = before.stream().filter(thread -> isRelay(thread) && !now.contains(thread)).count();
    added.stream().filter(LeakCheck::isRelay).limit(ended).toList().forEach(added::remove);
    return added;
  }

  private static boolean isRelay(Thread thread) {
    return RELAY_THREADS.contains(thread.getName());
  }

  private static void run(int times, Runnable action) {
    for (int i = 0; i < times; i++) {
      action.run();
    }
  }

  private static long openFiles() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getOpenFileDescriptorCount()
        : 0;
  }
}
